#include "sim/servers/host/supervisor/leader_watch.hpp"

#include <utility>

#include "model/text/pattern.hpp"

namespace rejoin::sim::real {

void LeaderWatch::start() {
  is_answered_ = true;
  if (!probe_.empty() && probe_.logged.empty()) node_.after(probe_.every, [this] { ask(); });
}

void LeaderWatch::hear(std::string_view line, int process_group) {
  if (probe_.logged.empty()) return;
  // `until` comes first, because "no longer leader" contains "leader".
  const bool ends = !probe_.until.empty() && has_pattern(line, probe_.until);
  if (!ends && !has_pattern(line, probe_.logged)) return;
  supervisor_.note_leading(process_group);
  // Another node may have led in between, which makes this one the newest leader again.
  node_.machine().show_leading(false);
  if (!ends) node_.machine().show_leading(true);
}

void LeaderWatch::ask() {
  node_.after(probe_.every, [this] { ask(); });
  if (!std::exchange(is_answered_, false)) {
    node_.machine().show_leading(false);
    supervisor_.note_probe("took longer than `every`");
  }
  const std::uint64_t round = ++round_;
  caller_.probe(*request_, probe_.every, [this, round](const Caller::Probed& result) {
    conclude(round, result.has_succeeded, result.text);
  });
}

void LeaderWatch::conclude(std::uint64_t round, bool has_succeeded, std::string_view output) {
  if (round != round_ || !node_.has_programs()) return;
  is_answered_ = true;
  supervisor_.note_probe(
      (has_succeeded ? "succeeded" : "failed") +
      (output.empty()
           ? ""
           : " with the output:\n" + Errand{.output = node_.mask()(output)}.last_lines()));
  node_.machine().show_leading(has_succeeded && has_pattern(output, probe_.matches));
}

}  // namespace rejoin::sim::real
