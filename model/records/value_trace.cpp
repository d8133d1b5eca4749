#include "model/records/value_trace.hpp"

#include <tuple>

#include "model/printable.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

std::string to_text(const ValueEvent& event) {
  using Kind = ValueEvent::Kind;
  using Loss = sim::DropReason;
  const std::string host = to_name(event.host);
  const std::string peer = event.peer.is_none() ? "" : to_name(event.peer);
  const std::string value = to_name(event.write);
  const std::string place = printable(event.place);
  const std::string message =
      place.empty() ? "" : (event.is_reply ? " (in reply to " : " (") + place + ")";
  switch (event.kind) {
    case Kind::sent:
      return host + " sends " + value + " to " + peer + message;
    case Kind::lost:
      return value + " from " + host + " does not reach " + peer + ": " +
             (event.loss == Loss::partition   ? "the network is cut"
              : event.loss == Loss::host_down ? "that node is down"
              : event.loss == Loss::reset     ? "the connection is gone"
              : !event.loss                   ? "the message is corrupted"
                                              : "the message is lost");
    case Kind::received:
      return host + " receives " + value + " from " + peer + message;
    case Kind::written:
      return host + " writes " + value + " to " + place;
    case Kind::synced:
      return value + " becomes durable in " + place + " on " + host;
    case Kind::dropped:
      return "the power loss at " + to_seconds_text(event.at) + " drops " + value + " from " +
             place + " on " + host;
    case Kind::removed:
      return host + " removes or replaces " + place + ", its last file that shows " + value;
    case Kind::found:
      return host + " starts with " + value + " in " + place;
  }
  return {};
}

std::vector<ValueHop> hops_of(const std::vector<ValueEvent>& events, RequestId write,
                              TraceEnd until) {
  using Kind = ValueEvent::Kind;
  std::vector<ValueHop> out;
  TreeMap<std::tuple<Address, Address, MonotonicTime, std::optional<std::uint32_t>>, std::size_t>
      places;
  for (const ValueEvent& each : events) {
    if (each.write != write || !each.is_certain || each.at > until.at || each.event > until.event)
      continue;
    const bool is_receipt = each.kind == Kind::received;
    const std::tuple message(is_receipt ? each.peer : each.host, is_receipt ? each.host : each.peer,
                             each.sent_at, each.attempt);
    if (each.kind == Kind::sent && places.emplace(message, out.size()).second)
      out.push_back({.sent = &each});
    const auto place = places.find(message);
    if (place == places.end()) continue;
    ValueHop& hop = out[place->second];
    if (is_receipt && hop.received == nullptr) hop.received = &each;
    if (each.kind == Kind::lost && hop.lost == nullptr) hop.lost = &each;
  }
  return out;
}

}  // namespace rejoin
