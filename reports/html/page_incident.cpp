#include "reports/html/page_incident.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "model/algo.hpp"
#include "model/flat_map.hpp"
#include "model/partition_map.hpp"
#include "model/records/value_trace.hpp"
#include "model/text/cause_text.hpp"
#include "model/text/link_phrases.hpp"
#include "model/tree_map.hpp"
#include "reports/html/page_values.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::reports {

namespace page_incident {
namespace {

// Returns the items that are nearest to a mark, in their own order.
template <class Item, class TimeOf>
std::vector<const Item*> nearest(const std::vector<Item>& items, TimeOf time_of,
                                 const std::vector<MonotonicTime>& marks, std::size_t most) {
  std::vector<std::pair<std::int64_t, std::size_t>> order;
  order.reserve(items.size());
  for (const Item& each : items)
    order.emplace_back(distance_to(marks, time_of(each)), order.size());
  // No two elements are equal, because each has its own index.
  std::sort(order.begin(), order.end());
  std::vector<bool> is_kept(items.size());
  for (std::size_t i = 0; i < std::min(most, order.size()); ++i) is_kept[order[i].second] = true;
  std::vector<const Item*> out;
  for (std::size_t i = 0; i < items.size(); ++i) {
    if (is_kept[i]) out.push_back(&items[i]);
  }
  return out;
}

const Operation* find_operation(const RunRecord& record, RequestId id) {
  const auto found = algo::find(record.history, id, &Operation::id);
  return found == record.history.end() ? nullptr : &*found;
}

// The write that the cause follows, or else the one that its read has missed.
const Operation* failing_write(const RunRecord& record, const RunEvents& events,
                               const FailureCause& cause) {
  for (const CauseLink& link : cause.links) {
    if (link.request && link.is(how::Write::acknowledged, how::Write::unacknowledged))
      return find_operation(record, link.request->id);
  }
  if (!cause.symptom.request) return nullptr;
  const auto stale = events.stale_reads.find(cause.symptom.request->id);
  if (stale != events.stale_reads.end()) return find_operation(record, stale->second.missed);
  const Operation* const own = find_operation(record, cause.symptom.request->id);
  const bool is_write =
      own != nullptr && own->kind != OperationKind::read && own->kind != OperationKind::transaction;
  return is_write ? own : nullptr;
}

// The moment and the hosts that the words of a link are about. They follow from its pattern, so a
// new kind of link needs nothing here.
struct LinkPlace {
  std::optional<MonotonicTime> at{};
  const std::vector<Address>* hosts = nullptr;  // null if its words have no host as their subject
};

LinkPlace place_of(const CauseLink& link) {
  const std::string_view pattern = phrase_of(link.kind).pattern;
  std::size_t time = std::string_view::npos;
  for (const std::string_view each : {"{at}", "{when}", "{since}", "{down}"})
    time = link.at ? std::min(time, pattern.find(each)) : time;
  const std::size_t until = link.until ? pattern.find("{until}") : std::string_view::npos;
  LinkPlace out{.at = until < time ? link.until : link.at};
  time = std::min(time, until);
  // The subject is the first host of the last clause that has one before the time.
  for (std::size_t begin = 0; begin < std::min(time, pattern.size());) {
    const std::size_t end = std::min(pattern.find(", ", begin + 1), pattern.find(". ", begin + 1));
    const std::string_view clause = pattern.substr(begin, end - begin);
    const std::size_t hosts = clause.find("{hosts}");
    const std::size_t peers = clause.find("{peers} ");
    if (hosts != peers) out.hosts = hosts < peers ? &link.hosts : &link.peers;
    if (out.hosts != nullptr && time == std::string_view::npos) break;
    begin = end;
  }
  return out;
}

Json part_json(const CausePart& part) {
  Json out = {{"text", part.text}};
  if (!part.link) return out;
  const CauseLink& link = *part.link;
  const auto name = [](Address host) { return to_name(host); };
  const LinkPlace place = place_of(link);
  out["link"] = {{"kind", link_name(link.kind)},
                 {"at", or_null(link.at)},
                 {"until", or_null(link.until)},
                 {"hosts", array_of(link.hosts, name)},
                 {"moment", or_null(place.at)},
                 {"subjects", place.hosts == nullptr ? Json() : array_of(*place.hosts, name)},
                 {"steps", link.steps},
                 {"request", link.request ? Json(to_name(link.request->id)) : Json()},
                 {"partition", link.partition ? Json(to_name(*link.partition)) : Json()}};
  return out;
}

Json fault_json(const PageFault* fault) {
  return {{"label", fault->record->label},
          {"fault", fault->record->fault},
          {"what", fault->what},
          {"from", ns(fault->from)},
          {"to", ns(fault->to)},
          {"nodes", array_of(fault->record->nodes, or_null)},
          {"stops_nodes", fault->stops_nodes}};
}

Json faults_json(const PageFaults& faults, const std::vector<MonotonicTime>& symptoms,
                 std::size_t most, Json& hidden) {
  const auto kept = nearest(
      faults.all(), [](const PageFault& each) { return each.from; }, symptoms, most);
  hidden["faults"] = faults.all().size() - kept.size();
  return array_of(kept, fault_json);
}

// A page needs the leaders of the cluster, and of the partitions that it can be asked about.
Json tenures_json(const RunRecord& record, const RunEvents& events, const TreeSet<Key>& keys,
                  std::size_t most, Json& hidden) {
  TreeSet<PartitionId> urgent;
  const auto add = [&](TreeSet<PartitionId>& partitions, const Key& key) {
    if (record.partitions != 0) partitions.insert(partition_of(key, record.partitions));
  };
  for (const auto& [name, cause] : record.cause_details) {
    if (cause.symptom.request) add(urgent, cause.symptom.request->key);
    for (const CauseLink& link : cause.links) {
      if (link.partition) urgent.insert(*link.partition);
      if (link.request) add(urgent, link.request->key);
    }
  }
  TreeSet<PartitionId> others{PartitionId(0)};
  for (const Key& key : keys) add(others, key);
  Json out = Json::array();
  std::uint64_t omitted = events.hidden.tenures;
  for (const bool takes_urgent : {true, false}) {
    for (const RunEvents::Tenure& each : events.tenures) {
      const bool is_urgent = !each.partition || urgent.contains(*each.partition);
      if (is_urgent != takes_urgent || (!is_urgent && !others.contains(*each.partition))) continue;
      if (out.size() == most) {
        ++omitted;
        continue;
      }
      out.push_back({{"node", to_name(each.node)},
                     {"partition", each.partition ? Json(to_name(*each.partition)) : Json()},
                     {"epoch", each.epoch},
                     {"from", ns(each.from)},
                     {"to", ns(each.to)}});
    }
  }
  hidden["tenures"] = omitted;
  return out;
}

Json cut_json(const RunEvents::Cut* cut) {
  const auto link = [](const auto& each) { return Json::array({each.first, each.second}); };
  return {{"from", ns(cut->from)}, {"to", ns(cut->to)}, {"links", array_of(cut->links, link)}};
}

// The letters are those of Latencies in data.ts.
char outcome_letter(const Operation& operation, bool is_stale) {
  if (is_stale) return 's';
  if (!operation.returned) return 'n';
  if (operation.kind == OperationKind::transaction) {
    const sim::history::Outcome outcome = sim::history::op_of(operation).outcome;
    if (outcome == sim::history::Outcome::unknown) return 'n';
    return outcome == sim::history::Outcome::ok ? 'o' : 'f';
  }
  if (operation.result == ResultKind::none) return 'n';
  return operation.result == ResultKind::unavailable ? 'f' : 'o';
}

Json log_json(const RunRecord& record, const std::vector<MonotonicTime>& marks, std::size_t most,
              Json& hidden) {
  constexpr std::size_t kLineBytesMax = 300;
  const std::vector<LogLine>& lines =
      record.values && !record.values->has_only_messages ? record.values->log : record.log;
  const auto kept = nearest(
      lines, [](const LogLine& each) { return each.at; }, marks, most);
  hidden["log"] = std::max<std::uint64_t>(record.log_lines, lines.size()) - kept.size();
  return array_of(kept, [](const LogLine* each) {
    const bool is_long = each->text.size() > kLineBytesMax;
    return Json{{"at", ns(each->at)},
                {"node", or_null(each->node)},
                {"text", is_long ? each->text.substr(0, kLineBytesMax) + "..." : each->text}};
  });
}

}  // namespace
}  // namespace page_incident

std::vector<RequestId> requests_of(const Violation& violation) {
  std::vector<RequestId> out;
  for (const EvidenceItem& item : violation.evidence) {
    for (const RequestId id : item.requests) {
      if (algo::count(out, id) == 0) out.push_back(id);
    }
  }
  return out;
}

std::vector<RequestId> cited_requests(const std::vector<RunFailure>& failures) {
  std::vector<RequestId> out;
  for (const RunFailure& each : failures) {
    if (each.details != nullptr) {
      if (each.details->symptom.request) out.push_back(each.details->symptom.request->id);
      for (const CauseLink& link : each.details->links) {
        if (link.request) out.push_back(link.request->id);
      }
    }
    if (each.violation == nullptr) continue;
    for (const RequestId id : requests_of(*each.violation)) out.push_back(id);
  }
  return out;
}

Json causes_json(const RunRecord& record, const RunEvents& events, const PageFaults& faults,
                 const std::vector<RunFailure>& failures) {
  Json out = Json::array();
  for (const RunFailure& each : failures) {
    if (each.cause.empty()) continue;
    Json cause = {{"failure", each.name}, {"symptom", each.symptom()}, {"text", each.cause}};
    if (each.details != nullptr) {
      const FailureCause& details = *each.details;
      cause["parts"] = array_of(cause_parts(details), page_incident::part_json);
      cause["steps"] = faults.steps_in(details);
      cause["at"] = ns(details.symptom.at);
      if (details.symptom.request) cause["request"] = to_name(details.symptom.request->id);
      if (const Operation* const write = page_incident::failing_write(record, events, details)) {
        cause["write"] = to_name(write->id);
        cause["hops"] = hops_json(record, *write);
      }
    }
    out.push_back(std::move(cause));
  }
  return out;
}

std::vector<bool> stale_flags(const RunRecord& record, const RunEvents& events) {
  FlatMap<bool, RequestId> stale;
  for (const auto& [id, read] : events.stale_reads) stale[id] = true;
  std::vector<bool> out(record.history.size());
  for (std::size_t i = 0; i < record.history.size(); ++i) {
    if (stale.find(record.history[i].id) != nullptr) out[i] = true;
  }
  return out;
}

// If there are too many, every n-th operation of each outcome stays, so a rare outcome keeps all.
std::size_t write_latencies(JsonWriter& out, const RunRecord& record,
                            const std::vector<bool>& is_stale, std::size_t most) {
  using ByLetter = std::array<std::size_t, 26>;
  const auto index_of = [](char letter) { return static_cast<std::size_t>(letter - 'a'); };
  std::string letters;
  ByLetter counts{};
  for (const Operation& each : record.history) {
    letters += page_incident::outcome_letter(each, is_stale[letters.size()]);
    ++counts[index_of(letters.back())];
  }
  ByLetter seen{};
  std::string outcomes;
  std::vector<std::int64_t> took_us;
  std::int64_t last_us = 0;
  out.key("latencies").open_object().key("gap_us").open_array();
  for (std::size_t i = 0; i < letters.size(); ++i) {
    const std::size_t outcome = index_of(letters[i]);
    if (seen[outcome]++ % ((counts[outcome] + most - 1) / most) != 0) continue;
    const Operation& operation = record.history[i];
    const std::int64_t invoked = ns(operation.invoked);
    out.number(invoked / 1000 - last_us);
    last_us = invoked / 1000;
    took_us.push_back(operation.returned ? (ns(*operation.returned) - invoked) / 1000 : 0);
    outcomes += letters[i];
  }
  out.close_array().key("took_us").open_array();
  for (const std::int64_t each : took_us) out.number(each);
  out.close_array().key("outcomes").text(outcomes).close_object();
  return outcomes.size();
}

void add_incident(Json& page, const RunRecord& record, const RunEvents& events,
                  const PageFaults& faults, const TreeSet<Key>& keys,
                  const std::vector<MonotonicTime>& marks, const PageLimits& limits) {
  std::vector<MonotonicTime> symptoms;
  for (const auto& [name, cause] : record.cause_details) symptoms.push_back(cause.symptom.at);
  std::ranges::sort(symptoms);
  Json hidden = Json::object();
  page["faults"] = page_incident::faults_json(faults, symptoms, limits.faults, hidden);
  page["tenures"] = page_incident::tenures_json(record, events, keys, limits.tenures, hidden);
  const auto cuts = page_incident::nearest(
      events.cuts, [](const RunEvents::Cut& each) { return each.from; }, symptoms, limits.faults);
  page["cuts"] = array_of(cuts, page_incident::cut_json);
  hidden["cuts"] = events.hidden.cuts + events.cuts.size() - cuts.size();
  page["log"] = page_incident::log_json(record, marks, limits.log_lines, hidden);
  page["hidden"].update(hidden);
}

}  // namespace rejoin::reports
