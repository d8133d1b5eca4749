#include "sim/run/causes/values/hop_recorder.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/hash.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

void HopRecorder::on_start(const RunView& run) {
  CHECK_THAT(run.system != nullptr);
  run_ = &run;
  tracking_ = {};
  const auto on_certain = [this](const ValueEvent& event) {
    reader_->on_certain(event);
    if (options_.listener) options_.listener(event);
  };
  log_ = ValueLog(on_certain, options_.events_max, options_.overflow);
  reader_ = run.system->value_reader(log_);
  CHECK_THAT(reader_ != nullptr);
}

MessageEvent HopRecorder::message_event(MonotonicTime at, std::uint64_t event, Link link) const {
  const auto first_address = [this](Address address) {
    const auto known = tracking_.first_addresses.find(address);
    return known == tracking_.first_addresses.end() ? address : known->second;
  };
  return {at, event, first_address(link.first), first_address(link.second),
          tracking_.twins.contains(link.second)};
}

void HopRecorder::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const Kernel& kernel = run_->kernel;
  const Address host = source.node.is_none() ? Address() : node_address(source.node);
  if (!source.node.is_none() && is_any<fact::ProcessStarted>(fact)) {
    if (const Address now = kernel.address_of(source.node); now != host) {
      tracking_.first_addresses[now] = host;
    } else {
      tracking_.first_addresses.erase(now);
    }
    for (const Address twin : kernel.twins_of(source.node)) {
      tracking_.first_addresses[twin] = host;
      tracking_.twins.insert(twin);
    }
  }
  if (!source.twin && !log_.is_full())
    reader_->on_fact({.at = at, .event = kernel.events(), .host = host}, fact);
}

void HopRecorder::on_injected(const Step& step, const std::string& /*says*/,
                              const Injection& injection) {
  for (const EffectId effect : injection.effects) tracking_.steps[effect] = step.label;
}

void HopRecorder::on_interference(MonotonicTime at, const Interference& what) {
  if (what.kind == Interference::Kind::cut || what.kind == Interference::Kind::lost)
    tracking_.last_losses[{what.from, what.to}] = {at, what.effect};
}

void HopRecorder::on_send(MonotonicTime at, std::uint64_t event, Address from, Address to,
                          ByteView frame, const Tag& tag) {
  // A refusal returns the frame of a message that did not arrive.
  if (tag.refusal == Refusal::given || log_.is_full()) return;
  const MessageEvent now = message_event(at, event, {from, to});
  MessageValues carried = reader_->values_in(now, frame);
  CHECK_THAT(carried.values.empty() || carried.parts.empty());
  if (is_client(to)) return;  // The history has the answers that clients get.
  const bool is_segment = !carried.parts.empty();
  std::vector<std::size_t> sent = std::move(carried.parts);
  for (const CarriedValue& each : carried.values) {
    if (!options_.is_wanted || options_.is_wanted(each))
      sent.push_back(log_.add_sending(now, each, carried.name));
  }
  if (sent.empty()) return;
  tracking_.under_way[{from, to}].push_back(
      {tag, hash64(frame), event, std::move(sent), is_segment});
}

void HopRecorder::on_event(const TraceEvent& event) {
  if (event.kind != EventKind::deliver || is_client(event.host) || log_.is_full()) return;
  const Link link{event.from, event.host};
  const MessageEvent now = message_event(event.at, event.event, link);
  // The machine of a program that was killed still gets packets.
  const bool is_received = run_->kernel.is_up(event.host);
  if (is_received) reader_->on_arrival(now, event.payload);
  const auto carriers = tracking_.under_way.find(link);
  if (carriers == tracking_.under_way.end()) return;
  const auto carrier = algo::find(carriers->second, hash64(event.payload), &Carrier::hash);
  if (carrier == carriers->second.end()) return;
  if (is_received && !carrier->is_segment) {
    for (const std::size_t each : carrier->sent) log_.add_receipt(now, each);
  }
  carriers->second.erase(carrier);
  if (carriers->second.empty()) tracking_.under_way.erase(carriers);
}

// Several messages may have one tag. The network decides most fates at once, so this prefers the
// last one if that has just been sent, and otherwise the oldest.
HopRecorder::Carriers::iterator HopRecorder::find_tagged(Carriers& carriers, const Tag& tag,
                                                         std::uint64_t event) {
  const auto has_tag = [&tag](const Carrier& each) {
    return each.tag.kind == tag.kind && each.tag.identity == tag.identity &&
           each.tag.attempt == tag.attempt;
  };
  if (!carriers.empty() && carriers.back().event == event && has_tag(carriers.back()))
    return std::prev(carriers.end());
  return algo::find_if(carriers, has_tag);
}

void HopRecorder::on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to,
                          const Tag& tag, DropReason reason) {
  const auto carriers = tracking_.under_way.find({from, to});
  if (tag.refusal == Refusal::given || carriers == tracking_.under_way.end() || log_.is_full())
    return;
  const auto carrier = find_tagged(carriers->second, tag, event);
  if (carrier == carriers->second.end()) return;
  const auto& [when, effect] = tracking_.last_losses[{from, to}];
  const bool is_by_fault =
      when == at && (reason == DropReason::partition || reason == DropReason::loss);
  for (const std::size_t each : carrier->sent) {
    log_.add_loss(message_event(at, event, {from, to}), each, reason,
                  is_by_fault ? tracking_.steps[effect] : "");
  }
  carriers->second.erase(carrier);
}

void HopRecorder::on_mishap(MonotonicTime at, std::uint64_t event, Address from, Address to,
                            const Tag& tag, Mishap mishap) {
  const auto carriers = tracking_.under_way.find({from, to});
  if (tag.refusal == Refusal::given || carriers == tracking_.under_way.end() || log_.is_full())
    return;
  const auto carrier = find_tagged(carriers->second, tag, event);
  if (carrier == carriers->second.end()) return;
  if (mishap == Mishap::duplicated) {
    carriers->second.push_back(Carrier(*carrier));
  } else if (mishap == Mishap::corrupted) {
    // It stays in the list, because it may yet be dropped. If it arrives, its bytes match nothing.
    for (const std::size_t each : carrier->sent)
      log_.add_loss(message_event(at, event, {from, to}), each, std::nullopt);
  }
}

}  // namespace rejoin::sim
