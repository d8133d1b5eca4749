#include "sim/explore/compare/reasons/levers.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "model/capabilities.hpp"
#include "model/params.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/mechanism.hpp"
#include "reports/comparison/candidate.hpp"
#include "reports/comparison/parts.hpp"
#include "sim/scenario/parse/tree.hpp"

namespace rejoin::sim {

namespace levers {
namespace {

using enum Lever::Parts;

// Returns the longest round time that is no longer than this one.
Duration rounded_down(Duration time) {
  constexpr Duration kSteps[] = {1ms, 10ms, 100ms, 200ms, 500ms, 1s,    2s, 5s, 10s,
                                 30s, 1min, 2min,  5min,  10min, 30min, 1h, 6h, 24h};
  if (time >= 24h) return time / 24h * 24h;
  return *std::prev(std::ranges::upper_bound(kSteps, std::max<Duration>(time, 1ms)));
}

// A setting with its present value. It is unset if the plugin has no such parameter.
struct Setting {
  std::string path{};
  ParamValue value{};
  bool is_default = false;

  // In nanoseconds, bytes or items. It is zero if the setting is unset, off or unlimited.
  [[nodiscard]] std::int64_t amount() const {
    if (const auto* const time = std::get_if<Duration>(&value))
      return *time == kNoLimit ? 0 : time->count();
    if (const auto* const size = std::get_if<Size>(&value))
      return static_cast<std::int64_t>(size->bytes);
    const auto* const number = std::get_if<std::int64_t>(&value);
    return number == nullptr ? 0 : *number;
  }
  [[nodiscard]] SettingChange to(const ParamValue& other) const {
    return {path, to_text(value), to_text(other), is_default};
  }
  [[nodiscard]] SettingChange times(std::int64_t factor) const {
    const std::int64_t more = std::min(amount(), INT64_MAX / 2 / factor) * factor;
    if (std::holds_alternative<Duration>(value)) return to(Duration(more));
    return std::holds_alternative<Size>(value) ? to(Size{static_cast<std::uint64_t>(more)})
                                               : to(more);
  }
};

// The parameters of a mechanism or of the replication strategy.
struct Plugin {
  std::string prefix;
  Params params;
  const std::vector<ParamSpec>* specs;
  bool keeps_hints = false;

  [[nodiscard]] Setting operator[](std::string_view name) const {
    if (!params.has(name)) return {};
    const ParamValue& value = params.all().find(name)->second;
    const Params defaults = default_params(*specs);
    return {prefix + written_name(std::string(name)), value,
            defaults.has(name) && defaults.all().find(name)->second == value};
  }
};

class Proposals {
 public:
  explicit Proposals(const Shortfall& shortfall)
      : shortfall_(shortfall), run_(shortfall.run), node_(shortfall.schedule.node) {
    const ReplicationSpec& replication = replication_of(node_);
    has_leader_ = replication.has_leader;
    has_groups_ = replication.has_groups;
    for (const SyncOptions::Mechanism& each : node_.sync.mechanisms) {
      const MechanismSpec& spec = *Mechanisms::find(each.name);
      plugins_.push_back({"sync." + each.name + ".", each.params, &spec.params, spec.keeps_hints});
    }
    plugins_.push_back({"replicate." + node_.replication.name + ".", replication_params(node_),
                        &replication.params});
  }

  std::vector<Lever> run() {
    const Defeat& defeat = shortfall_.defeat;
    if (shortfall_.gap == 0 || defeat.subject == "lost_writes") {
      for_failure();
    } else if (run_.details.ledgers.contains(defeat.subject)) {
      for_bytes();
    } else if (reports::is_repair_time(defeat.subject)) {
      for_time(defeat.subject, shortfall_.gap);
    } else if (defeat.subject.starts_with("stale") && defeat.subject.ends_with("_ns")) {
      for_time("converged_after_ns", 0);
    }
    return std::move(out_);
  }

 private:
  // `member` selects a field of NodeOptions.
  template <class Member>
  [[nodiscard]] Setting field(const char* path, Member member, bool is_size = false) const {
    const auto value = member(node_);
    Setting out{.path = path, .is_default = value == member(NodeOptions{})};
    if constexpr (std::is_same_v<decltype(value), const Duration>) {
      out.value = value;
    } else if (is_size) {
      out.value = Size{value};
    } else {
      out.value = static_cast<std::int64_t>(value);
    }
    return out;
  }

  void add(Lever lever) {
    const SettingChange& change = lever.changes.front();
    const auto is_same = [&](const Lever& each) { return each.changes[0].path == change.path; };
    if ((lever.parts & slow_parts_) != 0 && change.from != change.to &&
        algo::none_of(out_, is_same))
      out_.push_back(std::move(lever));
  }
  void raise(const Setting& setting, std::int64_t factor, std::string effect, unsigned parts) {
    if (setting.amount() != 0) add({{setting.times(factor)}, std::move(effect), parts});
  }
  void shorten(const Setting& setting, std::int64_t factor, std::string effect, unsigned parts) {
    if (setting.amount() == 0) return;
    add({{setting.to(rounded_down(Duration(setting.amount() / factor)))},
         std::move(effect),
         parts});
  }
  // Proposes a time that nothing in this run can reach.
  void outlast_run(const Setting& setting, std::string effect) {
    if (setting.amount() != 0 && Duration(setting.amount()) < run_.length)
      add({{setting.to(rounded_down(6 * run_.length))}, std::move(effect)});
  }

  void keep_hints() {
    for (const Plugin& each : plugins_) {
      if (!each.keeps_hints || run_.dropped_hints == 0) continue;
      const Setting cap = each["cap"];
      const std::int64_t stored = reports::metric_of(run_, "hints_stored").value_or(kAnyNumber);
      if (cap.amount() != 0 && stored >= cap.amount() / 2) {
        std::int64_t factor = 10;
        while (cap.amount() * (factor - 1) < run_.dropped_hints) factor *= 10;
        raise(cap, factor, "drops the hints beyond the cap", any);
      }
      outlast_run(each["window"], "drops hints once the outage exceeds it");
      outlast_run(each["lifetime"], "drops hints before they are delivered");
    }
  }

  void pass_sooner() {
    if (has_leader_) return;
    for (const Plugin& each : plugins_) {
      const Setting period = each["period"];
      if (period.path.empty()) continue;
      Duration sooner = std::min<Duration>(run_.length / 8, 1h);
      if (period.amount() != 0) sooner = std::min(sooner, Duration(period.amount()) / 10);
      if (shortfall_.deadline != 0ns) sooner = std::min(sooner, shortfall_.deadline / 4);
      sooner = rounded_down(std::max<Duration>(sooner, 200ms));
      if (period.amount() == 0 || sooner < Duration(period.amount())) {
        add({{period.to(sooner)},
             period.amount() == 0 ? "turns periodic passes off"
                                  : "makes it wait for a periodic pass",
             waiting | detection,
             period.amount() != 0});
      }
      if (const Setting visits = each["visits"]; visits.amount() != 0)
        add({{visits.to(std::int64_t{0})}, "leaves partitions to later passes", waiting});
      if (const Setting on_return = each["on_return"];
          !on_return.path.empty() && on_return.value == ParamValue(false))
        add({{on_return.to(true)}, "starts no repair when a node returns", waiting | detection});
      shorten(each["jitter"], 10, "delays its passes", waiting);
    }
  }

  void avoid_full_copies() {
    if (reports::metric_of(run_, "full_copies").value_or(0) == 0) return;
    const char* const effect = "keeps too little of the log, which forces full copies";
    for (const Plugin& each : plugins_) raise(each["backlog"], 64, effect, any);
    if (has_groups_)
      raise(field("raft.trailing-entries", [](auto&& it) { return it.raft.trailing_entries; }),
            1024, effect, any);
  }

  void for_failure() {
    keep_hints();
    if (run_.has_collected_tombstones && node_.store.tombstones == TombstoneRule::grace)
      outlast_run(field("tombstones.grace", [](auto&& it) { return it.store.tombstone_grace; }),
                  "drops tombstones before every replica has them");
    // The faults, the hardware and the checks are the question, and not a part of a candidate.
    constexpr std::string_view kGiven[] = {"timeline", "nemesis", "check", "limits", "network",
                                           "topology", "disk",    "host",  "preload"};
    for (const CitedSetting& each : run_.cited_settings) {
      const std::string section = each.path.substr(0, each.path.find('.'));
      const auto is_more_precise = [](const Lever& lever) {
        return lever.changes.front().path == "tombstones.grace";
      };
      if (section == "tombstones" && algo::any_of(out_, is_more_precise)) continue;
      // A new period has to fit the run and the goal, so pass_sooner chooses it.
      if (section == "sync" && each.path.ends_with(".period")) continue;
      if (each.alternatives.empty() || algo::count(kGiven, section) != 0) continue;
      add({{{each.path, each.value, each.alternatives.front()}},
           each.value.empty() ? "the failure ends with" : "leads to the failure"});
    }
    const bool is_late = shortfall_.defeat.kind == Defeat::Kind::never &&
                         reports::is_repair_time(shortfall_.defeat.subject);
    if (is_late || run_.details.unrepaired_keys != 0) pass_sooner();
    if (is_late) raise_throttles(true);
  }

  void for_bytes() {
    const auto ledger = [this](const ComparedRun* run) {
      const std::string& metric = shortfall_.defeat.subject;
      if (run == nullptr || !run->details.ledgers.contains(metric)) return Ledger{};
      return run->details.ledgers.at(metric).scaled_to(
          reports::metric_of(*run, metric).value_or(0));
    };
    const Ledger excess = ledger(&run_) - ledger(shortfall_.rival);
    const std::int64_t share = shortfall_.gap / 4;
    if (excess.needless >= share) avoid_full_copies();
    if (excess.comparison + excess.probes + excess.overhead < share) return;
    const bool is_daily = shortfall_.defeat.subject.ends_with("_day_bytes");
    for (const Plugin& each : plugins_) {
      const Setting period = each["period"];
      if (!has_leader_ && (is_daily || Duration(period.amount()) < run_.length))
        raise(period, 10, "makes it pay for a pass that often", any);
      raise(each["poll"], 10, "makes it pay for a poll that often", any);
    }
  }

  void raise_throttles(bool has_pushes) {
    raise(field(
              "fetch.throttle", [](auto&& it) { return it.sync.throttle_bytes_per_s; }, true),
          10, "throttles the repair", transfer | waiting);
    for (const Plugin& each : plugins_) {
      if (has_pushes) raise(each["throttle"], 10, "throttles the hints", transfer | waiting);
      raise(each["scan_rate"], 10, "slows down the scan of each partition", transfer | waiting);
    }
  }

  void transfer_faster(const TimeSplit& split) {
    const auto at_a_time = [](const Setting& each) {
      return "repairs " +
             (each.amount() == 1 ? "one partition"
                                 : std::to_string(each.amount()) + " partitions") +
             " at a time";
    };
    const Setting in_flight =
        field("fetch.in-flight", [](auto&& it) { return it.sync.fetches_in_flight; });
    const std::int64_t partitions = node_.partitioning.partitions;
    for (const Plugin& each : plugins_) {
      const Setting passes = each["concurrency"];
      if (!split.has_passes || passes.path.empty() || passes.amount() >= partitions) continue;
      Lever lever{{passes.times(4)}, at_a_time(passes), transfer | waiting};
      if (4 * passes.amount() > in_flight.amount())
        lever.changes.push_back(in_flight.to(4 * passes.amount()));
      add(std::move(lever));
    }
    if (split.has_catch_up && !has_leader_ && in_flight.amount() < partitions)
      raise(in_flight, 4, at_a_time(in_flight), transfer);
    const char* const round_trips = "costs one round trip for each chunk";
    if (has_groups_) {
      raise(
          field(
              "raft.snapshot-chunk", [](auto&& it) { return it.raft.snapshot_chunk_bytes; }, true),
          8, round_trips, transfer);
      raise(field("raft.entries-per-append", [](auto&& it) { return it.raft.entries_per_append; }),
            8, "limits the entries in each round trip", transfer);
    } else if (split.has_passes || split.has_catch_up) {
      raise(field(
                "fetch.chunk", [](auto&& it) { return it.sync.fetch_chunk_bytes; }, true),
            8, round_trips, transfer);
    }
    if (split.has_member_change && node_.partitioning.transfers < partitions)
      raise(field("cluster.transfers", [](auto&& it) { return it.partitioning.transfers; }), 4,
            "limits the replicas that move at a time", transfer | waiting);
  }

  void react_sooner(const TimeSplit& split) {
    if (split.has_member_change) {
      shorten(
          field("membership.remove-after", [](auto&& it) { return it.membership.remove_after; }),
          10, "delays the removal of the node", detection);
      shorten(field("membership.interval", [](auto&& it) { return it.membership.interval; }), 5,
              "makes failure detection slow", detection);
      shorten(field("cluster.rebalance-delay",
                    [](auto&& it) { return it.partitioning.rebalance_delay; }),
              10, "delays the new partition map", waiting);
    } else if (split.has_catch_up) {
      shorten(field("raft.heartbeat", [](auto&& it) { return it.raft.heartbeat; }), 5,
              "makes a returning node wait to hear from the leader", detection);
    }
    for (const Plugin& each : plugins_) {
      if (split.has_pushes)
        shorten(each["retry"], 10, "makes hints wait for the next probe", detection | waiting);
      shorten(each["copy_delay"], 10, "puts off a full copy", waiting);
    }
    if (split.has_stalls && !has_groups_)
      shorten(field("fetch.timeout", [](auto&& it) { return it.sync.fetch_timeout; }), 2,
              "makes it wait to repeat a lost request", waiting);
  }

  // The plugins of users have parameters of their own, of which only the roles are known.
  void follow_roles() {
    for (const Plugin& each : plugins_) {
      for (const ParamSpec& spec : *each.specs) {
        if (spec.role == ParamSpec::Role::pause) {
          shorten(each[spec.name], 10, "delays the repair", detection | waiting);
        } else if (spec.role == ParamSpec::Role::node_limit && !each.keeps_hints) {
          raise(each[spec.name], 10, "limits the repair", transfer | waiting);
        }
      }
    }
  }

  // A `gap` of zero means that the defeat is in another metric, which follows from this one.
  void for_time(const std::string& metric, std::int64_t gap) {
    const TimeSplit* const split = reports::time_split_of(run_, metric);
    if (split == nullptr) return;
    const TimeSplit* const rival =
        shortfall_.rival == nullptr ? nullptr : reports::time_split_of(*shortfall_.rival, metric);
    slow_parts_ = 0;
    for (const TimePart* const part : reports::slow_parts(*split, rival, Duration(gap)))
      slow_parts_ |= 1U << static_cast<unsigned>(part - kTimeParts);
    if (split->has_passes || split->has_catch_up) keep_hints();
    if (split->has_passes) pass_sooner();
    raise_throttles(split->has_pushes);
    avoid_full_copies();
    // The longer part comes first, because only a few levers are tried.
    const bool is_busy = split->transfer > split->total() / 2;
    if (is_busy) transfer_faster(*split);
    react_sooner(*split);
    if (!is_busy) transfer_faster(*split);
    follow_roles();
  }

  const Shortfall& shortfall_;
  const ComparedRun& run_;
  const NodeOptions& node_;
  bool has_leader_ = false;
  bool has_groups_ = false;
  std::vector<Plugin> plugins_;
  unsigned slow_parts_ = any;
  std::vector<Lever> out_;
};

}  // namespace
}  // namespace levers

std::vector<Lever> levers_for(const Shortfall& shortfall) {
  if (!capabilities_of(shortfall.schedule).has_node_options) return {};
  return levers::Proposals(shortfall).run();
}

std::vector<Lever> levers_from_winner(const ComparisonRecord& record, std::size_t strategy,
                                      std::size_t winner) {
  if (record.candidate_settings.empty()) return {};
  const auto value_in = [&record](std::size_t candidate, std::string_view path) {
    const auto& all = record.candidate_settings[candidate];
    const auto found = algo::find_if(
        all, [path](const CandidateSetting& each) { return same_name(each.path, path); });
    return found == all.end() ? std::string() : found->value;
  };
  for (const char* const design : {"sync", "replicate", "cluster.system"}) {
    if (value_in(strategy, design) != value_in(winner, design)) return {};
  }
  std::vector<Lever> out;
  for (const auto& [path, value] : record.candidate_settings[winner]) {
    if (const std::string own = value_in(strategy, path); own != value)
      out.push_back(
          {{{path, own, value}}, own.empty() ? "it lacks the winner's" : "holds it back"});
  }
  const auto is_only_here = [&](const CandidateSetting& each) {
    return value_in(winner, each.path).empty();
  };
  // With a single difference, the rerun would be the winner's own run.
  if (out.size() == 1 && algo::none_of(record.candidate_settings[strategy], is_only_here))
    return {};
  return out;
}

}  // namespace rejoin::sim
