#include "sim/scenario/scenario.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/draw/around.hpp"
#include "sim/scenario/draw/deal.hpp"
#include "sim/scenario/draw/draw.hpp"
#include "sim/scenario/draw/features/feature_space.hpp"
#include "sim/scenario/draw/machines.hpp"
#include "sim/scenario/merge/incidents.hpp"
#include "sim/scenario/merge/load.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/merge/pick.hpp"
#include "sim/scenario/merge/presets.hpp"
#include "sim/scenario/migrate/migrate.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/path.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/parsed_file.hpp"
#include "sim/scenario/read/checkup/story.hpp"
#include "sim/scenario/read/cluster/system_file.hpp"
#include "sim/scenario/read/print.hpp"
#include "sim/scenario/read/question/candidates.hpp"
#include "sim/scenario/read/question/question.hpp"
#include "sim/scenario/read/read.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {

// The parts of a file from which a seed draws its steps.
struct SeedSources {
  std::optional<Nemesis> nemesis;
  std::optional<Story> story;  // of an incident of the checkup
};

struct Scenario::Impl {
  std::string file;
  std::vector<std::string> files;
  Tree tree;  // merged, picks open
  Vocabulary vocabulary;
  std::string name;
  std::string about;  // instead of the file's, which overrides have made wrong; else empty
  std::uint64_t seed = 1;
  std::uint32_t trials = 1;
  std::vector<Threshold> thresholds;
  ComparisonQuestion question;
  Measurements measurements;
  std::vector<std::string> notes;
  std::vector<DeclaredDiagnosis> warnings;
  std::string incident;  // the one that was chosen, if any
  std::string system_file;
  // Of a file whose picks leave no choice: a campaign need not read it again for each seed.
  std::optional<Schedule> undrawn;
  SeedSources reading;
  std::unique_ptr<const FeatureSpace> features;
  std::optional<Story> story;  // It has an omission if any alternative of the picks has.
  std::vector<CheckupIncident> checkup;
  std::vector<Scenario> stories;  // the incidents that the seeds vary, in their order
  bool has_own_seeds = true;      // It has a timeline or rounds besides those.
};

namespace {

// The comment that the file opens with, without modelines for editors. `---` may stand before it.
std::string opening_comment(const Source& source) {
  std::string out;
  for (const std::string& line : source.lines) {
    if (line == "---" && out.empty()) continue;
    if (!line.starts_with("#")) break;
    std::string text = line.substr(std::min(line.find_first_not_of('#'), line.size()));
    if (text.starts_with(" ")) text.erase(0, 1);
    if (text.starts_with("yaml-language-server:")) continue;
    append_item(out, text, "\n");
  }
  return out;
}

bool asks_around(const Tree& file) {
  return file.find("around") != nullptr && file.find("around")->text == "true";
}

// `file` is that of `in`, which a story rewrites.
SeedSources read_picked(Tree& file, ReadContext& in) {
  SeedSources out;
  if (file.find("checkup") != nullptr) out.story = fit_story(file, in.vocabulary, in.problems);
  out.nemesis = read_schedule(in);
  if (out.story)
    complete_story(in.schedule, *out.story, out.nemesis ? out.nemesis->primary : NodeId());
  for (const Step& step : in.schedule.timeline) {
    const auto* const operate = std::get_if<action::Operate>(&step.action);
    if (operate != nullptr && operate->expect && asks_around(file))
      in.notes.insert("a search ignores the `expect` of step " + step.label +
                      "; only the invariants decide, such as `no-stale-read` under `check`");
  }
  return out;
}

Schedule draw_schedule(const Scenario::Impl& impl, const Variation& variation,
                       std::vector<StrikeWindow>* windows, DrawnFeatures& drawn,
                       Problems& problems) {
  const auto complete = [&](const Tree& file, Schedule undrawn, const SeedSources& reading) {
    ReadContext in{file, impl.vocabulary, problems, std::move(undrawn)};
    if (reading.story || asks_around(file)) {
      draw_around(in,
                  {.nemesis = reading.nemesis ? &*reading.nemesis : nullptr,
                   .exercised = reading.story.value_or(Story{}).faults,
                   .is_as_written = variation.strikes == 1 || variation.strikes == impl.seed},
                  variation);
    } else if (reading.nemesis) {
      add_drawn_steps(in, *reading.nemesis, variation, windows);
    }
    return std::move(in.schedule);
  };
  if (impl.undrawn && !impl.features) return complete(impl.tree, *impl.undrawn, impl.reading);
  Tree tree = impl.features ? impl.features->draw(variation.picks, drawn) : impl.tree;
  resolve_picks(tree, variation.picks, problems);
  ReadContext in{tree, impl.vocabulary, problems};
  const SeedSources reading = read_picked(tree, in);
  return complete(tree, std::move(in.schedule), reading);
}

// Every alternative of every pick, so that no seed finds an error that another did not.
void check_all(Scenario::Impl& impl, Problems& problems) {
  TreeSet<std::string> notes;
  const std::size_t rounds = pick_rounds(impl.tree);
  for (std::size_t round = 0; round < rounds; ++round) {
    Tree tree = impl.tree;
    resolve_picks_of_round(tree, round, problems);
    ReadContext in{tree, impl.vocabulary, problems};
    SeedSources reading = read_picked(tree, in);
    if (reading.nemesis) check_drawn_steps(in, *reading.nemesis);
    if (!impl.story || !impl.story->omission) impl.story = reading.story;
    impl.has_own_seeds = !in.schedule.timeline.empty() ||
                         (reading.nemesis && reading.nemesis->rounds != 0 && !asks_around(tree));
    // From the file as it is written, so that picks in them are rejected.
    if (problems.empty()) impl.measurements = read_measurements(in, impl.tree);
    if (rounds == 1) {
      impl.undrawn = std::move(in.schedule);
      impl.reading = std::move(reading);
    }
    notes.merge(in.notes);
    for (const DeclaredDiagnosis& each : in.warnings) {
      if (algo::count(impl.warnings, each) == 0) impl.warnings.push_back(each);
    }
  }
  impl.notes.insert(impl.notes.end(), notes.begin(), notes.end());
}

}  // namespace

const std::string& Scenario::name() const {
  return impl_->name;
}
const std::vector<std::string>& Scenario::files() const {
  return impl_->files;
}
std::uint64_t Scenario::seed() const {
  return impl_->seed;
}
std::uint32_t Scenario::trials() const {
  return impl_->trials;
}

const std::vector<std::string>& Scenario::notes() const {
  return impl_->notes;
}

const std::vector<DeclaredDiagnosis>& Scenario::warnings() const {
  return impl_->warnings;
}
const std::vector<Threshold>& Scenario::thresholds() const {
  return impl_->thresholds;
}

const ComparisonQuestion& Scenario::question() const {
  return impl_->question;
}

const Measurements& Scenario::measurements() const {
  return impl_->measurements;
}

const std::vector<CheckupIncident>& Scenario::checkup() const {
  return impl_->checkup;
}

bool Scenario::varies_timeline() const {
  return impl_->story || !impl_->stories.empty() || asks_around(impl_->tree);
}

bool Scenario::is_as_described() const {
  return impl_->about.empty();
}

const std::string& Scenario::system_file() const {
  return impl_->system_file;
}

bool Scenario::has(std::string_view key) const {
  return impl_->tree.find(key) != nullptr;
}

std::string Scenario::resolved(bool with_origins) const {
  Tree tree = impl_->tree;
  if (!impl_->about.empty()) tree.set("about", make_scalar(impl_->about));
  return with_origins ? print_with_origins(in_order(tree)) : print_yaml(in_order(tree));
}

const Tree& Scenario::tree() const {
  return impl_->tree;
}

const FeatureSpace* Scenario::features() const {
  return impl_->features.get();
}
std::string Scenario::merged() const {
  return print_yaml(hashed_form(in_order(impl_->tree)));
}

tl::expected<Schedule, Diagnostics> Scenario::materialise(std::uint64_t seed) const {
  return vary(Variation::of_seed(seed));
}

// NOLINTNEXTLINE(misc-no-recursion): an incident has no incidents.
tl::expected<Schedule, Diagnostics> Scenario::vary(const Variation& given,
                                                   std::vector<StrikeWindow>* windows,
                                                   DrawnFeatures* drawn) const {
  const std::vector<Scenario>& stories = impl_->stories;
  const auto [story, variation] = deal_seed(
      given,
      {.stories = stories.size(), .has_own = impl_->has_own_seeds, .file_seed = impl_->seed});
  for (std::size_t n = 0; n < stories.size(); ++n) {
    if (given.incident.empty() ? story == n : given.incident == stories[n].impl_->incident)
      return stories[n].vary(given, windows, drawn);
  }
  Problems problems;
  DrawnFeatures unwanted;
  Schedule schedule =
      draw_schedule(*impl_, variation, windows, drawn != nullptr ? *drawn : unwanted, problems);
  if (!problems.empty()) return tl::unexpected(problems.take());
  draw_machines(impl_->tree, variation.picks, schedule);
  if (!impl_->incident.empty())
    schedule.requests.push_back({.kind = RequestKind::incident, .name = impl_->incident});
  for (const std::string& name : impl_->question.incidents) {
    schedule.requests.push_back(
        {.kind = RequestKind::incident,
         .name = name,
         .omission = Omission{Omission::Cause::settings, "no-incident-chosen",
                              "a single run has only one incident",
                              "add `incident: " + impl_->question.incidents.front() + "`"}});
  }
  schedule.file = impl_->file;
  schedule.seed = variation.weather;
  if (!impl_->about.empty()) schedule.about = impl_->about;
  return schedule;
}

namespace {

const Mark* find_mark(const Tree& tree, const std::string& where) {
  if (to_text(tree.mark) == where) return &tree.mark;
  for (const Entry& entry : tree.entries) {
    if (to_text(entry.mark) == where) return &entry.mark;
    if (const Mark* const mark = find_mark(entry.value, where)) return mark;
  }
  for (const Tree& item : tree.items) {
    if (const Mark* const mark = find_mark(item, where)) return mark;
  }
  return nullptr;
}

}  // namespace

Diagnostic Scenario::at(const std::string& where, std::string message, std::string hint) const {
  const Mark* const mark = where.empty() ? nullptr : find_mark(impl_->tree, where);
  if (mark == nullptr) {
    Diagnostic out;
    out.file = where.empty() ? impl_->file : where;
    out.message = std::move(message);
    out.hint = std::move(hint);
    return out;
  }
  Problems problems;
  problems.add(*mark, std::move(message), std::move(hint));
  return problems.take().front();
}

namespace {

// What the file's description may tell of, as text.
std::string story_of(Tree tree) {
  for (const char* const other :
       {"name", "about", "seed", "trials", "expect", "check", "thresholds", "goal", "candidates",
        "conditions", "incidents", "measure", "published"}) {
    tree.erase(other);
  }
  return print_yaml(in_order(tree));
}

// Instead of a description of what happens without the overrides. Empty: one of them describes it.
std::string described_by(const std::vector<Override>& overrides) {
  std::string changes;
  for (const Override& each : overrides) {
    if (normal_name(each.path) == "about") return {};
    append_item(changes, each.path + "=" + each.value);
  }
  return "As in the file, but with " + changes + ".";
}

// `--sync A` is A as it is by default, also over a file that sets parameters of A.
void note_params_left(const Tree& was, const Tree& is, std::vector<std::string>& notes) {
  const std::string again =
      join(params_left(was, is), " ", [](const std::string& each) { return "--set " + each; });
  if (again.empty()) return;
  notes.push_back("`sync` resets its mechanisms to their defaults: `" + again +
                  "` keeps the file's values");
}

// Applies the overrides and presets, and returns the caveats of those.
std::vector<std::string> configure(Tree& file, const std::vector<Override>& overrides,
                                   Scenario::Impl& impl, Problems& problems) {
  const auto adds_features = [](const Override& each) {
    return is_within_path(each.path, "features") || is_within_path(each.path, "knobs");
  };
  if (file.find("features") == nullptr && file.find("knobs") == nullptr &&
      algo::none_of(overrides, adds_features))
    return apply_layers(file, overrides, impl.vocabulary, problems);
  auto space = std::make_unique<const FeatureSpace>(file, overrides, impl.vocabulary, problems);
  Tree plain = space->plainest(problems);
  for (const char* const key : {"features", "knobs"}) {
    if (const Tree* const section = file.find(key);
        section != nullptr && plain.find(key) == nullptr)
      plain.set(key, *section);
  }
  file = std::move(plain);
  // Otherwise every seed has the plain file, whose errors say why the overrides cannot work.
  if (space->is_solvable()) impl.features = std::move(space);
  return {};
}

tl::expected<ParsedFile, Diagnostics> parse_text(const std::string& file, const std::string& text,
                                                 const Vocabulary& vocabulary, bool is_keyed) {
  Problems problems;
  auto [tree, files, notes] = load_file(file, text, vocabulary, {.is_keyed = is_keyed}, problems);
  if (!tree || !problems.empty()) return tl::unexpected(problems.take());
  if (tree->find("name") == nullptr) {
    const std::string path = is_builtin(file) ? file.substr(file.find(':') + 1) : file;
    const std::string stem = path_stem(path);
    tree->set("name", make_scalar(stem.empty() ? "scenario" : stem, tree->mark));
  }
  if (tree->find("about") == nullptr && tree->mark.source != nullptr) {
    const std::string about = opening_comment(*tree->mark.source);
    if (!about.empty()) tree->set("about", make_scalar(about, tree->mark));
  }
  return ParsedFile({.file = file,
                     .text = text,
                     .tree = *std::move(tree),
                     .files = std::move(files),
                     .notes = std::move(notes),
                     .is_keyed = is_keyed},
                    vocabulary);
}

using ImplOrErrors = tl::expected<std::shared_ptr<Scenario::Impl>, Diagnostics>;

// NOLINTNEXTLINE(misc-no-recursion): the keyed form is tried once.
ImplOrErrors read_impl(const ParsedFile& parsed, const Vocabulary& vocabulary,
                       const std::vector<Override>& given) {
  const ParsedFile::Parts& parts = parsed.parts();
  Problems problems;
  std::vector<std::string> notes = parts.notes;
  Tree tree = parsed.tree_for(given);
  std::string incident;
  std::vector<std::string> system_files;
  const std::vector<Override> expanded = apply_candidate(tree, given, vocabulary, problems);
  const std::vector<Override> overrides =
      use_system_file(tree, apply_incident(tree, expanded, vocabulary, incident, problems),
                      vocabulary, system_files, problems);
  if (!problems.empty()) return tl::unexpected(problems.take());
  // The steps may all be in the incidents.
  if (tree.find("incidents") != nullptr && tree.find("timeline") == nullptr)
    tree.set("timeline", make_list({}, tree.mark));

  std::string story;
  if (!overrides.empty()) {
    Problems replaced;  // the overrides may remove their cause
    Tree unchanged = tree;
    (void)expand_presets(unchanged, vocabulary, replaced);
    story = story_of(std::move(unchanged));
  }
  const Tree* const own_sync = tree.find("sync");
  const Tree sync = own_sync == nullptr ? make_list({}) : *own_sync;
  auto impl = std::make_shared<Scenario::Impl>();
  impl->vocabulary = vocabulary;
  const std::vector<std::string> caveats = configure(tree, overrides, *impl, problems);
  if (!system_files.empty()) await_notice_instead_of_removal(tree, problems);
  if (!parts.is_keyed && gives_keys_to_model(tree)) {
    if (const auto other = parse_text(parts.file, parts.text, vocabulary, true)) {
      if (auto keyed = read_impl(*other, vocabulary, given)) return keyed;
    }
  }
  notes.insert(notes.end(), caveats.begin(), caveats.end());
  if (const Tree* const is = tree.find("sync"); is != nullptr && !overrides.empty()) {
    note_params_left(sync, *is, notes);
  }
  const bool retold = !overrides.empty() && story_of(tree) != story;

  impl->file = parts.file;
  impl->incident = std::move(incident);
  impl->files = parts.files;
  if (!system_files.empty()) impl->system_file = system_files.front();
  impl->files.insert(impl->files.end(), system_files.begin(), system_files.end());
  if (retold && tree.find("checkup") == nullptr) impl->about = described_by(overrides);
  impl->tree = std::move(tree);

  impl->notes = std::move(notes);
  check_all(*impl, problems);
  ReadContext in{impl->tree, impl->vocabulary, problems};
  if (const Tree* const list = impl->tree.find("thresholds"))
    impl->thresholds = read_thresholds(in, *list);
  impl->question = read_question(in);
  if (!problems.empty()) return tl::unexpected(problems.take());
  // Checked above: both are whole numbers.
  if (const Tree* const name = impl->tree.find("name")) impl->name = name->text;
  const auto number = [&](std::string_view key) -> std::uint64_t {
    const Tree* const value = impl->tree.find(key);
    if (value == nullptr || !value->is_scalar()) return 1;
    return static_cast<std::uint64_t>(parse_integer(value->text).value_or(1));
  };
  impl->seed = number("seed");
  impl->trials = static_cast<std::uint32_t>(number("trials"));
  return impl;
}

// Returns the errors of the first incident that has any.
Diagnostics read_checkup(Scenario::Impl& impl, const ParsedFile& parsed,
                         std::vector<Override> overrides) {
  const Tree* const incidents = impl.tree.find("incidents");
  if (incidents == nullptr) return {};
  // The incidents have their own steps and outcomes.
  algo::erase_if(overrides, [](const Override& each) {
    return algo::any_of(
        std::array{"timeline", "about", "expect.violates", "expect.metrics", "measure"},
        [&each](const char* path) { return is_within_path(each.path, path); });
  });
  overrides.push_back({kIncidentPath, ""});
  std::ptrdiff_t later = 0;
  for (const Entry& each : incidents->entries) {
    if (!is_of_checkup(each)) continue;
    overrides.back().value = each.key;
    const ImplOrErrors read = read_impl(parsed, impl.vocabulary, overrides);
    if (!read) return read.error();
    const Story story = (*read)->story.value_or(Story{});
    // The seeds begin with the incidents that the checkup has left to them.
    if (!story.omission)
      impl.stories.emplace(story.is_later ? impl.stories.begin() + later++ : impl.stories.end(),
                           *read);
    if (story.is_later) continue;
    const Tree* const about = each.value.find("about");
    impl.checkup.push_back({each.key, about != nullptr ? about->text : each.key, story.omission,
                            Variation::of_seed(impl.seed), story.is_about_repair});
    impl.checkup.back().variation.incident = each.key;
  }
  return {};
}

tl::expected<Scenario, Diagnostics> read_with(const ParsedFile& parsed,
                                              const Vocabulary& vocabulary,
                                              const std::vector<Override>& overrides) {
  ImplOrErrors read = read_impl(parsed, vocabulary, overrides);
  if (!read) return tl::unexpected(read.error());
  Scenario::Impl& impl = **read;
  if (Diagnostics wrong = read_checkup(impl, parsed, overrides); !wrong.empty())
    return tl::unexpected(std::move(wrong));
  Problems problems;
  if (const std::optional<Omission> omission = impl.story.value_or(Story{}).omission) {
    problems.add(mark_of(impl.tree, "nemesis", impl.tree.mark),
                 "the incident `" + (impl.incident.empty() ? impl.name : impl.incident) +
                     "` cannot run, because " + omission->why,
                 omission->remedy);
  } else if (asks_around(impl.tree) && !impl.has_own_seeds && impl.stories.empty() &&
             impl.question.incidents.empty()) {
    problems.add(
        impl.tree.find("around")->mark, "there is no timeline to search around",
        "name a file with a `timeline`, such as a saved failure, or add `incidents: standard`");
  }
  if (!problems.empty()) return tl::unexpected(problems.take());
  // The user has asked for seeds near this timeline, and not near those of the checkup.
  if (asks_around(impl.tree) && impl.has_own_seeds) {
    impl.stories.clear();
    impl.checkup.clear();
  }
  return Scenario(*std::move(read));
}

}  // namespace

tl::expected<Scenario, Diagnostics> read_scenario(const ParsedFile& parsed,
                                                  const Vocabulary& vocabulary,
                                                  const std::vector<Override>& overrides) {
  auto scenario = read_with(parsed, vocabulary, overrides);
  // Overrides can contradict a candidate that is not going to run.
  if (!scenario || !overrides.empty()) return scenario;
  Diagnostics wrong;
  const std::vector<std::string>& incidents = scenario->question().incidents;
  for (const std::string& name : incidents) {
    auto variant = read_with(parsed, vocabulary, {{kIncidentPath, name}});
    if (!variant) return variant;
  }
  const auto check = [&](std::vector<Override> changes, const std::string& where,
                         const std::string& what) {
    // The changes may concern a step that only the incidents have.
    if (!incidents.empty()) changes.push_back({kIncidentPath, incidents.front()});
    const auto changed = read_with(parsed, vocabulary, changes);
    if (changed) return true;
    const Diagnostic& first = changed.error().front();
    wrong.push_back(scenario->at(where, what + ": " + first.message, first.hint));
    return false;
  };
  for (const ComparisonQuestion::Candidate& each : scenario->question().candidates) {
    check({{std::string(kCandidatePath), each.name}}, each.where, "candidate `" + each.name + "`");
  }
  for (const ComparisonQuestion::Condition& each : scenario->question().conditions) {
    // A mechanism's parameter applies to the candidates that have it; `compare` checks those.
    if (normal_name(each.path).starts_with("sync.")) continue;
    for (const std::string& value : each.values) {
      if (!check({{.path = each.path, .value = value}}, each.where, "condition `" + value + "`"))
        break;
    }
  }
  if (!wrong.empty()) return tl::unexpected(std::move(wrong));
  return scenario;
}

tl::expected<Scenario, Diagnostics> read_scenario(const std::string& file, const std::string& text,
                                                  const Vocabulary& vocabulary,
                                                  const std::vector<Override>& overrides) {
  const auto parsed = parse_text(file, text, vocabulary, /*is_keyed=*/false);
  if (!parsed) return tl::unexpected(parsed.error());
  return read_scenario(*parsed, vocabulary, overrides);
}

tl::expected<ParsedFile, Diagnostics> parse_scenario(const std::string& file,
                                                     const Vocabulary& vocabulary) {
  Problems problems;
  const std::optional<std::string> text = read_file(file, {}, problems);
  if (!text) return tl::unexpected(problems.take());
  return parse_text(file, *text, vocabulary, /*is_keyed=*/false);
}

tl::expected<Scenario, Diagnostics> load_scenario(const std::string& file,
                                                  const Vocabulary& vocabulary,
                                                  const std::vector<Override>& overrides) {
  const auto parsed = parse_scenario(file, vocabulary);
  if (!parsed) return tl::unexpected(parsed.error());
  return read_scenario(*parsed, vocabulary, overrides);
}

std::string to_yaml(const Schedule& schedule) {
  return print_yaml(as_tree(schedule));
}

std::string to_short_yaml(const Schedule& schedule, const Vocabulary& vocabulary) {
  return print_yaml(as_tree(schedule, &vocabulary));
}

}  // namespace rejoin::sim
