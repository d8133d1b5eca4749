#include "sim/run/timeline/playback.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "sim/run/run.hpp"
#include "sim/system/cluster.hpp"

namespace rejoin::sim {

End Playback::run(ProbeLoad* probes) {
  // Clients start at the first instant, in any order, and the steps need them.
  while (!clients_are_up() && kernel_.step()) {}
  const auto [readiness, delayed] = system_.await_readiness();
  if (readiness != End::settled) return readiness;
  if (delayed) start_timeline_at(*delayed);
  const End end = warm_up(probes);
  if (end != End::settled) return end;
  timeline_.begin(record_.setup_time);
  return play();
}

bool Playback::clients_are_up() const {
  for (std::uint32_t c = 1; c <= schedule_.cluster.clients; ++c) {
    if (!kernel_.is_up(client_address(ClientId(c)))) return false;
  }
  return true;
}

End Playback::warm_up(ProbeLoad* probes) {
  if (probes == nullptr && schedule_.cluster.uptime == Duration::zero()) return End::settled;
  const MonotonicTime aged(record_.setup_time + schedule_.cluster.uptime);
  // The probe comes first, so that it also shows the harm that age alone does.
  if (probes != nullptr && !probes->run_first()) return loop_.stop_reason();
  const MonotonicTime start =
      std::max<MonotonicTime>(aged, std::chrono::ceil<std::chrono::seconds>(kernel_.now()));
  while (kernel_.next_event_at() < start) {
    if (loop_.is_aborted()) return End::aborted;
    if (!loop_.step_to_news(start - 1ns) && kernel_.next_event_at() < start && !loop_.step())
      return loop_.bound();
  }
  start_timeline_at(start);
  return End::settled;
}

void Playback::start_timeline_at(MonotonicTime time) {
  record_.transitions.clear();  // An earlier call has been overtaken.
  record_.setup_time = time.time_since_epoch();
  const auto is_down = [](const auto& each) { return each.second.starts != 0 && !each.second.up; };
  const bool is_ready =
      starting_node(schedule_, kernel_).is_none() && algo::none_of(world_.nodes(), is_down);
  record_.transitions.push_back(
      {.at = time,
       .completed = time,
       .label = kSetupLabel,
       .what = is_ready ? "the cluster is ready, and the timeline starts" : "the timeline starts",
       .nodes = world_.snapshots()});
}

End Playback::play() {
  const Duration patience = schedule_.limits.patience;
  MonotonicTime patient{};
  while (!timeline_.done() && !timeline_.has_diverged()) {
    if (loop_.is_aborted()) return End::aborted;
    if (kernel_.now() >= patient) {
      if (timeline_.stuck(kernel_.now(), patience)) {
        timeline_.give_up();
        break;
      }
      patient = timeline_.patient_until(kernel_.now(), patience);
    }
    if (loop_.step_to_news(patient)) continue;
    if (!loop_.within_bounds()) return loop_.bound();
    if (!kernel_.step()) break;
  }
  return End::settled;
}

}  // namespace rejoin::sim
