#include "reports/run/page_values.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "model/records/value_trace.hpp"

namespace rejoin::reports {

namespace page_values {
namespace {

class Hops {
 public:
  void add(const std::string& from, const std::string& to, MonotonicTime sent,
           std::optional<MonotonicTime> arrived, std::string_view fate) {
    constexpr std::size_t kHopsMax = 60;
    if (list.size() == kHopsMax || !known_.emplace(from, to, arrived.has_value()).second) return;
    list.push_back({{"from", from},
                    {"to", to},
                    {"sent", ns(sent)},
                    {"arrived", or_null(arrived)},
                    {"fate", fate}});
  }

  Json list = Json::array();

 private:
  std::set<std::tuple<std::string, std::string, bool>> known_;
};

// A record names the write that made it, and so does the request of a client.
bool carries(std::string_view text, const std::string& write) {
  return text.starts_with("ClientRequest{id: " + write + ",") ||
         text.find("origin: " + write + ",") != std::string_view::npos;
}

void add_messages(const RunEvents& events, const Operation& write, Hops& hops) {
  const std::string name = to_name(write.id);
  for (const RunEvents::Message& each : events.messages) {
    if (each.sent < write.invoked || each.to >= events.nodes) continue;
    // A reply to a read shows a copy to its coordinator, and does not bring it there.
    const std::string& kind = events.kinds[each.kind];
    if (each.purpose == Purpose::foreground && kind.ends_with("Reply")) continue;
    if (!carries(events.strings[each.text], name)) continue;
    hops.add(events.hosts[each.from], events.hosts[each.to], each.sent, each.arrived,
             events.fates[each.fate]);
  }
}

std::string_view fate_of(ValueEvent::Loss loss) {
  switch (loss) {
    case ValueEvent::Loss::none:
    case ValueEvent::Loss::dropped:
      return "lost";
    case ValueEvent::Loss::cut:
      return "link cut";
    case ValueEvent::Loss::receiver_down:
      return "receiver down";
    case ValueEvent::Loss::reset:
      return "connection reset";
  }
  return "lost";
}

void add_transfers(const ValueTrace& trace, const Operation& write, Hops& hops) {
  for (const ValueEvent& each : trace.events) {
    if (each.write != write.id || !each.is_certain) continue;
    if (each.kind == ValueEvent::Kind::received && !is_client(each.host))
      hops.add(to_name(each.peer), to_name(each.host), each.sent_at, each.at, "delivered");
    if (each.kind == ValueEvent::Kind::lost && !is_client(each.peer))
      hops.add(to_name(each.host), to_name(each.peer), each.sent_at, {}, fate_of(each.loss));
  }
}

// Returns null for an event that says nothing about what its host holds.
const char* sighting_name(ValueEvent::Kind kind) {
  switch (kind) {
    case ValueEvent::Kind::sent:
    case ValueEvent::Kind::lost:
      return nullptr;
    case ValueEvent::Kind::received:
      return "received";
    case ValueEvent::Kind::written:
      return "written";
    case ValueEvent::Kind::synced:
      return "synced";
    case ValueEvent::Kind::dropped:
      return "dropped";
    case ValueEvent::Kind::removed:
      return "removed";
    case ValueEvent::Kind::found:
      return "found";
  }
  return nullptr;
}

struct Sighting {
  MonotonicTime at{};
  std::string node;
  const char* what = "";
  RequestId write{};
};

std::map<Key, std::vector<Sighting>> sightings_by_key(const RunRecord& record) {
  std::map<RequestId, const Key*> keys;
  for (const Operation& each : record.history) keys[each.id] = &each.key;
  std::map<Key, std::vector<Sighting>> out;
  for (const ValueEvent& each : record.values->events) {
    const char* const what = sighting_name(each.kind);
    const auto key = keys.find(each.write);
    if (what != nullptr && each.is_certain && !is_client(each.host) && key != keys.end())
      out[*key->second].push_back({each.at, to_name(each.host), what, each.write});
  }
  for (const auto& [key, copies] : record.values->copies) {
    for (const auto& [node, answer, from, until] : copies) {
      if (answer.kind == CopyAnswer::Kind::value && !answer.write.is_none())
        out[key].push_back({from, to_name(node), "read", answer.write});
      if (answer.kind == CopyAnswer::Kind::not_found)
        out[key].push_back({from, to_name(node), "absent", {}});
    }
  }
  return out;
}

Json sighting_json(const Sighting& each) {
  return {{"at", ns(each.at)},
          {"node", each.node},
          {"what", each.what},
          {"write", each.write.is_none() ? Json() : Json(to_name(each.write))}};
}

}  // namespace
}  // namespace page_values

Json hops_json(const RunRecord& record, const RunEvents& events, const Operation& write) {
  page_values::Hops hops;
  if (record.values) {
    page_values::add_transfers(*record.values, write, hops);
  } else {
    page_values::add_messages(events, write, hops);
  }
  return std::move(hops.list);
}

Json sightings_json(const RunRecord& record, const std::vector<Key>& keys, std::size_t most) {
  Json out = Json::array();
  if (!record.values) return out;
  auto by_key = page_values::sightings_by_key(record);
  std::size_t count = 0;
  for (const Key& key : keys) {
    auto own = by_key.extract(key);
    if (own.empty() || (count != 0 && count + own.mapped().size() > most)) continue;
    count += own.mapped().size();
    std::ranges::stable_sort(own.mapped(), {}, &page_values::Sighting::at);
    out.push_back({{"key", key}, {"seen", array_of(own.mapped(), page_values::sighting_json)}});
  }
  return out;
}

}  // namespace rejoin::reports
