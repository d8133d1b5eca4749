#include "sim/scenario/draw/features/feature_space.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/records/feature_coverage.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/draw/draw.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/pick.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/read.hpp"

namespace rejoin::sim {

namespace {

bool overlaps(const std::vector<std::string>& paths, const Dimension::Option& option) {
  return algo::any_of(option.overrides, [&paths](const Override& each) {
    return algo::any_of(paths, [&each](const std::string& path) {
      return is_within_path(each.path, path) || is_within_path(path, each.path);
    });
  });
}

// Their paths, such as `sync.merkle`.
TreeSet<std::string> plugins_in(const Schedule& schedule) {
  TreeSet<std::string> out;
  for (const auto& each : schedule.node.sync.mechanisms) out.insert("sync." + each.name);
  for (const Field& field : fields()) {
    if (field.rules.params != nullptr)
      out.insert(path_of(field) + "." + std::get<std::string>(field.get(schedule, field)));
  }
  return out;
}

// Unless no fault would be left; returns whether it did.
bool drop_fault_presets(Tree& file) {
  Tree* const nemesis = file.find("nemesis");
  const Tree* const faults = nemesis == nullptr ? nullptr : nemesis->find("faults");
  const auto adds_fault = [](const Entry& each) { return each.value.is_map(); };
  if (faults == nullptr || nemesis->find("tolerates") != nullptr ||
      algo::none_of(faults->entries, adds_fault))
    return false;
  nemesis->erase("preset");
  return true;
}

// Counters and sets have operations of their own, which take the place of writes and deletes.
void fit_workloads(Tree& file, const Vocabulary& vocabulary) {
  const Tree* const conflict = file.find("conflict");
  const auto* const plugin =
      conflict == nullptr ? nullptr : find_plugin(vocabulary.conflicts, conflict->text);
  Tree* const timeline = file.find("timeline");
  if (plugin == nullptr || plugin->operations.empty() || timeline == nullptr) return;
  for (Tree& step : timeline->items) {
    Tree* const workload = step.find("workload");
    if (workload == nullptr || workload->find("mix") == nullptr) continue;
    const std::size_t each = 60 / plugin->operations.size();
    Tree mix = make_map("read", step.mark,
                        make_scalar(std::to_string(100 - each * plugin->operations.size()) + "%"));
    for (const OperationKind kind : plugin->operations)
      mix.set(to_name(kind), make_scalar(std::to_string(each) + "%"));
    workload->set("mix", std::move(mix));
  }
}

}  // namespace

FeatureSpace::FeatureSpace(const Tree& file, const std::vector<Override>& pins,
                           const Vocabulary& vocabulary, Problems& problems)
    : file_(file), pins_(pins), vocabulary_(vocabulary) {
  for (const Override& pin : pins) {
    if (is_within_path(pin.path, "features") || is_within_path(pin.path, "knobs"))
      apply_override(file_, pin, vocabulary, problems);
  }
  dimensions_ = read_dimensions(file_, vocabulary, problems);
  link_options(dimensions_, file_.mark, problems);
  file_.erase("features");
  file_.erase("knobs");
  drop_pinned();
  for (const Feature& feature : option_ids(dimensions_)) {
    if (!dimensions_[feature.first].is_feature) break;
    for (const Feature& earlier : features_) {
      if (earlier.first != feature.first) pairs_.emplace_back(earlier, feature);
    }
    features_.push_back(feature);
  }
  for (std::size_t i = 1; i < pairs_.size(); ++i)
    std::swap(pairs_[i], pairs_[static_cast<std::size_t>(below(rejoin::draw({.what = i}), i + 1))]);
  if (problems.empty()) start_ = completed({});
  if (start_ && pins.empty()) check_values(problems);
}

void FeatureSpace::drop_pinned() {
  Problems reported_later;
  std::vector<std::string> plugins;  // paths that are pinned to a name, whose parameters stay open
  for (const Override& pin : pins_) {
    const Tree value = parse_override(pin, reported_later).value_or(Tree{});
    Tree expanded = make_map(pin.path, {}, value);
    const bool is_sync = same_name(pin.path, "sync");
    if (is_sync) (void)expand_presets(expanded, vocabulary_, reported_later);
    std::ranges::move(leaf_paths(expanded), std::back_inserter(pinned_));
    if (value.is_scalar() && expanded.entries.size() == 1) plugins.push_back(pin.path);
  }
  for (Dimension& dimension : dimensions_) {
    std::vector<std::string> paths = pinned_;
    for (const std::string& path : plugins) {
      // A pinned parameter leaves the choice of plugins open, as long as its own is among them.
      const bool is_of_mechanism =
          dimension.plugin.empty() && normal_name(path).starts_with("sync.");
      if (is_of_mechanism || is_within_path(dimension.plugin, path)) std::erase(paths, path);
    }
    for (Dimension::Option& each : dimension.options) {
      if (overlaps(paths, each)) each.weight = 0;
    }
  }
  constrain_by_pins();
}

// For `with` and `without`, a pinned value counts as drawn.
void FeatureSpace::constrain_by_pins() {
  std::vector<std::string> values;  // such as `replicate.raft.`
  values.reserve(pinned_.size());
  for (const std::string& path : pinned_) values.push_back(current_path(path));
  for (const Override& pin : pins_) {
    for (const std::string& part : split_at(pin.value, "+"))
      values.push_back(current_path(pin.path + "." + part));
  }
  const auto is_dropped = [this](Feature each) { return option(each).weight == 0; };
  const auto is_pinned = [&](Feature each) {
    const std::vector<Override>& sets = option(each).overrides;
    if (!is_dropped(each) || sets.size() != 1) return false;
    const std::string own = current_path(sets.front().path + "." + sets.front().value);
    return algo::any_of(values, [&own](const auto& value) { return value.starts_with(own); });
  };
  // A parameter may also be pinned to a value that the file does not list.
  const auto is_settled = [&](Feature each) {
    return dimensions_[each.first].plugin.empty() ? is_pinned(each) : is_dropped(each);
  };
  for (const auto& [d, o] : option_ids(dimensions_)) {
    Dimension::Option& each = dimensions_[d].options[o];
    algo::erase_if(each.needs, [&](const auto& need) { return algo::any_of(need, is_settled); });
    if (algo::any_of(each.excluded, is_pinned) ||
        algo::any_of(each.needs, [&](const auto& need) { return algo::all_of(need, is_dropped); }))
      each.weight = 0;
  }
}

// A misspelled value would otherwise just never be drawn.
void FeatureSpace::check_values(Problems& problems) const {
  for (const Feature& feature : option_ids(dimensions_)) {
    const Dimension::Option& each = option(feature);
    if (const auto base = each.needs.empty() ? std::nullopt : completed({feature})) {
      constexpr std::uint64_t kTries = 64;  // other draws can be in the way
      std::uint64_t seed = 0;
      while (seed < kTries && !fill(*base, {feature}, seed)) ++seed;
      if (seed == kTries && each.with.mark.source == file_.mark.source)
        problems.add(each.with.mark, "`" + each.name + "` is never valid with these values");
      continue;
    }
    if (each.mark.source == nullptr ||
        validate(with_prerequisites(feature, feature),
                 overlaps({"nemesis"}, each) ? Depth::all : Depth::settings) ||
        completed({feature}))
      continue;
    problems.add(each.mark,
                 "`" + each.name + "` is never valid: " + validate({feature}, Depth::all).error());
  }
}

std::vector<Override> FeatureSpace::overrides_of(const Choice& choice) const {
  std::vector<Override> out;
  std::vector<Override> parameters;
  for (const auto& feature : choice) {
    for (const Override& each : option(feature).overrides) {
      const auto sync = each.path == "sync" ? algo::find(out, "sync", &Override::path) : out.end();
      if (sync != out.end()) {
        sync->value += "+" + each.value;
      } else {
        (dimensions_[feature.first].plugin.empty() ? out : parameters).push_back(each);
      }
    }
  }
  out.insert(out.end(), pins_.begin(), pins_.end());
  out.insert(out.end(), parameters.begin(), parameters.end());
  return out;
}

Tree FeatureSpace::tree_of(const Choice& choice, Depth depth, Problems& problems) const {
  Tree tree = file_;
  (void)apply_layers(tree, overrides_of(choice), vocabulary_, problems);
  fit_workloads(tree, vocabulary_);
  if (depth != Depth::all && !drop_fault_presets(tree) && depth == Depth::settings)
    tree.erase("nemesis");
  return tree;
}

tl::expected<Schedule, std::string> FeatureSpace::validate(const Choice& choice,
                                                           Depth depth) const {
  for (const auto& feature : choice) {
    for (const Feature& other : option(feature).excluded) {
      if (other.first > feature.first) break;
      if (const auto drawn = choice.find(other.first);
          drawn != choice.end() && drawn->second == other.second)
        return tl::unexpected(option(other).name + " excludes " + option(feature).name);
    }
  }
  Problems problems;
  Tree tree = tree_of(choice, depth, problems);
  resolve_picks_of_round(tree, 0, problems);
  ReadContext in{tree, vocabulary_, problems};
  if (const auto nemesis = problems.empty() ? read_schedule(in) : std::nullopt)
    check_drawn_steps(in, *nemesis);
  Schedule schedule = std::move(in.schedule);
  if (!problems.empty()) return tl::unexpected(problems.take().front().message);
  if (vocabulary_.check == nullptr) return schedule;
  const std::vector<std::string> complaints = vocabulary_.check(schedule);
  if (!complaints.empty()) return tl::unexpected(complaints.front());
  return schedule;
}

std::optional<FeatureSpace::Choice> FeatureSpace::completed(const Choice& choice) const {
  if (is_valid(choice)) return choice;
  // A preset would fix many other settings, so it is the last resort.
  for (const bool is_preset : {false, true}) {
    for (const Feature& feature : features_) {
      Choice more = choice;
      if (!option(feature).overrides.empty() && option(feature).implied.empty() != is_preset &&
          more.insert(feature).second && is_valid(more))
        return more;
    }
  }
  return std::nullopt;
}

// Each of the two may need a feature of its own, and so may the pins.
FeatureSpace::Choice FeatureSpace::with_prerequisites(Feature a, Feature b) const {
  Choice out{a, b};
  for (const Feature& each : {a, b}) {
    const auto [known, is_new] = prerequisites_.try_emplace(each);
    Choice alone{each};
    alone.merge(start_.value_or(Choice{}));
    if (is_new)
      known->second = validate(alone, Depth::settings) ? alone : completed({each}).value_or(alone);
    out.insert(known->second.begin(), known->second.end());
  }
  return out;
}

std::optional<FeatureSpace::Choice> FeatureSpace::completed(Feature a, Feature b) const {
  if (option(a).excluded.contains(b)) return std::nullopt;
  if (auto choice = completed(Choice{a, b})) return choice;
  const Choice more = with_prerequisites(a, b);
  return more != Choice{a, b} ? completed(more) : std::nullopt;
}

tl::expected<Schedule, FeatureSpace::Feature> FeatureSpace::advance(
    Choice& choice, const std::vector<Feature>& steps, Depth depth) const {
  std::size_t good = 0;
  std::size_t bad = steps.size();
  for (std::size_t count = bad;; count = (good + bad) / 2) {
    Choice next = choice;
    for (std::size_t i = good; i < count; ++i) next[steps[i].first] = steps[i].second;
    if (auto schedule = validate(next, depth)) {
      choice = std::move(next);
      if (count == steps.size()) return *std::move(schedule);
      good = count;
    } else {
      bad = count;
    }
    if (bad <= good + 1) return tl::unexpected(steps.empty() ? Feature() : steps[good]);
  }
}

// Each round bans another option, so the loop ends.
std::optional<FeatureSpace::Choice> FeatureSpace::fill(const Choice& base, const Choice& fixed,
                                                       std::uint64_t seed) const {
  TreeSet<Feature> unmet;
  TreeSet<Feature> banned;
  std::vector<Feature> settings;                // the last proposal, without parameters
  Choice settled;                               // `base` with those
  std::optional<TreeSet<std::string>> plugins;  // of `settled`, if that is valid
  while (true) {
    const auto proposal = propose_options(dimensions_, fixed, banned, seed);
    if (!proposal) {
      if (fixed.contains(proposal.error().first)) return std::nullopt;
      unmet.insert(proposal.error());
      banned = unmet;  // the other bans may have been due to this option
      continue;
    }
    const auto steps_of = [&](const TreeSet<std::string>& owners) {
      std::vector<Feature> out;
      for (const auto& [d, o] : *proposal) {
        if (!fixed.contains(d) && owners.contains(dimensions_[d].plugin)) out.emplace_back(d, o);
      }
      return out;
    };
    // Parameters wait until the plugins are known.
    if (std::vector<Feature> steps = steps_of({""}); !plugins || steps != settings) {
      settings = std::move(steps);
      settled = base;
      plugins.reset();
      const auto schedule = advance(settled, settings, Depth::settings);
      if (!schedule) {
        banned.insert(schedule.error());
        continue;
      }
      plugins = plugins_in(*schedule);
    }
    Choice choice = settled;
    auto schedule = advance(choice, steps_of(*plugins), Depth::faults);
    if (schedule) return choice;
    if (choice == settled && !validate(settled, Depth::faults)) {
      choice = base;
      schedule = advance(choice, settings, Depth::faults);
      if (choice == base && !validate(base, Depth::faults)) return std::nullopt;
    }
    banned.insert(schedule.error());
  }
}

Tree FeatureSpace::draw(std::uint64_t seed, DrawnFeatures& drawn) const {
  std::optional<Choice> aimed;
  if (seed % 2 == 1 && !pairs_.empty()) {
    const auto [a, b] = pairs_[static_cast<std::size_t>(seed / 2 % pairs_.size())];
    if (const Choice base = with_prerequisites(a, b); validate(base, Depth::settings))
      aimed = fill(base, {a, b}, seed);
    if (const auto base = aimed ? std::nullopt : completed(a, b)) aimed = fill(*base, {a, b}, seed);
    if (!aimed) drawn.contradiction = pair_name(option(a).name, option(b).name);
  }
  const Choice choice = aimed ? *aimed : fill(start_.value(), {}, seed).value();
  for (const auto& each : choice) {
    if (dimensions_[each.first].is_feature) drawn.names.push_back(option(each).name);
  }
  Problems none;
  return tree_of(choice, Depth::all, none);
}

std::vector<std::string> FeatureSpace::pair_names() const {
  std::vector<std::string> out;
  out.reserve(pairs_.size());
  for (const auto& [a, b] : pairs_) out.push_back(pair_name(option(a).name, option(b).name));
  algo::stable_sort(out);
  return out;
}

std::vector<Schedule> FeatureSpace::examples() const {
  std::vector<Schedule> out;
  for (const Feature& each : option_ids(dimensions_)) {
    if (const auto choice = completed(each, each))
      out.push_back(validate(*choice, Depth::all).value());
  }
  return out;
}

bool FeatureSpace::draws(const std::string& path) const {
  const Dimension::Option wanted{.name = {}, .overrides = {{path, {}}}};
  const bool is_pinned = overlaps(pinned_, wanted);
  return algo::any_of(option_ids(dimensions_), [&](const Feature& feature) {
    const Dimension::Option& each = option(feature);
    if (!dimensions_[feature.first].plugin.empty())
      return same_name(each.overrides.front().path, path);
    return !is_pinned && (overlaps({path}, each) || overlaps(each.implied, wanted));
  });
}

bool FeatureSpace::pins(const std::string& path) const {
  return algo::any_of(pinned_,
                      [&path](const std::string& each) { return is_within_path(path, each); }) &&
         !draws(path);
}

}  // namespace rejoin::sim
