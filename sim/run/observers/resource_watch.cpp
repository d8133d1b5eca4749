#include "sim/run/observers/resource_watch.hpp"

#include <utility>

#include "model/algo.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace resource_watching {
namespace {

constexpr Duration kSpanMin = 5s;
// A value in flight is forgotten after so many later events.
constexpr std::size_t kValueEventsMax = 20'000;

}  // namespace
}  // namespace resource_watching

Census take_census(const RunView& run) {
  Census out{.at = run.kernel.now()};
  for (const auto& [id, node] : run.world.nodes()) {
    const Resident* const resident =
        node.up ? run.kernel.resident(run.kernel.address_of(id)) : nullptr;
    if (resident == nullptr) continue;
    out.nodes[id].starts = node.starts;
    resident->count_resources(out.nodes[id].counts);
  }
  return out;
}

bool ResourceWatch::is_needed_by(const Schedule& schedule) {
  return algo::any_of(schedule.check, [](const std::string& name) {
    const InvariantSpec* const spec = Invariants::find(name);
    return spec != nullptr && spec->traits.needs_resources;
  });
}

ResourceWatch::ResourceWatch(const RunView& run) : run_(run) {
  const auto params = run.schedule.check_params.find(kResourcesAreBounded);
  if (params == run.schedule.check_params.end() ||
      !ResourceLimits::of(params->second).limits_messages())
    return;
  hops_.emplace(HopRecorder::Options{.listener = std::bind_front(&ResourceWatch::on_value, this),
                                     .events_max = resource_watching::kValueEventsMax,
                                     .overflow = ValueLog::Overflow::forgets});
}

void ResourceWatch::add_to(Observers& all) {
  all.add(*this);
  if (hops_) all.add(*hops_);
}

void ResourceWatch::connect(std::function<bool()> has_faults, Soak soak) {
  has_faults_ = std::move(has_faults);
  soak_ = std::move(soak);
}

const ResourceUsage& ResourceWatch::finish() {
  begin_span();
  while (!down_.empty()) end_outage(down_.begin()->first);
  usage_.last = take_census(run_);
  return usage_;
}

FactSet ResourceWatch::interests() const {
  return fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted,
                  fact::FaultInjected, fact::FaultEnded, fact::OperationInvoked,
                  fact::OperationReturned, fact::OperationAbandoned>();
}

void ResourceWatch::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  begin_span();
  if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
    open_operations_.insert(invoked->operation.id);
    last_request_ = at;
  } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
    open_operations_.erase(returned->operation.id);
  } else if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    open_operations_.erase(abandoned->operation.id);
  }
  if (source.node.is_none() || source.twin) return;
  if (is_any<fact::ProcessCrashed, fact::ProcessHalted>(fact)) on_stop(source.node, fact);
  if (!is_any<fact::ProcessStarted>(fact)) return;
  nodes_[run_.kernel.address_of(source.node)] = source.node;
  end_outage(source.node);
}

void ResourceWatch::on_stop(NodeId node, const Fact& fact) {
  known_.erase(node);
  const auto* const halted = std::get_if<fact::ProcessHalted>(&fact);
  if (halted != nullptr && halted->code == HaltCode::departed) return;
  if (!down_.emplace(node, usage_.outages.size()).second) return;
  const auto* const crashed = std::get_if<fact::ProcessCrashed>(&fact);
  usage_.outages.push_back({.peer = node,
                            .lost_power = crashed != nullptr && crashed->lost_power,
                            .before = take_census(run_)});
}

void ResourceWatch::end_outage(NodeId node) {
  const auto down = down_.extract(node);
  if (down.empty()) return;
  PeerOutage& outage = usage_.outages[down.mapped()];
  outage.after = take_census(run_);
  outage.ends_idle = outage.after.at - last_request_ >= resource_watching::kSpanMin;
}

void ResourceWatch::on_fired(const Step& step) {
  if (!traits_of(step).command.empty()) commands_.insert(step.label);
}

void ResourceWatch::begin_span() {
  const MonotonicTime now = run_.kernel.now();
  if (hops_ && now - span_.began >= resource_watching::kSpanMin) {
    span_.ended = now;
    for (const auto& [node, outage] : down_) span_.down.push_back(node);
    usage_.idle.push_back(std::move(span_));
  }
  span_ = {.began = now};
}

bool ResourceWatch::is_busy() const {
  if (!open_operations_.empty() || !commands_.empty() || has_faults_()) return true;
  return algo::any_of(nodes_, [this](const auto& each) {
    const Resident* const resident = run_.kernel.resident(each.first);
    return resident != nullptr && resident->is_out_of_service();
  });
}

// This comes before the event, which may be the one that ends the fault or the operation.
void ResourceWatch::on_event(const TraceEvent& event) {
  if (event.at < next_look_) return;
  next_look_ = event.at + 500ms;
  if (is_busy()) span_ = {.began = event.at};
}

NodeId ResourceWatch::node_at(Address address) const {
  const auto found = nodes_.find(address);
  return found == nodes_.end() ? NodeId() : found->second;
}

void ResourceWatch::on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                            ByteView frame, const Tag& tag) {
  const NodeId sender = node_at(from);
  if (sender.is_none() || from == to || is_client(to) || tag.refusal == Refusal::given ||
      !open_operations_.empty())
    return;
  const PacketKind kind = run_.system->packet_kind(frame);
  if (kind == PacketKind::other) return;
  std::vector<IdleSpan::Second>& seconds = span_.sent[sender];
  seconds.resize(static_cast<std::size_t>((at - span_.began) / 1s) + 1);
  ++seconds.back().messages;
  if (kind == PacketKind::handshake && down_.contains(node_at(to))) ++seconds.back().attempts;
}

void ResourceWatch::on_value(const ValueEvent& event) {
  if (event.kind != ValueEvent::Kind::received) return;
  const NodeId from = node_at(event.peer);
  const NodeId to = node_at(event.host);
  if (to.is_none()) return;
  // A repair that makes progress is neither a storm nor a repetition.
  if (known_[to].insert(event.write).second) begin_span();
  if (from.is_none()) return;
  usage_.shows_values = true;
  if (!down_.empty() || event.at < span_.began + IdleSpan::kAftermath) return;
  IdleSpan::Repeats& repeats = span_.transfers[{event.write, from, to}];
  // One message may have a value several times.
  if (repeats.count != 0 && repeats.last == event.at) return;
  if (repeats.count++ == 0) repeats.first = event.at;
  repeats.last = event.at;
}

}  // namespace rejoin::sim
