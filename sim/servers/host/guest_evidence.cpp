// The evidence that a machine of real programs gives about a stall (sim/hosting/inspect).
#include "model/text/log_lines.hpp"
#include "sim/hosting/inspect/stall_watch.hpp"
#include "sim/servers/host/guest_node.hpp"

namespace rejoin::sim::real {

void GuestNode::on_outcome(const GuestThread& thread, const Outcome& outcome) {
  StallWatch* const watch = cluster_.stall;
  if (watch == nullptr) return;
  waits_.on_outcome(thread, outcome, watch->now());
  std::optional<Stall::CallError> error = unusual_error(thread, outcome);
  if (!error) return;
  error->object = mask_(error->object);
  watch->on_call_error(machine_.node(), *std::move(error));
}

void GuestNode::on_connection_refused(NodeId peer, std::uint16_t port) {
  constexpr std::size_t kPortsMax = 16;
  StallWatch* const watch = cluster_.stall;
  if (watch == nullptr) return;
  auto& refused = watch->flow(machine_.node(), peer.is_none() ? machine_.node() : peer).refused;
  if (refused.size() < kPortsMax || refused.contains(port)) refused[port].add(watch->now());
}

void GuestNode::note_trouble(RequestId request, Stall::Failed::How how,
                             std::string_view says) const {
  if (cluster_.stall != nullptr)
    cluster_.stall->on_trouble(machine_.node(), request, how, mask_(says));
}

void GuestNode::note_start() {
  if (cluster_.stall != nullptr) started_ = cluster_.stall->now();
}

void GuestNode::note_exit(const std::string& how, const ProgramCrash& crash) {
  if (cluster_.stall == nullptr) return;
  fact::ProgramFailed ended{.how = how, .details = {{"ending", how}}, .crash = crash};
  ended.crash.error = mask_(crash.error);
  cluster_.stall->on_ending(machine_.node(), stall_failure(ended));
}

MachinePicture GuestNode::picture() {
  MachinePicture out{.started = started_};
  if (!has_programs_) return out;
  out.is_ready = is_ready();
  if (!out.is_ready) describe_readiness(out);
  out.probe = quotable(out.probe);
  waits_.describe(cluster_.stall->now(), out);
  for (ThreadWait& each : out.threads) {
    each.name = mask_(each.name);
    each.object = mask_(each.object);
  }
  return out;
}

}  // namespace rejoin::sim::real
