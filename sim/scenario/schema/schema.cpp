#include "sim/scenario/schema/schema.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/distribution.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/read/checkup/story.hpp"
#include "sim/scenario/read/cluster/cluster.hpp"
#include "sim/scenario/read/expect.hpp"
#include "sim/scenario/read/nemesis/nemesis.hpp"
#include "sim/scenario/read/nemesis/section.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/question/question.hpp"
#include "sim/scenario/read/read.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/schema/schema_values.hpp"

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
using Types = TreeMap<std::string, Json>;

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
    if constexpr (requires { row.write; }) {
      if (row.write == nullptr || row.presence == Presence::required) continue;
      keys.back().second = schema::with_default(keys.back().second, row.write({}));
    }
  }
  return keys;
}

template <class T>
Json of_form(const Form<T>& form, const Types& types, std::string_view where = kNoAliases,
             Properties before = {}) {
  std::vector<std::string> required;
  for (const FormKey<T>& key : form) {
    if (key.presence == Presence::required) required.emplace_back(key.name);
  }
  return schema::map_of(with_rows(form, types, std::move(before)), required, where);
}

template <class Enum>
Json enum_type() {
  const Choices names = choices_of(Enum{});
  return one_of({names.begin(), names.end()});
}

// The names of the invariants in both spellings.
std::vector<std::string> invariant_names(const Vocabulary& vocabulary) {
  std::vector<std::string> out;
  for (const auto& plugin : vocabulary.invariants) {
    out.push_back(plugin.name);
    if (std::string old = old_name("check", plugin.name); old != plugin.name) out.push_back(old);
  }
  return out;
}

// Those that need no form and no plugin.
Types plain_types() {
  Types types = {
      {"anything", true},
      {"wait", any_of({ref("duration"), nothing(), {{"const", "converged"}}})},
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
      {"count", {{"type", "integer"}, {"minimum", 1}, {"maximum", kCountMax}}},
      {"signed", {{"type", {"integer", "string"}}, {"pattern", "^-?[0-9]+$"}}},
      {"figure", any_of({{{"type", "integer"}}, ref("duration"), ref("size")})},
      {"level", enum_type<Consistency>()},
      {"origin", enum_type<Step::Origin>()},
      {"result", one_of({"ok", "value", "not-found", "unavailable", "failure", "any"})},
  };
  for (const auto& [name, definition] : schema::definitions()) types[name] = schema::ref(name);
  types["count-or-pick"] = any_of({types.at("count"), ref("pick")});
  types["via"] = any_of({ref("node"), {{"enum", {"leader", "primary", "follower"}}}});
  for (const char* const name : {"latency", "when"}) types[name] = schema::ref(name);
  return types;
}

// ---- Sections ------------------------------------------------------------------------------

// The fields of a section, and the sections within it.
Properties fields_of(const std::string& path, const Vocabulary& vocabulary, const Types& types) {
  Properties out;
  for (const Field& field : fields()) {
    if (field.section == path) out.emplace_back(field.key, schema::of(field, vocabulary));
  }
  for (const Section& section : sections_within(path)) {
    const std::string inner = (path.empty() ? "" : path + ".") + std::string(section.name);
    Form<Schedule> form;
    if (inner == "cluster") form = kClusterForm;
    if (inner == "raft") form = kRaftForm;
    if (inner == "network") form = kNetworkForm;
    const Json map = of_form(form, types, inner, fields_of(inner, vocabulary, types));
    out.emplace_back(section.name, described(map, section.help));
  }
  return out;
}

// What a distribution takes: its first parameter alone, or all by name; or parts, or buckets.
Json of(const DistributionSpec& spec, const Types& types) {
  if (spec.has_parts) return list_of(of_form(kPartForm, types));
  if (spec.has_buckets) return list_of(of_form(kBucketForm, types));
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
  keys.emplace_back("floor", described(ref("duration"), "Added to every sample"));
  keys.emplace_back("cap", described(ref("duration"), "Upper limit, including the floor"));
  return described(any_of({ref("range"), schema::map_of(std::move(keys))}),
                   "A duration, a range, or a distribution such as { exponential: 1ms }");
}

void add_network_types(Types& types) {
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
  types["links"] = list_of(of_form(kLinkForm, types));
}

Json topology(Types& types) {
  types["site-kind"] = enum_type<TopologyOptions::Kind>();
  const Json site = any_of({types.at("strings"), of_form(kSiteForm, types)});
  types["sites"] = {{"type", "object"}, {"additionalProperties", site}};
  types["two-sites"] = two_of(string_type());
  types["site-links"] = list_of(of_form(kSiteLinkForm, types));
  return of_form(kTopologyForm, types);
}

Json sync(const Vocabulary& vocabulary) {
  std::string names;
  Properties mechanisms;
  for (const auto& plugin : vocabulary.mechanisms) {
    if (plugin.name == "none") continue;
    append_item(names, plugin.name, "|");
    Json params = schema::of_params(plugin.params, true);
    Json short_form = nothing();
    if (plugin.takes_settings) {
      params["properties"]["settings"] = {{"type", "object"}};
      params["properties"]["guarantees"] = {{"type", {"string", "array"}}};
      short_form = schema::of(plugin.params.front());
    }
    mechanisms.emplace_back(plugin.name, described(any_of({short_form, params}), plugin.help));
  }
  for (const auto& preset : vocabulary.presets) {
    append_item(names, preset.name, "|");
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
Json system_map(const Vocabulary& vocabulary, const Types& types) {
  Properties keys;
  for (const auto& plugin : vocabulary.systems) {
    Json params = schema::of_params(plugin.params, false);
    if (plugin.takes_settings) {
      params["properties"]["settings"] = {{"type", "object"}};
      keys.emplace_back("settings",
                        described({{"type", "object"}}, "Free-form settings passed to the system"));
    }
    if (plugin.name == "program") {
      // Older files have requests here. Repeating their forms would add 150 kB to the schema.
      for (const auto& key : kRequestsForm)
        params["properties"][std::string(key.name)] = described(true, key.help);
    }
    std::vector<Json> ways = {nothing(), std::move(params)};
    if (!plugin.params.empty()) ways.push_back(schema::of(plugin.params.front()));
    keys.emplace_back(plugin.name, described(any_of(std::move(ways)), plugin.help));
  }
  keys = with_rows(kShardingForm, types, with_rows(kRequestsForm, types, std::move(keys)));
  Json map = schema::map_of(with_rows(kDeploymentForm, types, std::move(keys)));
  map["additionalProperties"] = true;
  map["minProperties"] = 1;
  return map;
}

Json named(Json value) {
  return {{"type", "object"}, {"additionalProperties", std::move(value)}};
}

void add_request_types(Types& types) {
  const auto text_or = [](Json map) { return any_of({ref("text"), std::move(map)}); };
  types["lines"] = one_or_list(ref("text"));
  types["headers"] = any_of({types.at("lines"), named(ref("text"))});
  types["encoding"] = enum_type<ValueEncoding>();
  types["before"] = text_or(of_form(kBeforeForm, types));
  types["request"] = text_or(of_form(kRequestForm, types));
  types["functions"] = text_or(named(text_or(of_form(kFunctionForm, types))));
  const Properties request = with_rows(kRequestForm, types);
  types["repair-claim"] = text_or(of_form(kRepairClaimForm, types, kNoAliases, request));
  types["leader-probe"] = text_or(of_form(kLeaderProbeForm, types, kNoAliases, request));
  types["tls"] = any_of({{{"const", "none"}}, of_form(kTlsForm, types)});
  types["s3"] = any_of({{{"const", "none"}}, of_form(kS3Form, types)});
}

void add_system_types(const Vocabulary& vocabulary, Types& types) {
  types["named-texts"] = named(string_type());
  types["answers"] = one_or_list(types.at("label"));
  types["files"] = named(of_form(kConfigFileForm, types));
  types["mounts"] = any_of({types.at("strings"), types.at("named-texts")});
  types["claim-scope"] = {{"enum", choices_of(ClaimScope{})}};
  types["restart-policy"] = {{"enum", choices_of(RestartPolicy{})}};
  types["start-after"] = any_of({types.at("strings"), types.at("named-texts")});
  types["ports"] = named({{"type", "integer"}});
  types["per-node"] = named(of_form(kNodeVariantForm, types));
  types["system"] = any_of({one_of(names_of(vocabulary.systems)), system_map(vocabulary, types)});
  Json role = of_form(kRoleForm, types);
  role["additionalProperties"] = true;
  types["roles"] = named(std::move(role));
  types["setup"] = one_or_list(any_of({string_type(), {{"type", "object"}}}));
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
  const Json pick = schema::map_of({{"pick", {{"type", "array"}}}}, {"pick"});
  return one_or_list(any_of({one_of(invariant_names(vocabulary)), pick,
                             schema::map_of(std::move(invariants), {}, "check")}));
}

Json expect(const Vocabulary& vocabulary, Types& types) {
  const Json bound = any_of({types.at("figure"), of_form(kBoundForm, types)});
  Properties metrics;
  for (const auto& name : vocabulary.metrics) metrics.emplace_back(written_name(name), bound);
  std::vector<std::string> vacuous = invariant_names(vocabulary);
  for (std::string& gap : gap_names()) vacuous.push_back(std::move(gap));
  for (const auto& fault : vocabulary.faults) vacuous.push_back(fault.name);
  for (const std::string& name : request_names()) {
    if (algo::count(vacuous, name) == 0) vacuous.push_back(name);
  }
  types["invariants"] = one_or_list(one_of(invariant_names(vocabulary)));
  types["invariants-or-faults"] = one_or_list(one_of(std::move(vacuous)));
  types["metrics"] = schema::map_of(std::move(metrics));
  return of_form(kExpectForm, types);
}

Json thresholds(const Vocabulary& vocabulary, Types& types) {
  types["metric"] = one_of(texts_of(vocabulary.metrics, written_name));
  types["statistic"] = one_of({"min", "p10", "median", "p90", "p99", "max"});
  return list_of(of_form(kThresholdForm, types));
}

void add_question_types(const Vocabulary& vocabulary, Types& types) {
  std::vector<std::string> metrics;
  for (const std::string& name : vocabulary.metrics) {
    metrics.push_back(written_name(name));
    if (name.ends_with("_ns")) metrics.push_back(written_name(name.substr(0, name.size() - 3)));
  }
  types["goal-metric"] = {{"enum", metrics}};
  types["requirements"] =
      named(any_of({types.at("figure"), types.at("any"), of_form(kBoundForm, types)}));
  types["requirements"]["propertyNames"] = any_of({types.at("goal-metric"), {{"pattern", "^x-"}}});
  types["goal"] = of_form(kGoalForm, types);
  types["candidates"] = named(any_of({types.at("string"), types.at("settings")}));
  types["incidents"] = any_of({{{"const", "standard"}}, named({{"type", {"object", "boolean"}}})});
  types["needs"] = one_or_list({{"type", "string"}});
  types["checkup"] = any_of({{{"const", true}}, of_form(kCheckupForm, types)});
  types["conditions"] = named({{"type", "array"}, {"minItems", 1}});
}

void add_node_types(Types& types) {
  types["capacities"] = named(any_of({{{"type", "integer"}, {"minimum", 0}}, ref("pick")}));
  types["terms"] = list_of(types.at("positive"));
  types["initial-logs"] = named(of_form(kInitialLogForm, types));
}

// After `metric`.
void add_measurement_types(Types& types) {
  const Json quantity = {{"type", {"number", "string"}}};
  const Json bounds = schema::map_of({{"at-least", described(quantity, "Lower bound, inclusive")},
                                      {"at-most", described(quantity, "Upper bound, inclusive")}});
  Json targets = schema::map_of(
      {{"within",
        described(quantity, "Tolerance: a percentage of the value, or an absolute amount")}});
  targets["patternProperties"]["^(mean|share|min|median|max|p[0-9.]+)$"] =
      any_of({quantity, bounds});
  types["quantity"] = quantity;
  types["targets"] = one_or_list(targets);
  types["moment"] = any_of({types.at("label"), ref("when")});
  types["nodes"] = {{"const", "nodes"}};
  types["prediction"] = one_of({kPredictionNames.begin(), kPredictionNames.end()});
  types["measure"] = named(of_form(kMeasurementForm, types));
  types["published"] = schema::map_of(with_rows(kPublishedForm, types));
}

// ---- The timeline --------------------------------------------------------------------------

Json when(Types& types) {
  types["who"] = any_of({ref("hosts"), types.at("any")});
  types["nth-sync"] = of_form(kNthSyncForm, types);
  types["logged"] = any_of({string_type(), of_form(kLoggedForm, types)});
  types["committed"] = with_one_key(of_form(kCommittedForm, types));
  Properties keys = with_rows(kFactKeys, types);
  keys.emplace_back("quiet", described(ref("duration"),
                                       "No open operation, no change of leader, members or map, "
                                       "and no data applied for this long"));
  return with_one_key(schema::map_of(std::move(keys), {}, "timeline.when"));
}

Json operation(OperationKind kind, const Types& types) {
  Json map = of_form(kOperateForm, types);
  Json& keys = map["properties"];
  if (kind != OperationKind::increment) keys.erase("by");
  if (kind != OperationKind::add && kind != OperationKind::discard) keys.erase("element");
  if (kind != OperationKind::read) keys.erase("direct");
  return any_of({types.at("keys"), std::move(map)});
}

Json workload(const Vocabulary& vocabulary, Types& types) {
  Properties mix;
  const Json input = {{"description", "The input of a custom operation"}};
  const Json share =
      any_of({ref("share"),
              schema::map_of({{"share", described(ref("share"), "Its share of the operations")},
                              {"input", input}})});
  for (const OperationKey& key : kMixKeys) mix.emplace_back(key.name, described(share, key.help));
  const Json exponent = {{"type", "number"}, {"minimum", 0}, {"maximum", 10}};
  const Json hot = of_form(kHotForm, types);
  const Json skewed =
      schema::map_of({{"zipf", described(exponent, "Exponent s: the i-th key has weight 1 / i^s")},
                      {"hot", described(hot, "The first keys get most operations")}});
  types["mix"] = schema::map_of(std::move(mix));
  types["mix"]["additionalProperties"] = share;
  types["popularity"] = any_of({{{"const", "uniform"}}, with_one_key(skewed)});
  types["sizes"] = matching_or_pick("^[0-9.]+[kKMGT]?i?B([.][.][0-9.]+[kKMGT]?i?B)?$");
  types["frequency"] = matching_or_pick("^[1-9][0-9]*/[smh]$");
  Properties models;
  for (const auto& plugin : vocabulary.workloads) {
    std::vector<Json> ways = {nothing(), schema::of_params(plugin.params, false)};
    if (!plugin.params.empty()) ways.push_back(schema::of(plugin.params.front()));
    models.emplace_back(plugin.name, described(any_of(std::move(ways)), plugin.help));
  }
  types["model"] = any_of(
      {one_of(names_of(vocabulary.workloads)), with_one_key(schema::map_of(std::move(models)))});
  types["arrivals"] = enum_type<action::Workload::Arrivals>();
  return of_form(kWorkloadForm, types);
}

// A fault: its first parameter alone, or all by name.
Json of_fault(const Vocabulary::Plugin& fault) {
  const Json alone = fault.params.empty() ? nothing() : schema::of(fault.params.front());
  // An extending file or an override may give some of them alone.
  Json by_name = schema::of_params(fault.params, false);
  if (fault.name == "crash") {
    by_name["properties"]["process"] =
        described(ref("text"), "Only this process, as with `signal`");
    by_name["properties"]["signal"] = described(ref("text"), "With this signal, as with `signal`");
  }
  std::string help = fault.help;
  if (fault.ends) help += " (lasts until `for` expires, an `end` step, or the recovery phase)";
  return described(any_of({alone, by_name}), help);
}

Json step(const Vocabulary& vocabulary, Types& types) {
  types["workload"] = workload(vocabulary, types);
  types["ended-step"] =
      any_of({types.at("string"), schema::map_of({{"waiting", types.at("string")}})});
  Properties keys = with_rows(kStepForm, types);
  keys = with_rows(kOperateOptions, types, std::move(keys));
  keys = with_rows(kFaultOptions, types, std::move(keys));
  keys = with_rows(kRunOptions, types, std::move(keys));
  std::vector<std::string> actions;
  for (const auto& [name, kind, help] : kOperationKeys) {
    keys.emplace_back(name, described(operation(kind, types), help));
    actions.emplace_back(name);
  }
  actions.insert(actions.end(), {"set", "wait", "end", "workload"});
  std::vector<std::string> not_lasting = actions;
  std::vector<std::string> not_asking = {"wait", "end"};
  const std::vector<std::string> not_faults = actions;
  for (const auto& fault : vocabulary.faults) {
    // `remove` is also the key that drops an inherited step.
    const auto shared = algo::find(keys, fault.name, &Properties::value_type::first);
    if (shared == keys.end()) {
      keys.emplace_back(fault.name, of_fault(fault));
    } else {
      shared->second = described(any_of({shared->second, of_fault(fault)}),
                                 fault.help + "; `true` drops the inherited step with this label");
    }
    actions.push_back(fault.name);
    not_asking.push_back(fault.name);
    if (!fault.ends) not_lasting.push_back(fault.name);
  }
  Json out = schema::map_of(std::move(keys));
  out["allOf"] = {at_most_one(actions), at_most_one({"at", "after", "when"})};
  const auto exclude = [&out](const auto& options, const std::vector<std::string>& others) {
    for (const auto& key : options) {
      out["dependencies"][std::string(key.name)] = {{"not", required_any(others)}};
    }
  };
  std::vector<std::string> not_operations = not_asking;
  not_operations.emplace_back("workload");
  exclude(kOperateOptions, not_operations);
  exclude(kWorkloadOptions, not_asking);
  exclude(kFaultOptions, not_faults);
  std::erase(actions, "run");
  exclude(kRunOptions, actions);
  std::erase(not_operations, "run");
  out["dependencies"]["expect"] = {{"not", required_any(not_operations)}};
  out["dependencies"]["for"] = {{"not", required_any(not_lasting)}};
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
  const Json every =
      described(ref("range"), "Time from the end of one fault to the start of the next");
  const Json lasts =
      described(any_of({ref("range"), {{"enum", {"none", false}}}}), "Duration of each fault");
  const Json occasion = described(ref("when"), "Event that each fault waits for once it is due");
  // A second way to draw a fault, under a name of its own. That may be the name of another fault.
  const Json renamed = {{"type", "object"},
                        {"properties",
                         {{"every", every},
                          {"for", lasts},
                          {"when", occasion},
                          {"fault", {{"enum", names_of(vocabulary.faults)}}}}},
                        {"required", {"fault"}}};
  const Json names_fault = {{"type", "object"}, {"required", {"fault"}}};
  Properties faults;
  for (const auto& fault : vocabulary.faults) {
    Properties keys = {
        {"every", every},
        {"for", lasts},
        {"when", occasion},
        {"fault", described(string_type(), "The fault, if this entry has its own name")}};
    if (fault.nemesis.after == NemesisSpec::After::wipe)
      keys.emplace_back("then", described(one_of({"restart", "wipe"}),
                                          "Whether the node keeps its damaged files"));
    if (fault.nemesis.out == "target")
      keys.emplace_back("minority",
                        described(ref("flag"), "Draw targets from one minority for the whole run"));
    for (const ParamSpec& spec : fault.params) {
      keys.emplace_back(written_name(spec.name), any_of({schema::of(spec), ref("drawn")}));
    }
    faults.emplace_back(
        fault.name,
        described(any_of({plain, schema::map_of(std::move(keys)), names_fault}), fault.help));
  }
  for (const std::string& name : tolerated_fault_names()) {
    if (find_plugin(vocabulary.faults, name) != nullptr) continue;
    faults.emplace_back(name, described(any_of({plain, {{"type", "object"}}}),
                                        "Changes to this fault of `tolerates`"));
  }
  Json drawn_faults = schema::map_of(std::move(faults));
  drawn_faults["additionalProperties"] = any_of({plain, renamed});
  types["drawn-faults"] = std::move(drawn_faults);
  types["tolerances"] = one_or_list(one_of(names_of(tolerances())));
  types["presets"] = one_or_list(one_of(kNemesisPresets));
  types["mode"] = enum_type<Nemesis::Mode>();
  return any_of(
      {types.at("presets"), {{"enum", {"none"}}}, of_form(kNemesisForm, types, "nemesis")});
}

}  // namespace

std::string json_schema(const Vocabulary& vocabulary) {
  Types types = plain_types();
  add_request_types(types);
  add_system_types(vocabulary, types);
  add_network_types(types);
  types["topology"] = topology(types);
  types["sync"] = sync(vocabulary);
  types["nemesis"] = nemesis(vocabulary, types);
  types["check"] = check(vocabulary);
  types["preload"] = of_form(kPreloadForm, types);
  types["expect"] = expect(vocabulary, types);
  types["thresholds"] = thresholds(vocabulary, types);
  add_question_types(vocabulary, types);
  add_node_types(types);
  add_measurement_types(types);
  const Properties options = fields_of("", vocabulary, types);
  // They stand after the keys that say what the file is.
  Properties keys = with_rows(kFileForm, types);
  keys.insert(algo::find(keys, "topology", &Properties::value_type::first), options.begin(),
              options.end());

  Json out = {{"$schema", "http://json-schema.org/draft-07/schema#"},
              {"title", "rejoin scenario"},
              {"description", "Generated by `rejoin schema`."}};
  out.update(schema::map_of(std::move(keys), {"format"}, ""));
  Json& definitions = out["definitions"];
  for (auto& [name, value] : schema::definitions()) definitions[name] = value;
  definitions["latency"] = latency_type(types);
  definitions["drawn"] = drawn();
  definitions["step"] = step(vocabulary, types);
  definitions["when"] = when(types);
  return out.dump(1) + "\n";
}

}  // namespace rejoin::sim
