// Lists the faults around a failure. This needs only the timeline, so it serves every system.
#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/operator.hpp"
#include "sim/run/causes/analyses.hpp"

namespace rejoin::sim::why {

namespace {

constexpr std::size_t kCircumstancesMax = 3;  // This bounds each list.

std::string some_files(std::vector<std::string> files) {
  if (const std::size_t all = files.size(); all > kCircumstancesMax + 1) {
    files.resize(kCircumstancesMax);
    files.push_back(count_text(all - kCircumstancesMax, "other file"));
  }
  return join_words(files);
}

Links outage_with_losses(const Case& run, const Outage& outage, MonotonicTime now) {
  Links out = tree(outage_link(run, outage, now));
  if (outage.has_new_disk && outage.until <= now) {
    CauseLink disk{.kind = Kind::with_new_disk, .at = outage.until};
    if (outage.ended_by != outage.step) run.blame(disk, outage.ended_by);
    append_below(out, tree(disk));
  } else if (!outage.lost_files.empty() && !capabilities_of(run.schedule).reports_internals) {
    append_below(out, tree({.kind = Kind::lost_files,
                            .at = outage.from,
                            .quote = some_files(outage.lost_files)}));
  }
  return out;
}

bool is_suspect(const Case& run, const Outage& outage) {
  return outage.step.empty() || run.may_blame(outage.step) ||
         (outage.has_new_disk && run.may_blame(outage.ended_by));
}

// Returns the outages that may matter, with the most telling first.
std::vector<Outage> earlier_outages(const Case& run, NodeId node, MonotonicTime symptom) {
  std::vector<Outage> out = run.record.outages;
  algo::erase_if(out,
                 [&](const Outage& each) { return each.from > symptom || !is_suspect(run, each); });
  const bool is_opaque = !capabilities_of(run.schedule).reports_internals;
  algo::stable_sort(out, {}, [&](const Outage& each) {
    return std::pair(each.node != node, is_opaque && each.lost_files.empty());
  });
  return out;
}

bool is_named(const Links& known, const std::string& step, std::optional<NodeId> node = {}) {
  return algo::any_of(known, [&](const CauseLink& each) {
    return algo::count(each.steps, step) != 0 &&
           (!node || algo::count(each.hosts, host_of(*node)) != 0);
  });
}

void add_list(Links& out, const std::optional<CauseLink>& heading,
              const std::vector<Links>& items) {
  Links list;
  for (std::size_t i = 0; i < std::min(items.size(), kCircumstancesMax); ++i)
    append(list, items[i]);
  if (items.size() > kCircumstancesMax)
    list.push_back({.kind = Kind::others, .count = items.size() - kCircumstancesMax});
  if (!list.empty()) append(out, heading ? tree(*heading, list) : list);
}

}  // namespace

CauseLink outage_link(const Case& run, const Outage& outage, MonotonicTime now) {
  CauseLink out{.kind = how::Down::still,
                .hosts = {host_of(outage.node)},
                .at = outage.from,
                .quote = outage.halt};
  if (outage.until <= now) {
    out.kind = outage.until == outage.from ? how::Down::restarted : how::Down::for_a_time;
    out.until = outage.until;
  }
  if (!outage.halt.empty()) out.kind = how::Down::halted;
  const auto was_stopped = [&outage](const Diagnosis& each) {
    return each.code == "leave-without-exit" && each.field("node") == to_name(outage.node);
  };
  if (outage.halt == kHasLeft && algo::any_of(run.record.diagnoses, was_stopped))
    out.quote = "it did not finish leaving in time, and was stopped";
  run.blame(out, outage.step);
  return out;
}

Links circumstances(const Case& run, const Circumstances& about) {
  const Operation* const subject = about.subject;
  Period time{about.symptom, about.symptom};
  if (subject != nullptr)
    time = {subject->invoked,
            std::min(about.symptom,
                     subject->returned.value_or(subject->invoked + run.schedule.client.timeout))};
  const NodeId server = about.read == nullptr ? NodeId() : about.read->served_by;
  const std::vector<Outage> outages = earlier_outages(run, about.node, about.symptom);
  // A program may stumble over a damaged file long after its restart.
  const auto damage = std::find_if(outages.rbegin(), outages.rend(), [&](const Outage& each) {
    return subject == nullptr && each.node == about.node && each.until <= about.symptom &&
           !each.lost_files.empty();
  });
  // Once the evidence has reached a fault, nothing suggests that other nodes played a part.
  const auto is_involved = [&](NodeId node) {
    return !reaches_fault(about.known) || node == about.node || node == server ||
           algo::any_of(about.known, [node](const CauseLink& each) {
             return algo::count(each.hosts, host_of(node)) != 0;
           });
  };
  std::multimap<Duration, Links> of_server;  // by their distance from the subject
  std::vector<Links> then;
  std::vector<Links> later;
  for (const Outage& each : outages) {
    if (is_named(about.known, each.step, each.node) || !is_involved(each.node)) continue;
    const bool is_needed = subject == nullptr && !run.minimal_sets.empty() && !each.step.empty();
    Links links = outage_with_losses(run, each, about.symptom);
    if (each.node == server) {
      of_server.emplace(
          std::max({each.from - time.until, time.from - std::min(each.until, time.from)}),
          std::move(links));
    } else if (each.until >= time.from || is_needed ||
               (damage != outages.rend() && &*damage == &each)) {
      (each.from < time.until || subject == nullptr ? then : later).push_back(std::move(links));
    }
  }
  for (const FaultRecord& each : run.record.faults) {
    if (each.at > time.until || each.until <= time.from || each.did == 0 ||
        (!each.nodes.empty() && algo::none_of(each.nodes, is_involved)) ||
        !run.may_blame(each.label) || is_named(about.known, each.label) ||
        algo::count(run.record.outages, each.label, &Outage::step) != 0)
      continue;
    CauseLink fault{.kind = Kind::fault,
                    .hosts = hosts_of(each.nodes),
                    .at = each.at,
                    .name = each.fault,
                    .quote = each.what};
    run.blame(fault, each.label);
    then.push_back(tree(fault));
  }
  Links out;
  std::vector<Links> nearest;
  for (auto& [distance, links] : of_server) nearest.push_back(std::move(links));
  add_list(out, CauseLink{.kind = Kind::answered, .hosts = {host_of(server)}, .at = about.symptom},
           nearest);
  std::optional<CauseLink> heading;
  if (subject != nullptr)
    heading = {.kind = changes_key(subject->kind) && out.empty() && about.known.empty()
                           ? how::InForce::at_write
                           : how::InForce::at_time,
               .at = time.from};
  add_list(out, heading, then);
  add_list(out, CauseLink{.kind = how::InForce::afterwards}, later);
  return out;
}

}  // namespace rejoin::sim::why
