#include "sim/scenario/format/schema.hpp"

#include <algorithm>
#include <map>

#include "model/distribution.hpp"
#include "sim/scenario/format/read.hpp"
#include "sim/scenario/format/schema_values.hpp"
#include "sim/scenario/nemesis/nemesis.hpp"

namespace rejoin::sim {

namespace {

using schema::any_of;
using schema::described;
using schema::Json;
using schema::list_of;
using schema::one_of;
using schema::ref;
using Properties = std::vector<std::pair<std::string, Json>>;
// By the names that forms give them in `takes`.
using Types = std::map<std::string, Json>;

Json string_type() {
  return {{"type", "string"}};
}
Json nothing() {
  return {{"enum", {true, nullptr}}};
}
Json required_any(const std::vector<std::string>& keys) {
  std::vector<Json> out;
  for (const std::string& key : keys) out.push_back({{"required", {key}}});
  return any_of(std::move(out));
}
Json at_most_one(const std::vector<std::string>& keys) {
  std::vector<Json> out;
  for (const std::string& key : keys) out.push_back({{"required", {key}}});
  out.push_back({{"not", required_any(keys)}});
  return {{"oneOf", Json(std::move(out))}};
}
Json one_or_list(const Json& item) {
  return any_of({item, list_of(item)});
}
Json two_of(const Json& item) {
  return {{"type", "array"}, {"items", item}, {"minItems", 2}, {"maxItems", 2}};
}
Json matching_or_pick(std::string_view pattern) {
  return any_of({{{"type", "string"}, {"pattern", pattern}}, ref("pick")});
}
Json with_one_key(Json map) {
  map["minProperties"] = 1;
  map["maxProperties"] = 1;
  return map;
}

// `keys`, and then the rows of a table.
template <class Row>
Properties with_rows(const std::vector<Row>& rows, const Types& types, Properties keys = {}) {
  for (const Row& row : rows) {
    keys.emplace_back(row.name, described(types.at(std::string(row.takes)), row.help));
  }
  return keys;
}

template <class T>
Json of_form(const Form<T>& form, const Types& types, Properties before = {}) {
  std::vector<std::string> required;
  for (const FormKey<T>& key : form) {
    if (key.required) required.emplace_back(key.name);
  }
  return schema::map_of(with_rows(form, types, std::move(before)), required);
}

// Those that need no form and no plugin.
Types plain_types() {
  Types types = {
      {"anything", true},
      {"nothing", nothing()},
      {"true", {{"const", true}}},
      {"any", {{"const", "any"}}},
      {"format", {{"const", kFormat}}},
      {"string", string_type()},
      {"strings", one_or_list(string_type())},
      {"label", {{"type", {"string", "integer"}}}},
      {"settings", {{"type", "object"}}},
      {"keys", one_or_list(ref("text"))},
      {"steps", list_of(ref("step"))},
      {"positive", {{"type", "integer"}, {"minimum", 1}}},
      {"count", {{"type", "integer"}, {"minimum", 1}, {"maximum", ScheduleReader::kCountMax}}},
      {"signed", {{"type", {"integer", "string"}}, {"pattern", "^-?[0-9]+$"}}},
      {"figure", any_of({{{"type", "integer"}}, ref("duration"), ref("size")})},
      {"level", one_of({kConsistencyNames.begin(), kConsistencyNames.end()})},
      {"result", one_of({"ok", "value", "not-found", "unavailable"})},
  };
  for (const auto& [name, definition] : schema::definitions()) types[name] = schema::ref(name);
  for (const char* const name : {"latency", "when"}) types[name] = schema::ref(name);
  return types;
}

// ---- Sections ------------------------------------------------------------------------------

// The keys of a section that the table of fields has, and of the maps within it.
Properties fields_of(std::string_view section) {
  Properties out;
  for (const Field& field : fields()) {
    if (field.section == section) out.emplace_back(std::string(field.key), schema::of(field));
  }
  for (const std::string& inner : sections_within(section)) {
    if (!section.empty()) {
      out.emplace_back(inner, schema::map_of(fields_of(std::string(section) + "." + inner)));
    }
  }
  return out;
}

// What a distribution takes: its first parameter alone, or all by name; or parts, or buckets.
Json of(const DistributionSpec& spec, const Types& types) {
  if (spec.has_parts) return list_of(of_form(ScheduleReader::kPart, types));
  if (spec.has_buckets) return list_of(of_form(ScheduleReader::kBucket, types));
  std::vector<Json> ways;
  const bool alone = std::all_of(spec.params.begin() + 1, spec.params.end(),
                                 [](const ParamSpec& each) { return !each.fallback.empty(); });
  if (alone) ways.push_back(schema::of(spec.params.front()));
  ways.push_back(schema::of_params(spec.params, true));
  return any_of(std::move(ways));
}

Json latency_type(const Types& types) {
  Properties keys;
  for (const DistributionSpec& spec : Distributions::all()) {
    keys.emplace_back(std::string(spec.name), described(of(spec, types), spec.help));
  }
  keys.emplace_back("floor", described(ref("duration"), "added to each draw"));
  keys.emplace_back("cap", described(ref("duration"), "at most, the floor included"));
  return described(any_of({ref("range"), schema::map_of(std::move(keys))}),
                   "a duration, a range, or a distribution such as { exponential: 1ms }");
}

Json network(Types& types) {
  std::vector<std::string> purposes;
  Properties latencies;
  for (const PurposeKey& key : purpose_keys()) {
    purposes.emplace_back(key.name);
    latencies.emplace_back(key.name, ref("latency"));
  }
  types["purpose"] = one_of(std::move(purposes));
  types["latencies"] = schema::map_of(std::move(latencies));
  types["end"] = matching_or_pick("^((node|client)-[1-9][0-9]*|zone\\([^)]+\\))$");
  types["two-ends"] = two_of(types.at("end"));
  types["links"] = list_of(of_form(ScheduleReader::kLink, types));
  return of_form(ScheduleReader::kNetwork, types, fields_of("network"));
}

Json topology(Types& types) {
  types["site-kind"] = one_of({kSiteKinds.begin(), kSiteKinds.end()});
  const Json site = any_of({types.at("strings"), of_form(ScheduleReader::kSite, types)});
  types["sites"] = {{"type", "object"}, {"additionalProperties", site}};
  types["two-sites"] = two_of(string_type());
  types["site-links"] = list_of(of_form(ScheduleReader::kSiteLink, types));
  return of_form(ScheduleReader::kTopology, types);
}

Json sync(const Vocabulary& vocabulary) {
  std::string names;
  Properties mechanisms;
  for (const auto& plugin : vocabulary.mechanisms) {
    if (plugin.name == "none") continue;
    names += (names.empty() ? "" : "|") + plugin.name;
    mechanisms.emplace_back(
        plugin.name,
        described(any_of({nothing(), schema::of_params(plugin.params, true)}), plugin.help));
  }
  for (const auto& preset : vocabulary.presets) {
    names += (names.empty() ? "" : "|") + preset.name;
    mechanisms.emplace_back(preset.name, described(nothing(), preset.help));
  }
  Json offered = Json::array({"none"});  // by editors, which make nothing of a pattern
  for (const auto& each : mechanisms) offered.push_back(each.first);
  const Json name = {{"type", "string"},
                     {"examples", offered},
                     {"pattern", "^(none|(" + names + ")(\\+(" + names + "))*)$"}};
  const Json map = schema::map_of(std::move(mechanisms));
  return any_of({name, map, list_of(any_of({name, map}))});
}

// Its name, or a map of it to its first parameter, or to all; further parameters may stand beside
// it.
Json system(const Vocabulary& vocabulary) {
  Properties keys;
  for (const auto& plugin : vocabulary.systems) {
    Json params = schema::of_params(plugin.params, false);
    if (plugin.takes_settings) {
      params["properties"]["settings"] = {{"type", "object"}};
      keys.emplace_back("settings", described({{"type", "object"}}, "whatever its code wants"));
    }
    std::vector<Json> ways = {nothing(), std::move(params)};
    if (!plugin.params.empty()) ways.push_back(schema::of(plugin.params.front()));
    keys.emplace_back(plugin.name, described(any_of(std::move(ways)), plugin.help));
  }
  Json map = schema::map_of(std::move(keys));
  map["additionalProperties"] = true;
  map["minProperties"] = 1;
  return any_of({one_of(names_of(vocabulary.systems)), std::move(map)});
}

// Names of invariants, or of one with its parameters.
Json check(const Vocabulary& vocabulary) {
  Properties invariants;
  for (const auto& plugin : vocabulary.invariants) {
    std::vector<Json> ways = {nothing(), schema::of_params(plugin.params, true)};
    // Of one that needs a parameter, it may be given alone.
    const bool needs = !plugin.params.empty() && plugin.params.front().fallback.empty();
    if (needs) ways.push_back(schema::of(plugin.params.front()));
    invariants.emplace_back(plugin.name, described(any_of(std::move(ways)), plugin.help));
  }
  return one_or_list(
      any_of({one_of(names_of(vocabulary.invariants)), schema::map_of(std::move(invariants))}));
}

Json expect(const Vocabulary& vocabulary, Types& types) {
  const Json bound = any_of({types.at("figure"), of_form(ScheduleReader::kBound, types)});
  Properties metrics;
  for (const auto& name : vocabulary.metrics) metrics.emplace_back(written_name(name), bound);
  std::vector<std::string> vacuous = names_of(vocabulary.invariants);
  vacuous.insert(vacuous.end(), {"reads", "writes"});
  for (const auto& fault : vocabulary.faults) vacuous.push_back(fault.name);
  types["invariants"] = one_or_list(one_of(names_of(vocabulary.invariants)));
  types["invariants-or-faults"] = one_or_list(one_of(std::move(vacuous)));
  types["metrics"] = schema::map_of(std::move(metrics));
  return of_form(ScheduleReader::kExpect, types);
}

Json thresholds(const Vocabulary& vocabulary, Types& types) {
  std::vector<std::string> metrics;
  for (const std::string& name : vocabulary.metrics) metrics.push_back(written_name(name));
  types["metric"] = one_of(std::move(metrics));
  types["statistic"] = one_of({"min", "p10", "median", "p90", "p99", "max"});
  return list_of(of_form(ScheduleReader::kThreshold, types));
}

// ---- The timeline --------------------------------------------------------------------------

Json when(Types& types) {
  types["who"] = any_of({ref("hosts"), types.at("any")});
  types["nth-sync"] = of_form(ScheduleReader::kNthSync, types);
  types["committed"] = with_one_key(of_form(ScheduleReader::kCommitted, types));
  Properties keys = with_rows(kFactKeys, types);
  keys.emplace_back("quiet", described(ref("duration"), "nothing has changed for so long"));
  return with_one_key(schema::map_of(std::move(keys)));
}

Json operation(OperationKind kind, const Types& types) {
  Json map = of_form(ScheduleReader::kOperate, types);
  Json& keys = map["properties"];
  if (kind != OperationKind::increment) keys.erase("by");
  if (kind != OperationKind::add && kind != OperationKind::discard) keys.erase("element");
  if (kind != OperationKind::read) keys.erase("direct");
  return any_of({types.at("keys"), std::move(map)});
}

Json workload(Types& types) {
  Properties mix;
  for (const OperationKey& key : kMixKeys) mix.emplace_back(key.name, ref("share"));
  const Json exponent = {{"type", "number"}, {"minimum", 0}, {"maximum", 10}};
  const Json hot = of_form(ScheduleReader::kHot, types);
  const Json skewed =
      schema::map_of({{"zipf", described(exponent, "the i-th key by 1 / i^this")},
                      {"hot", described(hot, "the first keys get most operations")}});
  types["mix"] = schema::map_of(std::move(mix));
  types["popularity"] = any_of({{{"const", "uniform"}}, with_one_key(skewed)});
  types["count-or-pick"] = any_of({types.at("count"), ref("pick")});
  types["sizes"] = matching_or_pick("^[0-9.]+[kKMGT]?i?B([.][.][0-9.]+[kKMGT]?i?B)?$");
  types["frequency"] = matching_or_pick("^[1-9][0-9]*/[smh]$");
  types["arrivals"] = one_of({kArrivals.begin(), kArrivals.end()});
  return of_form(ScheduleReader::kWorkload, types);
}

// A fault: its first parameter alone, or all by name.
Json of_fault(const Vocabulary::Plugin& fault) {
  const Json alone = fault.params.empty() ? nothing() : schema::of(fault.params.front());
  // An extending file or an override may give some of them alone.
  const Json by_name = schema::of_params(fault.params, false);
  std::string help = fault.help;
  if (fault.ends) help += "; lasts `for` so long, until `end`, or until the last phase";
  return described(any_of({alone, by_name}), help);
}

Json step(const Vocabulary& vocabulary, Types& types) {
  types["workload"] = workload(types);
  Properties keys = with_rows(ScheduleReader::kStep, types);
  std::vector<std::string> actions;
  for (const auto& [name, kind] : kOperationKeys) {
    keys.emplace_back(name, operation(kind, types));
    actions.emplace_back(name);
  }
  actions.insert(actions.end(), {"set", "wait", "end", "workload"});
  std::vector<std::string> not_lasting = actions;
  std::vector<std::string> not_asking = {"wait", "end"};
  std::vector<std::string> not_alike = {"wait", "end", "workload"};
  const std::vector<std::string> not_faults = actions;
  for (const auto& fault : vocabulary.faults) {
    keys.emplace_back(fault.name, of_fault(fault));
    actions.push_back(fault.name);
    not_asking.push_back(fault.name);
    not_alike.push_back(fault.name);
    if (!fault.ends) not_lasting.push_back(fault.name);
  }
  Json out = schema::map_of(std::move(keys));
  out["allOf"] = {at_most_one(actions), at_most_one({"at", "after", "when"})};
  out["dependencies"] = {{"for", {{"not", required_any(not_lasting)}}},
                         {"may-miss", {{"not", required_any(not_faults)}}},
                         {"if-tolerated", {{"not", required_any(not_faults)}}},
                         {"expect", {{"not", required_any(not_alike)}}},
                         {"client", {{"not", required_any(not_alike)}}},
                         {"background", {{"not", required_any(not_asking)}}}};
  return out;
}

// ---- The nemesis ---------------------------------------------------------------------------

// A parameter as a nemesis draws it, where it is no value: a range, a place, or a pick (of lists,
// too).
Json drawn() {
  return any_of({{{"type", "string"}, {"pattern", "\\.\\."}},
                 {{"enum", {"any-site", "any-link"}}},
                 ref("pick")});
}

Json nemesis(const Vocabulary& vocabulary, Types& types) {
  const Json plain = {{"enum", {true, false, "none", nullptr}}};
  const Json every = described(ref("range"), "from the end of one to the start of the next");
  const Json lasts =
      described(any_of({ref("range"), {{"enum", {"none", false}}}}), "how long each lasts");
  const Json occasion = described(ref("when"), "each waits for that from its time on");
  Properties faults;
  for (const auto& fault : vocabulary.faults) {
    Properties keys = {
        {"every", every}, {"for", lasts}, {"when", occasion}, {"fault", string_type()}};
    for (const ParamSpec& spec : fault.params) {
      keys.emplace_back(written_name(spec.name), any_of({schema::of(spec), ref("drawn")}));
    }
    faults.emplace_back(fault.name,
                        described(any_of({plain, schema::map_of(std::move(keys))}), fault.help));
  }
  Json drawn_faults = schema::map_of(std::move(faults));
  // A second way to draw a fault, under a name of its own.
  drawn_faults["additionalProperties"] =
      any_of({plain,
              {{"type", "object"},
               {"properties",
                {{"every", every},
                 {"for", lasts},
                 {"when", occasion},
                 {"fault", {{"enum", names_of(vocabulary.faults)}}}}},
               {"required", {"fault"}}}});
  types["drawn-faults"] = std::move(drawn_faults);
  types["presets"] = one_or_list(one_of(kNemesisPresets));
  types["mode"] = {{"enum", {"bounded", "outages", "unbounded"}}};
  return any_of({types.at("presets"), {{"enum", {"none"}}}, of_form(kNemesisKeys, types)});
}

// ---- The file ------------------------------------------------------------------------------

std::string_view about_section(std::string_view section) {
  constexpr std::pair<std::string_view, std::string_view> kAbout[] = {
      {"cluster", "who there is, and how data is spread"},
      {"membership", "how deaths are noticed and nodes come back"},
      {"raft", "consensus"},
      {"host", "what a process takes to handle an event"},
      {"disk", "how fast disks are, and how large"},
      {"store", "where nodes keep data"},
      {"coordinator", "who asks the replicas"},
      {"fetch", "how repairs copy data"},
      {"client", "levels and timeouts"},
      {"limits", "bounds of a run, and its last phase"}};
  for (const auto& [name, about] : kAbout) {
    if (name == section) return about;
  }
  return {};
}

}  // namespace

std::string json_schema(const Vocabulary& vocabulary) {
  Types types = plain_types();
  types["system"] = system(vocabulary);
  types["network"] = network(types);
  types["topology"] = topology(types);
  types["sync"] = sync(vocabulary);
  types["nemesis"] = nemesis(vocabulary, types);
  types["check"] = check(vocabulary);
  types["expect"] = expect(vocabulary, types);
  types["thresholds"] = thresholds(vocabulary, types);
  Properties options = fields_of("");
  for (const std::string& section : sections()) {
    if (section == "network") continue;
    const Form<Schedule> form = section == "cluster" ? ScheduleReader::kCluster : Form<Schedule>{};
    options.emplace_back(
        section, described(of_form(form, types, fields_of(section)), about_section(section)));
  }
  // They stand after the keys that say what the file is.
  Properties keys = with_rows(ScheduleReader::kFile, types);
  const auto is_network = [](const auto& key) { return key.first == "network"; };
  keys.insert(std::find_if(keys.begin(), keys.end(), is_network), options.begin(), options.end());

  Json out = {{"$schema", "http://json-schema.org/draft-07/schema#"},
              {"title", "A scenario of rejoin"},
              {"description", "Generated by `rejoin schema`."}};
  out.update(schema::map_of(std::move(keys), {"format"}));
  // Fields that name a plugin.
  out["properties"]["cluster"]["properties"]["placement"] =
      described(one_of(names_of(vocabulary.placements)), "which nodes own which partition");
  out["properties"]["membership"]["properties"]["detector"] =
      described(one_of(names_of(vocabulary.detectors)), "how the leader takes a member for dead");
  out["properties"]["conflict"] =
      described(one_of(names_of(vocabulary.conflicts)), "what becomes of concurrent values");
  Json& definitions = out["definitions"];
  for (auto& [name, value] : schema::definitions()) definitions[name] = value;
  definitions["latency"] = latency_type(types);
  definitions["drawn"] = drawn();
  definitions["step"] = step(vocabulary, types);
  definitions["when"] = when(types);
  return out.dump(1) + "\n";
}

}  // namespace rejoin::sim
