#include "sim/app/flags/enumerate_words.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <set>

#include "sim/app/cli/meant.hpp"

namespace rejoin::app {

namespace enumerating {
namespace {

constexpr std::uint32_t kFaultsMax = 16;
constexpr std::uint32_t kVariantsMax = 1'000;
constexpr std::uint32_t kSchedulesMax = 30'000'000;  // each takes 24 bytes

// Reads the flags, and keeps the first thing that is wrong with them.
class FlagReader {
 public:
  FlagReader(const CLI::App& command, const EnumerateWords& words)
      : command_(command), words_(words) {}

  tl::expected<Command, std::string> read(EnumerateCommand out) {
    for (const auto& [flag, value] : words_.values) {
      if (has(flag) && value.empty()) refuse(flag + " needs a value", "rejoin enumerate --help");
    }
    read_faults(out.bounds);
    read_places(out.bounds);
    out.schedules_max =
        number("--max-schedules", static_cast<std::uint32_t>(out.schedules_max), 1, kSchedulesMax);
    out.only_counts = is_on("--count");
    out.resumes = is_on("--resume");
    if (out.only_counts) {
      forbid({"--resume", "--exitfirst", "--max-failures", "--save-dir", "--no-shrink"},
             "--count runs and saves nothing");
    }
    if (has("--format") && choice("--format", text("--format"), {"text", "json"}, "formats") == 1) {
      out.format = Format::json;
    }
    if (!error_.empty()) return tl::unexpected(error_);
    return out;
  }

 private:
  void read_faults(sim::SpaceBounds& out) {
    out.faults = number("--faults", 1, 1, kFaultsMax);
    const bool by_kind = !has("--faults") && (has("--crashes") || has("--reorders"));
    out.crashes = number("--crashes", by_kind ? 0 : out.faults, 0, kFaultsMax);
    out.reorders = number("--reorders", by_kind ? 0 : out.faults, 0, kFaultsMax);
    if (by_kind || out.faults > out.crashes + out.reorders) out.faults = out.crashes + out.reorders;
    out.crashes = std::min(out.crashes, out.faults);
    out.reorders = std::min(out.reorders, out.faults);
    if (out.faults == 0) refuse("these bounds allow no fault", "--crashes 1, or --reorders 1");
    if (out.crashes == 0) forbid({"--down", "--kill", "--boundaries"}, "--crashes is 0");
    if (out.reorders == 0) forbid({"--depth", "--hold"}, "--reorders is 0");
    out.depth = number("--depth", out.depth, 1, kVariantsMax);
    if (has("--hold")) out.hold = duration("--hold", text("--hold"));
    std::set<Duration> downs;
    for (const std::string& word : list("--down")) downs.insert(duration("--down", word));
    if (downs.size() > kVariantsMax) refuse("--down: too many times", "give at most 1000");
    if (!downs.empty()) out.downs.assign(downs.begin(), downs.end());
    out.process_only = is_on("--kill");
  }

  void read_places(sim::SpaceBounds& out) {
    out.from = text("--from");
    out.until = text("--until");
    for (const std::string& word : list("--nodes")) {
      if (!out.nodes.emplace_back(node_from_name(word)).is_none()) continue;
      refuse("--nodes: `" + word + "` is not a node", "as in --nodes node-1,node-3");
    }
    for (const std::string& word : list("--messages")) out.messages.push_back(word);
    const std::vector<std::string> names(sim::kBoundaryNames.begin(), sim::kBoundaryNames.end());
    for (const std::string& word : list("--boundaries")) {
      out.boundaries.push_back(
          static_cast<sim::Boundary>(choice("--boundaries", word, names, "boundaries")));
    }
    if (is_on("--exact")) out.symmetry = sim::Symmetry::exact;
    if (is_on("--no-symmetry")) {
      out.symmetry = sim::Symmetry::none;
      forbid({"--exact"}, "--no-symmetry turns all reductions off");
    }
  }

  [[nodiscard]] bool has(const std::string& flag) const { return command_.count(flag) != 0; }
  [[nodiscard]] bool is_on(const std::string& flag) const { return words_.switches.at(flag); }
  [[nodiscard]] std::string text(const std::string& flag) const { return words_.values.at(flag); }
  void refuse(const std::string& what, const std::string& hint) {
    if (error_.empty()) error_ = error_text(what, hint);
  }
  void forbid(const std::vector<std::string>& flags, const std::string& why) {
    for (const std::string& flag : flags) {
      if (has(flag)) refuse(flag + " would have no effect: " + why, "leave out " + flag);
    }
  }

  std::uint32_t number(const std::string& flag, std::uint32_t otherwise, std::uint32_t least,
                       std::uint32_t most) {
    if (!has(flag)) return otherwise;
    const std::int64_t value = parse_integer(text(flag)).value_or(-1);
    if (value >= least && value <= most) return static_cast<std::uint32_t>(value);
    refuse(flag + ": `" + text(flag) + "` is not valid",
           "a whole number from " + std::to_string(least) + " to " + std::to_string(most));
    return otherwise;
  }

  Duration duration(const std::string& flag, const std::string& word) {
    const Duration out = parse_duration(word).value_or(Duration{});
    if (out > 0ns) return out;
    refuse(flag + ": `" + word + "` is not valid",
           meant_duration(word) + "a duration above zero, such as 50ms or 2s");
    return out;
  }

  std::size_t choice(const std::string& flag, const std::string& word,
                     const std::vector<std::string>& known, std::string_view kind) {
    const auto found = std::find(known.begin(), known.end(), word);
    if (found != known.end()) return static_cast<std::size_t>(found - known.begin());
    refuse(flag + ": there is no `" + word + "`", hint_of(word, known, kind));
    return 0;
  }

  [[nodiscard]] std::set<std::string> list(const std::string& flag) const {
    std::set<std::string> out;
    const std::string all = text(flag);
    for (std::size_t at = 0; !all.empty() && at <= all.size();) {
      const std::size_t end = std::min(all.find(',', at), all.size());
      out.insert(all.substr(at, end - at));
      at = end + 1;
    }
    return out;
  }

  const CLI::App& command_;
  const EnumerateWords& words_;
  std::string error_;
};

}  // namespace
}  // namespace enumerating

void declare_enumerate(CLI::App& command, SelectionWords& selection, EnumerateWords& words) {
  add_selection(command, selection);
  command.get_option("FILE")->description("the scenario file");
  const auto value = [&](const char* flag, const char* takes, const char* help) {
    command.add_option(flag, words.values[flag], help)->type_name(takes);
  };
  const auto toggle = [&](const char* flag, const char* help) {
    command.add_flag(flag, words.switches[flag], help);
  };
  value("--faults", "N",
        "add up to N crashes and reordered messages in all; 1 unless said, or the sum of "
        "--crashes and --reorders");
  value("--crashes", "N", "add up to N crashes");
  value("--reorders", "N", "hold back up to N messages");
  value("--depth", "N", "let 1 to N later messages overtake a held one; 1 unless said");
  value("--hold", "TIME", "hold a message for at most this long; 100ms unless said");
  value("--down", "TIME,...", "try each crash with each of these downtimes; 1s unless said");
  toggle("--kill", "crash only the process, so that its page cache survives");
  value("--from", "TIME|STEP", "add no fault before this virtual time, or the start of this step");
  value("--until", "TIME|STEP", "add no fault after this virtual time, or the end of this step");
  value("--nodes", "NODE,...", "add faults only at these nodes");
  value("--messages", "MESSAGE,...",
        "consider only messages with these names or purposes, such as AppendEntries or repair");
  value("--boundaries", "BOUNDARY,...",
        "crash only at these: before-receive, after-receive, before-send, after-send, "
        "before-sync, during-sync, after-sync");
  toggle("--exact", "do not assume that nodes in the same role are interchangeable");
  toggle("--no-symmetry", "run equivalent schedules, too");
  toggle("--count", "only print the size of the space");
  value("--max-schedules", "N", "refuse a larger space; 1000000 unless said");
  toggle("--resume", "continue where the same enumeration stopped");
  ExploreWords& search = words.search;
  declare_jobs(command, search.jobs);
  command.add_flag("-x,--exitfirst", search.stop_first, "stop at the first failure");
  command.add_option("--max-failures", search.max_failures, "stop after N failures")
      ->type_name("N");
  command
      .add_option(
          "--max-time", search.max_time,
          "allow this much real time, such as 10m, each for counting, running and shrinking")
      ->type_name("TIME");
  command
      .add_option("--save-dir", search.save_dir,
                  "save failures and progress here; results/enumerate/SCENARIO unless said")
      ->type_name("DIR");
  command.add_flag("--no-shrink", search.no_shrink, "save failures as they were found");
  value("--format", "FORMAT", "what to print: text or json");
}

tl::expected<Command, std::string> enumerate_of(const CLI::App& command, SelectionWords& selection,
                                                const EnumerateWords& words) {
  auto chosen = selection_of(selection, command);
  if (!chosen) return tl::unexpected(chosen.error());
  if (chosen->files.size() > 1) {
    return tl::unexpected(error_text("`rejoin enumerate` takes one file at a time"));
  }
  auto search = fuzz_of({}, words.search, {});
  if (!search) return search;
  EnumerateCommand out{.search = std::get<FuzzCommand>(*search)};
  out.search.selection = *std::move(chosen);
  return enumerating::FlagReader(command, words).read(std::move(out));
}

}  // namespace rejoin::app
