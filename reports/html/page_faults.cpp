#include "reports/html/page_faults.hpp"

#include <algorithm>
#include <string_view>

#include "model/algo.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

namespace page_faults {
namespace {

// Turns `node-2 crashes every 5s` into `the power fails on node-2 every 5s`.
std::string as_power_loss(const std::string& what) {
  for (const std::string_view verb : {" crashes", " crash"}) {
    if (const std::size_t at = what.find(verb); at != std::string::npos)
      return "the power fails on " + what.substr(0, at) + what.substr(at + verb.size());
  }
  return what;
}

bool names(const CauseLink& link, NodeId node) {
  const Address host(node.value);
  return algo::count(link.hosts, host) + algo::count(link.peers, host) != 0;
}

}  // namespace
}  // namespace page_faults

PageFaults::PageFaults(const RunRecord& record, const RunEvents& events)
    : record_(record), events_(events) {
  TreeMap<std::string_view, std::vector<const Outage*>> by_step;
  for (const Outage& each : record.outages) by_step[each.step].push_back(&each);
  for (const FaultRecord& fault : record.faults) {
    if (fault.touched == 0) continue;
    PageFault& out = all_.emplace_back(PageFault{&fault, fault.what, fault.at, fault.until});
    const auto outages = by_step.find(fault.label);
    if (!fault.label.empty() && outages != by_step.end()) {
      out.stops_nodes = true;
      out.from = kForever;
      out.to = {};
      // The causes of an external system tell a power loss from a crash of its process.
      bool is_power_loss = !record.system.empty();
      for (const Outage* const each : outages->second) {
        out.from = std::min(out.from, each->from);
        out.to = std::max(out.to, each->until);
        is_power_loss = is_power_loss && events.power_losses.contains({each->node, each->from});
      }
      if (is_power_loss) {
        out.what = page_faults::as_power_loss(fault.what);
        reworded_[fault.label] = all_.size() - 1;
      }
    }
    out.to = std::min(out.to, record.virtual_end);
  }
}

std::string PageFaults::text_of(const Transition& step) const {
  std::string out = step.what;
  if (const auto found = reworded_.find(step.label); found != reworded_.end()) {
    const PageFault& fault = all_[found->second];
    if (const std::size_t at = out.find(fault.record->what); at != std::string::npos)
      out.replace(at, fault.record->what.size(), fault.what);
  }
  return out;
}

// Whether the fault is in force at the link's time, and its start has cut the link's hosts apart.
bool PageFaults::is_cut_behind(const PageFault& fault, const CauseLink& link) const {
  if (!link.at || fault.stops_nodes || *link.at < fault.from || *link.at > fault.to) return false;
  const auto separates = [&](const RunEvents::Cut& cut) {
    return algo::any_of(cut.links, [&](const auto& each) {
      return page_faults::names(link, NodeId(each.first + 1)) &&
             page_faults::names(link, NodeId(each.second + 1));
    });
  };
  const auto own = algo::find(events_.cuts, fault.from, &RunEvents::Cut::from);
  if (own == events_.cuts.end() || !separates(*own)) return false;
  // If several faults begin together, it is not known which one has cut these hosts apart.
  const auto is_rival = [&](const PageFault& other) {
    return &other != &fault && other.from == fault.from && !other.stops_nodes &&
           other.to >= *link.at;
  };
  const bool was_cut =
      own != events_.cuts.begin() && (own - 1)->to == own->from && separates(*(own - 1));
  return !was_cut && algo::none_of(all_, is_rival);
}

std::vector<std::string> PageFaults::steps_in(const FailureCause& cause) const {
  const std::vector<std::string> named = named_steps(cause);
  TreeSet<std::string> out(named.begin(), named.end());
  for (const CauseLink& link : cause.links) {
    for (const Outage& each : record_.outages) {
      if (link.at == each.from && page_faults::names(link, each.node)) out.insert(each.step);
    }
    if (!link.steps.empty() || !link.is(sim::DropReason::partition, sim::InterferenceKind::cut))
      continue;
    for (const PageFault& each : all_) {
      if (is_cut_behind(each, link)) out.insert(each.record->label);
    }
  }
  out.erase("");
  return {out.begin(), out.end()};
}

}  // namespace rejoin::reports
