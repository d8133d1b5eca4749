// `rejoin explain FILE`: why a run fails.
#include "sim/explore/explain/explain.hpp"
#include "model/text/printable.hpp"

#include "reports/explanation/explanation.hpp"
#include "reports/html.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/outputs/browser.hpp"
#include "sim/app/outputs/results_folder.hpp"
#include "sim/explore/fuzz/findings.hpp"
#include "sim/scenario/yaml/tree.hpp"

namespace rejoin::app {
namespace explaining {
namespace {

// The invariant that fuzz or shrink saved the file for; empty: it is no saved failure.
std::string saved_for(const sim::Scenario& scenario) {
  const sim::Tree* const found = scenario.tree().find("found");
  const sim::Tree* const broke =
      found != nullptr && found->is_map() ? found->find("broke") : nullptr;
  return broke != nullptr && broke->is_scalar() ? broke->text : "";
}

std::string arguments_of(const Job& job, const Selection& selection) {
  const std::string flags = flags_of(selection);
  return shell_word(job.file) +
         (selection.seed ? " --seed " + std::to_string(job.first_seed) : "") +
         (flags.empty() ? "" : " " + flags);
}

ExitStatus complain(const sim::NotExplained& error, const std::string& arguments) {
  const auto hint = [&error](const std::string& kind) {
    return error.known.empty() ? "it has no " + kind + " at all"
                               : hint_of(error.name, error.known, kind);
  };
  switch (error.why) {
    case sim::NotExplained::Why::no_such_failure:
      print_error(error_text("--failure: this run does not fail with `" + error.name + "`",
                             hint("failures")));
      return ExitStatus::bad_input;
    case sim::NotExplained::Why::no_such_fault:
      print_error(
          error_text("--without: the timeline has no fault with the label `" + error.name + "`",
                     hint("faults")));
      return ExitStatus::bad_input;
    case sim::NotExplained::Why::replays_differ:
      print_error(error_text("two runs of this scenario differ, so changing it would prove nothing",
                             "rejoin run " + arguments + " --verify"));
      return ExitStatus::replays_differ;
    case sim::NotExplained::Why::no_process:
      break;
  }
  print_error(error_text("cannot start a process for the runs"));
  return ExitStatus::own_failure;
}

struct Destinations {
  std::vector<std::pair<OutKind, std::string>> files;  // `-` is standard output
  std::string folder;                                  // below results/; empty: none was made
};

// Before the first run, so that minutes of work do not end at a file that cannot be written.
tl::expected<Destinations, std::string> destinations_of(const ExplainCommand& command,
                                                        const Job& job) {
  Destinations out;
  for (const OutRequest& request : command.outputs) {
    if (!request.file && out.folder.empty()) {
      const auto folder = make_results_folder(job.scenario.name());
      if (!folder) return tl::unexpected(folder.error());
      out.folder = *folder;
    }
    const char* const ending = request.kind == OutKind::html   ? "html"
                               : request.kind == OutKind::json ? "json"
                                                               : "txt";
    const std::string path = request.file.value_or(out.folder + "/explanation." + ending);
    if (const auto problem = path == "-" ? std::nullopt : os::check_writable(path))
      return tl::unexpected(error_text("--out: " + *problem));
    out.files.emplace_back(request.kind, path);
  }
  return out;
}

// False: something could not be written, and that was said.
bool report(const Explanation& explanation, const Destinations& to, const std::string& arguments,
            const ExplainCommand& command) {
  std::string errors;
  for (const auto& [kind, path] : to.files) {
    reports::ExplanationOptions options{.version = std::string(kVersion), .arguments = arguments};
    if (path == "-") {
      options.width = report_width();
      options.colour = wants_colour();
    }
    const auto as_text =
        path == "-" && !command.verbose ? reports::explanation_summary : reports::explanation_text;
    std::string text = kind == OutKind::text ? as_text(explanation, options)
                                             : reports::explanation_json(explanation, options);
    if (kind == OutKind::html)
      text = reports::html_page(explanation.scenario + ", explained", text);
    if (path == "-") {
      print(text);
    } else if (const auto problem = os::write_atomically(path, escape_controls(text))) {
      errors += error_text("--out: " + *problem);
    } else {
      print_error("wrote " + path + "\n");
      if (command.open && kind == OutKind::html) print_error(open_page(path));
    }
  }
  if (!to.folder.empty()) errors += point_latest_at(to.folder).value_or("");
  print_error(errors);
  return errors.empty();
}

}  // namespace
}  // namespace explaining

ExitStatus execute(const ExplainCommand& command) {
  const auto jobs = load_for_workers(command.selection);
  const auto destinations = jobs.and_then([&command](const std::vector<Job>& all) {
    return explaining::destinations_of(command, all.front());
  });
  if (!destinations) {
    print_error(destinations.error());
    return ExitStatus::bad_input;
  }
  const Job& job = jobs->front();
  const std::string arguments = explaining::arguments_of(job, command.selection);
  const Interruptible interruptible;
  ProgressLine progress;
  auto explanation = sim::explain_failure(
      job.schedule(job.first_seed),
      {.failure = command.failure,
       .preferred = explaining::saved_for(job.scenario),
       .without = command.without,
       .weathers = command.weathers,
       .jobs = command.jobs != 0 ? command.jobs : all_cores(),
       .run = {.expectations = command.selection.expectations, .dispatch = guarded_dispatch()},
       .stop = is_interrupted,
       .progress = [&progress](std::string_view doing, std::uint64_t runs) {
         progress.show(std::string(doing) + ": " + reports::counted(runs, "run") + " so far");
       }});
  progress.clear();
  if (!explanation) return explaining::complain(explanation.error(), arguments);
  if (job.trials > 1) {
    explanation->notes.push_back("The file has " + std::to_string(job.trials) +
                                 " trials, and this is only the first. --seed chooses another.");
  }
  if (!explaining::report(*explanation, *destinations, arguments, command))
    return ExitStatus::own_failure;
  return explanation->interrupted ? ExitStatus::interrupted : ExitStatus::as_expected;
}

}  // namespace rejoin::app
