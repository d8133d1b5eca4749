#include "sim/scenario/draw/features/constraints.hpp"

#include <optional>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::sim {

namespace {

class OptionLinker {
 public:
  OptionLinker(std::vector<Dimension>& dimensions, const Mark& file, Problems& problems)
      : dimensions_(dimensions), file_(file), problems_(problems), all_(option_ids(dimensions)) {}

  void link() {
    for (const OptionId& id : all_) {
      for (const Entry& entry : at(id).with.entries) require(id, entry);
      for (const Entry& entry : at(id).without.entries) {
        for (const OptionId& other : named_by(id, entry)) exclude(id, other);
      }
    }
    exclude_rivals();
    shadow_by_presets();
  }

 private:
  Dimension::Option& at(OptionId id) { return dimensions_[id.first].options[id.second]; }

  void exclude(OptionId a, OptionId b) {
    at(a).excluded.insert(b);
    at(b).excluded.insert(a);
  }

  std::vector<OptionId> named_by(OptionId owner, const Entry& entry) {
    std::vector<OptionId> options;
    std::vector<std::string> values;
    for (const OptionId& id : all_) {
      if (id.first == owner.first || !same_name(dimensions_[id.first].key, entry.key)) continue;
      options.push_back(id);
      values.push_back(at(id).name.substr(at(id).name.find('=') + 1));
    }
    if (options.empty()) {
      problems_.add(entry.mark, "there is no other feature or knob `" + entry.key + "`");
      return {};
    }
    // An override, or a file that extends this one, may have replaced the list of values.
    const bool is_inherited =
        entry.mark.source != file_.source && !entry.mark.source->lines.empty();
    std::vector<OptionId> out;
    for (const Tree& item : one_or_many(entry.value)) {
      const std::string value = print_flow(item);
      const std::size_t before = out.size();
      for (std::size_t i = 0; i < options.size(); ++i) {
        if (value == "any" || same_name(value, values[i])) out.push_back(options[i]);
      }
      if (out.size() == before && !is_inherited)
        problems_.add(item.mark, "`" + entry.key + "` never draws `" + value + "`",
                      known_hint(value, values));
    }
    return out;
  }

  // One mechanism of a list is enough, but a parameter applies to each plugin that has it.
  void require(OptionId owner, const Entry& entry) {
    if (one_or_many(entry.value).empty())
      problems_.add(entry.mark, "`" + entry.key + "` has no values to draw");
    const std::vector<OptionId> named = named_by(owner, entry);
    TreeMap<std::string, std::vector<OptionId>> by_plugin;
    if (!entry.key.starts_with("parameters.")) by_plugin.try_emplace("");
    for (const OptionId& id : named) {
      by_plugin[dimensions_[id.first].plugin].push_back(id);
      for (OptionId other(id.first, 0); other.second < dimensions_[id.first].options.size();
           ++other.second) {
        if (algo::count(named, other) == 0) exclude(owner, other);
      }
    }
    for (auto& [plugin, options] : by_plugin) at(owner).needs.push_back(std::move(options));
  }

  // If two features gave different values to a path, the later one would win, and the report would
  // count a feature that the run does not have.
  void exclude_rivals() {
    TreeMap<std::string, TreeMap<OptionId, std::string>> values;
    for (const OptionId& id : all_) {
      for (const auto& [path, value] : at(id).overrides) {
        if (!dimensions_[id.first].is_feature || path == "sync") continue;
        for (const auto& [other, its] : values[path]) {
          if (other.first != id.first && its != value) exclude(id, other);
        }
        values[path][id] = value;
      }
    }
  }

  void shadow_by_presets() {
    std::vector<std::pair<OptionId, std::string>> implied;
    for (const OptionId& id : all_) {
      for (const std::string& path : at(id).implied) implied.emplace_back(id, current_path(path));
    }
    for (const OptionId& id : all_) {
      for (const Override& each : at(id).overrides) {
        const std::string path = current_path(each.path);
        for (const auto& [preset, its] : implied) {
          if (path.starts_with(its) || its.starts_with(path)) at(preset).shadowed.insert(id);
        }
      }
    }
  }

  std::vector<Dimension>& dimensions_;
  const Mark& file_;
  Problems& problems_;
  std::vector<OptionId> all_;
};

class OptionProposer {
 public:
  OptionProposer(const std::vector<Dimension>& dimensions, TreeSet<OptionId> banned,
                 std::uint64_t seed)
      : dimensions_(dimensions), barred_(std::move(banned)), seed_(seed) {}

  tl::expected<FeatureChoice, OptionId> propose(const FeatureChoice& fixed) {
    for (const auto& each : fixed) take(each);
    for (const auto& each : fixed) {
      if (const auto unmet = meet_needs(each)) return tl::unexpected(*unmet);
    }
    std::vector<OptionId> lots;
    for (std::size_t d = 0; d < dimensions_.size(); ++d) {
      const Dimension& dimension = dimensions_[d];
      if (below(dice(d, 0), 100) >= dimension.percent || chosen_.contains(d)) continue;
      lots.clear();
      for (OptionId id(d, 0); id.second < dimension.options.size(); ++id.second) {
        if (!barred_.contains(id) && !shadowed_.contains(id))
          lots.insert(lots.end(), at(id).weight, id);
      }
      if (lots.empty()) continue;
      if (const auto unmet = take_one(lots)) return tl::unexpected(*unmet);
    }
    return std::move(chosen_);
  }

 private:
  [[nodiscard]] const Dimension::Option& at(OptionId id) const {
    return dimensions_[id.first].options[id.second];
  }

  // Keyed by name, so that a new plugin or a ban changes few other draws.
  [[nodiscard]] std::uint64_t dice(std::size_t d, std::size_t lots) const {
    return draw({.seed = seed_, .domain = Domain::pick, .who = dimensions_[d].hash, .what = lots});
  }

  void take(OptionId id) {
    chosen_.insert(id);
    barred_.insert(at(id).excluded.begin(), at(id).excluded.end());
    shadowed_.insert(at(id).shadowed.begin(), at(id).shadowed.end());
  }

  // These two return the option whose needs cannot be met, if there is one.
  std::optional<OptionId> take_one(const std::vector<OptionId>& lots) {
    const OptionId id =
        lots[static_cast<std::size_t>(below(dice(lots.front().first, lots.size()), lots.size()))];
    take(id);
    return meet_needs(id);
  }

  std::optional<OptionId> meet_needs(OptionId id) {
    for (const std::vector<OptionId>& need : at(id).needs) {
      std::vector<OptionId> lots;
      bool is_met = false;
      for (const OptionId& each : need) {
        if (const auto known = chosen_.find(each.first); known != chosen_.end()) {
          is_met = is_met || known->second == each.second;
        } else if (at(each).weight != 0 && !barred_.contains(each)) {
          lots.push_back(each);
        }
      }
      if (is_met) continue;
      if (lots.empty()) return id;
      if (const auto unmet = take_one(lots)) return unmet;
    }
    return std::nullopt;
  }

  const std::vector<Dimension>& dimensions_;
  TreeSet<OptionId> barred_;
  TreeSet<OptionId> shadowed_;
  std::uint64_t seed_;
  FeatureChoice chosen_;
};

}  // namespace

void link_options(std::vector<Dimension>& dimensions, const Mark& file, Problems& problems) {
  OptionLinker(dimensions, file, problems).link();
}

tl::expected<FeatureChoice, OptionId> propose_options(const std::vector<Dimension>& dimensions,
                                                      const FeatureChoice& fixed,
                                                      const TreeSet<OptionId>& banned,
                                                      std::uint64_t seed) {
  return OptionProposer(dimensions, banned, seed).propose(fixed);
}

}  // namespace rejoin::sim
