// The parts of fuzz.hpp that shrink and save one failure, for `fuzz` and `enumerate`.
#include <utility>

#include "sim/explore/fuzz/fuzz.hpp"

namespace rejoin::sim {

tl::expected<FuzzPlace, std::string> FuzzPlace::open(const std::string& folder) {
  auto findings = Findings::open(folder);
  if (!findings) return tl::unexpected(findings.error());
  auto journal = Journal::open(folder);
  if (!journal) return tl::unexpected(journal.error());
  if (journal->is_alone()) findings->remove_parts();
  return FuzzPlace{.findings = *std::move(findings), .journal = *std::move(journal)};
}

FailureOrigin provenance_of(const FuzzOptions& options, const Signature& signature,
                            std::uint64_t seed, const std::string& says) {
  return {.signature = signature,
          .says = says,
          .file = options.file,
          .seed = seed,
          .flags = options.flags,
          .version = options.version,
          .commit = options.commit};
}

tl::expected<Shrunk, std::string> shrink_failure(const Schedule& schedule,
                                                 const Signature& signature,
                                                 const Vocabulary& vocabulary, Workers& workers,
                                                 const FuzzOptions& options, ShrinkOptions how) {
  if (waits_for_program(signature)) {
    return tl::unexpected<std::string>(
        "not shrunk: every run would wait for the unresponsive program");
  }
  const auto is_stopped = [&how] { return how.stop && how.stop(); };
  const auto stopped = [&options] {
    return tl::unexpected(std::string("not shrunk: ") +
                          (options.interrupted() ? "interrupted" : kTimeLimitReached));
  };
  if (is_stopped()) return stopped();
  std::optional<Workers> sound;
  if (options.sound)
    how.sound = &sound.emplace(WorkerOptions{.patience = options.patience}, options.sound);
  how.runs_max = options.shrink_runs_max;
  std::optional<Shrunk> found = shrink(schedule, signature, vocabulary, workers, how);
  if (!found && is_stopped()) return stopped();
  if (!found) return tl::unexpected<std::string>("not shrunk: the failure did not reproduce");
  return *std::move(found);
}

std::optional<std::string> save_with_trace(const Shrunk& shrunk, FailureOrigin from,
                                           const std::string& origin, const Vocabulary& vocabulary,
                                           Workers& workers, Findings& findings) {
  const Signature& signature = from.signature;
  from.says = shrunk.trial.says_of(signature);
  from.minimal = shrunk.minimal;
  from.hashes = shrunk.trial.hashes;
  from.folder = findings.folder_of(signature);
  const bool is_safe = signature.what != "crash" && signature.what != "hang";
  Portrait look = is_safe ? portrait(workers, shrunk.schedule, signature)
                          : Portrait{.trace = from.says, .notes = {}};
  if (look.trace.empty() && workers.gives_up())
    look.trace = "The time limit ended before this trace was recorded: use `rejoin run --trace`.\n";
  const std::string yaml =
      failure_file(shrunk.schedule, from, {"Shrunk to " + to_text(shrunk) + ".", origin},
                   look.notes, &vocabulary);
  return findings.save_shrunk(signature, yaml, look.trace);
}

}  // namespace rejoin::sim
