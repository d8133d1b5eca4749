#include "sim/app/flags/check_words.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

namespace rejoin::app {

void declare_check(CLI::App& command, CheckWords& words) {
  command.add_option("HISTORY", words.files, "Jepsen's history.edn, or JSON lines");
  command
      .add_option("--check", words.checks,
                  "what to judge by, instead of `linearizable` (of counters and sets that they add "
                  "up): no-stale-read, monotonic-reads, ...")
      ->type_name("INVARIANT[,INVARIANT]")
      ->allow_extra_args(false);
  command
      .add_option("--initial", words.initials, "what every key held at first; nothing, unless said")
      ->type_name("VALUE")
      ->allow_extra_args(false);
  command.add_flag("--nil-unknown", words.nil_unknown,
                   "ignore reads that returned nil, as Knossos does; else they found nothing");
  command.add_option("--format", words.format, "what to print: text or json")->type_name("FORMAT");
}

tl::expected<Command, std::string> check_of(const CheckWords& words) {
  if (words.files.empty()) {
    return tl::unexpected(
        error_text("`rejoin check` needs a history", "rejoin check store/latest/history.edn"));
  }
  CheckCommand out{.files = words.files, .nil_is_unknown = words.nil_unknown};
  for (const std::string& text : words.checks) {
    for (std::size_t at = 0; at <= text.size();) {
      const std::size_t end = std::min(text.find(',', at), text.size());
      if (end != at) out.invariants.push_back(text.substr(at, end - at));
      at = end + 1;
    }
  }
  if (!words.checks.empty() && out.invariants.empty()) {
    return tl::unexpected(error_text("--check names no invariant", "--check no-stale-read"));
  }
  if (!words.initials.empty()) out.initial = words.initials.back();
  if (words.format != "text" && words.format != "json") {
    return tl::unexpected(error_text("--format: there is no format `" + words.format + "`",
                                     hint_of(words.format, {"text", "json"}, "formats")));
  }
  out.format = words.format == "json" ? Format::json : Format::text;
  return out;
}

}  // namespace rejoin::app
