#include "sim/faults/orders.hpp"

#include <algorithm>
#include <memory>

#include "model/algo.hpp"
#include "model/listing.hpp"

namespace rejoin::sim::faults {

namespace orders_detail {

namespace {

constexpr Duration kRepeatAfter = 500ms;

struct Orders {
  Kernel& kernel;
  Agenda& agenda;
  Order::Kind kind{};
  MonotonicTime until{};
  std::vector<NodeId> open{};
  std::uint64_t departed = 0;
};

void repeat(const std::shared_ptr<Orders>& orders) {
  Kernel& kernel = orders->kernel;
  if (orders->open.empty() || kernel.now() >= orders->until) return;
  for (NodeId at(1); !kernel.address_of(at).is_none(); at = at.next()) {
    for (const NodeId node : orders->open) {
      (void)kernel.signal(kernel.address_of(at), Order{orders->kind, node}.signal());
    }
  }
  orders->agenda.after(kRepeatAfter, [orders] { repeat(orders); });
}

void on_report(Orders& orders, const FactSource& source, const Fact& fact) {
  const auto* const departed = logged_as<logged::MemberDeparted>(fact);
  const auto* const rejected = logged_as<logged::OrderRejected>(fact);
  const auto* const halted = std::get_if<fact::ProcessHalted>(&fact);
  algo::erase_if(orders.open, [&](NodeId node) {
    // A leader that removes itself exits before it can answer.
    if ((halted != nullptr && source.node == node && halted->code == HaltCode::departed) ||
        (departed != nullptr && departed->node == node)) {
      ++orders.departed;
      return true;
    }
    return rejected != nullptr && rejected->node == node;
  });
}

}  // namespace

}  // namespace orders_detail

std::vector<NodeId> nodes_among(const Kernel& kernel, const std::vector<Address>& hosts) {
  std::vector<NodeId> out;
  for (NodeId node(1); !kernel.address_of(node).is_none(); node = node.next()) {
    if (algo::count(hosts, kernel.address_of(node)) != 0) out.push_back(node);
  }
  return out;
}

Injection signal_targets(FaultSite& site, TimerId signal) {
  const TimerId timer(static_cast<std::uint64_t>(Channel::node) << 56U | signal.value);
  Injection out;
  for (const Address host : site.hosts.at("target"))
    out.touched += site.kernel.signal(host, timer) ? 1U : 0U;
  return out;
}

Injection give_orders(FaultSite& site, Order::Kind kind, const std::vector<Address>& hosts) {
  using orders_detail::Orders;
  const MonotonicTime now = site.kernel.now();
  const auto orders = std::make_shared<Orders>(
      Orders{.kernel = site.kernel,
             .agenda = site.agenda,
             .kind = kind,
             .until = now + std::min(site.params.get<Duration>("timeout"), kForever - now)});
  orders->open = nodes_among(site.kernel, hosts);
  if (orders->open.empty()) return {};
  site.agenda.watch_reports([orders](const FactSource& source, const Fact& fact) {
    orders_detail::on_report(*orders, source, fact);
  });
  orders_detail::repeat(orders);
  return {.touched = orders->open.size(),
          .did = [orders] { return orders->departed; },
          .open_orders = [orders] { return orders->open; }};
}

ParamSpec order_timeout_param() {
  return param_spec("timeout", ParamType::duration, "5m",
                    "how long the operator repeats the command, and the recovery phase waits for "
                    "it; once a leader has recorded it, the cluster carries it out in any case");
}

std::optional<ValueProblem> order_problem(const Params& params, const Schedule& schedule,
                                          std::uint32_t least) {
  if (params.get<Duration>("timeout") <= Duration::zero()) {
    return ValueProblem("the timeout must be above 0", "timeout");
  }
  const std::uint32_t nodes = schedule.cluster.nodes;
  const auto& target = params.get<Selectors>("target");
  auto going = std::max<std::uint32_t>(
      1, static_cast<std::uint32_t>(algo::count(target, Selector::Kind::node, &Selector::kind)));
  for (const Selector& each : target) {
    if (each.kind == Selector::Kind::twin) {
      return ValueProblem("a twin is not a separate member; name its node", "target");
    }
    if (each.kind == Selector::Kind::nodes || each.kind == Selector::Kind::members) going = nodes;
  }
  if (nodes >= going + least) return std::nullopt;
  return ValueProblem("at least " + count_text(least, "member") + " must stay, but this leaves " +
                          std::to_string(nodes - std::min(going, nodes)) + " of " +
                          count_text(nodes, "node"),
                      "target");
}

}  // namespace rejoin::sim::faults
