#include "sim/explore/fuzz/follow_up/follow_up.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/explore/fuzz/reseeds.hpp"
#include "sim/scenario/draw/features/feature_space.hpp"
#include "sim/scenario/draw/machines.hpp"

namespace rejoin::sim {

namespace {

class FollowUp {
 public:
  FollowUp(const SearchParts& search, std::vector<FoundFailure>& found, FuzzResult& result)
      : scenario_(search.scenario),
        vocabulary_(search.vocabulary),
        options_(search.options),
        findings_(search.findings),
        saved_(search.saved),
        workers_(search.workers),
        aside_(search.aside),
        groups_(found),
        result_(result),
        limit_(result.follow_up = TimeLimit(search.options.time_max)) {}

  void run() {
    aside_.give_up_when([this] { return has_no_time(); });
    if (options_.shrinks) shrink_all();
    // A cause takes one run and the reseeds take up to twenty, so all causes come first.
    if (options_.explains) explain_all();
    reseed_all();
    aside_.give_up_when({});
    if (!is_cut_short_) return;
    result_.record.warnings.emplace_back(
        "the time limit ended before every failure had its cause, its trace and its reseeded "
        "runs; raise --max-time, or use `rejoin run` and `rejoin shrink` on the saved files");
  }

 private:
  using Group = FoundFailure;
  using Saved = SavedFailures::Replay;

  [[nodiscard]] bool no_process() const { return workers_.failed() || aside_.failed(); }
  void fail(const std::string& why) {
    if (!result_.failure) result_.failure = why;
  }

  void show(const TimeLimit& limit) {
    if (!options_.on_progress) return;
    progress_.seconds = std::chrono::duration<double>(TimeLimit::Clock::now() - since_).count();
    progress_.seconds_max = limit.seconds_from(since_);
    options_.on_progress(progress_);
  }
  void begin(std::string doing) {
    progress_ = {.doing = std::move(doing)};
    since_ = TimeLimit::Clock::now();
  }
  // It is asked only on behalf of a run that is wanted.
  bool has_no_time() {
    show(limit_);
    is_cut_short_ = is_cut_short_ || limit_.is_over_for_reports();
    return is_cut_short_;
  }

  // ---- Shrinking ----

  void shrink_all() {
    std::vector<Group*> groups;
    for (Group& group : groups_) {
      if (group.minimal) group.report.shrunk_to = "the saved file, which is already minimal";
      if (group.schedule && !group.minimal) groups.push_back(&group);
    }
    std::vector<Saved*> rest;
    for (Saved& saved : saved_.replayed()) {
      if (!saved.shows || saved.minimal) continue;
      if (algo::count(groups_, *saved.shows, &Group::signature) == 0) rest.push_back(&saved);
    }
    behind_ = to_shrink_ = groups.size() + rest.size();
    for (Group* group : groups) {
      if (!may_go_on()) return;
      shrink_group(*group);
      --behind_;
    }
    for (Saved* saved : rest) {
      if (!may_go_on()) return;
      shrink_saved(*saved);
      --behind_;
    }
    (void)may_go_on();
  }

  // False: interrupted, now or while the last one was shrunk.
  bool may_go_on() {
    if (options_.interrupted()) result_.interrupt();
    return !result_.interrupted && !no_process();
  }

  struct Smaller {
    std::string text;  // for reports
    std::string file;  // empty: what is there stays
    std::optional<Schedule> schedule{};
    ReportedCause cause{};
    std::uint64_t events = 0;
  };

  void shrink_group(Group& group) {
    const Saved* before = saved_.still_shown(group.signature);
    const bool is_saved = before != nullptr && before->report.file == group.report.saved;
    const Smaller smaller =
        is_saved
            ? shrunk(*group.schedule, group.signature, before->seed, before->incident)
            : shrunk(*group.schedule, group.signature, group.report.first_seed, group.incident);
    group.report.shrunk_to = smaller.text;
    if (smaller.file.empty()) return;
    group.point_at(smaller.file, options_);
    group.schedule = smaller.schedule;
    group.events = smaller.events;
    group.report.cause = smaller.cause;
  }

  // What an earlier campaign found and had no time to shrink.
  void shrink_saved(Saved& saved) {
    saved_.place(saved);
    const Smaller smaller = shrunk(*saved.schedule, *saved.shows, saved.seed, saved.incident);
    saved.report.shrunk_to = smaller.text;
    if (smaller.file.empty()) return;
    saved.report.file = smaller.file;
    saved.schedule = smaller.schedule;
    saved.report.cause = smaller.cause;
    if (options_.reproduce) saved.report.reproduce = options_.reproduce(smaller.file);
    saved.events = smaller.events;
    shrunk_saved_.push_back(&saved);
  }

  Smaller shrunk(const Schedule& schedule, const Signature& signature, std::uint64_t seed,
                 const std::string& incident) {
    const TimeLimit limit = limit_.for_shrinking();
    begin("shrinking " + signature.what);
    progress_.behind = behind_ - 1;
    const auto on_wait = [&](const Schedule& /*smallest*/, std::uint64_t runs) {
      progress_.done = runs;
      show(limit);
    };
    const auto stop = [&] { return options_.interrupted() || limit.is_over(); };
    const auto found = shrink_failure(schedule, signature, vocabulary_, workers_, options_,
                                      {.stop = stop,
                                       .on_wait = on_wait,
                                       .features = scenario_.features(),
                                       .time_max = limit.left(),
                                       .budget_shares = to_shrink_});
    if (!found) return {.text = found.error(), .file = {}};
    Smaller out{.text = to_text(*found), .file = {}};
    const std::size_t weight = weight_of(found->schedule);
    if (!found->minimal && weight >= weight_of(schedule)) return out;
    const os::Descriptor lock = findings_.lock();
    saved_.catch_up(signature, aside_);
    if (const Saved* before = saved_.still_shown(signature)) {
      const std::size_t there = weight_of(*before->schedule);
      if (there < weight || (there == weight && before->minimal)) return out;
    }
    const std::string origin =
        "Found in " + options_.file +
        (incident.empty() ? " with seed " + std::to_string(seed) : " by the incident " + incident) +
        ".";
    FailureOrigin from = provenance_of(options_, signature, seed, {});
    from.incident = incident;
    if (const auto problem =
            save_with_trace(*found, from, origin, vocabulary_, aside_, findings_)) {
      fail(*problem);
    } else {
      out.file = findings_.folder_of(signature) + "/shrunk.yaml";
      out.schedule = found->schedule;
      out.cause = found->trial.cause_of(signature);
      out.events = found->trial.events;
    }
    return out;
  }

  // ---- Causes and reseeded runs ----

  // This follows shrinking, so that each cause is that of the file which the report names.
  void explain_all() {
    const auto add_cause = [this](const std::optional<Schedule>& schedule,
                                  const Signature& signature, ReportedCause& cause) {
      if (!schedule || options_.interrupted() || no_process()) return;
      begin("finding the cause of " + signature.what);
      progress_.all = 1;
      complete_cause(aside_, *schedule, signature, cause);
    };
    for (Group& group : groups_) add_cause(group.schedule, group.signature, group.report.cause);
    for (Saved& saved : saved_.replayed()) {
      if (const Group* const same = group_of(saved)) {
        saved.report.cause = same->report.cause;
      } else if (saved.reported) {
        add_cause(saved.schedule, *saved.reported, saved.report.cause);
      }
    }
  }

  // Null unless this search has found the same failure, and has kept its file.
  [[nodiscard]] const Group* group_of(const Saved& saved) const {
    const auto same = algo::find_if(groups_, [&saved](const Group& each) {
      return each.report.saved == saved.report.file && each.signature == saved.reported;
    });
    return same == groups_.end() ? nullptr : &*same;
  }

  void reseed_all() {
    for (Group& each : groups_) {
      if (!each.schedule) continue;
      reseed({each.report.saved, *each.schedule, each.signature, each.events}, each.report.on_ext4);
    }
    for (Saved* each : shrunk_saved_) {
      reseed({each->report.file, *each->schedule, *each->shows, each->events},
             each->report.on_ext4);
    }
    for (Saved& saved : saved_.replayed()) {
      if (const Group* const same = group_of(saved)) saved.report.on_ext4 = same->report.on_ext4;
    }
  }

  void reseed(const SavedRun& saved, std::optional<Ext4Runs>& on_ext4) {
    on_ext4.reset();
    if (options_.interrupted() || no_process()) return;
    const auto on_wait = [this](std::uint32_t done, std::uint32_t all) {
      progress_.done = done;
      progress_.all = all;
    };
    const ReseedOptions options{.runs = options_.reseeds,
                                .stop = [this] { return options_.interrupted() || has_no_time(); },
                                .on_wait = on_wait};
    begin("reseeded runs of " + saved.signature.what);
    if (const auto problem = add_reseeded_runs(saved, workers_, findings_, options)) fail(*problem);
    if (!draws_filesystem(scenario_.tree())) return;
    begin("runs of " + saved.signature.what + " on ext4");
    const auto runs = add_ext4_runs(saved, workers_, findings_, options);
    if (!runs) return fail(runs.error());
    on_ext4 = *runs;
  }

  const Scenario& scenario_;
  const Vocabulary& vocabulary_;
  const FuzzOptions& options_;
  Findings& findings_;
  SavedFailures& saved_;
  Workers& workers_;
  Workers& aside_;
  std::vector<Group>& groups_;
  FuzzResult& result_;
  const TimeLimit limit_;
  FuzzProgress progress_;
  TimeLimit::Clock::time_point since_;  // when that work began
  std::size_t to_shrink_ = 0;
  std::size_t behind_ = 0;  // to be shrunk, with what is being shrunk
  std::vector<Saved*> shrunk_saved_;
  bool is_cut_short_ = false;
};

}  // namespace

void follow_up(const SearchParts& search, std::vector<FoundFailure>& found, FuzzResult& result) {
  FollowUp(search, found, result).run();
}

}  // namespace rejoin::sim
