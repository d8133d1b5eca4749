// For the steps in which an operator gives orders to the built-in node.
#pragma once

#include "model/operator.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim::faults {

// The nodes that run on these hosts, without twins.
[[nodiscard]] std::vector<NodeId> nodes_among(const Kernel& kernel,
                                              const std::vector<Address>& hosts);

// Sends a signal of model/operator.hpp to each running host of the parameter `target`.
[[nodiscard]] Injection signal_targets(FaultSite& site, TimerId signal);

// Gives the order about each of the hosts on every running node, and repeats it until the leader
// has answered or the parameter `timeout` has passed. It counts the members that have gone.
[[nodiscard]] Injection give_orders(FaultSite& site, Order::Kind kind,
                                    const std::vector<Address>& hosts);
[[nodiscard]] ParamSpec order_timeout_param();
// The problem with the parameters if the cluster needs `least` nodes besides those named in
// `target`.
[[nodiscard]] std::optional<ValueProblem> order_problem(const Params& params,
                                                        const Schedule& schedule,
                                                        std::uint32_t least);

}  // namespace rejoin::sim::faults
