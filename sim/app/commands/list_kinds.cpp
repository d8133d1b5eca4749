// The kinds of `rejoin list`: what is registered, with what a file needs to know to use it.
#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/app/commands/list.hpp"

#include <algorithm>
#include <array>

#include "model/check.hpp"
#include "model/distribution.hpp"
#include "model/listing.hpp"
#include "model/mutant.hpp"
#include "model/records/metrics.hpp"
#include "model/system.hpp"
#include "model/text/strings.hpp"
#include "protocols/membership/detector.hpp"
#include "protocols/partitioning/placement.hpp"
#include "protocols/replication/replication.hpp"
#include "protocols/sync/preset.hpp"
#include "protocols/sync/promises.hpp"
#include "protocols/versions/conflict.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/args.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/faults/fault.hpp"
#include "sim/history/workload.hpp"
#include "sim/invariants/invariant.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/read.hpp"
#include "sim/scenario/read/selectors.hpp"

namespace rejoin::app {

namespace {

using reports::Paint;

constexpr std::array kSchemes = {VersionScheme::none, VersionScheme::timestamp, VersionScheme::hlc,
                                 VersionScheme::version_vector, VersionScheme::dvv};

template <class Spec>
ListEntry entry_of(const Spec& spec) {
  ListEntry entry{.name = std::string(spec.name), .help = std::string(spec.help)};
  if constexpr (requires { spec.details; }) entry.details = spec.details;
  if constexpr (requires { spec.params; }) entry.params = spec.params;
  if constexpr (requires { spec.example; }) entry.example = spec.example;
  if constexpr (requires { spec.blind_spot; }) entry.blind_spot = spec.blind_spot;
  // Metrics and fields have no registry, so they stay advanced.
  if (Registry<Spec>::find(spec.name) != nullptr) entry.rank = Registry<Spec>::rank_of(spec.name);
  return entry;
}

// The entries of a registry. `describe(spec, entry)` adds the notes of each.
template <class Specs, class Describe>
std::vector<ListEntry> entries_of(const Specs& specs, Describe describe) {
  std::vector<ListEntry> out;
  for (const auto& spec : specs) describe(spec, out.emplace_back(entry_of(spec)));
  algo::stable_sort(out, {}, &ListEntry::rank);
  return out;
}
template <auto All>
std::vector<ListEntry> plain_entries() {
  return entries_of(All(), [](const auto& /*spec*/, ListEntry& /*entry*/) {});
}

// With which versions it is refused, all else being at its defaults, and with which company.
void put_refusals(const MechanismSpec& spec, ListEntry& entry) {
  if (spec.exclusive) entry.notes.emplace_back("rejected", "together with any other mechanism");
  const bool has_defaults = default_params(spec.params).all().size() == spec.params.size();
  if (spec.refuses == nullptr || !has_defaults) return;
  std::vector<std::pair<std::string, std::string>> refused;  // versions by reason
  for (const VersionScheme scheme : kSchemes) {
    NodeOptions options;
    options.store.versions = scheme;
    const std::string why = spec.refuses(options, default_params(spec.params));
    if (why.empty()) continue;
    auto known = algo::find(refused, why, [](auto& each) { return each.first; });
    if (known == refused.end()) known = refused.emplace(known, why, "");
    append_item(known->second, to_name(scheme));
  }
  for (const auto& [why, schemes] : refused) {
    entry.notes.emplace_back("rejected", "with versions " + schemes + ": " + why);
  }
}

std::vector<ListEntry> mechanisms() {
  return entries_of(Mechanisms::all(), [](const MechanismSpec& spec, ListEntry& entry) {
    entry.notes.emplace_back("guarantees", spec.promises.empty() ? "nothing" : join(spec.promises));
    for (const auto& [promises, conditions] : conditions_text(spec)) {
      entry.notes.emplace_back(promises.empty() ? "if" : "if, for " + promises, conditions);
    }
    put_refusals(spec, entry);
  });
}

std::vector<ListEntry> replications() {
  return entries_of(Replications::all(), [](const ReplicationSpec& spec, ListEntry& entry) {
    if (!spec.promises.empty()) entry.notes.emplace_back("guarantees", join(spec.promises));
    for (const auto& [promises, conditions] : conditions_text(spec)) {
      entry.notes.emplace_back(promises.empty() ? "if" : "if, for " + promises, conditions);
    }
    if (!spec.models.empty()) entry.notes.emplace_back("models", join(spec.models));
  });
}

// Its settings, line by line: mechanisms in their order, and what else it says.
std::vector<ListEntry> presets() {
  static constexpr std::string_view kItem = "  - ";
  std::vector<PresetSpec> visible(Presets::all().begin(), Presets::all().end());
  algo::erase_if(visible,
                 [](const PresetSpec& each) { return Mechanisms::find(each.name) != nullptr; });
  return entries_of(visible, [](const PresetSpec& spec, ListEntry& entry) {
    for (const std::string& line : split_at(spec.settings, "\n")) {
      if (line.starts_with(kItem)) {
        entry.notes.emplace_back("sync", line.substr(kItem.size()));
      } else if (line.starts_with(' ') && !entry.notes.empty()) {
        entry.notes.back().second += line.substr(line.find_first_not_of(' ') - 1);
      } else if (const std::size_t colon = line.find(": "); colon != line.npos) {
        entry.notes.emplace_back(line.substr(0, colon), line.substr(colon + 2));
      }
    }
  });
}

// How the presets of a nemesis draw a fault, or why they do not.
std::string nemesis_text(const NemesisSpec& nemesis) {
  if (!nemesis.exempt.empty()) return "No preset draws it: " + std::string(nemesis.exempt) + ".";
  std::string out = "By default, it is drawn every " + std::string(nemesis.every);
  if (!nemesis.lasts.empty()) out += ", for " + std::string(nemesis.lasts);
  Words values;
  for (const NemesisSpec::Value& value : nemesis.values) {
    values.push_back("`" + sim::written_name(value.param) + ": " + std::string(value.draw) + "`");
  }
  out += values.empty() ? "." : ", with " + join_words(values, "and") + ".";
  if (!nemesis.out.empty()) out += " Its targets count toward the limit of failed nodes.";
  if (nemesis.alone) out += " In mode bounded, no other host is down meanwhile.";
  if (nemesis.restarts) out += " Its targets are restarted halfway.";
  using After = NemesisSpec::After;
  if (nemesis.after == After::restart) out += " Hosts that it stopped are started afterwards.";
  if (nemesis.after == After::replace) {
    out += " If it destroys data, targets that have stopped get an empty disk afterwards.";
  }
  if (nemesis.after == After::wipe) {
    out +=
        " Its targets get an empty disk afterwards. With `then: restart` they keep the damaged "
        "disk, which is the default for an external system in mode unbounded.";
  }
  if (nemesis.lies) out += " Presets draw it only in mode bounded.";
  return out;
}

// Summarizes the table in sim/run/validate/contradictions.cpp.
std::string overlap_text(const sim::Claim& claim) {
  switch (claim.hold) {
    case sim::Hold::kills:
    case sim::Hold::cycles:
      return " It cannot take down a host that is already down, paused or in a crash loop.";
    case sim::Hold::stills:
      return " It cannot pause a host that is down or in a crash loop.";
    case sim::Hold::renews:
      return " It cannot start a host that is paused, in a crash loop, or down for a set time.";
    case sim::Hold::sets:
      return " It cannot overlap another fault that sets the " + std::string(claim.thing) +
             " on the same host.";
    case sim::Hold::doubles:
      break;
  }
  return "";
}

std::string fault_details(const sim::FaultSpec& spec) {
  std::string out;
  if (!spec.params.empty()) {
    out = "The short form `" + std::string(spec.name) + ": VALUE` sets `" +
          sim::written_name(spec.params.front().name) + "`. ";
    const auto is_required = [](const ParamSpec& param) { return param.fallback.empty(); };
    if (std::any_of(spec.params.begin() + 1, spec.params.end(), is_required)) {
      out = "It has no short form, so give its parameters by name. ";
    }
  }
  out += !spec.ends ? "It accepts neither `for` nor `end`."
         : spec.stays
             ? "It lasts until `for` expires or a step `end`s it, and otherwise forever."
             : "It lasts until `for` expires, a step `end`s it, or the recovery phase begins.";
  for (const sim::Claim& claim : spec.claims) out += overlap_text(claim);
  if (spec.destroys) out += " It can destroy data on disks.";
  if (spec.needs_disk) out += " Its targets must be nodes, because clients have no disks.";
  out += " The report counts the " + reports::plural_of(spec.touches) + " that it affects";
  if (!spec.does.empty())
    out += ", and shows its effect as \"" + reports::plural_of(spec.does) + "\"";
  return out + ".";
}

std::vector<ListEntry> faults() {
  return entries_of(sim::Faults::all(), [](const sim::FaultSpec& spec, ListEntry& entry) {
    entry.details = fault_details(spec);
    entry.notes.emplace_back("class", sim::to_name(spec.kind));
    entry.notes.emplace_back("nemesis", nemesis_text(spec.nemesis));
  });
}

std::vector<ListEntry> top_level_fields() {
  std::vector<ListEntry> out = entries_of(sim::sections_within(""), [](auto&, auto&) {});
  for (const auto& key : sim::kFileForm) out.push_back(entry_of(key));
  for (const sim::Field& field : sim::fields()) {
    if (!field.section.empty()) continue;
    out.push_back({.name = std::string(field.key),
                   .help = std::string(field.help),
                   .example = std::string(field.example)});
  }
  algo::stable_sort(out, {}, &ListEntry::name);
  return out;
}

std::vector<ListEntry> distributions() {
  return entries_of(Distributions::all(), [](const DistributionSpec& spec, ListEntry& entry) {
    if (spec.has_parts) entry.notes.emplace_back("takes", "a list of { weight, latency }");
    if (spec.has_buckets) entry.notes.emplace_back("takes", "a list of { range, weight }");
  });
}

std::vector<ListEntry> selectors() {
  std::vector<ListEntry> out;
  for (const sim::SelectorForm& form : sim::selector_forms()) {
    out.push_back({.name = std::string(form.text), .help = std::string(form.help)});
  }
  return out;
}

std::vector<ListEntry> invariants() {
  return entries_of(sim::Invariants::all(), [](const sim::InvariantSpec& spec, ListEntry& entry) {
    entry.notes.emplace_back(
        "checked", spec.liveness ? "when the run has settled" : "whether or not the run settles");
  });
}

std::vector<ListEntry> workloads() {
  std::vector<ListEntry> out;
  for (const sim::history::Workload& each : sim::history::Workloads::all()) {
    ListEntry& entry =
        out.emplace_back(ListEntry{.name = std::string(each.name), .help = std::string(each.help)});
    entry.rank = sim::history::Workloads::rank_of(each.name);
    entry.details = each.details;
    entry.params = each.params();
    entry.notes.emplace_back("invariant", each.invariant);
    for (const sim::history::Function& function : each.functions) {
      entry.notes.emplace_back(function.name, function.help);
    }
  }
  algo::stable_sort(out, {}, &ListEntry::rank);
  return out;
}

std::vector<ListEntry> systems() {
  return entries_of(Systems::all(), [](const SystemSpec& spec, ListEntry& entry) {
    std::string operations = "read, write";
    for (const OperationKind kind : spec.operations) append_item(operations, to_name(kind));
    entry.notes.emplace_back("clients", operations);
    if (spec.takes_settings) entry.notes.emplace_back("settings", "any, by name, for its code");
  });
}

std::vector<ListEntry> conflicts() {
  return entries_of(Conflicts::all(), [](const ConflictSpec& spec, ListEntry& entry) {
    std::string schemes;
    for (const VersionScheme scheme : kSchemes) {
      if (fits(spec, scheme)) append_item(schemes, to_name(scheme));
    }
    entry.notes.emplace_back("versions", schemes);
    std::string operations;
    for (const OperationKind kind : spec.operations) append_item(operations, to_name(kind));
    if (!operations.empty()) entry.notes.emplace_back("clients", operations + ", read");
  });
}

std::vector<ListEntry> planted_bugs() {
  std::vector<ListEntry> out;
  for (const MutantSpec& spec : mutants()) {
    out.push_back({.name = std::string(spec.name), .help = std::string(spec.bug)});
    out.back().notes.emplace_back("caught by", spec.invariant);
  }
  return out;
}

void put_params(reports::Page& page, const std::vector<ParamSpec>& params) {
  if (params.empty()) return;
  reports::Table table;
  table.columns = {{"  parameter"}, {"type"}, {"default"}, {"meaning"}};
  for (const ParamSpec& param : params) {
    table.rows.push_back({{sim::written_name(param.name)},
                          {param_type_text(param)},
                          {param.fallback.empty() ? "(required)" : std::string(param.fallback)},
                          {std::string(param.help)}});
  }
  page.table(table);
}

// Prints the guarantees of each mechanism. Columns are numbered, because the names would not fit.
void put_promises(reports::Page& page) {
  TreeSet<std::string_view> promised;
  for (const MechanismSpec& spec : Mechanisms::all()) {
    promised.insert(spec.promises.begin(), spec.promises.end());
  }
  page.blank();
  reports::Table legend{.columns = {{""}, {""}}, .rows = {}};
  reports::Table matrix{.columns = {{"guarantees"}}, .rows = {}};
  for (const std::string_view name : promised) {
    const std::string number = std::to_string(matrix.columns.size());
    const sim::InvariantSpec* const invariant = sim::Invariants::find(name);
    CHECK_THAT(invariant != nullptr);
    legend.rows.push_back({{number}, {std::string(name) + ": " + std::string(invariant->help)}});
    matrix.columns.push_back({number});
  }
  for (const MechanismSpec& spec : Mechanisms::all()) {
    std::vector<reports::Cell> row = {{std::string(spec.name), Paint::strong}};
    for (const std::string_view name : promised) {
      const bool mark = algo::count(spec.promises, name) != 0;
      row.push_back({mark ? "x" : "-", mark ? Paint::good : Paint::dim});
    }
    matrix.rows.push_back(std::move(row));
  }
  page.table(matrix);
  page.blank();
  page.table(legend);
  page.blank();
  page.paragraph(
      "A guarantee holds only under the conditions listed with its mechanism (`if`). A run is "
      "checked for the guarantees whose conditions it meets.");
}

}  // namespace

void put_entry(reports::Page& page, const ListEntry& entry) {
  page.paragraph(entry.name + (entry.help.empty() ? "" : ": " + entry.help), 0, 2, Paint::strong);
  if (!entry.details.empty()) page.paragraph(entry.details, 2);
  if (!entry.blind_spot.empty()) page.paragraph("It does not see " + entry.blind_spot + ".", 2);
  if (!entry.example.empty()) {
    page.paragraph("example:", 2);
    for (const std::string& line : split_at(entry.example, "\n")) page.verbatim(line, 4);
  }
  for (const auto& [what, text] : entry.notes) page.paragraph(what + ": " + text, 2, 4);
  put_params(page, entry.params);
}

bool is_called(const ListEntry& entry, std::string_view name) {
  return normal_name(entry.name) == normal_name(name) ||
         entry.name.starts_with(std::string(name) + '(') ||  // a selector with its argument
         normal_name(entry.name) == normal_name(std::string(name) + "_ns") ||
         entry.name == sim::current_name("", name) ||
         same_name(entry.name, sim::current_name("check", name));
}

const std::vector<ListKind>& list_kinds() {
  static const std::vector<ListKind> all = {
      {"mechanisms", "How a node repairs the data that it missed (`sync:` in a file, or --sync).",
       &mechanisms, &put_promises},
      {"presets",
       "The mechanisms of a well-known system under one name. Use a preset like a mechanism.",
       &presets},
      {"faults", "Failures of machines, disks, clocks and the network that a step can inject.",
       &faults},
      {"invariants", "Properties that a run is checked for (`check:` and `expect: { violates: }`).",
       &invariants},
      {"workloads",
       "Models that generate and check operations (`workload: { model: }`, `rejoin check "
       "--model`).",
       &workloads},
      {"systems", "Systems that can run instead of the built-in node (`cluster: { system: }`).",
       &systems},
      {"distributions",
       "Distributions of delays (`latency:`). Each also accepts `floor` and `cap`.",
       &distributions},
      {"selectors", "Ways to name the hosts that a fault targets.", &selectors},
      {"placements", "Algorithms that assign partitions to nodes (`cluster: { placement: }`).",
       &plain_entries<&Placements::all>},
      {"detectors", "Failure detectors (`membership: { detector: }`).",
       &plain_entries<&Detectors::all>},
      {"replication", "Strategies that keep the replicas of a partition alike (`replicate:`).",
       &replications},
      {"conflicts", "Ways to resolve concurrent writes (`conflict:`).", &conflicts},
      {"mutants", "Bugs that rejoin-hunt can plant in the protocols.", &planted_bugs},
      {"metrics", "Measurements of a run (`expect: { metrics: }`).", &plain_entries<&metric_specs>},
      {"fields", "The top-level fields of a scenario file.", &top_level_fields},
      {"scenarios", "Built-in scenarios: `rejoin run t0-t5` works in any directory.", nullptr,
       &put_scenario_folders, &list_scenarios, &scenario_names},
  };
  return all;
}

std::string param_type_text(const ParamSpec& param) {
  std::string out = param.type == ParamType::choice ? "one of " + join(param.choices)
                                                    : std::string(to_name(param.type));
  if (!param.unit.empty()) out += ", in " + std::string(param.unit);
  return out;
}

Names listed_kinds() {
  Names out;
  for (const ListKind& kind : list_kinds()) out.emplace_back(kind.name, kind.about);
  return out;
}

Names listed_names(std::string_view name) {
  Names out;
  for (const ListKind& kind : list_kinds()) {
    if (kind.name != name && kind.name != std::string(name) + "s") continue;
    if (kind.names != nullptr) return kind.names();
    for (ListEntry& entry : kind.entries()) {
      out.emplace_back(std::move(entry.name), std::move(entry.help));
    }
  }
  return out;
}

std::string meanings_of(std::string_view name, bool with_hidden_field) {
  reports::Page page(report_width(), wants_colour());
  for (const ListKind& kind : list_kinds()) {
    if (kind.entries == nullptr) continue;
    if (kind.name == "fields" && !with_hidden_field && !sim::builtins_named(name).empty()) continue;
    for (const ListEntry& entry : kind.entries()) {
      if (!is_called(entry, name)) continue;
      page.section("Listed under " + kind.name);
      page.paragraph(kind.about, 2, 2, Paint::dim);
      page.blank();
      put_entry(page, entry);
    }
  }
  return page.take();
}

}  // namespace rejoin::app
