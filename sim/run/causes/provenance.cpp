#include "sim/run/causes/provenance.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "model/algo.hpp"
#include "model/sized_value.hpp"
#include "sim/faults/fault.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

Provenance::Provenance(std::vector<Period> periods)
    : periods_(std::move(periods)), wanted_until_(periods_.empty() ? kForever : MonotonicTime{}) {
  algo::stable_sort(periods_, std::greater(), &Period::from);
}

std::span<const Provenance::Message> Provenance::sent_in(Period time) const {
  const auto first = std::ranges::lower_bound(messages, time.from, {}, &Message::sent);
  return {first, std::ranges::upper_bound(first, messages.end(), time.until, {}, &Message::sent)};
}

std::span<const Provenance::Act> Provenance::acts_in(Period time) const {
  const auto first = std::ranges::lower_bound(acts, time.from - longest_act_, {}, &Act::at);
  return {first, std::ranges::upper_bound(first, acts.end(), time.until, {}, &Act::at)};
}

bool Provenance::is_wanted(MonotonicTime now) {
  for (; !periods_.empty() && periods_.back().from <= now; periods_.pop_back())
    wanted_until_ = std::max(wanted_until_, periods_.back().until);
  return now <= wanted_until_;
}

void Provenance::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const auto& wait = std::get<fact::Waiting>(fact);
  if (wait.request.is_none() || is_wanted(at)) waits.push_back({wait, at, source.node});
}

Address Provenance::host_at(Address address) {
  return moved_.contains(address) ? moved_.at(address) : address;
}

void Provenance::on_injected(const Step& step, const std::string& /*says*/,
                             const Injection& injection) {
  for (const EffectId effect : injection.effects) steps[effect] = step.label;
  for (const auto& [id, node] : run_->world.nodes())
    moved_[run_->kernel.address_of(id)] = Address(id.value);
}

void Provenance::on_interference(MonotonicTime at, const Interference& what) {
  if (!is_wanted(at)) return;
  longest_act_ = std::max(longest_act_, what.delay);
  acts.push_back({{what.kind, what.effect, host_at(what.from), host_at(what.to), what.delay}, at});
}

void Provenance::on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                         ByteView frame, const Tag& tag) {
  if (!is_wanted(at)) return;
  Message sent{.sent = at,
               .from = host_at(from),
               .to = host_at(to),
               .purpose = tag.purpose,
               .bytes = full_size(frame)};
  sent.is_misaddressed =
      moved_.contains(to) && run_->kernel.address_of(NodeId(sent.to.value)) != to;
  if (const auto known = is_client(from) || is_client(to) ? run_->system->interpret(tag.kind, frame)
                                                          : std::nullopt) {
    sent.request = known->id;
    sent.is_success = is_client(to) && known->accepted;
  }
  in_flight_[{from, to, tag.kind}].push_back(
      {messages.size(), hash64(frame), mix(tag.identity, tag.attempt)});
  messages.push_back(sent);
}

Provenance::Message* Provenance::end(MonotonicTime at, std::vector<InFlight>& open,
                                     std::uint64_t InFlight::*by, std::uint64_t value) {
  const auto found = algo::find(open, value, by);
  if (found == open.end()) return nullptr;
  Message& message = messages[found->message];
  message.ended = at;
  open.erase(found);
  return &message;
}

void Provenance::on_event(const TraceEvent& event) {
  if (event.kind != EventKind::deliver) return;
  std::vector<InFlight>& open = in_flight_[{event.from, event.host, event.message}];
  if (!open.empty()) end(event.at, open, &InFlight::frame, hash64(event.payload));
}

void Provenance::on_drop(MonotonicTime at, std::uint64_t /*event*/, Address from, Address to,
                         const Tag& tag, DropReason reason) {
  Message* const message = end(at, in_flight_[{from, to, tag.kind}], &InFlight::identity,
                               mix(tag.identity, tag.attempt));
  if (message == nullptr) return;
  message->is_dropped = true;
  message->has_overflowed = reason == DropReason::queue_full;
}

}  // namespace rejoin::sim
