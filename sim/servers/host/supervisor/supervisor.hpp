// The service manager of a node: it prepares an empty disk, starts the named processes, and runs
// what an operator asks for.
//
// Invariants:
// 1. A named process that ends is a failure of the node, unless an operator's signal explains it,
//    its role is one-shot, or its `restart` policy covers the exit.
//    A clean exit is a departure if the node was told to leave, or if the timeline waits for it.
// 2. `first-start` is atomic: it counts as done only when all that it wrote is durable, and each
//    attempt begins with an empty data directory.
// 3. A named process has ended only when its process group has, so that a wrapper script takes its
//    server along. A child with a group of its own, as PostgreSQL under Patroni, stays.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <vector>
#include "model/tree_map.hpp"
#include "sim/kernel/operable.hpp"
#include "sim/servers/host/guest_node.hpp"
#include "sim/servers/host/supervisor/restarts.hpp"
#include "sim/servers/host/supervisor/start_order.hpp"

namespace rejoin::sim::real {

// The commands of the named processes on that node, before any upgrade.
[[nodiscard]] TreeMap<std::string, std::string> process_commands(const SystemOptions& options,
                                                                 bool is_first_node);

class Supervisor final : public Operable {
 public:
  using Request = std::function<void(const std::shared_ptr<Errand>& errand)>;
  // `readiness`: the stage of the processes while nobody stops them.
  // `send_leave` sends the request of `leave`, within an event of the node.
  Supervisor(GuestNode& node, std::function<Stage()> readiness, Request send_leave = {})
      : node_(node), readiness_(std::move(readiness)), send_leave_(std::move(send_leave)) {}
  ~Supervisor() { forget(); }
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Calls `launched` once the processes have been started, and after each revival of one.
  void launch(std::function<void(bool is_revival)> launched);
  // Calls `listener` in an event of the node, before a process starts or is asked to end.
  void on_change(std::function<void()> listener) { on_change_ = std::move(listener); }
  // All processes have been killed.
  void forget();
  // False if the process is none of its own.
  bool on_exit(const GuestProcess& process, int status);
  // Whether an operator is keeping some process from working.
  [[nodiscard]] bool is_interfered_with() const;
  // Within an event of the node. `done` is not called if the errand is aborted.
  void run_now(const std::shared_ptr<Errand>& errand, std::function<void()> done = {});
  void run_now(const std::shared_ptr<Errand>& errand, const Command& command,
               std::function<void()> done, std::string input = {});
  void note_probe(std::string outcome) { last_probe_ = std::move(outcome); }
  // The node stops leading when that process group ends.
  void note_leading(int group) { leading_group_ = group; }

  [[nodiscard]] Stage stage() const override;
  [[nodiscard]] std::string setup_problem() const override;
  [[nodiscard]] bool is_restarting() const override;
  [[nodiscard]] std::string last_probe() const override { return last_probe_; }
  void run(const std::shared_ptr<Errand>& errand) override;
  void abort(const std::shared_ptr<Errand>& errand) override;
  bool signal(const std::string& process, const std::string& signal, std::uint64_t step) override;
  [[nodiscard]] bool is_running(const std::string& process) const override;
  void revive(std::uint64_t step) override;
  [[nodiscard]] int stops() const override { return stops_; }
  void stop(const std::string& signal) override;
  void install(const std::string& process, const std::string& program) override;
  void leave(const std::shared_ptr<Errand>& errand) override;

 private:
  struct Signal {
    int number = 0;
    std::uint64_t step = 0;
    Nanoseconds excuses_until = 0;  // a later exit is probably not its effect
    bool is_over = false;           // its step has ended
  };
  struct Service {
    int pid = 0;                    // and its process group; 0: that has ended
    std::vector<Signal> signals{};  // from operators; after its exit, the first is the cause

    [[nodiscard]] bool is_suspended() const;
  };
  // It was sent while the machine was starting, and waits for the processes.
  struct EarlySignal {
    std::string process;
    std::string signal;
    std::uint64_t step = 0;
  };
  struct Running {
    std::shared_ptr<Errand> errand;
    std::function<void()> done;
  };

  void begin();
  void prepare_disk(std::size_t command);
  void finish_preparing();
  void start_services();
  [[nodiscard]] bool is_about_to_start(const std::string& process) const;
  [[nodiscard]] bool start(const std::string& name);
  [[nodiscard]] TreeMap<std::string, std::string> commands() const;
  void on_service_exit(const std::string& name, int status);
  void on_completed(const std::string& name);
  // False if the policy does not cover the exit.
  [[nodiscard]] bool restart_by_policy(const std::string& name, int status);
  [[nodiscard]] bool may_depart() const;
  void on_departure(const std::string& name);
  void halt_when_idle();
  void await_group(const std::string& name);
  void restart_if_due(const std::string& name);
  [[nodiscard]] std::vector<int> members_of(int group) const;
  void signal_group(int group, int signal);
  void warn(const DiagnosisCode& code, const std::string& text);

  GuestNode& node_;
  const std::function<Stage()> readiness_;
  const Request send_leave_;
  std::function<void(bool)> launched_;
  std::function<void()> on_change_ = [] {};
  StartOrder order_{node_, *this, [this] { return readiness_() == Stage::ready; }};
  TreeMap<std::string, Service> services_;
  TreeMap<std::string, Restarts> restarts_;
  std::vector<EarlySignal> early_signals_;
  TreeMap<int, Running> errands_;                // by process id
  std::vector<std::shared_ptr<Errand>> queued_;  // not started yet
  Nanoseconds preparing_since_ = 0;
  std::string setup_problem_;
  std::string last_probe_;
  int leading_group_ = 0;
  int stops_ = 0;
  int looks_before_halt_ = 0;
};

}  // namespace rejoin::sim::real
