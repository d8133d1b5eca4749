// Finds the limits that a run has reached. A rate is named only if the measured traffic used it up.
#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "model/algo.hpp"
#include "model/math.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace limits {
namespace {

using Message = Provenance::Message;

// A setting that bounds the bytes of some messages.
struct Rate {
  const char* path = nullptr;
  std::uint64_t bytes_per_s = 0;
  std::function<bool(const Message&)> counts;
};

// Returns the rates that all messages from one host to another have to pass.
std::vector<Rate> rates_between(const Schedule& schedule, Address from, Address to) {
  const NetworkOptions& network = schedule.network;
  const auto arrives = [to](const Message& each) { return each.to == to; };
  return {{"network.bandwidth", network.bandwidth_bytes_per_s,
           [from](const Message& each) { return each.from == from; }},
          {"network.link-bandwidth", network.link_bandwidth_bytes_per_s,
           [from, to](const Message& each) { return each.from == from && each.to == to; }},
          {"network.receive-bandwidth", network.receive_bandwidth_bytes_per_s, arrives},
          {"host.bytes-per-s", is_client(to) ? 0 : schedule.host.bytes_per_s, arrives}};
}

// Returns the rate at which these messages need longest, if that is at least half of `took`.
std::optional<CitedSetting> tightest(const std::vector<Rate>& rates,
                                     const std::vector<const Message*>& messages, Duration took) {
  std::optional<CitedSetting> out;
  Duration longest = took / 2;
  for (const Rate& rate : rates) {
    std::uint64_t bytes = 0;
    for (const Message* each : messages) bytes += rate.counts(*each) ? each->bytes : 0;
    const Duration needs = transfer_time(bytes, rate.bytes_per_s);
    if (needs <= longest) continue;
    longest = needs;
    out = limit_setting(rate.path, Size{rate.bytes_per_s});
  }
  return out;
}

// Offers round rates that leave most of the slowest port to clients.
CitedSetting lower_throttle(const Schedule& schedule, const std::vector<Rate>& rates) {
  const std::uint64_t throttle = schedule.node.sync.throttle_bytes_per_s;
  std::uint64_t least = throttle;
  for (const Rate& each : rates) {
    if (each.bytes_per_s != 0 && (least == 0 || each.bytes_per_s < least)) least = each.bytes_per_s;
  }
  CitedSetting out{"fetch.throttle", rejoin::to_text(ParamValue(Size{throttle}))};
  for (const std::uint64_t kilobytes : {least / 5'000, least / 20'000}) {
    if (kilobytes == 0) continue;
    out.alternatives.push_back(kilobytes < 1000 ? std::to_string(kilobytes) + "kB"
                                                : std::to_string(kilobytes / 1000) + "MB");
  }
  return out;
}

// A throttle that is shared among the members is lower than its setting, so it is left out.
std::uint64_t hint_throttle(const NodeOptions& options) {
  for (const SyncOptions::Mechanism& each : options.sync.mechanisms) {
    if (each.name == "hinted-handoff" && !each.params.get<bool>("throttle_shared"))
      return each.params.get<Size>("throttle").bytes;
  }
  return 0;
}

// Returns each repair of the node that had begun by then, in order.
std::vector<RepairSpell> repairs_of(const CausalLog::Node& node, MonotonicTime now) {
  std::vector<RepairSpell> out;
  for (const auto& [partition, facts] : node.repairs) {
    bool is_open = false;
    for (const Noted& each : facts) {
      if (each.at > now) break;
      const bool starts = is_any<fact::RepairStarted>(each.fact);
      if (std::exchange(is_open, starts)) out.back().time.until = each.at;
      if (starts) out.push_back({.time = {.from = each.at, .until = {}}, .partition = partition});
      const auto* const done = std::get_if<fact::RepairCompleted>(&each.fact);
      if (done != nullptr && done->changed != 0 && !out.empty()) out.back().has_changed_data = true;
    }
  }
  // A process that stops does not report the end of its repairs.
  for (RepairSpell& each : out) {
    const auto stop = std::ranges::upper_bound(node.down, each.time.from, {}, &Span::from);
    if (stop != node.down.end() && stop->from <= each.time.until.value_or(now))
      each.time.until = stop->from;
  }
  algo::stable_sort(out, {}, [](const RepairSpell& each) { return each.time.from; });
  return out;
}

}  // namespace
}  // namespace limits

CitedSetting disk_limit(const DiskOptions& disk, Duration took) {
  if (disk.bandwidth_bytes_per_s != 0 && took > 2 * std::max(disk.sync.max, disk.read.max))
    return limit_setting("disk.bandwidth", Size{disk.bandwidth_bytes_per_s});
  const bool is_sync = disk.sync.max >= disk.read.max;
  const DurationRange& range = is_sync ? disk.sync : disk.read;
  return {is_sync ? "disk.sync" : "disk.read",
          (range.min == range.max ? "" : rejoin::to_text(range.min) + "..") +
              rejoin::to_text(range.max)};
}

Links congestion(const Case& run, const Provenance::Message& slow) {
  constexpr std::uint64_t kNegligibleBytes = 1024;
  const std::vector<limits::Rate> rates = limits::rates_between(run.schedule, slow.from, slow.to);
  CauseLink repair{.kind = Kind::behind_repair,
                   .at = slow.sent,
                   .settings = {limits::lower_throttle(run.schedule, rates)}};
  CauseLink other{.kind = Kind::behind_traffic, .at = slow.sent};
  std::vector<const Provenance::Message*> queued{&slow};
  for (const Provenance::Message& each : run.provenance->messages) {
    if (&each == &slow) break;
    if (each.ended <= slow.sent || each.ended > slow.ended ||
        (each.from != slow.from && each.to != slow.to))
      continue;
    queued.push_back(&each);
    (each.purpose == Purpose::repair ? repair : other).count += each.bytes;
    if (each.purpose == Purpose::repair && each.bytes >= kNegligibleBytes) repair.hosts = {each.to};
  }
  const Duration took = std::min(slow.ended, run.record.virtual_end) - slow.sent;
  Links rate;
  if (const auto setting = limits::tightest(rates, queued, took))
    rate = tree({.kind = Kind::bottleneck, .settings = {*setting}});
  if (repair.count >= std::max(kNegligibleBytes, other.count)) return tree(repair, rate);
  return rate.empty() || other.count < std::max(kNegligibleBytes, slow.bytes) ? rate
                                                                              : tree(other, rate);
}

Links exhausted_rate(const Case& run, NodeId node, Period time, NodeId holder) {
  using limits::Message;
  const Address host = host_of(node);
  time.from = std::max(time.from, time.until - kMeasuredTime);
  const auto is_repair = [](const Message& each) { return each.purpose == Purpose::repair; };
  std::vector<const Message*> sent;
  TreeSet<Address> sources;
  for (const Message& each : run.provenance->sent_in(time)) {
    sent.push_back(&each);
    if (is_repair(each) && each.to == host) sources.insert(each.from);
  }
  const std::uint64_t throttle = run.schedule.node.sync.throttle_bytes_per_s;
  std::vector<limits::Rate> rates{{"fetch.throttle", throttle, [&](const Message& each) {
                                     return is_repair(each) && each.to == host;
                                   }}};
  for (const Address source : sources) {
    const auto sends = [=](const Message& each) { return is_repair(each) && each.from == source; };
    rates.push_back({"fetch.throttle", throttle, sends});
    if (source == host_of(holder))
      rates.push_back(
          {"sync.hinted-handoff.throttle", limits::hint_throttle(run.schedule.node), sends});
    std::ranges::move(limits::rates_between(run.schedule, source, host), std::back_inserter(rates));
  }
  const auto setting = limits::tightest(rates, sent, time.until - time.from);
  if (!setting || sources.empty()) return {};
  // Every large copy without a throttle fills some port, so that alone decides nothing.
  const bool is_throttle = setting->path.ends_with(".throttle");
  return tree({.kind = is_throttle ? Kind::rate_limit : Kind::slow_transfer,
               .hosts = {host},
               .settings = {*setting}});
}

std::vector<RepairSpell> repair_spells(const CausalLog& log, NodeId node, MonotonicTime now) {
  const Duration pause = log.options().sync.retry_backoff;
  std::vector<RepairSpell> out;
  for (const RepairSpell& each : limits::repairs_of(log.node(node), now)) {
    if (out.empty() || out.back().time.until.value_or(kForever) < each.time.from - pause) {
      out.push_back(each);
      continue;
    }
    RepairSpell& spell = out.back();
    spell.has_changed_data |= each.has_changed_data;
    if (each.time.until.value_or(kForever) < spell.time.until.value_or(kForever)) continue;
    spell.time.until = each.time.until;
    spell.partition = each.partition;
  }
  return out;
}

Links rare_passes(const NodeOptions& options, Duration time) {
  Links out;
  Duration shortest = kNoLimit;
  for (const auto& [name, params] : options.sync.mechanisms) {
    const Duration period = params.has("period") ? params.get<Duration>("period") : 0ns;
    if (period == 0ns || period >= shortest) continue;
    shortest = period;
    CitedSetting setting{"sync." + name + ".period", rejoin::to_text(period)};
    if (const auto less = std::chrono::floor<std::chrono::seconds>(time / 4); less > 0s)
      setting.alternatives = {rejoin::to_text(Duration(less))};
    out = tree({.kind = Kind::pass_period, .name = name, .settings = {setting}});
    if (params.has("on_return") && !params.get<bool>("on_return"))
      out.front().settings.push_back({"sync." + name + ".on-return", "false", {"true"}});
  }
  return shortest > time ? out : Links{};
}

Links of_long_repair(const Case& run, MonotonicTime at, bool may_have_ended) {
  Links out;
  std::pair<bool, Duration> longest;
  for (const auto& [id, node] : run.log->world().nodes()) {
    for (const RepairSpell& each : repair_spells(*run.log, id, at)) {
      const std::pair rank(!each.time.until, each.time.until.value_or(at) - each.time.from);
      if (rank <= longest || (each.time.until && !(may_have_ended && each.has_changed_data)))
        continue;
      longest = rank;
      out = tree({.kind = each.time.until ? Kind::long_repair : Kind::still_repairing,
                  .hosts = {host_of(id)},
                  .at = each.time.from,
                  .until = each.time.until.value_or(at),
                  .partition = each.partition});
    }
  }
  return out;
}

}  // namespace rejoin::sim::why
