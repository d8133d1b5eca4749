// Checks descriptors, threads and messages, as the simulator sees them from outside.
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <vector>

#include "model/text/amounts.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/resources/leaks.hpp"

namespace rejoin::sim::invariants::resources_are_bounded {

namespace {

// The traffic must be too high in every slice at the end of the idle part of an outage.
constexpr std::int64_t kSliceSeconds = 3;
constexpr std::int64_t kStormSeconds = 5 * kSliceSeconds;
constexpr std::int64_t kAftermathSeconds = IdleSpan::kAftermath / 1s;
constexpr std::int64_t kUsualSecondsMin = 4;
// Gossip and retries repeat a value too, but soon stop.
constexpr Duration kRepeatsLastMin = 10s;
constexpr std::int64_t kRepeatsMin = 4;
constexpr Duration kRestingMin = 15s;

// By Resource. They are part of the signatures of saved failures.
constexpr std::array<const char*, kResourceKinds> kSymptoms = {
    "open-sockets", "open-sockets", "closed-sockets", "files", "other-descriptors", "threads"};

using Wide = __int128;

std::int64_t seconds_of(const IdleSpan& span) {
  return (span.ended - span.began) / 1s;
}

IdleSpan::Second sum_of(const std::vector<IdleSpan::Second>& seconds, std::int64_t from,
                        std::int64_t until) {
  IdleSpan::Second sum;
  for (std::int64_t i = from; i < std::min<std::int64_t>(until, std::ssize(seconds)); ++i) {
    sum.messages += seconds[static_cast<std::size_t>(i)].messages;
    sum.attempts += seconds[static_cast<std::size_t>(i)].attempts;
  }
  return sum;
}

// Returns the messages a second of the busiest node, because any node may take over its role. A
// storm can outlast its outage, so later spans count only if there is no earlier one.
std::optional<std::int64_t> usual_rate(const std::vector<IdleSpan>& spans, MonotonicTime before) {
  std::optional<std::int64_t> out;
  for (const IdleSpan& span : spans) {
    const std::int64_t seconds = seconds_of(span) - kAftermathSeconds;
    if (!span.down.empty() || seconds < kUsualSecondsMin) continue;
    if (out && span.began > before) break;
    out = out.value_or(0);
    for (const auto& [node, sent] : span.sent) {
      const std::int64_t messages = sum_of(sent, kAftermathSeconds, seconds_of(span)).messages;
      out = std::max(*out, (messages + seconds - 1) / seconds);
    }
  }
  return out;
}

const char* plural_of(Resource kind) {
  switch (kind) {
    case Resource::open_socket:
    case Resource::probed_socket:
      return "open sockets";
    case Resource::closed_socket:
      return "sockets whose connection has ended or failed";
    case Resource::file:
      return "files that are deleted or open more than once";
    case Resource::other_descriptor:
      return "pipes, timers or event descriptors";
    case Resource::thread:
      return "threads";
  }
  return "";
}

std::string allow_with(const std::string& setting) {
  return "; to allow that, " + setting;
}

Finding leak_finding(const SoakPlan& plan, const ConfirmedLeak& leak,
                     const ResourceLimits& limits) {
  const bool is_of_threads = leak.kind == Resource::thread;
  const bool is_by_restarts = plan.cause == SoakPlan::Cause::restarts;
  const std::string peer = to_name(plan.peer);
  const std::string resource = is_of_threads ? "threads" : "descriptors";
  const std::string rounds =
      is_by_restarts
          ? "over " + count_text(plan.rounds, "restart")
          : "in " + to_text(Duration(plan.down * static_cast<std::int64_t>(plan.rounds)));
  const std::string restarts = plan.loses_power ? " loses power and restarts" : " restarts";
  std::string kind = is_of_threads ? "" : std::string(", mostly ") + plural_of(leak.kind);
  if (plan.loses_power && leak.kind == Resource::open_socket)
    kind += " (only TCP keepalive or a timeout ends a connection whose peer has lost power)";
  return {.node = leak.node,
          .says = to_name(leak.node) + " leaks " + resource +
                  (is_by_restarts ? " when " + peer + restarts : " while " + peer + " is down") +
                  ": in a longer run, it went from " + grouped(leak.before) + " to " +
                  grouped(leak.after_rounds) + ' ' + rounds + ", and still had " +
                  grouped(leak.after_rest) + " after a rest of " + to_text(plan.rest) + kind +
                  allow_with("raise `max-growth` (" + grouped(limits.max_growth) +
                             ") or `released-within`"),
          .code = is_of_threads ? "thread-leak" : "descriptor-leak",
          .fields = Details()
                        // Shrinking must not turn one leak into another.
                        .add(kFieldSymptom, kSymptoms.at(static_cast<std::size_t>(leak.kind)))
                        .add("peer", plan.peer)
                        .add("grows_with", is_by_restarts ? "restarts" : "outage")
                        .add("before", std::to_string(leak.before))
                        .add("after_rounds", std::to_string(leak.after_rounds))
                        .add("after_rest", std::to_string(leak.after_rest))
                        .take()};
}

class ResourcesAreBounded final : public Invariant {
 public:
  explicit ResourcesAreBounded(const Params& params)
      : Invariant(fact_set<fact::ProcessCrashed>()), limits_(ResourceLimits::of(params)) {}

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    if (aftermath().resources == nullptr) return;
    const ResourceUsage& usage = aftermath().resources->finish();
    // One mistake often shows in several ways and on every node, so only the first is reported.
    std::optional<Finding> found;
    for (const IdleSpan& span : usage.idle) {
      if (!found && limits_.traffic_factor) found = check_traffic(span, usage);
      if (!found && limits_.resends_per_minute && usage.shows_values)
        found = check_resends(span, world);
    }
    if (!found) found = check_leaks(usage);
    if (found) report(at, event, *std::move(found));
  }

  [[nodiscard]] std::string why_vacuous() const override {
    if (aftermath().resources == nullptr) return "only a simulated run shows resources";
    return std::string("no running program saw 3 restarts of its peers or an idle outage of 10s") +
           (limits_.traffic_factor ? ", no idle outage of 15s had an idle time to compare with"
                                   : "") +
           (limits_.resends_per_minute
                ? ", and no healthy cluster with visible values was idle for 15s"
                : "");
  }

 private:
  [[nodiscard]] std::optional<Finding> check_leaks(const ResourceUsage& usage) {
    const LeakSuspicions suspicions = suspect_leaks(usage, limits_);
    count_judgement(suspicions.comparisons);
    for (const SoakPlan& plan : suspicions.plans) {
      const auto leak = confirm_leak(plan, aftermath().resources->soak(plan), limits_.max_growth);
      if (!leak) continue;
      Finding out = leak_finding(plan, *leak, limits_);
      out.evidence = counts_in_run(usage, *leak);
      return out;
    }
    return std::nullopt;
  }

  [[nodiscard]] static EvidenceLines counts_in_run(const ResourceUsage& usage,
                                                   const ConfirmedLeak& leak) {
    constexpr std::size_t kOutagesShown = 5;
    Evidence evidence;
    const auto add = [&](const Census& census, const std::string& when) {
      const auto found = census.nodes.find(leak.node);
      if (found == census.nodes.end()) return;
      evidence.add_event(census.at, leak.node,
                         "has " + grouped(found->second.counts[leak.kind]) + ' ' +
                             plural_of(leak.kind) + ' ' + when);
    };
    for (std::size_t i = 0; i < std::min(usage.outages.size(), kOutagesShown); ++i)
      add(usage.outages[i].before, "as " + to_name(usage.outages[i].peer) + " stops");
    add(usage.last, "at the end");
    return evidence.lines();
  }

  [[nodiscard]] std::optional<Finding> check_traffic(const IdleSpan& span,
                                                     const ResourceUsage& usage) {
    const std::int64_t end = seconds_of(span);
    if (span.down.empty() || end < kStormSeconds) return std::nullopt;
    const std::optional<std::int64_t> usual = usual_rate(usage.idle, span.began);
    if (!usual) return std::nullopt;
    count_judgement();
    const Wide limit = std::max(Wide{*limits_.traffic_factor} * *usual,
                                Wide{limits_.traffic_floor} * std::ssize(span.down));
    for (const auto& [node, sent] : span.sent) {
      bool is_sustained = true;
      for (std::int64_t from = end - kStormSeconds; from < end; from += kSliceSeconds)
        is_sustained &= sum_of(sent, from, from + kSliceSeconds).messages > limit * kSliceSeconds;
      if (!is_sustained) continue;
      const IdleSpan::Second sum = sum_of(sent, end - kStormSeconds, end);
      const std::int64_t rate = sum.messages / kStormSeconds;
      const std::int64_t attempts = sum.attempts / kStormSeconds;
      const std::string peers = list_text(span.down) + (span.down.size() == 1 ? " was" : " were");
      const std::string rate_text = grouped(rate) + " messages a second";
      return Finding{
          .node = node,
          .says =
              "while " + peers + " down and no client was active, " + to_name(node) +
              " kept sending " + rate_text +
              (attempts == 0 ? "" : " (" + grouped(attempts) + " of them attempts to connect)") +
              ", compared with at most " + grouped(*usual) + " in the healthy, idle cluster" +
              allow_with("raise `traffic-factor` (" + grouped(*limits_.traffic_factor) +
                         ") or `traffic-floor` (" + grouped(limits_.traffic_floor) + ')'),
          .evidence =
              Evidence()
                  .add_event(span.began, "cluster", "is idle, without " + list_text(span.down))
                  .add_event(span.ended, node,
                             "has sent " + rate_text + " for the last " +
                                 std::to_string(kStormSeconds) + 's')
                  .lines(),
          .code = "retry-storm",
          .fields = Details()
                        .add("down", span.down)
                        .add("messages_per_s", std::to_string(rate))
                        .add("usual_messages_per_s", std::to_string(*usual))
                        .take()};
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<Finding> check_resends(const IdleSpan& span, const World& world) {
    if (!span.down.empty() || span.ended - span.began < kRestingMin) return std::nullopt;
    count_judgement();
    // Counted up to the end of the span, a periodic sync never seems faster than it is.
    const auto per_minute = [&span](const IdleSpan::Repeats& each) -> std::int64_t {
      const Duration watched = span.ended - each.first;
      if (each.count < kRepeatsMin || each.last - each.first < kRepeatsLastMin ||
          span.ended - each.last > watched / 3)
        return 0;
      return (each.count - 1) * 60'000 / (watched / 1ms);
    };
    const auto worst = std::ranges::max_element(
        span.transfers, {}, [&](const auto& each) { return per_minute(each.second); });
    if (worst == span.transfers.end() || per_minute(worst->second) <= *limits_.resends_per_minute)
      return std::nullopt;
    const auto& [transfer, repeats] = *worst;
    const std::int64_t rate = per_minute(repeats);
    const Operation* const write = world.find_write(transfer.write);
    const std::string value =
        to_name(transfer.write) + (write == nullptr ? "" : " of " + write->key);
    const std::string sends = "sends " + value + " to " + to_name(transfer.to);
    return Finding{
        .node = transfer.from,
        .says = "the cluster was healthy and idle, but " + to_name(transfer.from) +
                " sent the value " + value + " to " + to_name(transfer.to) + ' ' +
                grouped(repeats.count) + " times in " +
                rounded_duration(repeats.last - repeats.first) + ", or " + grouped(rate) +
                " times a minute; if that is a periodic full sync, raise `resends-per-minute` (" +
                grouped(*limits_.resends_per_minute) + ") to " + std::to_string(2 * rate),
        .evidence =
            Evidence()
                .add_event(span.began, "cluster", "has its last request, fault or new value")
                .add_event(repeats.first, transfer.from, sends + " again")
                .add_event(repeats.last, transfer.from, "still " + sends)
                .lines(),
        .code = "endless-resend",
        .fields = Details()
                      .add("peer", transfer.to)
                      .add("resends_per_minute", std::to_string(rate))
                      .take()};
  }

  ResourceLimits limits_;
};

[[maybe_unused]] const bool registered = register_invariant<ResourcesAreBounded>(
    "resources-are-bounded",
    "nodes leak no descriptors or threads, and keep the file's limits on needless messages",
    "Checked at the end, from what the simulator has observed. If the descriptors or threads of a "
    "program grow with 3 restarts of its peers in a row, or during an idle outage, a longer run "
    "repeats that and then rests. Only a leak that it confirms is a violation. Messages are "
    "checked only against the limits that you set. Handlers and libraries need such a limit, and "
    "the built-in store is not supported. See `rejoin help resources`.",
    {.example = "cluster: { system: { program: ./server } }\n"
                "timeline:\n"
                "  - { at: 10s, crash: node-3, for: 30s }\n"
                "check:\n"
                "  - resources-are-bounded: { traffic-factor: 10, resends-per-minute: 20 }",
     .blind_spot = "leaks of memory or goroutines, needless messages while clients are active, or "
                   "values that are compressed or encrypted",
     .rank = Rank::core},
    false,
    {param_spec("max_growth", ParamType::integer, "32",
                "how many descriptors, or threads, a node may gain for good in the longer run"),
     param_spec("released_within", ParamType::duration, "10m",
                "the rest at the end of the longer run, in which a node may still release them"),
     param_spec("traffic_factor", ParamType::integer, "any",
                "while a peer is down, a node may send this many times the messages of the busiest "
                "node of the healthy, idle cluster"),
     param_spec("traffic_floor", ParamType::integer, "100",
                "with `traffic-factor`, so many messages a second are always allowed for each peer "
                "that is down"),
     param_spec("resends_per_minute", ParamType::integer, "any",
                "how often a node of a healthy, idle cluster may send one value to one peer")},
    {.is_main = true, .needs_resources = true});

}  // namespace

}  // namespace rejoin::sim::invariants::resources_are_bounded
