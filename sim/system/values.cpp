#include "sim/system/values.hpp"

#include "model/algo.hpp"
#include "model/check.hpp"
#include "sim/invariants/world.hpp"

namespace rejoin::sim {

std::size_t ValueLog::add(ValueEvent event) {
  // Growing a long list copies it, whereas memory that is only reserved costs nothing.
  if (events_.size() == kEventsMax / 16) events_.reserve(kEventsMax + kEventsMax / 16);
  if (overflow_ == Overflow::stops || events_.size() < events_max_) events_.emplace_back();
  const std::size_t number = added_++;
  const ValueEvent& added = events_[place_of(number)] = std::move(event);
  if (added.is_certain && listener_) listener_(added);
  return number;
}

std::size_t ValueLog::add_sending(const MessageEvent& now, const CarriedValue& value,
                                  const std::string& place, bool is_reply) {
  return add({.kind = ValueEvent::Kind::sent,
              .write = value.write,
              .at = now.at,
              .event = now.event,
              .host = now.from,
              .peer = now.to,
              .is_certain = value.is_certain,
              .place = place,
              .is_reply = is_reply,
              .size_bytes = value.size_bytes,
              .sent_at = now.at,
              .attempt = value.attempt,
              .is_to_twin = now.is_to_twin});
}

ValueEvent ValueLog::sequel_to(std::size_t sent, const MessageEvent& now) const {
  CHECK_THAT(sent < added_);
  ValueEvent out = events_[place_of(sent)];
  CHECK_THAT(out.kind == ValueEvent::Kind::sent && out.at <= now.at);
  out.at = now.at;
  out.event = now.event;
  return out;
}

std::size_t ValueLog::add_receipt(const MessageEvent& now, std::size_t sent) {
  if (is_forgotten(sent)) return sent;
  ValueEvent event = sequel_to(sent, now);
  event.kind = ValueEvent::Kind::received;
  std::swap(event.host, event.peer);
  return add(std::move(event));
}

void ValueLog::add_loss(const MessageEvent& now, std::size_t sent, ValueEvent::Loss loss,
                        const std::string& step) {
  if (is_withdrawn(sent) || !losses_.emplace(sent, loss).second) return;
  ValueEvent event = sequel_to(sent, now);
  event.kind = ValueEvent::Kind::lost;
  event.loss = loss;
  event.step = step;
  add(std::move(event));
}

void ValueLog::confirm(std::size_t event) {
  CHECK_THAT(event < added_);
  if (is_forgotten(event)) return;
  events_[place_of(event)].is_certain = true;
  if (listener_) listener_(events_[place_of(event)]);
}

void ValueLog::withdraw(std::size_t event) {
  if (is_forgotten(event)) return;
  CHECK_THAT(event < added_ && !events_[place_of(event)].is_certain);
  withdrawn_.insert(event);
}

std::vector<ValueEvent> ValueLog::take() {
  CHECK_THAT(overflow_ == Overflow::stops);
  std::vector<ValueEvent> out = std::exchange(events_, {});
  std::size_t kept = withdrawn_.empty() ? out.size() : *withdrawn_.begin();
  for (std::size_t i = kept; i < out.size(); ++i) {
    if (!withdrawn_.contains(i)) out[kept++] = std::move(out[i]);
  }
  out.resize(kept);
  added_ = 0;
  withdrawn_.clear();
  losses_.clear();
  return out;
}

bool is_overwritten(const World& world, RequestId write) {
  const Operation* const known = world.find_write(write);
  if (known == nullptr) return true;
  const KeyHistory* const history = world.history_of(known->key);
  CHECK_THAT(history != nullptr);
  return algo::any_of(history->newest, [&](std::size_t newest) {
    return world.older(write, history->writes[newest].id);
  });
}

}  // namespace rejoin::sim
