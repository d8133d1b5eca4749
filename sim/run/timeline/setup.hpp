// The phase before the timeline of real programs: it waits until all listen, runs `cluster.setup`,
// and waits until all are ready and one leads. It ends at a whole second.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>

#include "model/schedule.hpp"
#include "sim/faults/fault.hpp"
#include "sim/invariants/world.hpp"
#include "sim/kernel/operable.hpp"

namespace rejoin::sim {

class Setup final : public Agenda {
 public:
  Setup(const Schedule& schedule, Kernel& kernel, const World& world)
      : schedule_(schedule), kernel_(kernel), world_(world) {}

  void begin();
  // Until it is over, all control events are its own.
  void on_control(std::uint64_t id);
  [[nodiscard]] bool is_under_way() const { return is_under_way_; }
  // No fault has been injected yet, so the scenario is the likely cause.
  void on_failure(const FactSource& source, const fact::ProgramFailed& failure);
  // Empty unless it has failed.
  [[nodiscard]] const std::string& error() const { return error_; }

  void after(Duration delay, std::function<void()> act) override;
  void release_step(const std::string& unmet) override;

 private:
  // `obstacle` says what is still missing, or nothing.
  void wait(Duration timeout, const std::function<std::string()>& obstacle,
            const std::function<void()>& then);
  [[nodiscard]] std::string first_host_below(Operable::Stage stage);
  [[nodiscard]] std::string probe_outcome() const;
  void run_next();
  void finish();
  void fail(std::string error);

  const Schedule& schedule_;
  Kernel& kernel_;
  const World& world_;
  std::deque<std::function<void()>> acts_;
  std::size_t next_command_ = 0;
  bool is_under_way_ = false;
  std::string error_;
};

}  // namespace rejoin::sim
