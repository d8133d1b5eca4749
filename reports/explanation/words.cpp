// The conclusions of an explanation, in sentences that claim no more than was measured.
#include <fmt/format.h>

#include "model/algo.hpp"
#include "reports/explanation/explanation.hpp"
#include "reports/shell_word.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {
namespace explaining {
namespace {

using Texts = std::vector<std::string>;

std::string steps_text(const Texts& labels) {
  return (labels.size() == 1 ? "step " : "steps ") + join_words(labels);
}

Texts of_failure(const Explanation& all, const Explanation::Failure& failure) {
  Texts out{"Failure: " + failure.says + "."};
  Texts others;
  for (const Explanation::Failure& each : all.failures) {
    if (each.name != failure.name) others.push_back(each.name);
  }
  if (failure.expected) out.emplace_back("The scenario expects this failure.");
  if (!others.empty())
    out.push_back("The run also fails with " + join_words(others) + " (choose with --failure).");
  return out;
}

std::string of_causes(const Explanation& all) {
  const Texts& cause = all.causes.front();
  if (all.faults.empty()) return "No fault is necessary: the timeline injects none.";
  if (cause.empty()) return "No fault is necessary: the run still fails with all of them removed.";
  if (all.causes.size() > 1) {
    return "Each of these minimal sets of faults causes the failure: " +
           join(all.causes, "; ", steps_text) + ".";
  }
  if (cause.size() == 1)
    return "The fault in " + steps_text(cause) + " causes the failure by itself.";
  return "The faults in " + steps_text(cause) +
         " cause the failure together, and each of them is needed.";
}

Texts of_faults(const Explanation& all) {
  if (all.causes.empty()) return {};
  Texts out{of_causes(all)};
  if (all.faults.empty()) return out;
  if (all.causes.size() > 1 || all.causes.front().empty())
    out.emplace_back(
        "Any violation of the same invariant counts, even for another key or at another time.");
  if (all.causes.front().size() > 4)
    out.emplace_back(
        "In a set this large, some faults may matter only because they shift the timing.");
  Texts pinned;
  Texts shifting;
  for (const Explanation::Fault& fault : all.faults) {
    for (const std::string& label : fault.without.pinned) {
      if (algo::find(pinned, label) == pinned.end()) pinned.push_back(label);
    }
    if (fault.need == Explanation::Need::unneeded &&
        fault.without.result != Explanation::Result::fails && !fault.is_cure)
      shifting.push_back(fault.label);
  }
  if (!shifting.empty())
    out.push_back("This particular run also depends on " + steps_text(shifting) +
                  ", but the failure comes back when more faults are removed.");
  if (!pinned.empty())
    out.push_back(
        "Steps that wait for the effect of a removed fault ran at their original times: " +
        join_words(pinned) + ".");
  return out;
}

std::string of_turn(const Explanation::Turn& turn, std::uint32_t runs) {
  return fmt::format(
      "{}, in event {}: {}. Of {} reseeded just before this event, {} passed; just after it, {}.",
      to_seconds_text(turn.at), grouped(turn.event), turn.what, counted(runs, "run"), turn.before,
      turn.after == 0 ? "none" : std::to_string(turn.after));
}

// The conclusion comes first, because the summary shows nothing else.
Texts of_reseeding(const Explanation& all) {
  if (all.curve.empty()) return {};
  Texts out;
  const bool undecided =
      algo::any_of(all.curve, [](const auto& point) { return point.undecided != 0; });
  if (all.last_chance) {
    out.push_back("The last chance to pass was at " + of_turn(*all.last_chance, all.weathers));
    if (all.last_chance->before <= 3)
      out.emplace_back("So few runs passed that a larger --reseeds may find a later chance.");
    if (all.halved)
      out.push_back("The pass rate fell to half of its peak or less at " +
                    of_turn(*all.halved, all.weathers));
    const auto has_none = [&all](const Explanation::Point& point) {
      return point.passed == 0 && point.event < all.last_chance->event;
    };
    if (algo::any_of(all.curve, has_none))
      out.emplace_back("No run passed from one earlier point, so the pass rate also rises.");
  } else {
    out.push_back(std::string("No reseeded run passed, including those reseeded from the start.") +
                  (undecided ? ""
                   : all.weathers < 30
                       ? " With so few runs, a passing one may have been missed; raise --reseeds."
                       : " In these runs, the failure does not depend on the seed."));
  }
  if (all.step) {
    out.push_back(fmt::format(
        "The steps up to `{}` at {} ({}) are enough: the run still fails with every later step "
        "removed, except reads. Without that step, {}.",
        all.step->label, to_seconds_text(all.step->at), all.step->what, all.step->without.says));
  }
  out.push_back(fmt::format(
      "A reseeded run replays this run up to a point, and continues with new random delays, "
      "losses, event order, disk timing and node randomness. This test made {} from each of {}.",
      counted(all.weathers, "run"), counted(all.curve.size(), "point")));
  if (undecided)
    out.emplace_back(
        "An undecided run avoids this failure but does not pass: a step never fires, the invariant "
        "has nothing to check, or another invariant is violated.");
  return out;
}

Texts of_counterfactual(const Explanation& all) {
  if (!all.twin) {
    if (all.interrupted || all.chain.links.empty() || all.causes.empty()) return {};
    // In these cases, a note says that the time ran out.
    if ((all.weathers != 0 && all.curve.empty()) || all.last_chance || !all.causes.front().empty())
      return {};
    return {std::string("There is no counterfactual run: the failure needs no fault, and ") +
            (all.weathers == 0 ? "--reseeds is 0." : "no reseeded run avoided it.")};
  }
  const Texts& without = all.twin->without;
  const char* const late = all.twin->lacks_late_steps ? " and the steps after the failure" : "";
  return {fmt::format("In the counterfactual run ({}), {}.",
                      without.empty() ? "reseeded just before the last chance"
                                      : "the same seed, without " + steps_text(without) + late,
                      all.twin->outcome.says)};
}

Texts of_chain(const Explanation::Chain& chain) {
  Texts out;
  if (!chain.summary.empty()) {
    out.push_back("Cause: " + chain.summary + ".");
  } else if (!chain.links.empty()) {
    out.emplace_back("The exact cause is unknown. The events below are related to the failure.");
  }
  if (algo::count(chain.links, "client", &Explanation::Link::kind) != 0) {
    out.emplace_back(
        "A name like client-1/7 stands for request 7 of client-1, and for the value that it "
        "writes.");
  }
  if (chain.omitted != 0)
    out.push_back("The list omits " + counted(chain.omitted, "earlier line") + " of evidence.");
  return out;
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
    out.notes.insert(out.notes.begin(), "Interrupted: only the finished parts are shown.");
  if (!explanation.failure) {
    out.headline += explanation.interrupted ? " did not finish"
                    : explanation.is_unknown
                        ? " has the verdict UNKNOWN, so there is no failure to explain"
                        : " violates no invariant, so there is nothing to explain";
    if (explanation.interrupted) return out;
    out.failure = {"Verdict: " + explanation.verdict_says + "."};
    for (const Explanation::Failure& missed : explanation.failures) {
      suggest("explain", " --failure " + shell_word(missed.name),
              "explain this missed expectation");
    }
    suggest("fuzz", "", "search other seeds for a failure");
    return out;
  }
  const Explanation::Failure& failure = *explanation.failure;
  out.headline += (failure.name == "UNKNOWN" ? " is " : " fails with ") + failure.name +
                  (failure.event == 0 ? "" : " at " + to_seconds_text(failure.at));
  out.failure = explaining::of_failure(explanation, failure);
  out.faults = explaining::of_faults(explanation);
  out.weather = explaining::of_reseeding(explanation);
  out.twin = explaining::of_counterfactual(explanation);
  out.chain = explaining::of_chain(explanation.chain);
  if (explanation.moments) out.notes.insert(out.notes.begin(), moments_note(*explanation.moments));
  suggest("run", " --open", "show every message of this run in a browser");
  if (!options.is_minimal) {
    suggest("shrink", failure.expected ? " --no-expect" : "",
            "find the smallest file that still fails");
  }
  return out;
}

}  // namespace rejoin::reports
