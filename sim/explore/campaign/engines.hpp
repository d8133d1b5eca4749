// Engines that run the chunks of a campaign: Slurm, Kubernetes and GNU parallel.
//
// The contract: an engine runs `sh SCRIPT` for each index of a job, any number of times or not at
// all, and says whether the job is still under way. Only a chunk's file says that it was done.
// Jobs go by names that the master chose, so that it can write them down before they exist.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"

namespace rejoin::sim {

struct EngineOptions {
  std::string name{};                    // one of engine_names()
  std::vector<std::string> arguments{};  // for sbatch, kubectl or parallel
  std::uint64_t cores = 1;               // of a task
  std::uint64_t tasks_max = 0;           // at a time; 0: the engine's default
  std::string image{};                   // of pods
  std::string claim{};                   // their persistent volume
  std::string mount{};                   // where that is, here and in pods; absolute
  std::string program{};                 // where on the volume to copy this program for pods
  TreeMap<std::string, std::string> requests{};  // of a pod, by resource: `memory` is `2Gi`
  TreeMap<std::string, std::string> limits{};
  bool restricted = true;  // pods meet the Pod Security level of that name
};

// Something that the user should know about a job, such as why it does not start.
struct EngineNotice {
  std::string kind;  // only the first notice of each kind is shown
  std::string text;
  // The index of the task that the engine ended. `text` then says why, and lacks a subject.
  std::optional<std::uint64_t> task{};
};

struct EngineJob {
  std::string name;    // a DNS label
  std::string script;  // absolute; an engine may write files that begin with this path
  std::uint64_t tasks = 0;
};

// Errors are sentences.
class BatchEngine {
 public:
  struct Limits {
    std::uint64_t tasks = 1;  // of one job
    std::uint64_t jobs = 1;   // under way at a time
  };
  virtual ~BatchEngine() = default;
  [[nodiscard]] virtual Limits limits() const = 0;
  // The shell variable in which a script finds its index, from 0.
  [[nodiscard]] virtual std::string index_variable() const = 0;
  [[nodiscard]] virtual std::optional<std::string> submit(const EngineJob& job) = 0;
  // False, too, for a name that it does not know.
  [[nodiscard]] virtual tl::expected<bool, std::string> is_active(const std::string& name) = 0;
  // Ends what is left of the job, if anything is.
  [[nodiscard]] virtual std::optional<std::string> remove(const std::string& name) = 0;
  // Whether an error of `submit` means that the engine is unreachable or overloaded for now.
  [[nodiscard]] virtual bool is_transient(const std::string& /*error*/) const { return false; }

  // A command of the engine that is slow to respond fails when `stop` returns true.
  void give_up_when(std::function<bool()> stop) { stop_ = std::move(stop); }
  // The notices since the last call.
  [[nodiscard]] std::vector<EngineNotice> take_notices() { return std::exchange(notices_, {}); }

 protected:
  void report(EngineNotice notice) { notices_.push_back(std::move(notice)); }
  // Runs a Tool, and reports the warnings that it prints.
  [[nodiscard]] tl::expected<std::string, std::string> call(const std::vector<std::string>& words);

 private:
  std::vector<EngineNotice> notices_;
  std::function<bool()> stop_;
};

[[nodiscard]] std::vector<std::string> engine_names();
// Fails if its tools are missing, or if Slurm has no job arrays.
[[nodiscard]] tl::expected<std::unique_ptr<BatchEngine>, std::string> open_engine(
    const EngineOptions& options);

}  // namespace rejoin::sim
