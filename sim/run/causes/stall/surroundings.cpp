// Finds the limits, failed system calls, restarts and faults that surround a stall.
#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/text/log_lines.hpp"
#include "sim/faults/fault.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/stall/parts.hpp"

namespace rejoin::sim::why::stall {

namespace surroundings {
namespace {

using Error = Stall::CallError;

constexpr std::size_t kFaultsMax = 2;

struct Occurred {
  const Error* error = nullptr;
  MonotonicTime at{};
};

std::string call_text(const Error& error) {
  return '`' + error.call + '`' + (error.object.empty() ? "" : " of " + error.object) +
         " failed with " + error.error;
}

// The host enforces `memory`, so only the program's runtime shows that an allocation has failed.
// Java's OutOfMemoryError is left out, because it is about the heap, which has a limit of its own.
bool reports_no_memory(std::string_view line) {
  const auto has = [line](std::string_view words) {
    return line.find(words) != std::string_view::npos;
  };
  return (has("MemoryError") && !has("OutOfMemoryError")) || has("std::bad_alloc") ||
         has("Cannot allocate memory") || has("runtime: out of memory") ||
         has("runtime: cannot allocate memory") ||
         (has("memory allocation of ") && has(" bytes failed"));
}

Links memory_links(const Case& run, const Trouble& trouble) {
  const std::vector<LogLine>& log = run.record.stall->log;
  const CitedSetting setting = machine_setting(run, trouble.focus, "memory");
  for (auto each = std::ranges::lower_bound(log, trouble.from(), {}, &LogLine::at);
       each != log.end() && each->at <= trouble.until && !setting.path.empty(); ++each) {
    if (each->node != trouble.focus || !reports_no_memory(each->text) ||
        each->text.starts_with("  "))
      continue;
    return tree({.kind = Said::out_of_memory,
                 .hosts = {host_of(trouble.focus)},
                 .at = each->at,
                 .settings = {setting},
                 .quote = quotable(each->text)});
  }
  return {};
}

bool touches(const FaultRecord& fault, const Nodes& nodes) {
  return fault.nodes.empty() ||
         algo::any_of(fault.nodes, [&nodes](NodeId node) { return nodes.contains(node); });
}

bool names_step(const Links& links, const std::string& step) {
  return algo::any_of(
      links, [&step](const CauseLink& each) { return algo::count(each.steps, step) != 0; });
}

Links restart_links(const Case& run, const Outage& outage) {
  constexpr std::size_t kFilesMax = 3;
  CauseLink head{.kind = Said::after_restart, .hosts = {host_of(outage.node)}, .at = outage.until};
  run.blame(head, outage.step.empty() ? outage.ended_by : outage.step);
  if (outage.has_new_disk) {
    run.blame(head, outage.ended_by);
    head.quote = "with a wiped or restored disk";
  } else if (!outage.lost_files.empty()) {
    std::vector<std::string> files = outage.lost_files;
    if (files.size() > kFilesMax + 1) {
      files.resize(kFilesMax);
      files.push_back(count_text(outage.lost_files.size() - kFilesMax, "other file"));
    }
    head.quote = "after it lost unsynced data of " + join_words(files) + " at " +
                 to_seconds_text(outage.from);
  }
  return tree(head);
}

// Returns the outage that the node is in, or else its restart since the last success.
Links outage_links(const Case& run, const Trouble& trouble, NodeId node, bool includes_damage) {
  // The focus may have ended at that very moment.
  if (const Outage* const down = outage_at(run.record, node, trouble.until - 1ns)) {
    return tree(outage_link(run, *down, trouble.until));
  }
  const Outage* chosen = nullptr;
  const auto is_damaged = [](const Outage& each) {
    return each.has_new_disk || !each.lost_files.empty();
  };
  for (const Outage& each : run.record.outages) {
    if (each.node != node || each.until > trouble.until) continue;
    if (!each.step.empty() && !run.may_blame(each.step) && !run.may_blame(each.ended_by)) continue;
    // A later restart has not caused the trouble, though it has not cured it either.
    const bool is_between = each.until >= trouble.from() && each.from <= trouble.since;
    if ((is_between || (includes_damage && is_damaged(each))) &&
        (chosen == nullptr || is_damaged(each) || !is_damaged(*chosen)))
      chosen = &each;
  }
  return chosen == nullptr ? Links{} : restart_links(run, *chosen);
}

}  // namespace
}  // namespace surroundings

const Outage* outage_at(const RunRecord& record, NodeId node, MonotonicTime at) {
  const auto found = algo::find_if(record.outages, [&](const Outage& each) {
    return each.node == node && each.from <= at && at < each.until;
  });
  return found == record.outages.end() ? nullptr : &*found;
}

CitedSetting machine_setting(const Case& run, NodeId node, const std::string& name) {
  if (is_client_machine(node)) return {};
  const Params& params = system_on(run.schedule.cluster, node).params;
  if (!params.has(name)) return {};
  const Role* const role = role_of(run.schedule.cluster, node);
  const ParamValue& value = params.all().at(name);
  std::string path =
      (role == nullptr ? "cluster.system." : "cluster.roles." + role->name + '.') + name;
  CitedSetting out{std::move(path), rejoin::to_text(value)};
  // More patience would only delay the report of an endless loop, and `memory` is real memory.
  if (const auto* const size = std::get_if<Size>(&value)) {
    for (const std::uint64_t factor : {2U, 4U})
      out.alternatives.push_back(rejoin::to_text(ParamValue(Size{factor * size->bytes})));
  }
  return out;
}

Links limit_links(const Case& run, const Trouble& trouble) {
  using namespace surroundings;
  const auto node = run.record.stall->nodes.find(trouble.focus);
  if (node == run.record.stall->nodes.end()) return {};
  Occurred first{.at = kForever};
  for (const Error& each : node->second.errors) {
    const MonotonicTime at = each.times.first_from(trouble.from()).value_or(kForever);
    if (each.kind != Error::Kind::other && at <= trouble.until && at < first.at)
      first = {&each, at};
  }
  if (first.error == nullptr) return memory_links(run, trouble);
  CauseLink out{.kind = Said::out_of_descriptors,
                .hosts = {host_of(trouble.focus)},
                .at = first.at,
                .until = first.error->times.last_until(trouble.until),
                .count = first.error->limit,
                .quote = call_text(*first.error)};
  if (first.error->kind == Error::Kind::descriptors) return tree(out);
  out.kind = Said::disk_full;
  bool is_filled = false;
  for (const FaultRecord& each : run.record.faults) {
    if (!Faults::find(each.fault)->traits.fills_disk || each.at > first.at ||
        each.until < first.at || !touches(each, {trouble.focus}))
      continue;
    is_filled = true;
    run.blame(out, each.label);
  }
  if (const std::uint64_t bytes = run.schedule.disk.capacity_bytes; bytes != 0 && !is_filled)
    out.settings = {limit_setting("disk.capacity", Size{bytes})};
  return tree(out);
}

Links error_links(const Case& run, const Trouble& trouble) {
  using namespace surroundings;
  const auto node = run.record.stall->nodes.find(trouble.focus);
  if (node == run.record.stall->nodes.end()) return {};
  // A start that went well may have had the same error.
  const auto good = last_success(*run.record.stall, {trouble.focus}, trouble.since);
  Occurred last;
  for (const Error& each : node->second.errors) {
    const auto at = each.times.last_until(trouble.until);
    const bool is_routine = good && each.error != "EIO" && each.times.last_until(*good);
    if (each.kind == Error::Kind::other && at >= trouble.since && !is_routine && at >= last.at)
      last = {&each, at.value_or(last.at)};
  }
  if (last.error == nullptr) return {};
  return tree({.kind = Said::call_failed,
               .hosts = {host_of(trouble.focus)},
               .at = last.at,
               .quote = call_text(*last.error)});
}

Links fault_links(const Case& run, const Trouble& trouble, const Nodes& involved,
                  const Links& known, bool includes_damage) {
  using namespace surroundings;
  // A fault that begins so soon after a request has arrived can still catch it.
  constexpr Duration kInFlight = 100ms;
  const bool is_silent = algo::any_of(known, [](const CauseLink& each) {
    return each.is(Said::no_exchange, Said::nothing_received);
  });
  std::vector<Links> all;
  Links down;
  for (const NodeId node : involved) {
    Links links = outage_links(run, trouble, node, includes_damage && node == trouble.focus);
    if (links.empty()) continue;
    if (links.front().is(Said::after_restart)) {
      all.insert(node == trouble.focus ? all.begin() : all.end(), std::move(links));
    } else {
      append(down, links);
    }
  }
  if (!down.empty()) all.insert(all.begin(), tree({.kind = Said::meanwhile}, down));
  const std::size_t outages = all.size();
  for (const FaultRecord& each : run.record.faults) {
    const FaultTraits& traits = Faults::find(each.fault)->traits;
    const auto is_of_it = [&each](const Outage& outage) {
      return outage.step == each.label || outage.ended_by == each.label;
    };
    if (each.did == 0 || each.at > trouble.until || !run.may_blame(each.label) || traits.heals ||
        traits.is_cure || names_step(known, each.label) || !touches(each, involved) ||
        algo::any_of(run.record.outages, is_of_it))
      continue;
    const bool is_between = each.until >= trouble.from() && each.at <= trouble.since + kInFlight;
    const bool keeps_silent = is_silent && traits.ended_by_heal && each.until >= trouble.until;
    const bool has_damaged =
        includes_damage && traits.misreports_disk && touches(each, {trouble.focus});
    if (!is_between && !keeps_silent && !has_damaged) continue;
    CauseLink link{.kind = each.until == each.at ? Said::after_fault : Said::in_force,
                   .hosts = hosts_of(each.nodes),
                   .at = each.at,
                   .name = each.fault,
                   .quote = each.what};
    if (each.until <= trouble.until && each.until != each.at) link.until = each.until;
    run.blame(link, each.label);
    all.insert(all.begin() + static_cast<std::ptrdiff_t>(outages), tree(link));
  }
  Links out;
  const std::size_t shown = all.size() <= kFaultsMax + 1 ? all.size() : kFaultsMax;
  for (std::size_t i = 0; i < shown; ++i) append(out, all[i]);
  if (shown < all.size()) out.push_back({.kind = Said::more_faults, .count = all.size() - shown});
  return out;
}

}  // namespace rejoin::sim::why::stall
