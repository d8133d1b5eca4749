#include "sim/scenario/draw/features/dimension.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/listing.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/print.hpp"

namespace rejoin::sim {

namespace {

constexpr std::uint32_t kPresetPercent = 20;
constexpr std::uint32_t kMechanismPercent = 25;
constexpr std::uint32_t kKnobPercent = 15;
constexpr std::uint32_t kParameterPercent = 25;
constexpr std::int64_t kWeightMax = 1000;

// The values that can be listed without knowing what the setting means.
std::vector<std::string> all_values(ParamType type, const std::vector<std::string_view>& choices) {
  if (type == ParamType::flag) return {"false", "true"};
  return {choices.begin(), choices.end()};
}

// A value that is listed twice is drawn twice as often.
void add_value(Dimension& to, const std::string& path, const std::string& value,
               const Mark& mark = {}) {
  const std::string name = path + "=" + value;
  const auto known = algo::find(to.options, name, &Dimension::Option::name);
  if (known == to.options.end()) {
    to.options.push_back({.name = name, .overrides = {{path, value}}, .mark = mark});
  } else {
    ++known->weight;
  }
}

class DimensionReader {
 public:
  DimensionReader(const Vocabulary& vocabulary, Problems& problems)
      : vocabulary_(vocabulary), problems_(problems) {}

  std::vector<Dimension> read(const Tree& file) {
    read_section(file, "features", {.is_feature = true});
    read_section(file, "knobs", {.percent = kKnobPercent});
    for (Dimension& each : out_)
      each.hash = each.options.empty() ? 0 : hash64(each.options.front().name);
    return std::move(out_);
  }

 private:
  void read_section(const Tree& file, const std::string& name, const Dimension& blank) {
    const Tree* const section = file.find(name);
    if (section == nullptr) return;
    if (!section->is_map())
      return problems_.add(
          section->mark,
          "`" + name + "` takes a map from paths to their values, not " + found(*section));
    for (const Entry& entry : section->entries) {
      if (is_ignored(entry.key)) continue;
      if (entry.key == "parameters" && !blank.is_feature && entry.value.is_map()) {
        read_parameters(entry.value);
      } else {
        read_entry(entry, blank);
      }
    }
  }

  void read_entry(const Entry& entry, Dimension dimension) {
    const Tree& value = entry.value;
    dimension.key = entry.key;
    if (entry.key == "sync" && value.text == "any") return add_mechanisms(dimension);
    if (entry.key == "preset" && value.text == "any") return add_presets(dimension);
    for (const Entry& named : value.entries) {
      if (!named.value.is_map())
        problems_.add(
            named.value.mark,
            "`" + named.key + "` takes a map of paths as for --set, not " + found(named.value));
      Dimension::Option option{.name = entry.key + "=" + named.key, .mark = named.mark};
      for (const Entry& each : named.value.entries) read_setting(each, option);
      dimension.options.push_back(std::move(option));
    }
    for (const Tree& item : value.is_map() ? std::span<const Tree>() : one_or_many(value)) {
      if (item.text == "any") {
        add_any(entry, dimension);
      } else if (value.is_list()) {
        add_value(dimension, entry.key, print_flow(item), item.mark);
      }
    }
    if (dimension.options.empty()) {
      return problems_.add(
          value.mark, "`" + entry.key + "` has no values to draw",
          "a list, a map of named alternatives, or `any` for a flag, a choice or a plugin");
    }
    out_.push_back(std::move(dimension));
  }

  void read_setting(const Entry& entry, Dimension::Option& option) {
    const Tree& value = entry.value;
    if (entry.key == "weight") {
      const std::int64_t weight = parse_integer(value.text).value_or(0);
      if (weight < 1 || weight > kWeightMax)
        return problems_.add(value.mark, "`weight` takes a whole number from 1 to " +
                                             std::to_string(kWeightMax) + ", not " + found(value));
      option.weight = static_cast<std::uint32_t>(weight);
    } else if (entry.key == "with" || entry.key == "without") {
      if (!value.is_map())
        problems_.add(value.mark,
                      "`" + entry.key +
                          "` takes a map from features and knobs to their values, not " +
                          found(value));
      (entry.key == "with" ? option.with : option.without) = value;
    } else {
      option.overrides.push_back({entry.key, print_flow(value)});
    }
  }

  void add_any(const Entry& entry, Dimension& dimension) const {
    for (const Field& field : fields()) {
      if (!is_within_path(entry.key, path_of(field)) || !is_within_path(path_of(field), entry.key))
        continue;
      const auto plugins = field.rules.plugins;
      for (const std::string& value : plugins != nullptr ? names_of(vocabulary_.*plugins)
                                                         : all_values(field.type, field.choices))
        add_value(dimension, entry.key, value);
    }
  }

  // Mechanisms combine, so each is a dimension of its own.
  void add_mechanisms(const Dimension& blank) {
    for (const Vocabulary::Plugin& mechanism : vocabulary_.mechanisms) {
      if (mechanism.takes_settings) continue;  // it needs a program
      Dimension& dimension = out_.emplace_back(blank);
      dimension.percent = kMechanismPercent;
      add_value(dimension, "sync", mechanism.name);
    }
  }

  void add_presets(Dimension dimension) {
    dimension.percent = kPresetPercent;
    for (const Vocabulary::Preset& preset : vocabulary_.presets) {
      const Tree settings =
          parse_yaml(kPresetSource + preset.name, preset.settings, problems_).value_or(Tree{});
      dimension.options.push_back({.name = "preset=" + preset.name,
                                   .overrides = {{"sync", preset.name}},
                                   .implied = leaf_paths(settings)});
    }
    out_.push_back(std::move(dimension));
  }

  // Flags and choices of all plugins, and those other parameters for which `listed` has values.
  void read_parameters(const Tree& listed) {
    std::vector<std::string> known;
    const auto add_all = [&](const std::string& path,
                             const std::vector<Vocabulary::Plugin>& plugins) {
      for (const Vocabulary::Plugin& plugin : plugins) {
        if (plugin.takes_settings) continue;  // only its author knows what a program supports
        for (const ParamSpec& param : plugin.params) {
          known.push_back(written_name(param.name));
          add_parameter(path + "." + plugin.name, param, listed.find(param.name));
        }
      }
    };
    for (const Field& field : fields()) {
      if (field.rules.params != nullptr) add_all(path_of(field), vocabulary_.*field.rules.plugins);
    }
    add_all("sync", vocabulary_.mechanisms);
    for (const Entry& entry : listed.entries) {
      if (algo::count(known, written_name(entry.key)) != 0) continue;
      problems_.add(entry.mark, "no plugin has the parameter `" + entry.key + "`",
                    "`rejoin list` shows the parameters of each plugin");
    }
  }

  void add_parameter(const std::string& plugin, const ParamSpec& param, const Tree* listed) {
    Dimension dimension{.key = "parameters." + written_name(param.name),
                        .percent = listed == nullptr ? kParameterPercent : 2 * kParameterPercent,
                        .plugin = plugin};
    const std::string path = plugin + "." + written_name(param.name);
    if (listed == nullptr) {
      for (const std::string& value : all_values(param.type, param.choices))
        add_value(dimension, path, value);
    } else {
      for (const Tree& item : one_or_many(*listed)) {
        if (const auto read = parse_param(param, {item.text}); !read)
          problems_.add(item.mark, "`" + path + "` takes " + read.error() + ", not " + found(item));
        add_value(dimension, path, item.text);
      }
    }
    if (!dimension.options.empty()) out_.push_back(std::move(dimension));
  }

  const Vocabulary& vocabulary_;
  Problems& problems_;
  std::vector<Dimension> out_;
};

}  // namespace

std::vector<Dimension> read_dimensions(const Tree& file, const Vocabulary& vocabulary,
                                       Problems& problems) {
  return DimensionReader(vocabulary, problems).read(file);
}

std::vector<OptionId> option_ids(const std::vector<Dimension>& dimensions) {
  std::vector<OptionId> out;
  for (std::size_t d = 0; d < dimensions.size(); ++d) {
    for (std::size_t o = 0; o < dimensions[d].options.size(); ++o) {
      if (dimensions[d].options[o].weight != 0) out.emplace_back(d, o);
    }
  }
  return out;
}

std::string current_path(const std::string& path) {
  std::vector<std::string> keys(1);
  for (const char c : path) {
    if (c == '.') {
      keys.emplace_back();
    } else {
      keys.back() += c;
    }
  }
  Tree no_value;
  Problems none;
  use_current_names(keys, no_value, none);
  return normal_name(join(keys, ".")) + ".";
}

std::vector<std::string> leaf_paths(const Tree& tree, const std::string& prefix) {
  if (tree.entries.empty()) return {prefix};
  std::vector<std::string> out;
  for (const Entry& entry : tree.entries) {
    std::ranges::move(leaf_paths(entry.value, (prefix.empty() ? "" : prefix + ".") + entry.key),
                      std::back_inserter(out));
  }
  return out;
}

bool is_within_path(const std::string& path, const std::string& parent) {
  return current_path(path).starts_with(current_path(parent));
}

}  // namespace rejoin::sim
