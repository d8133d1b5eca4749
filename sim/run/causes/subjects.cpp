#include "sim/run/causes/subjects.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/cited.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace {

std::vector<const Operation*> operations_where(const RunRecord& record, const auto& is) {
  std::vector<const Operation*> out;
  for (const Operation& each : record.history) {
    if (is(each)) out.push_back(&each);
  }
  return out;
}

// Returns the operations above the limit. If the limit is on a statistic of
// a measurement, only the slowest is certain to exceed it.
std::vector<const Operation*> slow_operations(const Case& run, const std::string& metric) {
  const auto latency = [](const Operation* each) {
    return each->returned.value_or(each->invoked) - each->invoked;
  };
  const bool is_of_kind = metric.starts_with("read_") || metric.starts_with("write_");
  auto out = operations_where(run.record, [&](const Operation& each) {
    if (is_unserved(each)) return false;
    if (is_of_kind)
      return metric.starts_with("read_") ? each.kind == OperationKind::read
                                         : changes_key(each.kind);
    return metric == "latency of " + each.label || metric.starts_with("repair_");
  });
  algo::stable_sort(out, std::greater(), latency);
  const auto bound = run.schedule.expect.metrics.find(metric);
  const auto limit = bound == run.schedule.expect.metrics.end()
                         ? std::nullopt
                         : std::max(bound->second.at_most, bound->second.equals);
  if (!limit && !out.empty()) out.erase(out.begin() + 1, out.end());
  algo::erase_if(out, [&](const Operation* each) { return latency(each).count() <= limit; });
  // The slowest is often an outlier, whereas the one at the percentile has decided the result.
  if (const auto value = run.record.metrics.find(metric); value != run.record.metrics.end()) {
    algo::stable_sort(out, {}, [&](const Operation* each) {
      return std::chrono::abs(latency(each) - Duration(value->second.value_or(0)));
    });
  }
  return out;
}

// An outage spans several operations, of which the last may only just have begun.
const Operation* longest_wait(const Case& run, const Violation& outage, const Operation& last) {
  const auto waited = [&](const Operation& each) {
    return std::min(outage.at, each.returned.value_or(each.invoked + run.schedule.client.timeout)) -
           each.invoked;
  };
  const auto partition = [&run](const Operation& each) {
    return run.log == nullptr ? PartitionId() : run.log->world().partition_of_key(each.key);
  };
  const MonotonicTime since =
      outage.at - Duration(parse_integer(outage.fields.at("outage_ns")).value_or(0));
  const Operation* out = &last;
  for (const Operation& each : run.record.history) {
    if (each.invoked >= since && waited(each) > waited(*out) &&
        changes_key(each.kind) == changes_key(last.kind) && partition(each) == partition(last))
      out = &each;
  }
  return out;
}

// No failed operation explains that too many have succeeded.
bool is_excess_of_successes(const Case& run, const std::string& metric) {
  const auto bound = run.schedule.expect.metrics.find(metric);
  return (metric == "acknowledged_writes" || metric.starts_with("operations")) &&
         bound != run.schedule.expect.metrics.end() && run.record.metrics.contains(metric) &&
         run.record.metrics.at(metric) > std::max(bound->second.at_least, bound->second.equals);
}

bool is_too_rare(const Case& run, const std::string& metric) {
  const auto bound = run.schedule.expect.metrics.find(metric);
  return bound != run.schedule.expect.metrics.end() && run.record.metrics.contains(metric) &&
         metric != "min_copies" && metric != "acknowledged_writes" &&
         metric != "operations_per_s" &&
         run.record.metrics.at(metric) < std::max(bound->second.at_least, bound->second.equals);
}

constexpr std::pair<std::string_view, Topic> kTopicsOfMetrics[] = {
    {"lost_writes", Topic::data},
    {"missing_keys", Topic::data},
    {"stale_keys", Topic::data},
    {"hints_dropped", Topic::data},
    {"false_suspicions", Topic::false_alarm},
    {"false_positives", Topic::false_alarm},
    {"detection_first_ns", Topic::slow_detection},
    {"detection_last_ns", Topic::slow_detection},
    {"members_removed", Topic::removal},
    {"partitions_moved", Topic::removal},
    {"failovers", Topic::takeover},
    {"elections", Topic::takeover},
    {"full_copies", Topic::full_copies},
    {"repair_bytes", Topic::full_copies},
    {"recovery_bytes", Topic::full_copies},
    {"converged_after_ns", Topic::slow_recovery},
    {"redundant_after_ns", Topic::slow_recovery},
};

constexpr std::pair<std::string_view, Topic> kTopicsOfCodes[] = {
    {"both-served", Topic::second_cluster},
    {"both-running", Topic::second_cluster},
    {"healthy-member-removed", Topic::removal},
    {"eviction", Topic::removal},
    {"no-primary", Topic::no_primary},
    {"election", Topic::unrest},
    {"map-change", Topic::unrest},
    {"copy", Topic::full_copies},
    {"repeated-copy", Topic::full_copies},
};

// It does not know yet whether the operations were slow or wrong.
Topic topic_of(const Subjects& about) {
  for (const auto& [metric, topic] : kTopicsOfMetrics) {
    if (about.violation == nullptr && about.name == metric) return topic;
  }
  for (const auto& [code, topic] : kTopicsOfCodes) {
    if (about.has_code(code)) return topic;
  }
  if (!about.operations.empty()) return Topic::data;
  if (about.missed.code == unmet::kCoreRemoved.code) return Topic::removal;
  if (about.violation == nullptr)
    return about.failure.name.starts_with("expect-") ? Topic::other : Topic::unfinished;
  if (!about.violation->key.empty() || !cited_requests(*about.violation).empty())
    return Topic::data;
  if (!about.field("member").empty()) return Topic::health;
  // An election that happens to be open does not explain a wrong entry of a log.
  if (!cited_entries(*about.violation).empty() && !about.violation->is_final) return Topic::other;
  return about.field("idle_since_ns").empty() ? Topic::unfinished : Topic::unrest;
}

}  // namespace

std::string Subjects::field(const std::string& key) const {
  if (violation == nullptr) return missed.field(key);
  return violation->fields.contains(key) ? violation->fields.at(key) : "";
}

const Operation* Subjects::operation(const std::string& key) const {
  if (violation == nullptr || !violation->fields.contains(key)) return nullptr;
  const auto found = algo::find_if(operations, [&](const Operation* each) {
    return to_name(each->id) == violation->fields.at(key);
  });
  return found == operations.end() ? nullptr : *found;
}

std::vector<const Operation*> examined_operations(const Subjects& about) {
  constexpr std::size_t kSample = 16;
  const std::vector<const Operation*>& all = about.operations;
  std::vector<const Operation*> out;
  for (std::size_t i = 0; i < all.size(); i += all.size() / kSample + 1) out.push_back(all[i]);
  if (!all.empty()) out.push_back(all[all.size() / 2]);
  return out;
}

CountedWrite counted_write(const CausalLog& log, const Subjects& about) {
  const World& world = log.world();
  const CausalLog::Instant end{about.failure.at, about.failure.event};
  if (const auto& dropped = log.firsts().dropped_hint; dropped && about.name == "hints_dropped") {
    const auto& hint = std::get<fact::HintEnded>(dropped->fact);
    return {world.find_write(hint.origin), hint.owner, {dropped->at, dropped->event}};
  }
  const Copy wrong = about.name == "missing_keys" ? Copy::missing : Copy::stale;
  for (const KeyHistory* history : world.histories()) {
    if (about.name == "lost_writes") {
      const WriteFate loss = world.durability().fate_of(world, *history, /*is_over=*/true);
      if (loss.state == WriteFate::State::lost)
        return {
            loss.write, {}, loss.when ? CausalLog::Instant{loss.when->at, loss.when->event} : end};
    } else if (about.name == "missing_keys" || about.name == "stale_keys") {
      for (const NodeId owner : world.live_owners(history->partition)) {
        if (world.copy_of(owner, *history) == wrong && !history->newest.empty())
          return {&history->writes[history->newest.front()], owner, end};
      }
    } else {
      break;
    }
  }
  return {};
}

Subjects subjects_of(const Case& run, const Explanation::Failure& failure,
                     const Violation* violation) {
  Subjects out{.failure = failure, .violation = violation, .name = failure.name};
  std::vector<const Operation*>& all = out.operations;
  if (violation != nullptr) {
    const std::vector<RequestId> listed = cited_requests(*violation);
    const TreeSet<RequestId> ids(listed.begin(), listed.end());
    all = operations_where(run.record,
                           [&ids](const Operation& each) { return ids.contains(each.id); });
    std::ranges::reverse(all);
    for (const char* field : {"read", "request", "write", "missed"}) {
      const Operation* const main = out.operation(field);
      std::ranges::stable_partition(all, [main](const Operation* each) { return each == main; });
    }
  } else {
    const std::vector<Diagnosis> misses = run.record.unmet();
    const auto missed = algo::find(misses, failure.name, unmet::failure_name);
    if (missed != misses.end()) out.missed = *missed;
    out.name = out.missed.field(out.missed.code == "measurement" ? "excess" : kFieldCause);
    if (out.missed.code == unmet::kNeverFired.code) out.name.clear();
  }
  const std::string& name = out.name;
  bool is_about_time = false;
  if (out.missed.code == unmet::kStepResult.code) {
    const auto step = algo::find(run.schedule.timeline, name, &Step::label);
    const auto expected = std::get<action::Operate>(step->action).expect;
    all = operations_where(run.record, [&](const Operation& each) {
      return each.label == name && each.result != expected;
    });
    out.is_of_step = true;
    is_about_time = !all.empty() && is_unserved(*all.front());
  } else if (is_excess_of_successes(run, name)) {
    all.clear();
  } else if (violation == nullptr && name.find("latency") != std::string::npos) {
    all = slow_operations(run, name);
    is_about_time = out.is_latency = true;
  } else if (name.starts_with("unavailable") || name.find("operations") != std::string::npos ||
             name == "acknowledged_writes") {
    const auto failed = operations_where(run.record, [&](const Operation& each) {
      return each.invoked <= failure.at && is_unserved(each);
    });
    all.insert(all.end(), failed.begin(), failed.end());
    is_about_time = true;
  } else if (run.log != nullptr && (name == "stale_reads" || name == "missing_reads")) {
    const CausalLog::Firsts& firsts = run.log->firsts();
    const auto& read = name == "missing_reads" ? firsts.missing_read : firsts.stale_read;
    if (read) all = {&*read};
  } else {
    is_about_time = name.ends_with("-serves") || name == "last-reads-answered";
    if (violation != nullptr && violation->fields.contains("first_probe") && !all.empty()) {
      is_about_time = true;
      out.is_latency = !is_unserved(*all.front());
    }
    if (violation != nullptr && violation->fields.contains("outage_ns") && !all.empty())
      all.insert(all.begin(), longest_wait(run, *violation, *all.front()));
  }
  out.topic = is_about_time && !all.empty() ? Topic::waiting : topic_of(out);
  if (violation != nullptr && is_of_rule(failure)) out.topic = Topic::rule;
  if (is_too_rare(run, name)) out.topic = Topic::too_rare;
  return out;
}

}  // namespace rejoin::sim::why
