#include "reports/html/run_page.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/flat_map.hpp"
#include "model/listing.hpp"
#include "model/partition_map.hpp"
#include "model/release.hpp"
#include "model/tree_map.hpp"
#include "reports/diagram.hpp"
#include "reports/html/page_faults.hpp"
#include "reports/html/page_incident.hpp"
#include "reports/html/page_rows.hpp"
#include "reports/html/page_values.hpp"
#include "reports/json.hpp"
#include "reports/metric.hpp"
#include "reports/run/caveats.hpp"
#include "reports/run/failures.hpp"
#include "reports/run/outcomes.hpp"
#include "reports/run/transactions.hpp"
#include "reports/run/units.hpp"
#include "reports/scope.hpp"
#include "reports/values.hpp"
#include "sim/history/transport.hpp"

namespace rejoin::reports {

namespace {

// An ordered object copies all that it holds whenever it grows: its keys cannot be moved.
Json with_room(Json object) {
  constexpr std::size_t kMembersMax = 64;
  object.get_ref<Json::object_t&>().reserve(kMembersMax);
  return object;
}

std::string name_or_empty(RequestId id) {
  return id.is_none() ? "" : to_name(id);
}

std::string_view to_name(RunEvents::HeldCause cause) {
  switch (cause) {
    case RunEvents::HeldCause::foreground:
      return "foreground";
    case RunEvents::HeldCause::repair:
      return "repair";
    case RunEvents::HeldCause::collection:
      return "collection";
    case RunEvents::HeldCause::crash:
      return "crash";
  }
  CHECK_THAT(false);
}

std::string kind_name(const Operation& operation) {
  return (operation.direct ? "direct-" : "") + std::string(to_name(operation.kind));
}

// ---- Steps and nodes -----------------------------------------------------------------------

// `keys` is -1 if the nodes of this system do not report their keys.
void write_snapshot(JsonWriter& out, const NodeSnapshot& node, const RunRecord& record) {
  out.key("state").text(to_name(node.state)).key("leader").boolean(node.leader);
  out.key("keys").number(record.shows_keys ? static_cast<std::int64_t>(node.keys) : -1);
  out.key("stale").number(node.stale_keys).key("missing").number(node.missing_keys);
}

void write_labels(JsonWriter& out, const RunRecord& record, const PageFaults& faults) {
  out.key("labels").open_array();
  for (const Transition& step : record.transitions) {
    out.open_object().key("label").text(step.label).key("at").number(ns(step.at));
    out.key("completed").number(ns(step.completed)).key("what").text(faults.text_of(step));
    out.key("nodes").open_array();
    for (const NodeSnapshot& node : step.nodes) {
      write_snapshot(out.open_object(), node, record);
      out.close_object();
    }
    out.close_array();
    if (step.is_drawn) out.key("drawn").boolean(true);
    out.close_object();
  }
  out.close_array();
}

// Returns the number of spans that it has joined with others.
std::uint64_t write_nodes(JsonWriter& out, const RunRecord& record, const RunEvents& events,
                          std::size_t spans_max) {
  std::uint64_t joined = 0;
  out.key("nodes").open_array();
  for (std::uint32_t n = 0; n < events.nodes; ++n) {
    std::vector<RunEvents::NodeSpan> spans = events.spans[n];
    joined += join(spans, spans_max);
    out.open_object().key("name").text(events.hosts[n]).key("spans").open_array();
    for (const RunEvents::NodeSpan& span : spans) {
      out.open_object().key("from").number(ns(span.from)).key("to").number(ns(span.to));
      write_snapshot(out, span.what, record);
      out.key("claims").boolean(span.claims).close_object();
    }
    out.close_array().close_object();
  }
  out.close_array();
  return joined;
}

// ---- Keys ----------------------------------------------------------------------------------

using RequestSet = FlatMap<bool, RequestId>;

RequestSet set_of(const TreeSet<RequestId>& ids) {
  RequestSet out;
  for (const RequestId id : ids) out[id] = true;
  return out;
}

// Which keys are told of, with all that was done with them: first those that something went wrong
// with, then those of read steps, then in order of their first operation.
std::vector<Key> chosen_keys(const RunRecord& record, const RunEvents& events,
                             const std::vector<bool>& is_stale, const TreeSet<RequestId>& cited,
                             const PageLimits& limits) {
  const RequestSet is_cited = set_of(cited);
  std::vector<const Key*> order;
  std::vector<const Key*> stale;
  std::vector<const Key*> others;
  FlatMap<std::size_t, std::string_view> operations;
  for (std::size_t i = 0; i < record.history.size(); ++i) {
    const Operation& operation = record.history[i];
    if (is_stale[i]) stale.push_back(&operation.key);
    if (operation.kind == OperationKind::transaction) continue;
    if (is_cited.find(operation.id) != nullptr) order.push_back(&operation.key);
    if (operations[operation.key]++ == 0) others.push_back(&operation.key);
  }
  order.insert(order.end(), stale.begin(), stale.end());
  for (const Violation& violation : record.violations) order.push_back(&violation.key);
  for (const ReadRecord& read : record.reads) order.push_back(&read.operation.key);
  order.insert(order.end(), others.begin(), others.end());
  std::vector<Key> out;
  FlatMap<bool, std::string_view> seen;
  std::size_t shown = 0;
  std::size_t held = 0;
  for (const Key* const key : order) {
    const std::size_t count = operations[*key];
    if (key->empty() || (shown + count > limits.operations && !out.empty())) continue;
    if (std::exchange(seen[*key], true)) continue;
    std::size_t spans = 0;
    if (const auto store = events.stores.find(*key); store != events.stores.end()) {
      for (const auto& [node, list] : store->second.replicas) spans += list.size();
      spans += store->second.hints.size();
    }
    if (held + spans > limits.held && !out.empty()) continue;
    shown += count;
    held += spans;
    out.push_back(*key);
  }
  return out;
}

std::string why_stale(RequestId id, const RunEvents::StaleRead& read,
                      const std::vector<RunFailure>& failures) {
  const RunFailure* const failure = failure_explaining(failures, id);
  if (failure == nullptr) return read.why;
  return has_unknown_reason(failure->details->links) ? "" : failure->cause;
}

void write_operation(JsonWriter& out, const Operation& operation, const RunEvents& events,
                     const std::vector<RunFailure>& failures) {
  const NodeId via = operation.served_by.is_none() ? operation.via : operation.served_by;
  out.open_object().key("id").text(to_name(operation.id));
  out.key("client").text(to_name(operation.id.client)).key("kind").text(kind_name(operation));
  out.key("key").text(operation.key).key("invoked").number(ns(operation.invoked));
  write_time(out.key("returned"), operation.returned);
  out.key("result").text(result_name(operation));
  // An empty set is a value too.
  const bool has_value = !operation.value.empty() || operation.result == ResultKind::value;
  has_value ? out.key("value").text(shown_value(operation.value)) : out.key("value").null();
  if (!operation.others.empty()) {
    out.key("others").open_array();
    for (const Value& each : operation.others) out.text(shown_value(each));
    out.close_array();
  }
  out.key("via").text_or_null(via.is_none() ? "" : to_name(via));
  out.key("level").text(operation.level > kLastConsistency ? "" : to_name(operation.level));
  out.key("observed").open_array();
  for (const RequestId id : operation.observed) out.text(to_name(id));
  out.close_array().key("label").text_or_null(operation.label);
  const auto stale = events.stale_reads.find(operation.id);
  out.key("stale").boolean(stale != events.stale_reads.end());
  if (stale == events.stale_reads.end()) {
    out.key("missed").null().key("why").null();
  } else {
    out.key("missed").text(to_name(stale->second.missed));
    out.key("why").text(why_stale(operation.id, stale->second, failures));
  }
  out.close_object();
}

// Of one key alone there may be more than fit: what went wrong, then what was first.
std::vector<const Operation*> chosen_operations(const RunRecord& record, const RunEvents& events,
                                                const PageLimits& limits, const TreeSet<Key>& keys,
                                                const TreeSet<RequestId>& cited) {
  RequestSet wanted = set_of(cited);
  for (const auto& [read, stale] : events.stale_reads) {
    if (wanted.size() + 2 > limits.operations) break;
    wanted[read] = true;
    wanted[stale.missed] = true;
  }
  FlatMap<bool, std::string_view> is_chosen;
  for (const Key& key : keys) is_chosen[key] = true;
  std::vector<const Operation*> out;
  for (const Operation& operation : record.history) {
    if (operation.kind == OperationKind::transaction) continue;
    if (wanted.size() < limits.operations &&
        (is_chosen.find(operation.key) != nullptr || operation.kind == OperationKind::configure))
      wanted[operation.id] = true;
    if (wanted.find(operation.id) != nullptr) out.push_back(&operation);
  }
  return out;
}

void write_held(JsonWriter& out, const RunEvents::Held& each) {
  out.open_object().key("from").number(ns(each.from)).key("to").number(ns(each.to));
  const bool is_unnamed = each.contents && each.origin.is_none();
  out.key("origin").text_or_null(is_unnamed ? "unknown" : name_or_empty(each.origin));
  out.key("deleted").boolean(each.deleted).key("cause").text(to_name(each.cause));
  write_time(out.key("durable_from"), each.durable_from);
  if (each.contents && each.contents->values) {
    out.key("values").open_array();
    for (const Value& value : *each.contents->values) out.text(value);
    out.close_array();
  }
  if (each.contents && each.contents->other_count != 0) {
    out.key("others").open_array();
    for (const RequestId id : each.contents->others) out.text(name_or_empty(id));
    out.close_array().key("other_count").number(each.contents->other_count);
  }
  out.close_object();
}

void write_hints(JsonWriter& out, const std::vector<RunEvents::HintEvent>& hints) {
  if (hints.empty()) return;
  out.key("hints").open_array();
  for (const RunEvents::HintEvent& each : hints) {
    out.open_object().key("at").number(ns(each.at)).key("holder").text(to_name(each.holder));
    out.key("owner").text(to_name(each.owner)).key("write").text(name_or_empty(each.origin));
    out.key("end").text_or_null(each.end.value_or("")).close_object();
  }
  out.close_array();
}

// A key that no node ever stored has an entry too, so that the page can tell it from an omitted
// one.
void write_stores(JsonWriter& out, const RunRecord& record, const RunEvents& events,
                  const TreeSet<Key>& keys) {
  out.key("stores").open_array();
  for (const Key& key : keys) {
    const auto found = events.stores.find(key);
    if (found == events.stores.end() && !record.system.empty()) continue;
    const RunEvents::Store empty{.partition = partition_of(key, std::max(record.partitions, 1U)),
                                 .replicas = {}};
    const RunEvents::Store& store = found == events.stores.end() ? empty : found->second;
    out.open_object().key("key").text(key).key("partition").text(to_name(store.partition));
    out.key("replicas").open_array();
    for (std::uint32_t n = 1; n <= events.nodes; ++n) {
      out.open_object().key("node").text(events.hosts[n - 1]).key("held").open_array();
      const auto list = store.replicas.find(NodeId(n));
      if (list != store.replicas.end()) {
        for (const RunEvents::Held& each : list->second) write_held(out, each);
      }
      out.close_array().close_object();
    }
    write_hints(out.close_array(), store.hints);
    out.close_object();
  }
  out.close_array();
}

// ---- Transactions and violations -----------------------------------------------------------

Json transaction_json(const Operation& operation) {
  const sim::history::Op op = sim::history::op_of(operation);
  return {{"id", to_name(operation.id)},
          {"model", sim::history::workload_of(operation)},
          {"text", sim::history::to_text(op)},
          {"outcome", sim::history::to_name(op.outcome)},
          {"final", op.is_final},
          {"invoked", ns(operation.invoked)},
          {"returned", or_null(operation.returned)},
          {"via", or_null(op.node)}};
}

// If not all fit: those that violations name, and then the first.
Json transactions_json(const RunRecord& record, const RunTransactions& index,
                       const PageLimits& limits, const TreeSet<RequestId>& cited) {
  TreeSet<RequestId> wanted = cited;
  const auto want = [&](const Operation& operation) {
    if (wanted.size() < limits.operations) wanted.insert(operation.id);
  };
  for (const Violation& violation : record.violations) {
    for (const Operation* operation : index.named_by(violation)) want(*operation);
  }
  Json out = Json::array();
  for (const Operation& operation : record.history) {
    if (operation.kind != OperationKind::transaction) continue;
    want(operation);
    if (wanted.contains(operation.id)) out.push_back(transaction_json(operation));
  }
  return out;
}

Json violations_json(const RunRecord& record, const RunTransactions& index,
                     const PageLimits& limits) {
  Json out = Json::array();
  for (const Violation& violation : record.violations) {
    if (out.size() >= limits.violations) break;
    out.push_back(with_diagram({{"invariant", violation.invariant},
                                {"at", ns(violation.at)},
                                {"event", violation.event},
                                {"node", or_null(violation.node)},
                                {"key", or_null(violation.key)},
                                {"expected", violation.expected},
                                {"says", violation.says},
                                {"code", violation.code},
                                {"evidence", violation.evidence.texts()}},
                               violation));
    out.back()["requests"] =
        array_of(requests_of(violation), [](RequestId id) { return to_name(id); });
    if (!index.is_of_model(violation)) continue;
    out.back()["transactions"] = array_of(index.named_by(violation),
                                          [](const Operation* each) { return to_name(each->id); });
  }
  return out;
}

// On a page, every read that missed an acknowledged write is stale. Three metrics divide them.
Json metric_words_json(const RunRecord& record) {
  static const TreeMap<std::string, std::string> kStale = {
      {"stale_reads", "stale reads of an older value"},
      {"missing_reads", "stale reads of NOT FOUND"},
      {"non_owner_reads", "stale reads at a non-owner"}};
  Json out = Json::object();
  for (const auto& [name, value] : record.metrics)
    out[name] = kStale.contains(name) ? kStale.at(name) : metric_words(name);
  return out;
}

// The history of a long run may omit reads, and then their number is not known.
Json reads_json(const RunRecord& record, const RunEvents& events) {
  const bool is_complete =
      std::cmp_less_equal(metric_value(record, "operations").value_or(0), record.history.size());
  const auto all = algo::count(record.history, OperationKind::read, &Operation::kind);
  return {{"stale", events.stale_reads.size()}, {"all", is_complete ? Json(all) : Json()}};
}

Json head_json(const RunRecord& record, const RunPageOptions& options) {
  const ScopeReport report{record.judged, record.scope};
  const std::vector<std::string> caveats = run_caveats({&record, 1}, report, record.verdict);
  const auto without_caveats = [&caveats](std::vector<std::string> sentences) {
    algo::erase_if(sentences, [&caveats](const std::string& sentence) {
      return algo::any_of(caveats,
                          [&](const std::string& each) { return each.ends_with(sentence); });
    });
    return sentences;
  };
  return {{"kind", "run"},
          {"system", record.system},
          {"shows_keys", record.shows_keys},
          {"rejoin", options.version},
          {"scenario", record.scenario},
          {"file", record.file},
          {"about", record.about},
          {"seed", record.seed},
          {"verdict", to_name(record.verdict)},
          {"says", verdict_sentence(record)},
          {"scope", without_caveats(report.overview())},
          {"warnings", caveats},
          {"other_warnings", without_caveats(sentences_of(record.warnings()))},
          {"simulation_version", kSimulationVersion},
          {"digest", to_hex(record.digest)},
          {"virtual_ns", ns(record.virtual_end)},
          {"sync", record.sync},
          {"versions", record.versions},
          {"partitions", record.partitions},
          {"replication", record.replication},
          {"command", options.command}};
}

}  // namespace

std::vector<MonotonicTime> marks_of(const RunRecord& record, const RunEvents& events) {
  std::vector<MonotonicTime> out;
  for (const Transition& step : record.transitions) {
    out.push_back(step.at);
    out.push_back(step.completed);
  }
  for (const Violation& violation : record.violations) out.push_back(violation.at);
  for (const auto& [name, cause] : record.cause_details) out.push_back(cause.symptom.at);
  const std::vector<bool> is_stale = stale_flags(record, events);
  for (std::size_t i = 0; i < is_stale.size(); ++i) {
    if (is_stale[i] && record.history[i].returned) out.push_back(*record.history[i].returned);
  }
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::string run_page_json(const RunRecord& record, const RunEvents& events,
                          const RunPageOptions& options) {
  const PageLimits& limits = options.limits;
  const std::vector<MonotonicTime> marks = marks_of(record, events);
  const std::vector<RunFailure> failures = ordered_failures(record);
  const PageFaults faults(record, events);
  Json causes = causes_json(record, events, faults, failures);
  TreeSet<RequestId> cited;
  for (const RequestId id : cited_requests(failures)) {
    if (cited.size() < limits.operations / 2) cited.insert(id);
  }
  const std::vector<bool> is_stale = stale_flags(record, events);
  const std::vector<Key> urgent_first = chosen_keys(record, events, is_stale, cited, limits);
  const TreeSet<Key> keys(urgent_first.begin(), urgent_first.end());

  // The long lists are written directly, and the other members are collected in a tree.
  JsonWriter page;
  page.open_object().members_of(dumped(head_json(record, options)));
  write_labels(page, record, faults);
  const std::uint64_t joined = write_nodes(page, record, events, limits.spans_a_node);
  const auto operations = chosen_operations(record, events, limits, keys, cited);
  page.key("operations").open_array();
  for (const Operation* const each : operations) write_operation(page, *each, events, failures);
  page.close_array();
  write_stores(page, record, events, keys);
  const EventSelection rows = write_rows(page, events, marks, limits);
  const std::size_t latencies = write_latencies(page, record, is_stale, limits.latencies);

  Json out = with_room(Json::object());
  if (!causes.empty()) out["causes"] = std::move(causes);
  out["hosts"] = events.hosts;
  out["nodeCount"] = events.nodes;
  out["sightings"] = sightings_json(record, urgent_first, limits.held);
  const RunTransactions index(record);
  out["violations"] = violations_json(record, index, limits);
  const auto transactions = static_cast<std::size_t>(
      algo::count(record.history, OperationKind::transaction, &Operation::kind));
  out["hidden"] = {
      {"messages", events.hidden.messages + events.messages.size() - rows.messages.size()},
      {"facts", events.hidden.facts + events.facts.size() - rows.facts.size()},
      {"operations", record.history.size() - transactions - operations.size()},
      {"violations", violation_count(record) - out["violations"].size()},
      {"spans", events.hidden.spans + joined},
      {"latencies", record.history.size() - latencies},
      {"ghosts", events.hidden.ghosts}};
  if (transactions != 0) {
    out["transactions"] = transactions_json(record, index, limits, cited);
    out["hidden"]["transactions"] = transactions - out["transactions"].size();
  }
  add_incident(out, record, events, faults, keys, marks, limits);
  out["metrics"] = object_of(record.metrics, or_null);
  add_units(out, record.metrics);
  out["metric_words"] = metric_words_json(record);
  out["reads"] = reads_json(record, events);
  return page.members_of(dumped(out)).close_object().take();
}

}  // namespace rejoin::reports
