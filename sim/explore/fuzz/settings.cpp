#include "sim/explore/fuzz/settings.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <initializer_list>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "protocols/sync/mechanism.hpp"
#include "sim/explore/shrink/reductions.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/run/verdict/verdict.hpp"
#include "sim/scenario/draw/features/feature_space.hpp"
#include "sim/scenario/draw/machines.hpp"
#include "sim/scenario/merge/pick.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/read.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace settings {
namespace {

using Values = TreeMap<std::string, std::string>;

constexpr const char* kSystem = "cluster.system";

// Whether the path is one of these, or lies below one.
bool is_below(std::string_view path, std::initializer_list<std::string_view> sections) {
  return algo::any_of(sections, [path](std::string_view each) {
    return path.starts_with(each) && (path.size() == each.size() || path[each.size()] == '.');
  });
}

std::string value_at(const Values& values, const std::string& path) {
  const auto found = values.find(path);
  return found == values.end() ? "" : found->second;
}

void add_params(const std::string& path, const Params& params, const std::vector<ParamSpec>& specs,
                Values& out) {
  for (const auto& [name, value] : params.all()) {
    out[path + "." + written_name(name)] = rejoin::to_text(value);
  }
  // A saved file names folders relative to itself.
  for (const ParamSpec& spec : specs) {
    if (spec.type != ParamType::folder || !params.has(spec.name)) continue;
    std::error_code error;
    const auto folder = std::filesystem::canonical(params.get<std::string>(spec.name), error);
    if (!error) out[path + "." + written_name(spec.name)] = folder.string();
  }
}

// NOLINTNEXTLINE(misc-no-recursion): the tree is written from a schedule, a few levels deep.
void add_leaves(const std::string& path, const Tree& tree, Values& out) {
  if (tree.is_scalar()) out[path] = tree.text;
  for (const Entry& entry : tree.entries) {
    add_leaves(path.empty() ? entry.key : path + "." + entry.key, entry.value, out);
  }
  for (std::size_t i = 0; i < tree.items.size(); ++i) {
    add_leaves(fmt::format("{}.{}", path, i), tree.items[i], out);
  }
}

Values values_of(const Schedule& schedule) {
  Values out;
  for (const Field& field : fields()) {
    if (field.is(Field::kOfWorkload)) continue;
    out[path_of(field)] = rejoin::to_text(field.get(schedule, field));
    add_params(path_of(field) + "." + out[path_of(field)], field.params_in(schedule), {}, out);
  }
  const SystemOptions& system = schedule.cluster.system;
  out[kSystem] = system.name.empty() ? "built-in" : system.name;
  const std::string below_system = std::string(kSystem) + "." + system.name;
  if (const SystemSpec* const spec = spec_of(system)) {
    add_params(below_system, system.params, spec->params, out);
  }
  for (const auto& [name, value] : system.settings) out[below_system + ".settings." + name] = value;
  add_leaves(kSystem, write_form(kRequestsForm, system.requests), out);
  TreeSet<std::string> mechanisms;
  for (const auto& mechanism : schedule.node.sync.mechanisms) {
    mechanisms.insert(mechanism.name);
    add_params("sync." + mechanism.name, mechanism.params, Mechanisms::find(mechanism.name)->params,
               out);
  }
  out["sync"] = mechanisms.empty() ? "none" : fmt::format("{}", fmt::join(mechanisms, "+"));
  for (const InvariantSpec& spec : Invariants::all()) {
    const auto given = schedule.check_params.find(std::string(spec.name));
    add_params(fmt::format("check.{}", spec.name),
               given == schedule.check_params.end() ? default_params(spec.params) : given->second,
               spec.params, out);
  }
  Tree structures = make_map({});
  add_network(schedule, structures);
  add_nodes_settings(schedule, structures);
  add_deployments(schedule, structures);
  add_leaves("", structures, out);
  return out;
}

// Whether a bound on time, events or memory ended the run or its check.
bool is_out_of_bounds(const Signature& failure) {
  return is_unknown(failure) || is_below(failure.what, {"unbounded", "hang", "step-never-fired"}) ||
         is_below(failure.code, {kCodeNoAnswer, "no-verdict", "undecided", "busy-loop"});
}

bool depends_on_timing(const Signature& failure) {
  const InvariantSpec* const spec = Invariants::find(failure.what);
  return (spec != nullptr && spec->liveness) || is_out_of_bounds(failure) ||
         is_below(failure.what, {"unmet", "bounded-staleness"});
}

bool matters(const std::string& path, const Signature& failure) {
  if (is_below(path, {"check"})) {
    if (!is_below(path, {"check." + check_name(failure)})) return false;
    if (path.ends_with(".memory")) return is_out_of_bounds(failure);
  }
  if (is_below(path, {"limits.settle", "limits.settle-quiet", "network", "topology.links", "disk",
                      "host"})) {
    return depends_on_timing(failure);
  }
  if (is_below(path, {"limits"}) || path.ends_with(".patience")) return is_out_of_bounds(failure);
  return true;
}

// Whether the shrinker may have given the setting the value that it has (reductions.hpp).
bool may_be_shrunk(const std::string& path, const std::string& value, const Schedule& schedule) {
  if (is_below(path, {kSystem, "cluster.roles", "cluster.setup", "sync", "check", "profile"}))
    return false;
  if (is_below(path, {"cluster.nodes", "cluster.initial-members"})) return true;
  const auto field = algo::find(fields(), path, path_of);
  if (field == fields().end()) return true;  // latencies, links and sites
  const Schedule defaults = profile_defaults(schedule.profile);
  return !field->is(Field::kNeverReset) && value == rejoin::to_text(field->get(defaults, *field));
}

// Saved files hold presets expanded, so a corrected preset would look like a change by the user.
bool is_preset_correction(const std::string& path, const std::string& was, const std::string& now) {
  if (path == "sync.hinted-handoff.throttle-shared") return was == "false";  // cassandra
  const bool is_of_riak = path == "sync.merkle.visits" || path == "sync.merkle.concurrency";
  return is_of_riak && was == "2" && now == "1";
}

// Older failures are migrated to a machine without these features. They stay failures of the same
// system, and are replayed as they were found.
bool is_plain_machine(const std::string& path, const std::string& was) {
  return was == "false" && path.find(".settings.") == std::string::npos &&
         (path.ends_with(".clock-noise") || path.ends_with(".container"));
}

bool is_at_most(const std::string& low, const std::string& high) {
  Problems ignored;
  return alternatives_of(make_scalar(low + ".." + high), false, ignored).has_value();
}

}  // namespace
}  // namespace settings

SearchSettings::SearchSettings(const Scenario& scenario, const Vocabulary& vocabulary)
    : features_(scenario.features()), scenario_(scenario) {
  const std::size_t rounds = pick_rounds(scenario.tree());
  for (std::size_t round = 0; round < rounds; ++round) {
    Problems none;  // loading the scenario has read the same rounds
    Tree tree = scenario.tree();
    resolve_picks_of_round(tree, round, none);
    ReadContext in{tree, vocabulary, none};
    read_schedule(in);
    const Schedule& schedule = in.schedule;
    variants_.push_back(settings::values_of(schedule));
    is_of_machine_ = [tree, schedule](const std::string& path) {
      return draws_machine_setting(tree, schedule, path);
    };
    checked_.insert(schedule.check.begin(), schedule.check.end());
    for (std::string& name : invariants_to_check(schedule)) checked_.insert(std::move(name));
  }
}

bool SearchSettings::allows(const std::string& path, const std::string& value) const {
  bool has_lower = false;
  bool has_higher = false;
  for (const Values& variant : variants_) {
    const std::string own = settings::value_at(variant, path);
    if (own == value || settings::is_preset_correction(path, value, own)) return true;
    has_lower = has_lower || settings::is_at_most(own, value);
    has_higher = has_higher || settings::is_at_most(value, own);
  }
  return has_lower && has_higher;
}

void SearchSettings::read_checkup() const {
  if (incidents_) return;
  incidents_.emplace();
  for (const CheckupIncident& each : scenario_.checkup()) {
    if (each.omission) continue;
    const auto schedule = scenario_.vary(each.variation);
    if (!schedule) continue;
    incidents_->push_back(settings::values_of(*schedule));
    checked_in_incidents_.insert(schedule->check.begin(), schedule->check.end());
  }
}

bool SearchSettings::checkup_has(const std::string& path, const std::string& value) const {
  read_checkup();
  return algo::any_of(*incidents_,
                      [&](const Values& each) { return settings::value_at(each, path) == value; });
}

// A drawn value can also change the defaults of other settings, as a detector does for its
// interval.
bool SearchSettings::is_drawn(const std::string& path) const {
  if (is_of_machine_(path)) return true;
  if (features_ == nullptr || features_->pins(path)) return false;
  if (features_->draws(path)) return true;
  if (examples_.empty()) {
    for (const Schedule& each : features_->examples())
      examples_.push_back(settings::values_of(each));
  }
  return algo::any_of(examples_, [&](const Values& each) {
    return settings::value_at(each, path) != settings::value_at(variants_.front(), path);
  });
}

// What a mechanism promises depends on the timeline too, so the saved schedule decides that.
bool SearchSettings::is_checked(const std::string& invariant, const Schedule& saved) const {
  if (checked_.contains(invariant) || algo::count(saved.check, invariant) == 0) return true;
  read_checkup();
  if (checked_in_incidents_.contains(invariant)) return true;
  Schedule unlisted = saved;
  std::erase(unlisted.check, invariant);
  return algo::count(invariants_to_check(unlisted), invariant) != 0;
}

std::string SearchSettings::mismatch(const Signature& failure, const Schedule& saved,
                                     const std::optional<Schedule>& as_found) const {
  const Values values = settings::values_of(saved);
  const Values original = as_found ? settings::values_of(*as_found) : values;
  // Another system or mechanism explains many other differences, so those come first.
  std::vector<std::string> paths = {settings::kSystem, "sync", "profile"};
  for (const Values* each : {&values, &variants_.front()}) {
    for (const auto& [path, value] : *each) paths.push_back(path);
  }
  const auto shown = [](const std::string& value) { return value.empty() ? "not set" : value; };
  const bool is_checked_now = features_ != nullptr || is_checked(check_name(failure), saved);
  for (const std::string& path : paths) {
    const std::string value = settings::value_at(values, path);
    const bool needs_posix = path == "disk.filesystem" && value == "posix";
    if (!needs_posix && !settings::matters(path, failure)) continue;
    if (!is_checked_now && path.starts_with("check.")) continue;
    const std::string was = settings::value_at(original, path);
    if (allows(path, value) || allows(path, was)) continue;
    if (!as_found && settings::may_be_shrunk(path, value, saved)) continue;
    if (is_drawn(path) || settings::is_plain_machine(path, value)) continue;
    if (checkup_has(path, value) || checkup_has(path, was)) continue;
    TreeSet<std::string> now;
    for (const Values& variant : variants_) now.insert(shown(settings::value_at(variant, path)));
    return fmt::format("another `{}` ({}, now {})", path, shown(was), fmt::join(now, " or "));
  }
  return is_checked_now ? ""
                        : fmt::format("another `check` ({}, now not checked)", check_name(failure));
}

std::string SearchSettings::fingerprint() const {
  std::string all = fmt::format("{}\n", fmt::join(checked_, " "));
  for (const Values& variant : variants_) {
    for (const auto& [path, value] : variant) all += fmt::format("{}={}\n", path, value);
  }
  return fmt::format("{:08x}", hash64(all) >> 32U);
}

}  // namespace rejoin::sim
