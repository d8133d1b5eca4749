#include "reports/comparison/defeats.hpp"

#include <fmt/format.h>
#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/records/metrics.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "reports/comparison/reruns.hpp"
#include "reports/comparison/words.hpp"

namespace rejoin::reports {

namespace defeats {
namespace {

std::string why_beaten(const std::string& metric, std::int64_t cost, std::int64_t least) {
  if (is_duration(metric) && cost != least)
    return "takes " + value_text(metric, cost - least) + " longer";
  if (cost == least) return "costs more in most seeds";
  if (least <= 0) return "costs " + value_text(metric, cost);
  const double ratio = static_cast<double>(cost) / static_cast<double>(least);
  if (ratio < 1.01) return "costs " + value_text(metric, cost - least) + " more";
  if (ratio < 2) return fmt::format("costs {:.0f}% more", 100 * (ratio - 1));
  return fmt::format("costs {:.{}f} times as much", ratio, ratio < 10 ? 1 : 0);
}

std::string never_words(const std::string& metric) {
  if (metric == "converged_after_ns") return "does not converge";
  if (metric == "redundant_after_ns") return "does not restore all copies";
  return (may_be_never(metric) ? "has no " : "fails too many operations to have a ") +
         metric_words(metric);
}

std::string rule_words(const Goal& goal, const Defeat& defeat, const std::string& in_seeds) {
  using enum Defeat::Kind;
  const std::string& subject = defeat.subject;
  switch (defeat.kind) {
    case invalid_run:
      return "has invalid runs";
    case violation:
      return "violates " + subject + in_seeds;
    case unmeasured:
      return "does not measure " + metric_words(subject) + in_seeds;
    case never:
      return never_words(subject) + in_seeds;
    case above_limit:
    case below_limit:
      return fmt::format("misses the limit on {}{} ({} to {})", metric_words(subject), in_seeds,
                         defeat.kind == above_limit ? "up" : "down",
                         value_text(subject, defeat.value));
    case less_service:
      return fmt::format("serves only {} operations in time, where {} serves {}",
                         grouped(defeat.value), subject, grouped(defeat.best));
    case spared_fault:
      return "was spared " + subject + ", which another candidate met";
    case spared_load:
      return fmt::format("was spared a part of the load: it reaches {}% of the rate, and {} {}%",
                         defeat.value, subject, defeat.best);
    case cost:
      return goal.maximizes ? "reaches only " + value_text(subject, defeat.value)
                            : why_beaten(subject, defeat.value, defeat.best);
  }
  return {};
}

// Names the part of the ledger in which the candidate exceeds the winner by the most.
std::string largest_part(const ComparisonRecord& record, const RankedCandidate& candidate,
                         const RankedCandidate* best) {
  const std::optional<Ledger> own = ledger_of(record, candidate);
  if (!own) return {};
  const Ledger excess = paired_ledger(record, candidate) -
                        (best == nullptr ? Ledger{} : paired_ledger(record, *best));
  const LedgerPart& part = *std::ranges::max_element(
      kLedgerParts, {}, [&excess](const LedgerPart& each) { return excess.*each.bytes; });
  if (excess.*part.bytes == 0) return {};
  if (part.bytes == &Ledger::service) return "client operations take more traffic";
  if (record.goal.minimize == "recovery_bytes") {
    return "it spends " + value_text("bytes", (*own).*part.bytes) +
           (part.bytes == &Ledger::needed     ? " on values that the receiver lacked"
            : part.bytes == &Ledger::needless ? " on values that the receiver had"
                                              : " on other bytes than values");
  }
  std::string out = "it spends " + value_text("bytes", (*own).*part.bytes) + " on " + part.title;
  const auto copies =
      static_cast<std::uint64_t>(typical_value(record, candidate, "full_copies").value_or(0));
  if (part.bytes == &Ledger::needless && copies != 0 && candidate.incidents.empty())
    out += "; it falls back to a full copy of a partition " + counted(copies, "time");
  return out;
}

bool only_deletes_are_undone(const ComparedRun& run) {
  return run.details.undeleted_keys != 0 &&
         run.details.undeleted_keys == run.details.unrepaired_keys;
}

// Names the parts of a recovery that make it too long. `rival` is the winner's, or null.
std::string longest_parts(TimeSplit own, std::optional<TimeSplit> rival, Duration gap) {
  // Only the sum of detection and waiting can be compared with an external system.
  const bool has_detection = own.has_detection && (!rival || rival->has_detection);
  if (!has_detection) {
    own.waiting += std::exchange(own.detection, {});
    if (rival) rival->waiting += std::exchange(rival->detection, {});
  }
  const auto text = [](Duration time) { return value_text("converged_after_ns", time.count()); };
  return join(slow_parts(own, rival ? &*rival : nullptr, gap), ", and ", [&](const TimePart* part) {
    const bool is_sum = !has_detection && part->time == &TimeSplit::waiting;
    return (is_sum ? "detection and waiting take " : std::string(part->name) + " takes ") +
           text(own.*part->time) + (rival ? " against " + text((*rival).*part->time) : "");
  });
}

// Returns the part of a cause that needs no rerun, and so names no setting.
std::string measured_cause(const ComparisonRecord& record, const RankedCandidate& candidate,
                           const RankedCandidate* best) {
  const Defeat defeat = candidate.defeat.value_or(Defeat{});
  const bool is_dearer = defeat.kind == Defeat::Kind::cost && !record.goal.maximizes;
  const bool is_above = defeat.kind == Defeat::Kind::above_limit;
  if (defeat.subject == ledger_metric(record) && (is_dearer || is_above))
    return largest_part(record, candidate, best);
  if (is_dearer) {
    if (!is_repair_time(defeat.subject) || defeat.is_at_full_size || best == nullptr) return {};
    const auto own = typical_split(record, candidate);
    const auto rival = typical_split(record, *best);
    return own && rival ? longest_parts(*own, rival, own->total() - rival->total()) : "";
  }
  const ComparedRun& run = witness_of(record, candidate);
  if (is_above && defeat.subject == "failed_operations" &&
      ranked_value(run, defeat.subject) > metric_of(run, defeat.subject))
    return "this includes those that waited behind a failing one";
  if (const std::string flag = phase_flag(defeat, run); !flag.empty()) {
    return fmt::format(
        "if a periodic pass begins just before the fault ends, the {} too late; see{}",
        defeat.kind == Defeat::Kind::never ? "next comes" : "repair ends", flag);
  }
  if (const TimeSplit* const split = time_split_of(run, defeat.subject);
      is_above && split != nullptr) {
    const std::string parts = longest_parts(*split, std::nullopt, split->total());
    // The defeat gives the worst seed, and this is the first that misses the limit.
    return split->total().count() == defeat.value
               ? parts
               : fmt::format("in seed {}, {}", record.first_seed + defeat.witness, parts);
  }
  const bool is_loss = is_above && defeat.subject == "lost_writes";
  if (!is_loss && !leaves_keys_behind(defeat, run)) return {};
  if (only_deletes_are_undone(run)) return "deleted keys come back";
  // A typed cause says whether the dropped hints mattered.
  if (run.dropped_hints != 0 && run.why.empty())
    return "it dropped " + counted(static_cast<std::uint64_t>(run.dropped_hints), "hint");
  return !is_loss && metric_of(run, "repair_bytes") == 0 ? "no repair ran" : "";
}

}  // namespace
}  // namespace defeats

std::string defeat_words(const Goal& goal, const RankedCandidate& candidate) {
  if (!candidate.defeat) return {};
  const Defeat& defeat = *candidate.defeat;
  const std::string in_seeds =
      defeat.seeds == 0 ? "" : fmt::format(" in {} of {} seeds", defeat.seeds, candidate.seeds);
  return defeats::rule_words(goal, defeat, in_seeds) +
         (defeat.is_at_full_size ? " at full size" : "");
}

std::string defeat_cause(const ComparisonRecord& record, const Recommendation& condition,
                         const RankedCandidate& candidate) {
  if (!candidate.defeat) return {};
  std::string out = defeats::measured_cause(record, candidate, condition.best());
  if (const std::string settings = bottleneck_words(record, candidate); !settings.empty())
    append_item(out, settings, out.find(';') == std::string::npos ? ": " : "; ");
  return out;
}

std::string defeat_evidence(const ComparisonRecord& record, const RankedCandidate& candidate) {
  if (candidate.rank != CandidateRank::disqualified) return {};
  const ComparedRun& run = witness_of(record, candidate);
  return run.end == RunEnd::whole ? run.why : run.says;
}

std::string harm_words(const ComparisonRecord& record, const RankedCandidate& result) {
  if (!result.defeat) {
    const auto runs = runs_of(record, result.strategy, result.cell);
    const auto run = algo::find_if(runs, lacks_halted_copy);
    return run == runs.end() ? "ok" : counted(run->details.halted.size(), "replica") + " halted";
  }
  const Defeat& defeat = *result.defeat;
  const ComparedRun& run = witness_of(record, result);
  const auto count = [](std::int64_t number, const char* noun) {
    return counted(static_cast<std::uint64_t>(number), noun);
  };
  const bool is_above = defeat.kind == Defeat::Kind::above_limit;
  const bool is_loss = is_above && defeat.subject == "lost_writes";
  // Each check of an external system counts as its guarantee, and comes before the goal.
  if (defeat.kind == Defeat::Kind::violation && !run.metrics.contains("repair_bytes")) {
    const std::int64_t lost = metric_of(run, "lost_writes").value_or(0);
    if (defeats::only_deletes_are_undone(run)) return "deleted keys return";
    if (lost != 0) return count(lost, "write") + " lost";
    if (run.details.unrepaired_keys != 0)
      return count(run.details.unrepaired_keys, "key") + " never repaired";
  }
  if (run.end == RunEnd::vacuous) return "not exercised";
  if (run.end == RunEnd::unknown) return "undecided";
  if (defeat.kind == Defeat::Kind::spared_fault) return "spared " + defeat.subject;
  if (defeat.kind == Defeat::Kind::spared_load) return fmt::format("{}% of the rate", defeat.value);
  const auto is_about_passes = [](const Bottleneck* each) { return each->is_about_passes; };
  if (waits_for_pass(defeat, run) &&
      (!phase_flag(defeat, run).empty() ||
       algo::any_of(bottlenecks_of(record, result), is_about_passes)))
    return "next pass too late";
  if (is_above && defeat.subject == "failed_operations")
    return count(defeat.value, "operation") + " not served";
  if (is_loss || leaves_keys_behind(defeat, run)) {
    if (defeats::only_deletes_are_undone(run)) return "deleted keys return";
    if (is_loss) return count(defeat.value, "write") + " lost";
    const auto most =
        std::ranges::max(runs_of(record, result.strategy, result.cell), {},
                         [](const ComparedRun& each) { return each.details.unrepaired_keys; });
    return count(std::max(most.details.unrepaired_keys, run.details.unrepaired_keys), "key") +
           " never repaired";
  }
  if (is_above && (defeat.subject == "converged_after_ns" || defeat.subject == "stale_ns")) {
    const Duration time(defeat.value);
    return "stale for " +
           (time < 10s ? value_text(defeat.subject, defeat.value)
                       : grouped(std::chrono::round<std::chrono::seconds>(time).count()) + "s");
  }
  if (is_above || defeat.kind == Defeat::Kind::below_limit)
    return metric_words(defeat.subject) + ": " + value_text(defeat.subject, defeat.value);
  if (defeat.kind == Defeat::Kind::less_service)
    return count(defeat.best - defeat.value, "operation") + " not served";
  return defeats::rule_words(record.goal, defeat, "");
}

}  // namespace rejoin::reports
