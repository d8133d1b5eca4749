#include "sim/explore/engines.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <sstream>

#include "reports/shell_word.hpp"
#include "sim/explore/findings.hpp"
#include "sim/explore/tool.hpp"

namespace rejoin::sim {

namespace engines {
namespace {

using Words = std::vector<std::string>;
using Opened = tl::expected<std::unique_ptr<BatchEngine>, std::string>;

// Each task reads a script with a line for every task of its job.
constexpr std::uint64_t kTasksMax = 10'000;

Words with_arguments(Words before, const EngineOptions& options, const Words& after) {
  before.insert(before.end(), options.arguments.begin(), options.arguments.end());
  before.insert(before.end(), after.begin(), after.end());
  return before;
}

std::optional<std::string> error_of(const tl::expected<std::string, std::string>& result) {
  return result ? std::nullopt : std::optional(result.error());
}

class Slurm final : public BatchEngine {
 public:
  Slurm(EngineOptions options, std::uint64_t tasks) : options_(std::move(options)), tasks_(tasks) {}

  static Opened open(const EngineOptions& options) {
    for (const std::string& word : options.arguments) {
      if (!word.starts_with("-M") && !word.starts_with("--cluster=") && word != "--clusters" &&
          !word.starts_with("--clusters="))
        continue;
      return tl::unexpected("`" + word +
                            "` would reach sbatch, but not squeue and scancel: set the variable "
                            "SLURM_CLUSTERS instead");
    }
    forget_filters();
    const auto config = call_tool({"scontrol", "show", "config"});
    if (!config) return tl::unexpected(config.error());
    const auto setting = [&config](const char* name) -> std::uint64_t {
      const std::size_t at = config->find('=', config->find(name));
      return at == std::string::npos ? kTasksMax : std::strtoull(&(*config)[at + 1], nullptr, 10);
    };
    // Each task counts as a job. Half of the cluster's queue is left to others.
    const std::uint64_t share = std::max<std::uint64_t>(1, setting("MaxJobCount") / (2 * kArrays));
    const std::uint64_t tasks =
        std::min({kTasksMax, share, setting("MaxArraySize"), setting("max_array_tasks")});
    if (tasks == 0)
      return tl::unexpected(std::string("this cluster has no job arrays: its MaxArraySize is 0"));
    return std::make_unique<Slurm>(options, tasks);
  }

  // Slurm throttles each array on its own, so a bound on tasks allows only one.
  [[nodiscard]] Limits limits() const override {
    return {tasks_, options_.tasks_max == 0 ? kArrays : 1};
  }
  [[nodiscard]] std::string index_variable() const override { return "SLURM_ARRAY_TASK_ID"; }

  std::optional<std::string> submit(const EngineJob& job) override {
    std::string array = fmt::format("--array=0-{}", job.tasks - 1);
    if (options_.tasks_max != 0) array += fmt::format("%{}", options_.tasks_max);
    // No requeueing: the master repeats chunks, and counts how often.
    return error_of(
        call_tool(with_arguments({"sbatch", "--no-requeue", "--output=/dev/null",
                                  fmt::format("--cpus-per-task={}", options_.cores)},
                                 options_, {"--job-name=" + job.name, array, job.script})));
  }

  tl::expected<bool, std::string> is_active(const std::string& name) override {
    const auto states =
        call_tool({"squeue", "--all", "--noheader", "--format=%T", "--name=" + name});
    if (!states) return tl::unexpected(states.error());
    std::istringstream in(*states);
    for (std::string state; in >> state;) {
      if (state != "COMPLETING") return true;  // as a task on a dead node may be for long
    }
    return false;
  }

  std::optional<std::string> remove(const std::string& name) override {
    return error_of(call_tool({"scancel", "--quiet", "--name=" + name}));
  }

 private:
  // With a user's SQUEUE_STATES or SCANCEL_PARTITION, a job that runs would seem to have ended.
  static void forget_filters() {
    Words names;
    for (char** each = environ; *each != nullptr; ++each) {
      const std::string_view text = *each;
      if (text.starts_with("SQUEUE_") || text.starts_with("SCANCEL_"))
        names.emplace_back(text.substr(0, text.find('=')));
    }
    for (const std::string& name : names) ::unsetenv(name.c_str());
  }

  static constexpr std::uint64_t kArrays = 4;
  EngineOptions options_;
  std::uint64_t tasks_;
};

class Kubernetes final : public BatchEngine {
 public:
  explicit Kubernetes(EngineOptions options) : options_(std::move(options)) {}

  [[nodiscard]] Limits limits() const override { return {kTasksMax, 1}; }
  [[nodiscard]] std::string index_variable() const override { return "JOB_COMPLETION_INDEX"; }

  std::optional<std::string> submit(const EngineJob& job) override {
    const std::string file = job.script + ".json";
    if (auto problem = write_file(file, manifest(job))) return problem;
    // kubectl reads the value of -f as a line of CSV, and names of folders may have commas.
    return error_of(kubectl({"create", "-f", '"' + doubled(file, '"') + '"'}));
  }

  tl::expected<bool, std::string> is_active(const std::string& name) override {
    const auto said =
        kubectl({"get", "job", name, "--ignore-not-found", "-o",
                 R"(jsonpath={.kind} {.status.conditions[?(@.status=="True")].type})"});
    if (!said) return tl::unexpected(said.error());
    std::istringstream in(*said);
    for (std::string word; in >> word;) {
      if (word == "Complete" || word == "Failed") return false;
    }
    return said->starts_with("Job");
  }

  std::optional<std::string> remove(const std::string& name) override {
    return error_of(kubectl({"delete", "job", name, "--ignore-not-found", "--wait=false"}));
  }

 private:
  static std::string doubled(const std::string& text, char special) {
    std::string out;
    for (const char c : text) out.append(c == special ? 2 : 1, c);
    return out;
  }

  [[nodiscard]] tl::expected<std::string, std::string> kubectl(const Words& words) const {
    return call_tool(with_arguments({"kubectl"}, options_, words));
  }

  [[nodiscard]] std::string manifest(const EngineJob& job) const {
    using Object = nlohmann::json;
    constexpr std::uint64_t kUsualPods = 100;
    constexpr int kDaySeconds = 86'400;
    const Object container = {
        {"name", "chunk"},
        {"image", options_.image},
        {"command", Words{"/bin/sh", doubled(job.script, '$')}},  // it would expand $(NAME)
        {"resources", {{"requests", {{"cpu", std::to_string(options_.cores)}}}}},
        {"volumeMounts", Object::array({{{"name", "work"}, {"mountPath", options_.mount}}})}};
    const Object volume = {{"name", "work"},
                           {"persistentVolumeClaim", {{"claimName", options_.claim}}}};
    const Object pod = {
        {"restartPolicy", "Never"},
        {"automountServiceAccountToken", false},
        {"securityContext", {{"runAsUser", ::getuid()}, {"runAsGroup", ::getgid()}}},
        {"containers", Object::array({container})},
        {"volumes", Object::array({volume})}};
    const Object spec = {
        {"completionMode", "Indexed"},
        {"completions", job.tasks},
        {"parallelism",
         std::min(job.tasks, options_.tasks_max == 0 ? kUsualPods : options_.tasks_max)},
        {"backoffLimitPerIndex", 0},  // a lost pod ends no other, and the master repeats it
        {"ttlSecondsAfterFinished", kDaySeconds},  // in case the master is gone
        {"template", {{"spec", pod}}}};
    const Object all = {
        {"apiVersion", "batch/v1"},
        {"kind", "Job"},
        {"metadata", {{"name", job.name}, {"labels", {{"app.kubernetes.io/name", "rejoin"}}}}},
        {"spec", spec}};
    return all.dump(2, ' ', false, Object::error_handler_t::replace) + "\n";
  }

  EngineOptions options_;
};

// It is a child of the master and ends with it, so there is never a job to take over.
class Parallel final : public BatchEngine {
 public:
  explicit Parallel(EngineOptions options) : options_(std::move(options)) {}

  [[nodiscard]] Limits limits() const override { return {kTasksMax, 1}; }
  [[nodiscard]] std::string index_variable() const override { return "1"; }

  std::optional<std::string> submit(const EngineJob& job) override {
    // Whole commands as input: in a template, parallel would replace a `{}` of the path.
    std::string commands;
    for (std::uint64_t i = 0; i < job.tasks; ++i) {
      commands += fmt::format("sh {} {} || true", reports::shell_word(job.script), i) + '\0';
    }
    const std::string file = job.script + ".tasks";
    if (auto problem = write_file(file, commands)) return problem;
    const std::string slots =
        options_.tasks_max != 0
            ? std::to_string(options_.tasks_max)
            : fmt::format("{}%", std::max<std::uint64_t>(1, 100 / options_.cores));
    tool_.emplace(
        with_arguments({"parallel", "--jobs", slots}, options_, {"--null", "--arg-file", file}));
    return std::nullopt;
  }

  tl::expected<bool, std::string> is_active(const std::string& /*name*/) override {
    return tool_ && !tool_->ends_within(0);
  }

  std::optional<std::string> remove(const std::string& /*name*/) override {
    auto complaint = tool_ && tool_->ends_within(0) ? error_of(tool_->result()) : std::nullopt;
    tool_.reset();
    return complaint;
  }

 private:
  EngineOptions options_;
  std::optional<Tool> tool_;
};

template <class Engine>
Opened open_plain(const EngineOptions& options) {
  return std::make_unique<Engine>(options);
}

struct Known {
  const char* name;
  const char* tool;
  Opened (*open)(const EngineOptions&);
};
constexpr Known kKnown[] = {{"slurm", "sbatch", Slurm::open},
                            {"kubernetes", "kubectl", open_plain<Kubernetes>},
                            {"parallel", "parallel", open_plain<Parallel>}};

}  // namespace
}  // namespace engines

std::vector<std::string> engine_names() {
  std::vector<std::string> out;
  for (const engines::Known& each : engines::kKnown) out.emplace_back(each.name);
  return out;
}

engines::Opened open_engine(const EngineOptions& options) {
  for (const engines::Known& each : engines::kKnown) {
    if (options.name != each.name) continue;
    if (is_in_path(each.tool)) return each.open(options);
    return tl::unexpected(fmt::format("it needs `{}`, which is not in PATH", each.tool));
  }
  return tl::unexpected(std::string("there is no such engine"));
}

}  // namespace rejoin::sim
