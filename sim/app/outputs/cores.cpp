#include "sim/app/outputs/cores.hpp"

#include <filesystem>
#include "model/algo.hpp"
#include "model/roles.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/os/programs/captures.hpp"
#include "sim/run/run.hpp"
#include "sim/system/observer.hpp"

namespace rejoin::app {

namespace cores {
namespace {

class Downtime final : public sim::RunObserver {
 public:
  explicit Downtime(NodeId node) : node_(node) {}

  // Why the node has no process, if it has none.
  [[nodiscard]] const std::string& cause() const { return cause_; }

  void on_fact(MonotonicTime at, std::uint64_t /*event*/, const FactSource& source,
               const Fact& fact) override {
    if (const auto* const injected = std::get_if<fact::FaultInjected>(&fact);
        injected != nullptr && algo::count(injected->nodes, node_) != 0) {
      step_ = ", after step " + injected->label + " (" + injected->target + ")";
    }
    if (source.node != node_) return;
    if (is_any<fact::ProcessStarted>(fact)) cause_ = "its machine is up, but no program is running";
    if (is_any<fact::ProcessCrashed>(fact))
      cause_ = "it went down at " + to_seconds_text(at) + step_;
    if (const auto* const halted = std::get_if<fact::ProcessHalted>(&fact))
      cause_ = "at " + to_seconds_text(at) + " " + halted->reason;
  }

 private:
  NodeId node_;
  std::string step_;
  std::string cause_ = "it has not been started";
};

tl::unexpected<std::string> failure(const std::string& what, const std::string& hint = {}) {
  return tl::unexpected(error_text("--core: " + what, hint));
}

// With a `root`, gdb has to find the libraries there.
std::string debugger_for(const SystemOptions& system) {
  const auto& root = system.params.get<std::string>("root");
  if (root == "none") return "gdb";
  const std::filesystem::path folder = system.params.get<std::string>("folder");
  return "gdb -iex " + shell_word("set sysroot " + (folder / root).string());
}

}  // namespace
}  // namespace cores

tl::expected<CoreMoment, std::string> parse_core_moment(const std::string& text,
                                                        const Schedule& schedule) {
  const std::size_t at = text.find('@');
  const std::string when = at == std::string::npos ? "" : text.substr(at + 1);
  const auto time = parse_duration(when);
  if (!time && when != "crash")
    return cores::failure("`" + text + "` is not NODE@TIME", "write node-1@2.5s, or node-1@crash");
  const NodeId node = node_from_name(text.substr(0, at));
  if (node.is_none() || node.value > schedule.cluster.nodes) {
    return cores::failure("there is no node `" + text.substr(0, at) + "`",
                          "the nodes are node-1 to " + to_name(NodeId(schedule.cluster.nodes)));
  }
  return CoreMoment{node, time ? std::optional(*time) : std::nullopt};
}

tl::expected<std::string, std::string> write_cores(const CoreMoment& moment, Schedule schedule,
                                                   const RunRecord& record) {
  const std::string node = to_name(moment.node);
  const std::string when = moment.time ? rejoin::to_text(*moment.time) : "crash";
  schedule.limits.virtual_time = moment.time.value_or(schedule.limits.virtual_time);
  // An idle run has its last event before the end of its quiet period.
  if (moment.time > record.virtual_end.time_since_epoch() + schedule.limits.settle_quiet) {
    return cores::failure("the run ends at " + to_seconds_text(record.virtual_end) + ", before " +
                          when);
  }
  std::error_code error;
  std::filesystem::create_directories("results/cores", error);
  if (error) return cores::failure("cannot create results/cores: " + error.message());
  sim::Capture<sim::CoreRequest> request({.node = moment.node,
                                          .is_at_crash = !moment.time,
                                          .prefix = "results/cores/core." + node + "@" + when});
  cores::Downtime downtime(moment.node);
  (void)sim::run(schedule, {.trace = &downtime, .verdict_only = true});
  if (!request.error.empty()) return cores::failure(request.error);
  if (request.files.empty() && !moment.time)
    return cores::failure("no process on " + node + " dies of a signal such as SIGSEGV or SIGABRT");
  if (request.files.empty()) {
    return cores::failure(node + " is down at " + when + ": " + downtime.cause(),
                          "choose another time, or " + node + "@crash for a program that crashes");
  }
  std::string out;
  for (const sim::CoreRequest::File& file : request.files) {
    out += "Core file: " + cores::debugger_for(system_on(schedule.cluster, moment.node)) + " " +
           shell_word(file.program) + " " + shell_word(file.path) + "\n";
  }
  return out;
}

}  // namespace rejoin::app
