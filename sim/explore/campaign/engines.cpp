#include "sim/explore/campaign/engines.hpp"

#include <fmt/format.h>
#include <sys/auxv.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/concat.hpp>
#include <range/v3/view/split.hpp>
#include <sstream>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "reports/shell_word.hpp"
#include "sim/explore/tool.hpp"
#include "sim/os/file.hpp"

namespace rejoin::sim {

namespace engines {
namespace {

using Words = std::vector<std::string>;
using Opened = tl::expected<std::unique_ptr<BatchEngine>, std::string>;

// Each task reads a script with a line for every task of its job.
constexpr std::uint64_t kTasksMax = 10'000;

Words with_arguments(const Words& before, const EngineOptions& options, const Words& after) {
  return ranges::views::concat(before, options.arguments, after) | ranges::to<Words>;
}

std::optional<std::string> error_of(const tl::expected<std::string, std::string>& result) {
  return result ? std::nullopt : std::optional(result.error());
}

Words split(const std::string& text, char separator) {
  return text | ranges::views::split(separator) | ranges::to<Words>;
}

bool mentions(std::string_view text, std::initializer_list<std::string_view> phrases) {
  return algo::any_of(phrases, [text](std::string_view phrase) {
    return text.find(phrase) != std::string_view::npos;
  });
}

// `index` is a range, or empty, if the engine does not name one task.
EngineNotice task_ended(const std::string& index, const std::string& kind, const std::string& why) {
  const auto task = parse_integer(index);
  if (!task) return {.kind = kind, .text = "a task " + why};
  return {.kind = kind, .text = why, .task = static_cast<std::uint64_t>(*task)};
}

class Slurm final : public BatchEngine {
 public:
  Slurm(EngineOptions options, std::uint64_t tasks) : options_(std::move(options)), tasks_(tasks) {}

  static Opened open(const EngineOptions& options) {
    for (const std::string& word : options.arguments) {
      if (!word.starts_with("-M") && !word.starts_with("--cluster=") && word != "--clusters" &&
          !word.starts_with("--clusters="))
        continue;
      return tl::unexpected(
          "`" + word +
          "` applies to sbatch but not to squeue and scancel; set SLURM_CLUSTERS instead");
    }
    forget_filters();
    std::uint64_t tasks = kTasksMax;
    for (const std::string& cluster : chosen_clusters()) {
      const auto most = array_size_max(cluster);
      if (!most) return tl::unexpected(most.error());
      tasks = std::min(tasks, *most);
    }
    if (tasks == 0)
      return tl::unexpected(
          std::string("job arrays are disabled on this cluster (MaxArraySize is 0)"));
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
    return error_of(call(with_arguments({"sbatch", "--no-requeue", "--output=/dev/null",
                                         fmt::format("--cpus-per-task={}", options_.cores)},
                                        options_, {"--job-name=" + job.name, array, job.script})));
  }

  tl::expected<bool, std::string> is_active(const std::string& name) override {
    // Slurm lists a task for MinJobAge (300 s by default) after it has ended.
    const auto lines = call({"squeue", "--all", "--noheader", "--states=all",
                             "--format=%T|%K|%l|%m|%r", "--name=" + name});
    if (!lines) return tl::unexpected(lines.error());
    bool active = false;
    for (const std::string& line : split(*lines, '\n')) {
      // Some versions name each cluster despite --noheader.
      if (line.empty() || line.starts_with("CLUSTER:")) continue;
      Words fields = split(printable(line), '|');
      fields.resize(5);
      const Task task{fields[0], fields[1], fields[2], fields[3], fields[4]};
      explain(task);
      // A task on a dead node may stay COMPLETING for a long time.
      active =
          active || !is_any_of(task.state, {"BOOT_FAIL", "CANCELLED", "COMPLETED", "COMPLETING",
                                            "DEADLINE", "FAILED", "NODE_FAIL", "OUT_OF_MEMORY",
                                            "PREEMPTED", "REVOKED", "TIMEOUT"});
    }
    return active;
  }

  std::optional<std::string> remove(const std::string& name) override {
    return error_of(call({"scancel", "--quiet", "--name=" + name}));
  }

  // The phrases are those of slurm_strerror.
  [[nodiscard]] bool is_transient(const std::string& error) const override {
    return mentions(error, {"did not respond", "timed out", "Unable to contact slurm controller",
                            "Communication connection failure", "Zero Bytes were transmitted",
                            "in standby mode", "temporarily", "try again", "Connection refused",
                            "Connection reset"});
  }

 private:
  struct Task {
    std::string state, index, time_limit, memory_limit, reason;
  };

  // While a task is COMPLETING, only its reason says why it has ended.
  void explain(const Task& task) {
    const auto ended = [&](const std::string& kind, const std::string& why) {
      report(task_ended(task.index, kind, why));
    };
    if (task.state == "PENDING") {
      if (is_any_of(task.reason, {"", "None", "Priority", "Resources", "JobArrayTaskLimit"}))
        return;
      report({.kind = task.reason, .text = "a Slurm job is pending: " + task.reason});
    } else if (task.state == "TIMEOUT" || task.reason == "TimeLimit") {
      ended("TIMEOUT", fmt::format("exceeded the job's time limit of {} (TIMEOUT); raise it with "
                                   "--engine-arg=--time=MINUTES, or lower --chunk-size",
                                   task.time_limit));
    } else if (task.state == "OUT_OF_MEMORY" || task.reason == "OutOfMemory") {
      ended("OUT_OF_MEMORY", fmt::format("exceeded the job's memory limit of {} (OUT_OF_MEMORY); "
                                         "raise it with --engine-arg=--mem=SIZE",
                                         task.memory_limit));
    } else if (is_any_of(task.state,
                         {"BOOT_FAIL", "CANCELLED", "DEADLINE", "NODE_FAIL", "PREEMPTED"})) {
      ended(task.state, "was terminated by Slurm (" + task.state + ")");
    }
  }

  // One empty name stands for the local cluster. Only sbatch reads SBATCH_CLUSTERS, so its value
  // moves to SLURM_CLUSTERS, which all commands read and which sbatch prefers.
  static Words chosen_clusters() {
    if (const char* const named = std::getenv("SBATCH_CLUSTERS")) {
      if (*named != '\0') ::setenv("SLURM_CLUSTERS", named, 0);
      ::unsetenv("SBATCH_CLUSTERS");
    }
    const char* const named = std::getenv("SLURM_CLUSTERS");
    return named == nullptr || *named == '\0' ? Words{""} : split(named, ',');
  }

  static tl::expected<std::uint64_t, std::string> array_size_max(const std::string& cluster) {
    // scontrol asks only one cluster at a time. This is Slurm's default MaxArraySize.
    constexpr std::uint64_t kUsualSize = 1'001;
    if (cluster == "all") return kUsualSize;
    Words words = {"scontrol", "show", "config"};
    if (!cluster.empty()) words.insert(words.begin() + 1, "--clusters=" + cluster);
    const auto config = Tool(words).result();
    if (!config) return tl::unexpected(config.error());
    const auto setting = [&config](const char* name) -> std::uint64_t {
      const std::size_t at = config->find('=', config->find(name));
      return at == std::string::npos ? kTasksMax : std::strtoull(&(*config)[at + 1], nullptr, 10);
    };
    // Each task counts as a job. Half of the cluster's queue is left to others.
    const std::uint64_t share = std::max<std::uint64_t>(1, setting("MaxJobCount") / (2 * kArrays));
    return std::min({share, setting("MaxArraySize"), setting("max_array_tasks")});
  }

  // With a user's SQUEUE_STATES or SCANCEL_PARTITION, a job that runs would seem to have ended.
  // With SBATCH_WAIT, sbatch would seem not to answer.
  static void forget_filters() {
    Words names = {"SBATCH_WAIT"};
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
    if (auto problem = prepare_volume(job)) return problem;
    if (auto problem = os::write_atomically(file, manifest(job))) return problem;
    // kubectl reads the value of -f as a line of CSV, and names of folders may have commas.
    return error_of(kubectl({"create", "-f", '"' + doubled(file, '"') + '"'}));
  }

  tl::expected<bool, std::string> is_active(const std::string& name) override {
    const auto said =
        kubectl({"get", "job", name, "--ignore-not-found", "-o",
                 R"(jsonpath={.kind} {.status.conditions[?(@.status=="True")].type})"});
    if (!said) return tl::unexpected(said.error());
    explain(name);
    std::istringstream in(*said);
    for (std::string word; in >> word;) {
      if (word == "Complete" || word == "Failed") return false;
    }
    return said->starts_with("Job");
  }

  std::optional<std::string> remove(const std::string& name) override {
    return error_of(kubectl({"delete", "job", name, "--ignore-not-found", "--wait=false"}));
  }

  [[nodiscard]] bool is_transient(const std::string& error) const override {
    // kubectl falls back on this address when it has no configuration.
    if (mentions(error, {"localhost:8080"})) return false;
    return mentions(
        error, {"did not respond", "was refused", "connection refused", "connection reset",
                "connection lost", "i/o timeout", "handshake timeout", "deadline exceeded", "EOF",
                "broken pipe", "no route to host", "network is unreachable",
                "http2:", "etcdserver:", "(InternalError)", "(ServerTimeout)",
                "(ServiceUnavailable)", "(Timeout)", "(TooManyRequests)",
                // A failed download of the schema has only the messages of 429 and 5xx.
                "has received too many requests", "an error on the server",
                "currently unable to handle", "unable to return a response"});
  }

 private:
  using Object = nlohmann::json;
  static constexpr unsigned kNonRootId = 65'532;  // the user `nonroot` of many images

  // The restricted level forbids root.
  [[nodiscard]] bool changes_user() const { return options_.restricted && ::getuid() == 0; }

  // Copies this program to the volume, and lets the pods' user write next to the script.
  std::optional<std::string> prepare_volume(const EngineJob& job) {
    if (!has_copied_) {
      if (auto problem =
              os::write_atomically(options_.program, os::read_or_empty("/proc/self/exe")))
        return problem;
      ::chmod(options_.program.c_str(), 0755);  // if it fails, pods use the program of their image
      has_copied_ = true;
    }
    if (::getauxval(AT_BASE) != 0) {
      report({.kind = "dynamic",
              .text = "this rejoin is linked dynamically, so the image must have its libraries "
                      "(see sim/install/Dockerfile); the static program runs in any image"});
    }
    if (!changes_user()) return std::nullopt;
    const std::string folder = std::filesystem::path(job.script).parent_path();
    const bool given = ::chown(folder.c_str(), kNonRootId, kNonRootId) == 0 &&
                       ::chown(job.script.c_str(), kNonRootId, kNonRootId) == 0;
    report({.kind = "root",
            .text = fmt::format("pods run as user {} instead of root, and must be able to read the "
                                "scenario{}; --pod-security unconfined keeps root",
                                kNonRootId, given ? "" : " and write to `" + folder + "`")});
    return std::nullopt;
  }

  static std::string text_at(const Object& object, const std::string& path) {
    const Object::json_pointer pointer(path);
    const bool is_text = object.contains(pointer) && object[pointer].is_string();
    return is_text ? printable(object[pointer].get<std::string>()) : "";
  }

  // Empty if the user may not list them: a campaign works without.
  Object list(Words words) {
    words.emplace_back("--output=json");
    const Object all = Object::parse(kubectl(words).value_or(""), nullptr, false);
    return all.is_object() ? all.value("items", Object::array()) : Object::array();
  }

  // The status of a job says neither why its pods do not start nor why they have failed.
  void explain(const std::string& job) {
    for (const Object& event :
         list({"get", "events",
               "--field-selector=reason=FailedCreate,involvedObject.name=" + job})) {
      report({.kind = "FailedCreate",
              .text = "Kubernetes cannot create a pod: " + text_at(event, "/message")});
    }
    for (const Object& pod :
         list({"get", "pods", "--selector=batch.kubernetes.io/job-name=" + job,
               "--field-selector=status.phase!=Succeeded,status.phase!=Running"})) {
      explain_pod(pod);
    }
  }

  void explain_pod(const Object& pod) {
    const auto ended = [&](const std::string& kind, const std::string& why) {
      const char* const index = "/metadata/annotations/batch.kubernetes.io~1job-completion-index";
      report(task_ended(text_at(pod, index), kind, why));
    };
    const auto waits = [&](const std::string& kind, const std::string& why) {
      report({.kind = kind, .text = "a pod cannot start yet (" + kind + "): " + why});
    };
    const auto state = [&pod](const std::string& path) {
      return text_at(pod, "/status/containerStatuses/0/state/" + path);
    };
    const std::string exit_reason = state("terminated/reason");
    const std::string pod_reason = text_at(pod, "/status/reason");
    const std::string limit = text_at(pod, "/spec/containers/0/resources/limits/memory");
    if (exit_reason == "OOMKilled" && limit.empty()) {
      ended(exit_reason, "ran out of memory (OOMKilled); reserve more with --requests memory=SIZE");
    } else if (exit_reason == "OOMKilled") {
      ended(exit_reason, "exceeded the pod's memory limit of " + limit +
                             " (OOMKilled); raise it with --limits memory=SIZE");
    } else if (!pod_reason.empty()) {
      ended(pod_reason, "was terminated by Kubernetes (" + pod_reason +
                            "): " + text_at(pod, "/status/message"));
    } else if (is_any_of(exit_reason, {"StartError", "ContainerCannotRun"})) {
      ended(exit_reason, "could not start: " + state("terminated/message"));
    } else if (!is_any_of(state("waiting/reason"), {"", "ContainerCreating", "PodInitializing"})) {
      waits(state("waiting/reason"), state("waiting/message"));
    } else if (text_at(pod, "/status/conditions/0/reason") == "Unschedulable") {
      waits("Unschedulable", text_at(pod, "/status/conditions/0/message"));
    }
  }

  static std::string doubled(const std::string& text, char special) {
    std::string out;
    for (const char c : text) out.append(c == special ? 2 : 1, c);
    return out;
  }

  [[nodiscard]] tl::expected<std::string, std::string> kubectl(const Words& words) {
    return call(with_arguments({"kubectl"}, options_, words));
  }

  [[nodiscard]] std::string manifest(const EngineJob& job) const {
    constexpr std::uint64_t kUsualPods = 100;
    constexpr int kDaySeconds = 86'400;
    Object resources = {{"requests", options_.requests}};
    resources["requests"].emplace("cpu", std::to_string(options_.cores));
    if (!options_.limits.empty()) resources["limits"] = options_.limits;
    const Object security = {
        {"runAsUser", changes_user() ? kNonRootId : ::getuid()},
        {"runAsGroup", changes_user() ? kNonRootId : ::getgid()},
        {"runAsNonRoot", options_.restricted},
        {"seccompProfile", {{"type", options_.restricted ? "RuntimeDefault" : "Unconfined"}}}};
    Object container = {
        {"name", "chunk"},
        {"image", options_.image},
        {"command", Words{"/bin/sh", doubled(job.script, '$')}},  // it would expand $(NAME)
        {"resources", resources},
        {"volumeMounts", Object::array({{{"name", "work"}, {"mountPath", options_.mount}}})}};
    if (options_.restricted) {
      container["securityContext"] = {{"allowPrivilegeEscalation", false},
                                      {"capabilities", {{"drop", Words{"ALL"}}}}};
    }
    const Object volume = {{"name", "work"},
                           {"persistentVolumeClaim", {{"claimName", options_.claim}}}};
    const Object pod = {{"restartPolicy", "Never"},
                        {"automountServiceAccountToken", false},
                        {"securityContext", security},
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
  bool has_copied_ = false;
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
    if (auto problem = os::write_atomically(file, commands)) return problem;
    const std::string slots =
        options_.tasks_max != 0
            ? std::to_string(options_.tasks_max)
            : fmt::format("{}%", std::max<std::uint64_t>(1, 100 / options_.cores));
    tool_.emplace(
        with_arguments({"parallel", "--jobs", slots}, options_, {"--null", "--arg-file", file}));
    return std::nullopt;
  }

  tl::expected<bool, std::string> is_active(const std::string& /*name*/) override {
    return tool_ && tool_->is_running();
  }

  std::optional<std::string> remove(const std::string& /*name*/) override {
    auto complaint = tool_ && !tool_->is_running() ? error_of(tool_->result()) : std::nullopt;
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

tl::expected<std::string, std::string> BatchEngine::call(const std::vector<std::string>& words) {
  Tool tool(words);
  auto result = tool.result(stop_);
  for (const std::string& line : engines::split(result ? tool.standard_error() : "", '\n')) {
    if (!engines::mentions(line, {"Warning:", "warning:", "WARNING:"})) continue;
    report({.kind = line, .text = words.front() + ": " + printable(line)});
  }
  return result;
}

std::vector<std::string> engine_names() {
  return names_of(engines::kKnown);
}

engines::Opened open_engine(const EngineOptions& options) {
  for (const engines::Known& each : engines::kKnown) {
    if (options.name != each.name) continue;
    if (os::has_program(each.tool)) return each.open(options);
    return tl::unexpected(fmt::format("`{}` was not found in PATH", each.tool));
  }
  return tl::unexpected(std::string("unknown batch backend"));
}

}  // namespace rejoin::sim
