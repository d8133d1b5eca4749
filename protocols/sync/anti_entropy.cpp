#include "protocols/sync/anti_entropy.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/random.hpp"
#include "protocols/node/component.hpp"
#include "protocols/sync/promises.hpp"

namespace rejoin {

namespace {

constexpr std::int64_t kVisitsMax = 1'000'000;

}  // namespace

AntiEntropy::AntiEntropy(SyncManager& manager, Options options)
    : manager_(manager), options_(std::move(options)) {}

AntiEntropy::AntiEntropy(SyncManager& manager, std::string_view name, const Params& params)
    : AntiEntropy(manager, anti_entropy_options(name, params)) {
  options_.transfer.method = this;
  options_.in_turn = true;
}

void AntiEntropy::on_partition_change(const PartitionNeeded& change) {
  if (options_.on_return) repair(change.partition, change.sources);
}

void AntiEntropy::on_return(const std::vector<Owned>& owned) {
  if (!options_.on_return) return;
  for (const Owned& each : owned) repair(each.partition, manager_.replicas_of(each.partition));
}

void AntiEntropy::repair(PartitionId partition, std::vector<NodeId> sources) {
  manager_.repair({.partition = partition,
                   .sources = std::move(sources),
                   .rule = options_.source,
                   .merge = options_.merge,
                   .wipe = false,
                   .transfer = options_.transfer,
                   .claims = true,
                   .in_turn = options_.in_turn,
                   .mechanism = options_.name});
}

void AntiEntropy::start() {
  pass_ = manager_.options().pass_turn;
  if (options_.visits != 0) next_ = PartitionId(manager_.options().pass_turn);
  if (options_.period > Duration::zero()) schedule();
}

void AntiEntropy::schedule() {
  Duration wait = options_.period;
  if (options_.jitter > Duration::zero()) {
    wait +=
        uniform(manager_.random(options_.name, period_++, 0), {Duration::zero(), options_.jitter});
  }
  const Duration pass_at = manager_.options().pass_at;
  if (pass_at != Duration::zero() && manager_.now() < MonotonicTime(pass_at))
    wait = (MonotonicTime(pass_at) - manager_.now() - Duration(1)) % options_.period + Duration(1);
  manager_.arm(*this, kPassTimer, manager_.now() + wait);
  manager_.bus().publish(fact::PassScheduled{wait});
}

void AntiEntropy::on_timer(std::uint64_t /*number*/) {
  schedule();
  if (!left_.empty() || under_way_ != 0) return;  // invariant 1
  silent_.clear();
  const std::vector<PartitionId> owned = manager_.owned();
  auto from = std::lower_bound(owned.begin(), owned.end(), next_);
  if (from == owned.end()) from = owned.begin();
  if (from == owned.begin()) ++pass_;
  left_.assign(from, owned.end());
  if (options_.visits != 0 && left_.size() > options_.visits) left_.resize(options_.visits);
  if (options_.visits != 0 && !left_.empty()) next_ = PartitionId(left_.back().value + 1);
  visit_next();
}

void AntiEntropy::visit_next() {
  if (std::exchange(visiting_, true)) return;  // one that ends at once is told of from inside
  while (!ordered_.empty() && under_way_ == 0) {
    const auto [partition, peer] = ordered_.front();
    ordered_.pop_front();
    visit(partition, peer, [this, silent = peer](PassEnd end) {
      if (end == PassEnd::unanswered)
        algo::erase_if(ordered_, [silent](const auto& each) { return each.second == silent; });
    });
  }
  while (ordered_.empty() && !left_.empty() && under_way_ < options_.concurrency) {
    const PartitionId partition = left_.front();
    left_.pop_front();
    std::vector<NodeId> replicas = manager_.replicas_of(partition);
    algo::erase_if(replicas, [this](NodeId node) { return silent_.contains(node); });
    if (replicas.empty()) continue;
    const std::uint64_t choice =
        options_.random_peers
            ? below(manager_.random(options_.name, mix(pass_, partition.value), 1), replicas.size())
            : (pass_ + partition.value) % replicas.size();
    const NodeId peer = replicas[static_cast<std::size_t>(choice)];
    visit(partition, peer, [this, partition, peer](PassEnd end) {
      if (end != PassEnd::unanswered) return;
      silent_.insert(peer);
      left_.push_back(partition);
    });
  }
  visiting_ = false;
}

void AntiEntropy::visit(PartitionId partition, NodeId peer, std::function<void(PassEnd)> on_end) {
  Transfer transfer = options_.transfer;
  transfer.is_upkeep = true;
  ++under_way_;
  CHECK_THAT(under_way_ <= options_.concurrency);  // invariant 1
  manager_.repair({.partition = partition,
                   .sources = {peer},
                   .rule = SourceRule::first,
                   .merge = options_.merge,
                   .wipe = false,
                   .transfer = transfer,
                   .claims = false,
                   .mechanism = options_.name,
                   .on_end = std::move(on_end)});
}

void AntiEntropy::on_repair_ordered() {
  ordered_.clear();
  for (const PartitionId partition : manager_.owned()) {
    const std::vector<NodeId> peers = manager_.replicas_of(partition);
    for (const NodeId peer : peers) ordered_.emplace_back(partition, peer);
    for (std::size_t i = 0; options_.transfer.push && i + 1 < peers.size(); ++i)
      ordered_.emplace_back(partition, peers[i]);
  }
  visit_next();
}

void AntiEntropy::on_pass_ended(PartitionId /*partition*/) {
  if (under_way_ > 0) --under_way_;
  visit_next();
}

std::vector<ParamSpec> anti_entropy_params(std::string_view period) {
  return {
      param_spec(
          "on_return", ParamType::flag, "true",
          "a node that returns or gains a partition compares it before it counts as repaired; "
          "false leaves that to the next periodic pass"),
      param_spec("source", ParamType::choice, "quorum",
                 "the replicas to compare with on return: one, a majority, or all that answer",
                 {"one", "quorum", "all"}),
      param_spec(
          "period", ParamType::duration, period,
          "time between passes over all partitions, or over `visits` of them; 0s disables passes"),
      {.name = "visits",
       .type = ParamType::integer,
       .unit = "partitions",
       .fallback = "0",
       .help = "number of partitions compared in each period, in turn; 0 means all",
       .choices = {}},
      param_spec(
          "jitter", ParamType::duration, "0s",
          "longest random delay added to each period, so that nodes do not all compare at once"),
      {.name = "concurrency",
       .type = ParamType::integer,
       .unit = "partitions",
       .fallback = "1",
       .help = "number of partitions compared at the same time; at most fetch.in-flight",
       .choices = {}},
      param_spec("peer", ParamType::choice, "in-turn",
                 "the replica that a pass compares a partition with: each in turn, or a random one",
                 {"in-turn", "random"}),
      param_spec(
          "direction", ParamType::choice, "both",
          "`pull` fetches the records that this node lacks; `push` sends those that the peer "
          "lacks",
          {"pull", "push", "both"})};
}

bool compares_on_return(const Params& params) {
  return params.get<bool>("on_return");
}

bool takes_repair_orders(const MechanismSpec& spec) {
  return algo::count(spec.params, "visits", &ParamSpec::name) != 0;
}

std::string pace_refusal(const NodeOptions& options, const Params& params) {
  constexpr Duration kPeriodMin = std::chrono::milliseconds(1);
  const Duration period = params.get<Duration>("period");
  if (period > Duration::zero() && period < kPeriodMin) {
    return "period must be 0s (no passes) or at least 1ms";
  }
  const std::int64_t visits = params.get<std::int64_t>("visits");
  if (visits < 0 || visits > kVisitsMax) {
    return "visits must be from 0 (all partitions) to " + std::to_string(kVisitsMax);
  }
  if (period == Duration::zero()) {
    if (params.get<Duration>("jitter") > Duration::zero()) {
      return "jitter needs a period";
    }
    if (visits > 0) return "visits needs a period";
    if (params.get<std::string>("peer") == "random") return "peer: random needs a period";
    if (!params.get<bool>("on_return")) {
      return "with on-return false and no period, nothing is ever compared; for `repair` steps "
             "alone, give a long period";
    }
  }
  const std::int64_t concurrency = params.get<std::int64_t>("concurrency");
  const std::int64_t most = options.sync.fetches_in_flight;
  if (concurrency < 1 || concurrency > most) {
    return "concurrency must be from 1 to " + std::to_string(most) + ", fetch.in-flight";
  }
  return {};
}

AntiEntropy::Options anti_entropy_options(std::string_view name, const Params& params) {
  AntiEntropy::Options out;
  out.name = name;
  out.on_return = params.get<bool>("on_return");
  out.source = source_rule(params.get<std::string>("source"));
  out.period = params.get<Duration>("period");
  out.jitter = params.get<Duration>("jitter");
  out.visits = static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(params.get<std::int64_t>("visits"), 0, kVisitsMax));
  out.concurrency = static_cast<std::uint32_t>(
      std::clamp<std::int64_t>(params.get<std::int64_t>("concurrency"), 1, 1'000'000));
  out.random_peers = params.get<std::string>("peer") == "random";
  if (!params.has("direction")) return out;
  const std::string& direction = params.get<std::string>("direction");
  out.transfer.pull = direction != "push";
  out.transfer.push = direction != "pull";
  return out;
}

std::vector<std::string_view> comparison_promises() {
  return {"acknowledged-writes-survive", "merge-never-regresses", "no-stale-read-after-repair",
          "replicas-converge"};
}

namespace {

// In a pass each replica is compared with one other; in as many as there are others, with all.
// Random peers meet only with some probability, unless there is just one to choose.
Condition passes() {
  return {
      .name = "passes",
      .says =
          "periodic passes over all partitions are frequent enough to compare all replicas "
          "before the run ends: (copies - 1) * (period + jitter) is within limits.settle-quiet, "
          "peer is in-turn if there are more than two copies, and a majority of the cluster runs",
      .met =
          [](const Terms& terms, const Params& params) {
            const Duration period = params.get<Duration>("period");
            const std::int64_t others = terms.node.partitioning.replication - 1;
            if (!terms.can_lead) return false;
            if (others > 1 && params.get<std::string>("peer") == "random") return false;
            return period > Duration::zero() && params.get<std::int64_t>("visits") == 0 &&
                   (period + params.get<Duration>("jitter")) * others <= terms.settle_quiet;
          },
      .promises = {"replicas-converge"}};
}

}  // namespace

std::vector<Condition> comparison_conditions(bool refuses_none) {
  std::vector<Condition> out;
  if (!refuses_none) out.push_back(condition::versions());
  out.push_back(condition::agreeing_clocks());
  out.push_back(condition::strict_quorums());
  out.push_back(condition::quorum_writes());
  out.push_back(condition::covering_sources());
  out.push_back(condition::majority());
  out.push_back(condition::synced_writes());
  out.push_back({.name = "pull",
                 .says = "direction is pull or both",
                 .met =
                     [](const Terms& /*terms*/, const Params& params) {
                       const auto& direction = params.get<std::string>("direction");
                       return direction == "pull" || direction == "both";
                     },
                 .promises = {"acknowledged-writes-survive", "no-stale-read-after-repair"}});
  out.push_back(condition::on_return());
  out.push_back(condition::tombstones());
  out.push_back(condition::latest_shown());
  out.push_back(condition::no_blind_copy());
  out.push_back(passes());
  return out;
}

}  // namespace rejoin
