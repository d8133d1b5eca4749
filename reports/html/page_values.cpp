#include "reports/html/page_values.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "model/algo.hpp"
#include "model/records/value_trace.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

namespace page_values {
namespace {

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

TreeMap<Key, std::vector<Sighting>> sightings_by_key(const RunRecord& record) {
  TreeMap<RequestId, const Key*> keys;
  for (const Operation& each : record.history) keys[each.id] = &each.key;
  TreeMap<Key, std::vector<Sighting>> out;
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

// Keeps the sightings that say something new about their node, in order of time.
std::vector<Sighting> news_of(std::vector<Sighting> all) {
  const auto is = [](const Sighting& each, std::string_view what) { return each.what == what; };
  // A node may only pass a value on, so files are the better evidence where there are any.
  if (algo::any_of(all, [&](const Sighting& each) { return is(each, "written"); }))
    algo::erase_if(all, [&](const Sighting& each) { return is(each, "received"); });
  algo::stable_sort(all, {}, &Sighting::at);
  std::vector<Sighting> out;
  TreeMap<std::string, std::pair<RequestId, bool>> last;  // a write, and whether it is durable
  for (Sighting& each : all) {
    const bool is_durable = is(each, "synced") || is(each, "found");
    const auto known = last.find(each.node);
    const bool is_same = known != last.end() && known->second.first == each.write;
    if (is(each, "dropped") || is(each, "removed")) {
      if (known != last.end()) last.erase(known);
    } else if (is_same && (known->second.second || !is_durable)) {
      continue;
    } else if (is_same || !is(each, "synced")) {
      last[each.node] = {each.write, is_durable};
    }
    out.push_back(std::move(each));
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

Json hops_json(const RunRecord& record, const Operation& write) {
  constexpr std::size_t kHopsMax = 60;
  Json out = Json::array();
  if (!record.values) return out;
  TreeSet<std::tuple<Address, Address, bool>> known;
  const auto add = [&](const ValueEvent& sent, std::optional<MonotonicTime> arrived,
                       std::string_view fate) {
    if (out.size() == kHopsMax || !known.emplace(sent.host, sent.peer, arrived.has_value()).second)
      return;
    out.push_back({{"from", to_name(sent.host)},
                   {"to", to_name(sent.peer)},
                   {"sent", ns(sent.at)},
                   {"arrived", or_null(arrived)},
                   {"fate", fate}});
  };
  for (const auto& [sent, received, lost] : hops_of(record.values->events, write.id)) {
    if (sent->host == sent->peer || sent->is_to_twin) continue;
    if (lost != nullptr) add(*sent, {}, lost->loss ? to_name(*lost->loss) : "corrupted");
    if (received != nullptr) add(*sent, received->at, "delivered");
    if (lost == nullptr && received == nullptr) add(*sent, {}, "not seen to arrive");
  }
  return out;
}

Json sightings_json(const RunRecord& record, const std::vector<Key>& keys, std::size_t most) {
  if (!record.values || record.values->has_only_messages) return {};
  Json out = Json::array();
  auto by_key = page_values::sightings_by_key(record);
  std::size_t count = 0;
  for (const Key& key : keys) {
    const auto seen = page_values::news_of(std::move(by_key[key]));
    if (count != 0 && !seen.empty() && count + seen.size() > most) continue;
    count += seen.size();
    out.push_back({{"key", key}, {"seen", array_of(seen, page_values::sighting_json)}});
  }
  return out;
}

}  // namespace rejoin::reports
