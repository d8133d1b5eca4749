// Schedules that name fewer clients, or that have no more of them than they need.
#include <algorithm>
#include <utility>

#include "model/tree_map.hpp"
#include "sim/explore/shrink/reductions.hpp"

namespace rejoin::sim {

namespace {

template <class Visit>
void for_each_asking_client(Schedule& schedule, const Visit& visit) {
  for (Step& step : schedule.timeline) {
    auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr && !operate->client.is_none()) visit(operate->client);
  }
}

// By faults, sites and links.
template <class Visit>
void for_each_client_as_host(Schedule& schedule, const Visit& visit) {
  const auto visit_address = [&visit](Address& address) {
    if (!is_client(address)) return;
    ClientId client(address.value - kFirstClientAddress);
    visit(client);
    address = client_address(client);
  };
  for_each_host_list(schedule, [&visit](Selectors& hosts) {
    for (Selector& host : hosts) {
      if (host.kind == Selector::Kind::client) visit(host.client);
    }
  });
  for (TopologyOptions::Site& site : schedule.topology.sites) {
    for (Address& host : site.hosts) visit_address(host);
  }
  for (NetworkOptions::Link& link : schedule.network.links) {
    visit_address(link.from.host);
    visit_address(link.to.host);
  }
}

struct Named {
  TreeSet<ClientId> as_hosts;
  TreeSet<ClientId> all;
};

Named named_clients(Schedule schedule) {
  Named out;
  for_each_client_as_host(schedule, [&out](ClientId client) { out.as_hosts.insert(client); });
  out.all = out.as_hosts;
  for_each_asking_client(schedule, [&out](ClientId client) { out.all.insert(client); });
  return out;
}

// Client-1 to that one are needed.
std::uint32_t clients_needed(const Schedule& schedule, const TreeSet<ClientId>& named) {
  std::uint32_t out = named.empty() ? 1 : named.rbegin()->value;
  for (const Step& step : schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr) out = std::max(out, operate->clients);
    const auto* const workload = std::get_if<action::Workload>(&step.action);
    if (workload != nullptr) out = std::max(out, workload->clients);
  }
  return out;
}

}  // namespace

std::vector<Schedule> with_fewer_clients(const Schedule& schedule) {
  std::vector<Schedule> out;
  if (schedule.cluster.clients == 1) return out;
  const Named named = named_clients(schedule);
  if (named.as_hosts.empty()) {
    out.push_back(schedule);
    out.back().cluster.clients = 1;
    for (Step& step : out.back().timeline) {
      auto* const operate = std::get_if<action::Operate>(&step.action);
      if (operate == nullptr) continue;
      operate->clients = 1;
      operate->client = {};
    }
  }
  if (const std::uint32_t needed = clients_needed(schedule, named.all);
      needed < schedule.cluster.clients) {
    out.push_back(schedule);
    out.back().cluster.clients = needed;
  }
  // One does what another did, with all that happened to it; always the one of the smaller number,
  // so that this ends. To a number that nobody has, it closes a gap. No fault or site would have
  // one host twice.
  constexpr std::uint32_t kMost = 5;
  for (const ClientId from : named.all) {
    for (ClientId to(1); to.value < std::min(from.value, kMost); to = to.next()) {
      if (named.as_hosts.contains(from) && named.as_hosts.contains(to)) continue;
      const auto rename = [from, to](ClientId& client) {
        if (client == from) client = to;
      };
      out.push_back(schedule);
      for_each_asking_client(out.back(), rename);
      for_each_client_as_host(out.back(), rename);
    }
  }
  return out;
}

}  // namespace rejoin::sim
