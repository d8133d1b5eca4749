#include "sim/explore/campaign/master.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <thread>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "reports/shell_word.hpp"
#include "reports/terminal/page.hpp"
#include "sim/explore/tool.hpp"
#include "sim/os/file.hpp"

namespace rejoin::sim {

namespace {

class ChunkMaster {
 public:
  ChunkMaster(const ChunkPlan& plan, BatchEngine& engine, CampaignLedger& ledger,
              ChunkListener& listener)
      : plan_(plan),
        engine_(engine),
        ledger_(ledger),
        listener_(listener),
        slots_(plan.count()),
        tasks_max_(engine.limits().tasks) {}

  std::optional<MasterFailure> run() {
    engine_.give_up_when(
        [this] { return has_given_up_ = has_given_up_ || !listener_.on_wait(done_); });
    resume();
    for (Time due = now(); goes_on(); std::this_thread::sleep_for(kTick)) {
      if (now() < due) continue;
      look();
      if (batches_.empty() && !retry_) break;
      // A short campaign ends promptly, and a long one is no load on the scheduler.
      due = now() + std::min<Time::duration>((now() - started_) / 20, kPollMax);
    }
    // Jobs that are left running cost more than the wait, unless the engine is known to be silent.
    if (!has_given_up_) engine_.give_up_when({});
    end_jobs();
    engine_.give_up_when({});
    collect();
    // What lies behind a gap was run, too.
    for (; next_ < slots_.size() && wanted_; ++next_) {
      if (slots_[next_].merged) tell_of(next_);
    }
    if (ledger_.failure()) fail(*ledger_.failure());
    std::error_code error;
    if (!failure_ && is_complete()) std::filesystem::remove_all(plan_.folder, error);
    return failure_;
  }

 private:
  using Time = std::chrono::steady_clock::time_point;
  static Time now() { return std::chrono::steady_clock::now(); }
  static constexpr std::chrono::seconds kPollMax{15};
  static constexpr std::size_t kCommitBytes = std::size_t{8} << 20U;

  struct Slot {
    bool merged = false;
    bool submitted = false;
    std::uint32_t attempts = 0;
  };

  // After a submission has failed because the engine was unreachable.
  struct Retry {
    Time since;
    Time due{};
    std::string job{};  // may exist, because the engine could not cancel it; empty: none
  };

  void fail(const std::string& why, bool refused = false) {
    if (!failure_) failure_ = {.why = why, .refused = refused};
  }
  [[nodiscard]] bool is_complete() const { return done_ == plan_.seeds.count(); }
  bool goes_on() {
    return !has_given_up_ && !failure_ && !ledger_.failure() && wanted_ && !is_complete() &&
           listener_.on_wait(done_);
  }
  [[nodiscard]] std::string file_of(std::uint64_t number, const char* ending) const {
    return plan_.folder + "/" + seeds_word(plan_.seeds_of(number)) + ending;
  }

  void resume() {
    std::error_code error;
    batches_ = ledger_.batches();
    if (plan_.restart) {
      end_jobs();
      std::filesystem::remove_all(plan_.folder, error);
      ledger_.forget_chunks();
    }
    std::filesystem::create_directories(plan_.folder, error);
    if (error) fail("cannot create directory `" + plan_.folder + "`: " + error.message());
    for (ChunkBatch& batch : batches_) {
      algo::erase_if(batch.chunks,
                     [this](std::uint64_t number) { return number >= slots_.size(); });
      for (const std::uint64_t number : batch.chunks) slots_[number].submitted = true;
    }
    for (const std::uint64_t number : ledger_.merged()) mark_merged(number);
    collect();
    done_before_ = done_;
    if (done_ == 0) return;
    plan_.note(fmt::format("resuming with {} of {} already done; use --restart to run them again",
                           grouped(done_), reports::counted(plan_.seeds.count(), "seed")));
  }

  // The engine is asked first: all that an ended job has written is then there to be collected.
  void look() {
    std::vector<ChunkBatch> ended;
    for (ChunkBatch& batch : std::exchange(batches_, {})) {
      auto& list = is_active(batch) ? batches_ : ended;
      list.push_back(std::move(batch));
    }
    collect();
    for (const ChunkBatch& batch : ended) retire(batch);
    for (; next_ < slots_.size() && slots_[next_].merged && wanted_; ++next_) tell_of(next_);
    while (batches_.size() < engine_.limits().jobs && !queue_full_ && goes_on() && may_submit()) {
      if (!submit_next()) break;
    }
    if (batches_.empty() && !retry_ && goes_on()) give_up();
  }

  // ---- Jobs ----

  bool is_active(const ChunkBatch& batch) {
    if (has_given_up_) return true;
    const auto active = engine_.is_active(batch.name);
    show_notices(batch);
    if (has_given_up_) return true;
    if (active) {
      silent_since_.reset();
    } else if (!silent_since_) {
      silent_since_ = now();
      note_outage(active.error());
    } else if (now() - *silent_since_ > plan_.outage_max) {
      fail(active.error());
    }
    return active.value_or(true);
  }

  void note_outage(const std::string& why) {
    const auto minutes = std::chrono::ceil<std::chrono::minutes>(plan_.outage_max).count();
    plan_.note(why + "; retrying for up to " +
               reports::counted(static_cast<std::uint64_t>(minutes), "minute"));
  }

  void show_notices(const ChunkBatch& batch) {
    for (const EngineNotice& notice : engine_.take_notices()) {
      std::string subject;
      if (notice.task && *notice.task < batch.chunks.size()) {
        const std::uint64_t number = batch.chunks[*notice.task];
        causes_[number] = notice.text;
        subject = "chunk " + seeds_word(plan_.seeds_of(number)) + " ";
      }
      if (shown_.insert(notice.kind).second) plan_.note(subject + notice.text);
    }
  }

  void retire(const ChunkBatch& batch) {
    std::uint64_t lost = 0;
    bool exhausted = false;
    for (const std::uint64_t number : batch.chunks) {
      Slot& slot = slots_[number];
      slot.submitted = false;
      if (!slot.merged) ++lost;
      exhausted = exhausted || (!slot.merged && slot.attempts >= plan_.attempts);
    }
    if (const auto problem = engine_.remove(batch.name)) plan_.note(*problem);
    ledger_.end_batch(batch.name, lost);
    queue_full_ = false;
    if (lost == 0 || failure_ || ledger_.failure()) return;
    plan_.note(fmt::format("job {} lost {} of {}", batch.name, grouped(lost),
                           reports::counted(batch.chunks.size(), "chunk")));
    // Where nothing works at all, the other chunks need not be tried.
    if (exhausted && done_ == done_before_) give_up();
  }

  void end_jobs() {
    if (retry_ && !retry_->job.empty()) batches_.push_back({.name = retry_->job, .chunks = {}});
    for (const ChunkBatch& batch : std::exchange(batches_, {})) {
      if (const auto problem = cancel(batch.name))
        plan_.note("job " + batch.name + " may still be running: " + *problem);
    }
  }

  [[nodiscard]] std::string script_of(const ChunkBatch& batch) const {
    std::string out = "#!/bin/sh\n# Runs one chunk of a campaign of rejoin.\nset -eu\n";
    out += "case $" + engine_.index_variable() + " in\n";
    for (std::size_t i = 0; i < batch.chunks.size(); ++i) {
      out += fmt::format("  {}) seeds={} ;;\n", i, seeds_word(plan_.seeds_of(batch.chunks[i])));
    }
    out += "esac\nfile=" + reports::shell_word(plan_.folder) + "/$seeds\n";
    return out + "exec >\"$file.log\" 2>&1\n" + plan_.command +
           " --seeds \"$seeds\" --chunk \"$file.chunk\"\n";
  }

  // False: no chunk waits.
  bool submit_next() {
    const auto instant = std::chrono::system_clock::now().time_since_epoch().count();
    const std::uint64_t unique = hash64(plan_.folder + std::to_string(instant)) >> 16U;
    ChunkBatch batch{.name = fmt::format("rejoin-{:012x}", unique), .chunks = {}};
    for (std::uint64_t i = next_; i < slots_.size() && batch.chunks.size() < tasks_max_; ++i) {
      const Slot& slot = slots_[i];
      if (!slot.merged && !slot.submitted && slot.attempts < plan_.attempts) {
        batch.chunks.push_back(i);
      }
    }
    if (batch.chunks.empty()) {
      retry_.reset();
      return false;
    }
    const EngineJob job{.name = batch.name,
                        .script = plan_.folder + "/" + batch.name + ".sh",
                        .tasks = batch.chunks.size()};
    if (const auto problem = os::write_atomically(job.script, script_of(batch))) {
      fail(*problem);
      return true;
    }
    ledger_.add_batch(batch);
    if (ledger_.failure()) return true;
    const auto problem = engine_.submit(job);
    show_notices(batch);
    if (has_given_up_) {
      batches_.push_back(std::move(batch));  // The engine may have accepted it.
      return true;
    }
    if (problem && engine_.is_transient(*problem)) {
      retry_later(*problem, cancel(job.name) ? job.name : "");
      return true;
    }
    retry_.reset();
    if (problem) {
      on_rejected(job, *problem);
      return true;
    }
    for (const std::uint64_t number : batch.chunks) {
      causes_.erase(number);
      slots_[number].submitted = true;
      ++slots_[number].attempts;
    }
    plan_.note("submitted " + reports::counted(job.tasks, "chunk") + " as job " + job.name);
    batches_.push_back(std::move(batch));
    return true;
  }

  // Also for a job whose submission failed: the engine may have accepted it and lost the answer.
  // After an error the job stays in the ledger.
  std::optional<std::string> cancel(const std::string& job) {
    auto problem = engine_.remove(job);
    if (!problem) ledger_.end_batch(job, 0);
    return problem;
  }

  // The delay doubles with each failure, up to kPollMax.
  void retry_later(const std::string& why, const std::string& uncancelled_job) {
    if (!retry_) {
      retry_ = Retry{.since = now()};
      note_outage(why);
    }
    const Time::duration waited = now() - retry_->since;
    retry_->due = now() + std::clamp<Time::duration>(waited, kTick, kPollMax);
    retry_->job = uncancelled_job;
    if (waited > plan_.outage_max && batches_.empty()) fail(why);
  }

  // Chunks are submitted again only after the job that may have them was cancelled.
  bool may_submit() {
    if (!retry_) return true;
    if (now() < retry_->due) return false;
    const std::string job = std::exchange(retry_->job, {});
    const auto problem = job.empty() ? std::nullopt : cancel(job);
    if (problem) retry_later(*problem, job);
    return !problem;
  }

  // Sites limit how many tasks a user may queue, and say so only by rejecting a job.
  void on_rejected(const EngineJob& job, const std::string& why) {
    (void)engine_.remove(job.name);  // it may have been accepted, and the answer lost
    ledger_.end_batch(job.name, 0);
    if (!batches_.empty()) {
      queue_full_ = true;
      plan_.note(why + "; waiting for a job to end");
    } else if (job.tasks > 1 && why.find("limit") != std::string::npos) {
      tasks_max_ = job.tasks / 2;
    } else {
      fail(why, true);
    }
  }

  void give_up() {
    const auto slot = algo::find_if(slots_, [this](const Slot& each) {
      return !each.merged && each.attempts >= plan_.attempts;
    });
    const auto number = static_cast<std::uint64_t>(slot - slots_.begin());
    const std::string log = file_of(number, ".log");
    const std::string output = joined_lines(os::read_or_empty(log));
    std::string why = output.empty() ? "it was killed and left an empty log" : "its log: " + output;
    std::error_code error;
    if (!std::filesystem::exists(log, error)) {
      why = "it never started, or its node cannot write to `" + plan_.folder + "`";
    }
    if (const auto cause = causes_.find(number); cause != causes_.end())
      why = "it " + cause->second;
    fail(fmt::format("chunk {} did not finish in {}; {}", seeds_word(plan_.seeds_of(number)),
                     reports::counted(plan_.attempts, "attempt"), why));
  }

  // ---- Chunks ----

  void mark_merged(std::uint64_t number) {
    if (number >= slots_.size() || slots_[number].merged) return;
    slots_[number].merged = true;
    done_ += plan_.seeds_of(number).count();
  }

  void collect() {
    std::vector<std::filesystem::path> files;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(plan_.folder, error)) {
      if (entry.path().extension() == ".chunk") files.push_back(entry.path());
    }
    std::vector<CampaignLedger::Arrival> arrivals;
    std::size_t bytes = 0;
    for (const std::filesystem::path& path : files) {
      const std::uint64_t first = std::strtoull(path.filename().c_str(), nullptr, 10);
      const std::uint64_t number = (first - plan_.seeds.first) / plan_.size;
      if (number >= slots_.size() || path != file_of(number, ".chunk")) {
        refuse(path, {.why = "does not belong to this campaign"});
        continue;
      }
      std::string file = os::read_or_empty(path);
      auto chunk = read_chunk(file, plan_.origin, plan_.seeds_of(number));
      if (!chunk) {
        refuse(path, chunk.error());
        continue;
      }
      bytes += file.size();
      arrivals.push_back({number, std::move(file), std::move(chunk->tally)});
      if (bytes < kCommitBytes) continue;
      commit(std::exchange(arrivals, {}));
      bytes = 0;
    }
    if (!arrivals.empty()) commit(arrivals);
  }

  void commit(const std::vector<CampaignLedger::Arrival>& arrivals) {
    ledger_.merge(arrivals);
    if (ledger_.failure()) return;
    std::error_code error;
    for (const CampaignLedger::Arrival& each : arrivals) {
      mark_merged(each.number);
      std::filesystem::remove(file_of(each.number, ".chunk"), error);
      std::filesystem::remove(file_of(each.number, ".log"), error);
    }
  }

  // Damage is an accident, and the chunk is run again. A node with another program or scenario
  // would only write the same again.
  void refuse(const std::string& path, const ChunkRefusal& refusal) {
    std::error_code error;
    std::filesystem::rename(path, path + ".refused", error);
    const std::string text = "rejected `" + printable(path) + "`, which " + refusal.why;
    if (refusal.damaged || failure_) {
      plan_.note(text);
    } else {
      fail(text, true);
    }
  }

  void tell_of(std::uint64_t number) {
    const SeedRange seeds = plan_.seeds_of(number);
    const auto chunk = read_chunk(ledger_.chunk(number), plan_.origin, seeds);
    wanted_ = chunk && listener_.on_chunk(*chunk);
    if (chunk || ledger_.failure()) return;
    fail(fmt::format("chunk {} in {} {}; use --restart to run all chunks again", seeds_word(seeds),
                     kLedgerFile, chunk.error().why));
  }

  const ChunkPlan& plan_;
  BatchEngine& engine_;
  CampaignLedger& ledger_;
  ChunkListener& listener_;
  std::vector<Slot> slots_;          // by chunk
  std::vector<ChunkBatch> batches_;  // under way
  std::uint64_t tasks_max_;          // of a job
  std::uint64_t next_ = 0;           // the first chunk that the listener has not got
  std::uint64_t done_ = 0;           // seeds of merged chunks
  std::uint64_t done_before_ = 0;    // when this master began
  bool wanted_ = true;               // the listener takes more chunks
  bool has_given_up_ = false;        // on a command of the engine, because the listener has stopped
  bool queue_full_ = false;
  Time started_ = now();
  std::optional<Time> silent_since_;
  std::optional<Retry> retry_;
  TreeMap<std::uint64_t, std::string> causes_;  // why the engine ended a chunk's last attempt
  TreeSet<std::string> shown_;                  // kinds of notices
  std::optional<MasterFailure> failure_;
};

}  // namespace

SeedRange ChunkPlan::seeds_of(std::uint64_t number) const {
  const std::uint64_t first = seeds.first + number * size;
  return {.first = first, .last = first + std::min(size - 1, seeds.last - first)};
}

std::optional<MasterFailure> run_master(const ChunkPlan& plan, BatchEngine& engine,
                                        CampaignLedger& ledger, ChunkListener& listener) {
  return ChunkMaster(plan, engine, ledger, listener).run();
}

}  // namespace rejoin::sim
