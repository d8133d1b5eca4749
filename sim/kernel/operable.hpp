// What an operator can do on a machine that runs real programs.
//
// Invariant: the calls come from outside the machine's events, so they take effect in its next one,
// and not at all if it crashes first.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace rejoin::sim {

// A command that is to run to its end. Whoever started it watches it.
struct Errand {
  std::string command{};
  bool is_quiet = false;       // its output stays out of the node's log
  bool splits_errors = false;  // Its standard error goes to `errors`, and not to `output`.
  bool has_started = false;
  bool is_over = false;
  std::string failure{};  // `exit status 1`; empty: it succeeded
  std::string output{};
  std::string errors{};
  std::string pattern{};                  // for its output; the machine fills in the placeholders
  std::optional<unsigned> exit_status{};  // none unless the command has ended by itself
  std::string hint{};                     // what the output shows of the simulator's settings
  std::function<std::string(std::string_view)> mask{};  // The machine sets it, to hide secrets.

  // The end of the output, for messages.
  [[nodiscard]] std::string last_lines() const {
    constexpr std::size_t kBytesMax = 4'000;
    const std::size_t begin =
        output.size() <= kBytesMax ? 0 : output.find('\n', output.size() - kBytesMax) + 1;
    const std::string end = mask ? mask(output.substr(begin)) : output.substr(begin);
    return end + (hint.empty() ? "" : "\nrejoin: " + hint);
  }
};

class Operable {
 public:
  enum class Stage : std::uint8_t { starting, listening, ready, stopping, stopped };
  [[nodiscard]] virtual Stage stage() const = 0;
  // Why the node has not come up in time, with its name and its output. Empty: it has, or still
  // may.
  [[nodiscard]] virtual std::string setup_problem() const = 0;
  // Whether the `restart` policy has restarted a process that has yet to show that it stays up.
  [[nodiscard]] virtual bool is_restarting() const { return false; }
  // The last outcome of the `leader` probe, such as `failed with the output: ...`. Empty: none.
  [[nodiscard]] virtual std::string last_probe() const = 0;

  // It is over at the latest when the machine's programs are killed.
  virtual void run(const std::shared_ptr<Errand>& errand) = 0;
  virtual void abort(const std::shared_ptr<Errand>& errand) = 0;

  // An empty `process` means all named processes. Signals are named as for kill(1).
  // False: no such process runs.
  virtual bool signal(const std::string& process, const std::string& signal,
                      std::uint64_t step) = 0;
  // Whether a signal would reach some process.
  [[nodiscard]] virtual bool is_running(const std::string& /*process*/) const { return true; }
  // Continues or starts the processes that the signal of that step has stopped, ended, or will end.
  virtual void revive(std::uint64_t step) = 0;
  // Signals all named processes. When they have ended, the stage is `stopped`.
  virtual void stop(const std::string& signal) = 0;
  // How often `stop` has been called since the processes started.
  [[nodiscard]] virtual int stops() const = 0;
  // For all later starts: a single word replaces the executable, and several the whole command.
  virtual void install(const std::string& process, const std::string& program) = 0;
  // Sends the request or runs the command of `leave`. From now on, a clean exit is a departure.
  virtual void leave(const std::shared_ptr<Errand>& errand) { run(errand); }

 protected:
  ~Operable() = default;
};

}  // namespace rejoin::sim
