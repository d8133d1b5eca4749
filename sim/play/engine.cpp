#include "sim/play/engine.hpp"

#include "model/check.hpp"
#include "model/printable.hpp"
#include "model/release.hpp"
#include "reports/html/run_page.hpp"
#include "reports/json.hpp"
#include "sim/explore/explain/explain.hpp"
#include "sim/explore/shrink/shrink.hpp"
#include "sim/play/controls.hpp"
#include "sim/rerun/checked_run.hpp"
#include "sim/rerun/file_warnings.hpp"
#include "sim/rerun/run_causes.hpp"
#include "sim/run/causes/why.hpp"
#include "sim/run/verify/canonical.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::play {

namespace {

using reports::array_of;
using reports::dumped;
using reports::Json;

Setup setup_of(const Json& json) {
  Setup out{.file = json.at("file"), .expectations = json.at("expect")};
  if (json.at("text").is_string()) out.text = json.at("text").get<std::string>();
  for (const Json& change : json.at("changes")) out.changes.push_back({change.at(0), change.at(1)});
  return out;
}

Json catalogue() {
  Json out;
  for (const sim::BuiltinFile& file : sim::builtin_files()) {
    out["scenarios"].push_back({{"file", sim::full_name(file)},
                                {"about", sim::about_of(file)},
                                {"text", sim::text_to_copy(file)}});
  }
  for (const auto& each : vocabulary().mechanisms) out["mechanisms"][each.name] = each.help;
  for (const auto& each : vocabulary().presets) out["presets"][each.name] = each.help;
  return out;
}

Json problems_json(const Setup& setup, const sim::Diagnostics& diagnostics) {
  Json out;
  for (const sim::Diagnostic& each : diagnostics) {
    const bool in_text = each.file == (setup.text ? file_name(setup) : setup.file);
    out["problems"].push_back({{"line", in_text ? each.line : 0},
                               {"column", each.column},
                               {"message", each.message},
                               {"hint", each.hint},
                               {"text", sim::to_text(each)}});
  }
  return out;
}

Json control_json(const Control& each) {
  return {{"name", each.name},   {"help", each.help},       {"type", to_name(each.type)},
          {"value", each.value}, {"choices", each.choices}, {"path", each.path},
          {"form", each.form}};
}

Json group_json(const ControlGroup& group) {
  return {{"section", group.section},
          {"title", group.title},
          {"says", group.says},
          {"controls", array_of(group.controls, control_json)}};
}

Json outline_json(const Setup& setup, const Loaded& loaded) {
  return {{"groups", array_of(controls_of(loaded), group_json)},
          {"system", loaded.schedule.cluster.system.name},
          {"seed", std::to_string(loaded.schedule.seed)},
          {"notes", loaded.scenario.notes()},
          {"command", command_of(setup, loaded)},
          {"file_name", file_name(setup)},
          {"file_text", file_text(setup, loaded)}};
}

// Tells how far a run is, so that one that is stopped has said what it reached.
class Progress final : public sim::TraceSink {
 public:
  explicit Progress(const Tell& tell) : tell_(tell) {}

 private:
  void on_event(const sim::TraceEvent& event) override {
    constexpr std::uint64_t kEventsBetweenMax = 16'384;
    if (event.event < next_) return;
    // Often at first: in a large cluster few events take long.
    next_ = event.event + std::min(event.event, kEventsBetweenMax);
    tell_(dumped({{"events", event.event}, {"virtual_ns", reports::ns(event.at)}}));
  }
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&,
               sim::DropReason) override {}

  const Tell& tell_;
  std::uint64_t next_ = 64;
};

std::string run(const Setup& setup, const Loaded& loaded, bool messages, const Tell& tell) {
  tell(dumped({{"outline", outline_json(setup, loaded)}}));
  Progress progress(tell);
  RunEvents events;
  std::vector<sim::WrongRead> unexplained;
  const sim::RunOptions options{.expectations = setup.expectations,
                                .trace = &progress,
                                .events = &events,
                                .messages = messages,
                                .unexplained = &unexplained,
                                .costs = true,
                                .incidents = true};
  RunRecord record = sim::traced_run(loaded.schedule, options);
  // The path of a failing write needs the messages, which cost little in a short run.
  constexpr std::uint64_t kFewMessages = 20'000;
  if (!messages && !record.violations.empty() && record.messages <= kFewMessages)
    return run(setup, loaded, /*messages=*/true, tell);
  sim::explain(loaded.schedule, options, unexplained, record);
  sim::add_file_warnings(loaded.scenario, record);
  sim::add_causes(loaded.schedule, {.expectations = setup.expectations}, record);
  return reports::run_page_json(
      record, events, {.version = std::string(kVersion), .command = command_of(setup, loaded)});
}

Json trial_json(const sim::Trial& trial) {
  return {{"seed", std::to_string(trial.seed)},
          {"verdict", to_name(trial.verdict)},
          {"failed", trial.failed()},
          {"says", trial.failed() ? trial.broke.front() : trial.says},
          {"digest", trial.digest},
          {"events", trial.events}};
}

// As `rejoin shrink --no-expect` does: an expectation that is missed is missed by an empty file,
// too.
Json shrink(const Loaded& loaded, const Tell& tell) {
  const sim::RunOptions options{.expectations = false};
  const sim::Trial trial = sim::run_trial(loaded.schedule, options);
  if (!trial.failed()) return {{"text", nullptr}, {"size", ""}};
  const sim::Signature& signature = trial.signatures.front();
  sim::Workers workers({}, sim::trial_work(options));
  const auto progress = [&tell](const Schedule& smaller, std::uint64_t /*runs*/) {
    tell(dumped({{"size", to_text(sim::size_of(smaller))}}));
  };
  auto shrunk =
      sim::shrink(loaded.schedule, signature, vocabulary(), workers, {.progress = progress});
  CHECK_THAT(shrunk.has_value());  // nothing that runs here fails by chance
  shrunk->schedule.about = "Shrunk from seed " + std::to_string(trial.seed) + " of " +
                           loaded.scenario.name() + ": " + shrunk->trial.says_of(signature) + ".";
  shrunk->schedule.expect = shrunk->schedule.expect.only_gaps();
  return {{"text", sim::to_short_yaml(shrunk->schedule, vocabulary())}, {"size", to_text(*shrunk)}};
}

// Of a canonical schedule, to compare this build with others.
Json replay(const Json& bytes) {
  std::string text;
  for (const Json& byte : bytes) text += byte.get<char>();
  const auto schedule = sim::decode_schedule(as_bytes(text));
  CHECK_THAT(schedule.has_value());
  return trial_json(sim::run_trial(*schedule, {}));
}

}  // namespace

std::string answer(std::string_view question, const Tell& tell) {
  const Json asked = Json::parse(question);
  const std::string what = asked.at("ask");
  if (what == "catalogue") return dumped(catalogue());
  if (what == "replay") return dumped(replay(asked.at("schedule")));
  const Setup setup = setup_of(asked.at("setup"));
  const auto loaded = load(setup);
  if (!loaded) return dumped(problems_json(setup, loaded.error()));
  if (what == "run") return json_for_display(run(setup, *loaded, asked.at("messages"), tell));
  if (what == "shrink") return dumped(shrink(*loaded, tell));
  CHECK_THAT(what == "trial");
  return dumped(trial_json(sim::run_trial(loaded->schedule, {.expectations = setup.expectations})));
}

}  // namespace rejoin::play
