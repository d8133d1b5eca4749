#include "sim/app/flags/explain_words.hpp"

#include <CLI/CLI.hpp>
#include <filesystem>

#include "sim/app/commands/list.hpp"
#include "sim/app/flags/explore_words.hpp"
#include "sim/app/outputs/out_words.hpp"

namespace rejoin::app {
namespace explaining {
namespace {

constexpr std::uint64_t kWeathersMax = 100'000;
constexpr std::pair<OutKind, std::string_view> kOutKinds[] = {
    {OutKind::text, "text"}, {OutKind::json, "json"}, {OutKind::html, "html"}};

// None: the word is to be read as a scenario. A file wins over a name, and a name over a built-in
// scenario, since every fault has a scenario of its name.
std::optional<tl::expected<Command, std::string>> as_name(const std::string& word,
                                                          const CLI::App& command) {
  std::error_code error;
  if (word.find_first_of("/.:") != std::string::npos ||
      std::filesystem::is_regular_file(word, error))
    return std::nullopt;
  const std::string text = meanings_of(word);
  if (text.empty()) {
    if (!sim::builtins_named(word).empty()) return std::nullopt;
    std::vector<std::string> known;
    for (const auto& [kind, about] : listed_kinds()) {
      for (const auto& [name, help] : listed_names(kind)) known.push_back(name);
    }
    const std::string nearest = nearest_name(word, known);
    return tl::unexpected(
        error_text("there is no file, scenario, invariant, mechanism or fault `" + word + "`",
                   (nearest.empty() ? "" : "did you mean `" + nearest + "`? ") +
                       "`rejoin list` shows all names"));
  }
  for (const CLI::Option* option : command.get_options()) {
    if (!option->nonpositional() || option->count() == 0) continue;
    return tl::unexpected(
        error_text(option->get_name() + " applies to a scenario, but `" + word +
                       "` is a name from `rejoin list`",
                   "drop the flag, or give the scenario with its folder, as in faults/crash"));
  }
  return PrintCommand{.text = text};
}

tl::expected<std::vector<OutRequest>, std::string> outputs_of(const ExplainWords& words,
                                                              const CLI::App& command) {
  if (words.format != "text" && words.format != "json") {
    return tl::unexpected(error_text("--format: there is no format `" + words.format + "`",
                                     hint_of(words.format, {"text", "json"}, "formats")));
  }
  auto out = app::outs_of<OutRequest>(words.outs, kOutKinds, "explanations");
  if (!out) return out;
  if (std::ranges::none_of(*out, [](const OutRequest& each) { return each.file == "-"; })) {
    out->insert(out->begin(),
                {.kind = words.format == "json" ? OutKind::json : OutKind::text, .file = "-"});
  } else if (command.count("--format") != 0) {
    return tl::unexpected(error_text("--out and --format both say what goes to standard output",
                                     "leave out --format"));
  }
  return out;
}

}  // namespace
}  // namespace explaining

std::vector<std::string> explain_out_kinds() {
  std::vector<std::string> out;
  for (const auto& [kind, name] : explaining::kOutKinds) out.emplace_back(name);
  return out;
}

void declare_explain(CLI::App& command, ExplainWords& words) {
  add_selection(command, words);
  command.get_option("FILE")->description(
      "a scenario; or the name of an invariant, mechanism or fault");
  command
      .add_option("--failure", words.failure,
                  "which failure to explain; by default the first that the file does not expect")
      ->type_name("INVARIANT");
  command
      .add_option("--reseeds,--weathers", words.weathers,
                  "the number of reseeded runs from each point (default: 100); 0 skips them")
      ->type_name("N");
  command
      .add_option("--without", words.without,
                  "the label of a fault to remove from the counterfactual run; may be repeated")
      ->type_name("LABEL")
      ->allow_extra_args(false);
  declare_jobs(command, words.jobs);
  command.add_option("--format", words.format, "what to print: text or json")->type_name("FORMAT");
  command
      .add_option("--out", words.outs,
                  "also write a report: text, json or html. KIND=- is standard output; without a "
                  "file it goes below results/")
      ->type_name("KIND[=FILE]")
      ->allow_extra_args(false);
  command.add_flag("--open", words.open, "write the report as a page, and open it in a browser");
}

tl::expected<Command, std::string> explain_of(ExplainWords& words, const CLI::App& command) {
  const std::string usage = error_text("`rejoin explain` takes one scenario file or one name",
                                       "rejoin explain t0-t5, or rejoin explain no-stale-read");
  if (command.parse_order().empty()) return tl::unexpected(usage);
  auto selection = selection_of(words, command);
  if (!selection) return tl::unexpected(selection.error());
  if (selection->files.size() != 1) return tl::unexpected(usage);
  if (auto name = explaining::as_name(selection->files.front(), command)) return *std::move(name);
  for (const auto& [flag, value] :
       {std::pair("--failure", words.failure), {"--reseeds", words.weathers}}) {
    if (command.count(flag) != 0 && value.empty())
      return tl::unexpected(
          error_text(std::string(flag) + " needs a value", "rejoin explain --help"));
  }
  ExplainCommand out{
      .selection = *std::move(selection), .failure = words.failure, .without = words.without};
  const auto weathers =
      count_of("--reseeds", words.weathers, out.weathers, explaining::kWeathersMax);
  if (!weathers && words.weathers != "0") return tl::unexpected(weathers.error());
  out.weathers = static_cast<std::uint32_t>(weathers.value_or(0U));
  const auto jobs = jobs_of(words.jobs);
  if (!jobs) return tl::unexpected(jobs.error());
  out.jobs = *jobs;
  auto outputs = explaining::outputs_of(words, command);
  if (!outputs) return tl::unexpected(outputs.error());
  out.outputs = *std::move(outputs);
  out.verbose = out.outputs.size() == words.outs.size();  // `--out text=-` is the full report
  return out;
}

}  // namespace rejoin::app
