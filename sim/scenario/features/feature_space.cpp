#include "sim/scenario/features/feature_space.hpp"

#include <algorithm>

#include "model/hash.hpp"
#include "model/records/feature_coverage.hpp"
#include "sim/scenario/format/fields.hpp"
#include "sim/scenario/format/read.hpp"
#include "sim/scenario/presets.hpp"
#include "sim/scenario/yaml/merge.hpp"
#include "sim/scenario/yaml/pick.hpp"
#include "sim/scenario/yaml/yaml.hpp"

namespace rejoin::sim {

namespace {

bool overlaps(const std::vector<std::string>& paths, const Dimension::Option& option) {
  return std::ranges::any_of(option.overrides, [&paths](const Override& each) {
    return std::ranges::any_of(paths, [&each](const std::string& path) {
      return is_within_path(each.path, path) || is_within_path(path, each.path);
    });
  });
}

bool uses_plugin(const Schedule& schedule, const std::string& path) {
  const std::string name = path.substr(path.rfind('.') + 1);
  if (path.starts_with("sync."))
    return std::ranges::count(schedule.node.sync.mechanisms, name, &SyncOptions::Mechanism::name) !=
           0;
  return std::ranges::any_of(fields(), [&](const Field& field) {
    return field.rules.params != nullptr && field.get(schedule, field) == ParamValue(name);
  });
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
  file_.erase("features");
  file_.erase("knobs");
  drop_pinned();
  for (std::size_t d = 0; d < dimensions_.size(); ++d) {
    for (std::size_t o = 0; dimensions_[d].is_feature && o < dimensions_[d].options.size(); ++o) {
      for (const Feature& earlier : features_) {
        if (earlier.first != d) pairs_.emplace_back(earlier, Feature(d, o));
      }
      features_.emplace_back(d, o);
    }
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
    std::erase_if(dimension.options, [&paths](const auto& each) { return overlaps(paths, each); });
  }
  std::erase_if(dimensions_, [](const Dimension& each) { return each.options.empty(); });
}

// A misspelled value would otherwise just never be drawn.
void FeatureSpace::check_values(Problems& problems) const {
  for (std::size_t d = 0; d < dimensions_.size(); ++d) {
    for (std::size_t o = 0; o < dimensions_[d].options.size(); ++o) {
      const Dimension::Option& each = option({d, o});
      if (each.mark.source == nullptr || validate({{d, o}}, overlaps({"nemesis"}, each)) ||
          completed({{d, o}}))
        continue;
      problems.add(each.mark,
                   "`" + each.name + "` is never valid: " + validate({{d, o}}, true).error());
    }
  }
}

std::vector<Override> FeatureSpace::overrides_of(const Choice& choice) const {
  std::vector<Override> out;
  std::vector<Override> parameters;
  for (const auto& feature : choice) {
    for (const Override& each : option(feature).overrides) {
      const auto sync =
          each.path == "sync" ? std::ranges::find(out, "sync", &Override::path) : out.end();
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

Tree FeatureSpace::tree_of(const Choice& choice, bool with_nemesis, Problems& problems) const {
  Tree tree = file_;
  (void)apply_layers(tree, overrides_of(choice), vocabulary_, problems);
  fit_workloads(tree, vocabulary_);
  if (!with_nemesis) tree.erase("nemesis");
  return tree;
}

tl::expected<Schedule, std::string> FeatureSpace::validate(const Choice& choice,
                                                           bool with_nemesis) const {
  // The later one would win, and the report would count a feature that the run does not have.
  std::map<std::string_view, std::string_view> values;
  for (const auto& feature : choice) {
    if (!dimensions_[feature.first].is_feature) break;
    for (const auto& [path, value] : option(feature).overrides) {
      if (path != "sync" && values.try_emplace(path, value).first->second != value)
        return tl::unexpected("two features give different values to " + path);
    }
  }
  Problems problems;
  Tree tree = tree_of(choice, with_nemesis, problems);
  resolve_picks_of_round(tree, 0, problems);
  Schedule schedule =
      problems.empty() ? ScheduleReader(vocabulary_, problems).read(tree) : Schedule{};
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
      if (option(feature).implied.empty() != is_preset && more.insert(feature).second &&
          is_valid(more))
        return more;
    }
  }
  return std::nullopt;
}

std::optional<FeatureSpace::Choice> FeatureSpace::completed(Feature a, Feature b) const {
  Choice both{a, b};
  if (auto choice = completed(both)) return choice;
  // Each of the two may need a feature of its own, and so may the pins.
  for (const Feature& each : {a, b}) both.merge(completed({each}).value_or(Choice{}));
  both.merge(start_.value_or(Choice{}));
  return both != Choice{a, b} ? completed(both) : std::nullopt;
}

bool FeatureSpace::is_set_by_preset(const Choice& choice, const Dimension::Option& wanted) const {
  return std::ranges::any_of(
      choice, [&](const auto& each) { return overlaps(option(each).implied, wanted); });
}

template <class IsValid>
void FeatureSpace::draw_option(std::size_t d, std::uint64_t key, Choice& choice,
                               IsValid is_valid) const {
  const Dimension& dimension = dimensions_[d];
  // Keyed by name, so that a new plugin changes few other draws.
  DrawKey dice{.seed = key, .domain = Domain::pick, .who = hash64(dimension.options.front().name)};
  if (below(rejoin::draw(dice), 100) >= dimension.percent) return;
  std::vector<std::size_t> lots;
  for (std::size_t o = 0; o < dimension.options.size(); ++o)
    lots.insert(lots.end(), dimension.options[o].weight, o);
  while (!lots.empty()) {
    ++dice.attempt;
    Choice next = choice;
    const std::size_t lot = next[d] =
        lots[static_cast<std::size_t>(below(rejoin::draw(dice), lots.size()))];
    std::erase(lots, lot);
    if (is_set_by_preset(choice, dimension.options[lot]) || !is_valid(next, dimension.options[lot]))
      continue;
    choice = std::move(next);
    return;
  }
}

// Most options are valid, and validation is slow. So it draws several dimensions at once, and goes
// through them one by one only if the result is invalid.
FeatureSpace::Choice FeatureSpace::walk(Choice choice, const Choice& fixed,
                                        std::uint64_t key) const {
  constexpr std::size_t kAtOnce = 4;
  Schedule schedule = validate(choice, false).value_or(Schedule{});
  const auto is_open = [&](std::size_t d) {
    return !fixed.contains(d) &&
           (dimensions_[d].plugin.empty() || uses_plugin(schedule, dimensions_[d].plugin));
  };
  const auto accepts = [&](const Choice& next, bool with_nemesis) {
    auto valid = validate(next, with_nemesis);
    if (valid) schedule = std::move(valid.value());
    return valid.has_value();
  };
  for (std::size_t d = 0, end = 0; d < dimensions_.size(); d = end) {
    Choice hoped = choice;
    bool with_nemesis = false;
    // The parameters of plugins wait until the plugins are known.
    for (; end < dimensions_.size() && hoped.size() < choice.size() + kAtOnce &&
           dimensions_[end].plugin.empty() == dimensions_[d].plugin.empty();
         ++end) {
      if (!is_open(end)) continue;
      draw_option(end, key, hoped, [&](const Choice&, const Dimension::Option& drawn) {
        with_nemesis = with_nemesis || overlaps({"nemesis"}, drawn);
        return true;
      });
    }
    if (accepts(hoped, with_nemesis)) {
      choice = std::move(hoped);
      continue;
    }
    for (; d < end; ++d) {
      if (!is_open(d)) continue;
      draw_option(d, key, choice, [&](const Choice& next, const Dimension::Option& drawn) {
        return accepts(next, overlaps({"nemesis"}, drawn));
      });
    }
  }
  return choice;
}

Tree FeatureSpace::draw(std::uint64_t seed, DrawnFeatures& drawn) const {
  Choice choice = start_.value_or(Choice{});
  Choice fixed;
  if (seed % 2 == 1 && !pairs_.empty()) {
    const auto [a, b] = pairs_[static_cast<std::size_t>(seed / 2 % pairs_.size())];
    if (const auto aimed = completed(a, b)) {
      choice = *aimed;
      fixed = {a, b};
    } else {
      drawn.contradiction = pair_name(option(a).name, option(b).name);
    }
  }
  // The walk seldom reads the nemesis, so it can end where that is invalid.
  constexpr std::uint64_t kWalksMax = 8;
  for (std::uint64_t attempt = 0; attempt < kWalksMax; ++attempt) {
    Choice next = walk(choice, fixed, mix(seed, attempt));
    if (!validate(next, true)) continue;
    choice = std::move(next);
    break;
  }
  for (const auto& each : choice) {
    if (dimensions_[each.first].is_feature) drawn.names.push_back(option(each).name);
  }
  Problems none;
  return tree_of(choice, true, none);
}

std::vector<std::string> FeatureSpace::pair_names() const {
  std::vector<std::string> out;
  out.reserve(pairs_.size());
  for (const auto& [a, b] : pairs_) out.push_back(pair_name(option(a).name, option(b).name));
  std::ranges::stable_sort(out);
  return out;
}

std::vector<Schedule> FeatureSpace::examples() const {
  std::vector<Schedule> out;
  for (std::size_t d = 0; d < dimensions_.size(); ++d) {
    for (std::size_t o = 0; o < dimensions_[d].options.size(); ++o) {
      if (const auto choice = completed({d, o}, {d, o}))
        out.push_back(validate(*choice, true).value());
    }
  }
  return out;
}

bool FeatureSpace::draws(const std::string& path) const {
  const Dimension::Option wanted{.name = {}, .overrides = {{path, {}}}};
  const bool is_pinned = overlaps(pinned_, wanted);
  return std::ranges::any_of(dimensions_, [&](const Dimension& dimension) {
    if (!dimension.plugin.empty())
      return same_name(dimension.options.front().overrides.front().path, path);
    return !is_pinned && std::ranges::any_of(dimension.options, [&](const auto& each) {
      return overlaps({path}, each) || overlaps(each.implied, wanted);
    });
  });
}

bool FeatureSpace::pins(const std::string& path) const {
  return std::ranges::any_of(
             pinned_, [&path](const std::string& each) { return is_within_path(path, each); }) &&
         !draws(path);
}

}  // namespace rejoin::sim
