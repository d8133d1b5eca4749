// The conclusions of an explanation, in sentences that claim no more than was measured.
#include <algorithm>

#include "reports/explanation/explanation.hpp"
#include "reports/shell_word.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {
namespace explaining {
namespace {

using Texts = std::vector<std::string>;

std::string listed(const Texts& items) {
  std::string out;
  for (std::size_t i = 0; i < items.size(); ++i) {
    out += (i == 0 ? "" : i + 1 == items.size() ? " and " : ", ") + items[i];
  }
  return out;
}

Texts of_failure(const Explanation& all, const Explanation::Failure& failure) {
  Texts out{"What went wrong: " + failure.says + "."};
  Texts others;
  for (const Explanation::Failure& each : all.failures) {
    if (each.name != failure.name) others.push_back(each.name);
  }
  if (failure.expected) out.emplace_back("The scenario expects this failure.");
  if (!others.empty())
    out.push_back("The run also fails with " + listed(others) +
                  "; --failure chooses which to explain.");
  return out;
}

Texts of_faults(const Explanation& all) {
  if (all.causes.empty()) return {};
  if (all.faults.empty()) return {"None: the timeline injects no fault."};
  const Texts& cause = all.causes.front();
  Texts out;
  if (cause.empty()) {
    out.emplace_back("None: the run still fails with every fault removed.");
  } else if (all.causes.size() == 1) {
    out.push_back(cause.size() == 1
                      ? "The fault in step " + cause.front() +
                            " is enough for the failure; with no fault it does not occur."
                      : "The faults in steps " + listed(cause) +
                            " cause the failure together. Remove any one from this set, and it "
                            "does not occur.");
  } else {
    out.emplace_back(
        "There is more than one cause. Each of these sets of faults is enough on its own, and "
        "needs all of its members:");
    for (const Texts& each : all.causes) out.push_back("- " + listed(each));
  }
  if (all.causes.size() > 1 || cause.empty())
    out.emplace_back(
        "Any violation of the same invariant counts, even of another key or at another time.");
  if (cause.size() > 4)
    out.emplace_back(
        "In a set this large, some faults may matter only because they shift the timing.");
  Texts pinned;
  Texts shifting;
  for (const Explanation::Fault& fault : all.faults) {
    for (const std::string& label : fault.without.pinned) {
      if (std::ranges::find(pinned, label) == pinned.end()) pinned.push_back(label);
    }
    if (fault.need == Explanation::Need::unneeded &&
        fault.without.result != Explanation::Result::fails)
      shifting.push_back(fault.label);
  }
  if (!shifting.empty())
    out.push_back("This particular run also depends on " + listed(shifting) +
                  ", but the failure comes back when more faults are removed.");
  if (!pinned.empty())
    out.push_back(
        "A step that waits for what a removed fault brings about was run at its original time "
        "instead: " +
        listed(pinned) + ".");
  return out;
}

std::string of_turn(const Explanation::Turn& turn, std::uint32_t weathers) {
  return to_seconds_text(turn.at) + ", in event " + grouped(turn.event) + ": " + turn.what +
         ". With fresh weather from just before this event, " + std::to_string(turn.before) +
         " of " + std::to_string(weathers) + " runs " + (turn.before == 1 ? "passes" : "pass") +
         "; from just after it, " + (turn.after == 0 ? "none" : std::to_string(turn.after)) + ".";
}

Texts of_weather(const Explanation& all) {
  if (all.curve.empty()) return {};
  Texts out{
      "Weather is the luck of a run: delays, losses, the order of events, disk timing and the "
      "nodes' random numbers. The run was replayed up to each of " +
      counted(all.curve.size(), "point") + ", and continued from there with " +
      (all.weathers == 1 ? "one fresh weather."
                         : std::to_string(all.weathers) + " fresh weathers.")};
  const bool undecided =
      std::ranges::any_of(all.curve, [](const auto& point) { return point.undecided != 0; });
  if (all.last_chance) {
    if (all.halved)
      out.push_back("The chance of passing fell to half of its best or less at " +
                    of_turn(*all.halved, all.weathers));
    out.push_back("The last chance was at " + of_turn(*all.last_chance, all.weathers));
    if (all.last_chance->before <= 3)
      out.emplace_back("That is few runs, so a larger --weathers may find a later chance.");
    const auto has_none = [&all](const Explanation::Point& point) {
      return point.passed == 0 && point.event < all.last_chance->event;
    };
    if (std::ranges::any_of(all.curve, has_none))
      out.emplace_back("At an earlier point no weather passed: the chance rises as well as falls.");
  } else {
    out.push_back(std::string("No weather passed at any point, not even from the very start.") +
                  (undecided           ? ""
                   : all.weathers < 30 ? " With so few weathers, even a fair chance can be missed."
                                       : " As far as these runs show, luck plays no part: the "
                                         "scenario itself leads to the failure."));
  }
  if (all.step) {
    out.push_back("The steps up to `" + all.step->label + "` at " + to_seconds_text(all.step->at) +
                  " (" + all.step->what +
                  ") make it inevitable: with every later step removed, except reads, the run "
                  "still fails. Without that step, " +
                  all.step->without.says + ".");
  }
  if (undecided)
    out.emplace_back(
        "An undecided run avoids this failure but does not pass: a step never fires, the invariant "
        "has nothing to judge, or something new breaks.");
  return out;
}

Texts of_twin(const Explanation& all) {
  if (!all.twin) {
    if (all.interrupted || all.chain.links.empty()) return {};
    return {all.weathers == 0
                ? "There is no twin: the failure needs no fault, and no other weather was tried."
                : "There is no twin: the failure needs no fault, and no weather avoided it."};
  }
  const Explanation::Twin& twin = *all.twin;
  return {(twin.without.empty() ? "The failure needs no fault, so the twin is the same run with "
                                  "luckier weather from the last chance on"
                                : "The twin is the same run, with the same weather, but without " +
                                      std::string(twin.without.size() == 1 ? "step " : "steps ") +
                                      listed(twin.without)) +
          ". There, " + twin.outcome.says + "."};
}

}  // namespace
}  // namespace explaining

std::string_view need_name(Explanation::Need need) {
  if (need == Explanation::Need::necessary) return "necessary";
  return need == Explanation::Need::redundant ? "redundant" : "unneeded";
}

ExplanationWords explanation_words(const Explanation& explanation,
                                   const ExplanationOptions& options) {
  ExplanationWords out{.headline = "seed " + std::to_string(explanation.seed),
                       .notes = explanation.notes};
  const auto suggest = [&](const std::string& command, const std::string& flags, const char* why) {
    out.next.push_back(
        {std::string(program_words()) + " " + command + " " + options.arguments + flags, why});
  };
  if (explanation.interrupted)
    out.notes.emplace_back("Interrupted: only the parts that were finished are shown.");
  if (!explanation.failure) {
    out.headline += explanation.interrupted
                        ? " was not run to its end"
                        : " breaks no invariant, so there is nothing to explain";
    if (explanation.interrupted) return out;
    out.failure = {"The verdict of the run: " + explanation.verdict_says + "."};
    for (const Explanation::Failure& missed : explanation.failures) {
      suggest("explain", " --failure " + shell_word(missed.name),
              "explain this missed expectation");
    }
    suggest("fuzz", "", "search other seeds for a failure");
    return out;
  }
  const Explanation::Failure& failure = *explanation.failure;
  out.headline += " fails with " + failure.name +
                  (failure.event == 0 ? "" : " at " + to_seconds_text(failure.at));
  out.failure = explaining::of_failure(explanation, failure);
  out.faults = explaining::of_faults(explanation);
  out.weather = explaining::of_weather(explanation);
  out.twin = explaining::of_twin(explanation);
  const Explanation::Chain& chain = explanation.chain;
  if (!chain.summary.empty())
    out.chain.push_back("In short: " + chain.summary + (chain.summary.ends_with('.') ? "" : "."));
  if (chain.summary.empty() && !chain.links.empty()) {
    out.chain.emplace_back(
        "The exact cause is unknown. The lines below are the events that involve what the failure "
        "names.");
  }
  if (std::ranges::count(chain.links, "client", &Explanation::Link::kind) != 0) {
    out.chain.emplace_back(
        "A name like client-1/7 stands for request 7 of client-1, and for the value that it "
        "writes.");
  }
  if (chain.omitted != 0)
    out.chain.push_back("For brevity, the chain skips " + counted(chain.omitted, "line") +
                        " of less importance.");
  suggest("run", " --open", "see every message of this run on a page");
  suggest("shrink", failure.expected ? " --no-expect" : "",
          "find the smallest file that still fails");
  return out;
}

}  // namespace rejoin::reports
