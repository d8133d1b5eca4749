// Reads and writes steps that generate operations: `workload: { keys, operations, mix, ... }`.
#include <limits>
#include <utility>

#include "model/distribution.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/parse/hints/respell.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

namespace {

using action::Workload;

constexpr std::uint32_t kPpm = 1'000'000;
constexpr std::int64_t kExponentMaxPpm = 10'000'000;
constexpr std::uint64_t kRateMax = 1'000'000;  // a second

std::string share_text(std::uint64_t ppm) {
  return rejoin::to_text(ParamValue(Share{.ppm = static_cast<std::uint32_t>(ppm)}));
}

// `client-1/3..9`, or one: `client-1/3`.
std::optional<Workload::Range> kept_range_of(std::string_view text) {
  constexpr std::string_view prefix = "client-";
  const std::size_t slash = text.find('/');
  if (!text.starts_with(prefix) || slash == std::string_view::npos) return std::nullopt;
  const auto client = parse_integer(text.substr(prefix.size(), slash - prefix.size()));
  std::string_view numbers = text.substr(slash + 1);
  const std::size_t dots = numbers.find("..");
  const auto first = parse_integer(numbers.substr(0, dots));
  const auto last =
      dots == std::string_view::npos ? first : parse_integer(numbers.substr(dots + 2));
  if (!client || !first || !last || *client < 1 ||
      *client > std::numeric_limits<std::uint32_t>::max() || *first < 1 || *last < *first) {
    return std::nullopt;
  }
  return Workload::Range{.client = ClientId(static_cast<std::uint32_t>(*client)),
                         .first = static_cast<std::uint64_t>(*first),
                         .last = static_cast<std::uint64_t>(*last)};
}

// `1KiB..4KiB`, or one.
std::optional<std::pair<std::uint64_t, std::uint64_t>> sizes_of(std::string_view text) {
  const std::size_t dots = text.find("..");
  const auto first = parse_size(text.substr(0, dots));
  const auto last = dots == std::string_view::npos ? first : parse_size(text.substr(dots + 2));
  if (!first || !last) return std::nullopt;
  return std::pair(*first, *last);
}

// `200/s`: the number, and how many such times are in an hour.
std::optional<std::pair<std::uint64_t, std::uint64_t>> rate_of(std::string_view text) {
  const std::size_t slash = text.find('/');
  const auto number = parse_integer(text.substr(0, slash));
  const std::string_view unit = slash == std::string_view::npos ? "" : text.substr(slash + 1);
  const std::uint64_t an_hour = unit == "s" ? 3'600 : unit == "m" ? 60 : unit == "h" ? 1 : 0;
  if (!number || an_hour == 0) return std::nullopt;
  return std::pair(static_cast<std::uint64_t>(*number), an_hour);
}

Tree rate_tree(const Workload& workload) {
  const std::uint64_t per_hour = workload.rate_per_hour;
  if (per_hour == 0) return {};
  if (per_hour % 3'600 == 0) return make_scalar(std::to_string(per_hour / 3'600) + "/s");
  if (per_hour % 60 == 0) return make_scalar(std::to_string(per_hour / 60) + "/m");
  return make_scalar(std::to_string(per_hour) + "/h");
}

Tree model_tree(const Workload& workload) {
  if (workload.model.empty()) return {};
  if (workload.model_params.all().empty() || workload.model == kCustomModel)
    return make_scalar(workload.model);
  return map_of({{workload.model, tree_of(workload.model_params)}});
}

Tree mix_tree(const Workload& workload) {
  if (workload.model_params.has("mix")) return custom_mix_tree(workload);
  if (!workload.model.empty()) return {};
  Tree out = make_map({});
  for (const auto& [kind, share] : workload.mix) out.set(to_name(kind), tree_of(share));
  return out;
}

Tree popularity_tree(const Workload& workload) {
  const Workload::Popularity& popularity = workload.popularity;
  if (popularity.kind == Workload::Popularity::Kind::uniform) return make_scalar("uniform");
  if (popularity.kind == Workload::Popularity::Kind::hot) {
    return map_of({{"hot", write_form(kHotForm, popularity)}});
  }
  std::string digits = std::to_string(kPpm + popularity.exponent_ppm % kPpm).substr(1);
  while (digits.ends_with('0')) digits.pop_back();
  const std::string whole = std::to_string(popularity.exponent_ppm / kPpm);
  return map_of({{"zipf", make_scalar(digits.empty() ? whole : whole + "." + digits)}});
}

Tree value_size_tree(const Workload& workload) {
  const auto [min, max] = workload.value_size;
  Tree out = tree_of(Size{min});
  if (max != min) out.text += ".." + tree_of(Size{max}).text;
  return out;
}

Tree keep_tree(const Workload& workload) {
  if (!workload.keep) return {};
  Tree out = make_list({});
  for (const Workload::Range& range : *workload.keep) {
    std::string text = to_name(range.client) + "/" + std::to_string(range.first);
    if (range.last != range.first) text += ".." + std::to_string(range.last);
    out.items.push_back(make_scalar(std::move(text)));
  }
  return out;
}

// A name alone takes the parameters of an earlier step with that model.
void read_model(ReadContext& in, const Tree& value, Workload& out) {
  const bool has_params = value.is_map() && value.entries.size() == 1;
  if (!value.is_scalar() && !has_params) {
    return wrong(in, value, "model",
                 "a name such as list-append, or { NAME: { PARAMETER: VALUE } }");
  }
  const std::string& name = has_params ? value.entries.front().key : value.text;
  const Vocabulary::Plugin* const plugin = find_plugin(in.vocabulary.workloads, name);
  if (plugin == nullptr) {
    report_unknown_plugin(in.vocabulary, "model", name, names_of(in.vocabulary.workloads));
    in.problems.add(value.mark, "unknown model `" + name + "`",
                    known_hint(name, names_of(in.vocabulary.workloads)));
    return;
  }
  out.model = plugin->name;
  if (out.model == kCustomModel) {
    if (has_params) (void)read_params(in, value.entries.front().value, *plugin, value.mark, true);
    return;
  }
  out.model_params = has_params
                         ? read_params(in, value.entries.front().value, *plugin, value.mark, true)
                         : default_params(plugin->params);
  for (const Step& step : in.schedule.timeline) {
    const auto* const earlier = std::get_if<Workload>(&step.action);
    if (earlier == nullptr || earlier->model != out.model) continue;
    if (has_params && earlier->model_params != out.model_params) {
      in.problems.add(
          value.mark, "step " + step.label + " gives " + out.model + " other parameters",
          "all steps of a model share one history: write only `model: " + out.model + "` here");
    }
    out.model_params = earlier->model_params;
    return;
  }
}

void read_lasts(ReadContext& in, const Tree& value, Workload& out) {
  out.lasts = read_as<Duration>(in, value, "for", ParamType::duration);
  if (out.lasts == 0ns)
    in.problems.add(value.mark, "`for` must be above zero, not " + found(value));
}

void read_workload_clients(ReadContext& in, const Tree& value, Workload& out) {
  const std::uint32_t most =
      in.is_cluster_known ? in.schedule.cluster.clients : std::numeric_limits<std::uint32_t>::max();
  out.clients = read_count(in, value, "clients", most, "cluster.clients, ");
}

void read_mix(ReadContext& in, const Tree& mix, Workload& out) {
  if (out.model == kCustomModel) return read_custom_mix(in, mix, out);
  if (!want_map(in, mix, "mix")) return;
  out.mix.clear();
  std::uint64_t sum = 0;
  bool whole = true;
  for (const Entry& each : mix.entries) {
    if (is_ignored(each.key)) {
      in.notes.insert(to_text(each.mark) + ": `" + each.key +
                      "` in `mix` is ignored; operations of your own need `model: custom`");
      continue;
    }
    if (!capabilities_of(in.schedule).has_node_options &&
        find_named(kMixKeys, each.key) == nullptr) {
      in.problems.add(each.mark, "unknown key `" + each.key + "` in `mix`",
                      known_hint(each.key, names_of(kMixKeys)) +
                          "; for operations of your own, add `model: custom`");
      whole = false;
      continue;
    }
    const OperationKey* const key = known_row(in, each, "`mix`", kMixKeys);
    const auto share =
        key != nullptr ? read_as<Share>(in, each.value, each.key, ParamType::share) : std::nullopt;
    whole = whole && share.has_value();
    if (!share) continue;
    out.mix[key->kind] = *share;
    sum += share->ppm;
  }
  if (whole) check_shares(in, mix, sum);
}

void read_popularity(ReadContext& in, const Tree& value, Workload& workload) {
  Workload::Popularity& out = workload.popularity;
  using Kind = Workload::Popularity::Kind;
  constexpr std::string_view wanted = "uniform, { zipf: 0.99 } or { hot: { share: 90%, of: 10% } }";
  if (value.is_scalar() && value.text == "uniform") return;
  if (!value.is_map() || value.entries.size() != 1) return wrong(in, value, "popularity", wanted);
  const Entry& entry = value.entries.front();
  if (normal_name(entry.key) == "zipf") {
    out.kind = Kind::zipf;
    const auto exponent =
        entry.value.is_scalar() ? parse_millionths(entry.value.text) : std::nullopt;
    if (!exponent || *exponent > kExponentMaxPpm) {
      const auto is_right = [](const std::string& text) {
        return parse_millionths(text).has_value();
      };
      return wrong(in, entry.value, "zipf", "a number such as 0.99, from 0 to 10",
                   entry.value.is_scalar() ? did_you_mean(entry.value.text, is_right) : "");
    }
    out.exponent_ppm = static_cast<std::uint32_t>(*exponent);
  } else if (normal_name(entry.key) == "hot") {
    out.kind = Kind::hot;
    if (!want_map(in, entry.value, "hot")) return;
    read_form(in, entry.value, "`hot`", kHotForm, out);
    if (out.of.ppm == 0) wrong(in, *entry.value.find("of"), "of", "a share of the keys above zero");
  } else {
    unknown_key(in, entry, "`popularity`", {"hot", "uniform", "zipf"});
  }
}

void read_value_size(ReadContext& in, const Tree& value, Workload& out) {
  constexpr std::string_view wanted = "a size such as 16B, or a range such as 1KiB..4KiB";
  if (!value.is_scalar()) return wrong(in, value, "value-size", wanted);
  const auto sizes = sizes_of(value.text);
  if (!sizes) {
    const auto is_right = [](const std::string& text) { return sizes_of(text).has_value(); };
    return wrong(in, value, "value-size", wanted, did_you_mean(value.text, is_right));
  }
  const auto [first, last] = *sizes;
  if (first > last) {
    in.problems.add(value.mark, "the range " + found(value) + " is reversed",
                    "write the smaller size first");
    return;
  }
  out.value_size = {.min = first, .max = last};
}

void read_rate(ReadContext& in, const Tree& value, Workload& out) {
  constexpr std::string_view wanted = "a rate such as 200/s, 30/m or 5/h";
  if (!value.is_scalar()) return wrong(in, value, "rate", wanted);
  const auto rate = rate_of(value.text);
  if (!rate) {
    const auto is_right = [](const std::string& text) { return rate_of(text).has_value(); };
    return wrong(in, value, "rate", wanted, did_you_mean(value.text, is_right));
  }
  const auto [number, an_hour] = *rate;
  if (number < 1 || number > kRateMax) {
    in.problems.add(value.mark,
                    "`rate` must be 1 to " + std::to_string(kRateMax) + " per unit of time, not " +
                        found(value),
                    number == 0 ? "a rate of 0 would never start an operation" : "");
    return;
  }
  out.rate_per_hour = number * an_hour;
}

void read_keep(ReadContext& in, const Tree& value, Workload& out) {
  constexpr std::string_view wanted =
      "operations such as client-1/7 or client-1/3..9, in ascending order without repeats";
  out.keep.emplace();
  for (const Tree& item : one_or_many(value)) {
    const auto range = item.is_scalar() ? kept_range_of(item.text) : std::nullopt;
    const bool ascends =
        range &&
        (out.keep->empty() || out.keep->back().client < range->client ||
         (out.keep->back().client == range->client && out.keep->back().last < range->first));
    if (!ascends) return wrong(in, item, "keep", wanted);
    out.keep->push_back(*range);
  }
}

}  // namespace

const Form<Workload> kWorkloadForm = {
    member<&Workload::keys>(
        "keys", "keys",
        "key-1..key-100 or a list, most popular first; give this, a `model` or a `preload`"),
    {"model", "model", "Generate and check the operations of this model, such as list-append",
     by<read_model>, model_tree},
    member<&Workload::is_final>(
        "final", "flag",
        "Do the model's final reads at every joined node, instead of `operations` or `for`"),
    {"operations", "count-or-pick", "Total number of operations; give either this or `for`",
     counted<&Workload::operations>, from<&Workload::operations>},
    {"for", "duration", "Start operations for this long, instead of `operations`", by<read_lasts>,
     from<&Workload::lasts>},
    {"clients", "integer",
     "client-1 to client-N take turns, each with one operation at a time. With `rate`, the default "
     "is as many as it needs",
     by<read_workload_clients>, from<&Workload::clients>},
    {"mix", "mix",
     "Share of each operation, 100% in total (default: half reads, half writes). The model "
     "`custom` allows your own",
     by<read_mix>, mix_tree, kAlways},
    {"popularity", "popularity", "Distribution of operations over keys", by<read_popularity>,
     popularity_tree},
    {"value-size", "sizes", "Pad each unique value to this size, such as 16B or 1KiB..4KiB",
     by<read_value_size>, value_size_tree},
    {"elements", "count", "`add` and `discard` use element-1 to element-N",
     counted<&Workload::elements>, from<&Workload::elements>},
    {"rate", "frequency",
     "Open loop: total rate, such as 200/s, 30/m or 5/h; operations queue at a busy client",
     by<read_rate>, rate_tree},
    member<&Workload::arrivals>("arrivals", "arrivals", "Open loop: exponential or equal gaps"),
    member<&Workload::think>(
        "think", "range", "Closed loop: pause after each response; must be above zero with `for`"),
    {"level", "level", "Sets both `read-level` and `write-level`", into<&Workload::read_level>},
    member<&Workload::read_level>("read-level", "level", "Level of reads (default: client.read)"),
    member<&Workload::write_level>("write-level", "level",
                                   "Level of all changes (default: client.write)"),
    {"via", "via",
     "Coordinator: a node, `leader`, or each key's `primary` or `follower` (default: the client "
     "chooses)",
     via<Workload>, from<&Workload::via>},
    member<&Workload::sticky>(
        "sticky", "flag",
        "client-N always asks node N, wrapping around, as in Jepsen. With roles or setup, only the "
        "nodes that have joined by its first request count"),
    {"keep", "strings",
     "Run only these operations, such as client-1/3..9; written by `rejoin shrink`", by<read_keep>,
     keep_tree},
};

const Form<Workload> kWorkloadOptions = {
    member<&Workload::background>("background", "flag", "The next step does not wait for this one"),
};

const Form<Workload::Popularity> kHotForm = {
    member<&Workload::Popularity::share>("share", "share", "Share of operations that use hot keys",
                                         kAlways),
    member<&Workload::Popularity::of>("of", "share", "Share of keys that are hot", kAlways),
};

Workload read_workload(ReadContext& in, const Entry& entry) {
  Workload out;
  if (!want_map(in, entry.value, entry.key)) return out;
  out.mix = {{OperationKind::read, Share{.ppm = kPpm / 2}},
             {OperationKind::write, Share{.ppm = kPpm / 2}}};
  const bool has_custom_mix = is_custom(in.file, entry.value);
  if (has_custom_mix) out.model = kCustomModel;
  read_entries(in, entry.value, "`workload`", kWorkloadForm, out);
  if (entry.value.find("level") != nullptr) {
    out.write_level = out.read_level;
    for (const std::string one : {"read-level", "write-level"}) {
      if (const Tree* const also = entry.value.find(one)) {
        in.problems.add(also->mark, "`level` and `" + one + "` in one workload",
                        "`level` sets both");
      }
    }
  }
  if (out.sticky && !out.via.is_none()) {
    in.problems.add(entry.mark, "`sticky` and `via` in one workload", "keep one of them");
  }
  if (has_custom_mix && entry.value.find("mix") == nullptr) {
    in.problems.add(entry.mark, "the model custom needs a `mix`", "mix: { vote: 50%, count: 50% }");
  }
  if (has_custom_mix || entry.value.find("model") != nullptr) {
    out.mix = {{OperationKind::transaction, Share{.ppm = kPpm}}};
    for (const std::string key : {"keys", "mix", "popularity", "value-size", "elements", "level",
                                  "read-level", "write-level"}) {
      const bool draws_keys = key == "keys" || (key == "popularity" && !out.keys.empty());
      if (has_custom_mix && (key == "mix" || draws_keys)) continue;
      if (const Tree* const unused = entry.value.find(key)) {
        in.problems.add(unused->mark, "`" + key + "` does not apply to a workload with a `model`",
                        "`rejoin list workloads -v` shows the parameters of each model");
      }
    }
    return out;
  }
  const Tree* const keys = entry.value.find("keys");
  out.preloaded = in.schedule.preload.keys;
  if (out.value_size.max == 0) {
    out.value_size = {in.schedule.preload.value_bytes, in.schedule.preload.value_bytes};
  }
  if (keys == nullptr && in.file.find("preload") == nullptr) {
    in.problems.add(entry.mark, "`workload` needs `keys`, such as key-1..key-100, or a `model`");
    return out;
  }
  bool writes = false;
  const Tree* const mix = entry.value.find("mix");
  for (const auto& [kind, share] : out.mix) {
    writes = writes || (makes_keys(kind) && share.ppm != 0);
    if (changes_key(kind))
      in.references.operations.push_back({mix != nullptr ? mix->mark : entry.mark, kind});
  }
  if (!writes && keys != nullptr) in.references.keys.push_back({keys->mark, out.keys});
  return out;
}

void check_shares(ReadContext& in, const Tree& mix, std::uint64_t sum) {
  if (sum == kPpm) return;
  in.problems.add(mix.mark, "the shares of `mix` must add up to 100%, not " + share_text(sum),
                  sum < kPpm ? share_text(kPpm - sum) + " of the operations are unassigned" : "");
}

}  // namespace rejoin::sim
