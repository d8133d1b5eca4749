// A stand-in for the programs on a node of a FaultRig, which records what an operator does there.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "sim/kernel/operable.hpp"
#include "sim/kernel/resident.hpp"
#include "tests/sim/faults/rig.hpp"

namespace rejoin::sim::testing {

// Declare it before the rig, whose kernel calls it until the end.
struct OperatedNode final : Resident, Operable {
  void move_into(FaultRig& rig, std::uint32_t node) {
    rig.machines.script(node).start = [this](Env& env) {
      calls.emplace_back("start");
      now = stage_at_start;
      dynamic_cast<Hardware&>(env).set_resident(*this);
    };
  }

  void on_flushed(std::uint64_t /*token*/, IoStatus /*status*/, Flushed /*result*/) override {}
  void on_wall_step() override {}
  void on_power_off(bool /*is_clean*/) override {}
  std::uint64_t reset_connections(NodeId /*peer*/) override { return 0; }
  Operable* operable() override { return this; }

  [[nodiscard]] Stage stage() const override { return now; }
  [[nodiscard]] std::string setup_problem() const override { return {}; }
  [[nodiscard]] std::string last_probe() const override { return {}; }
  void run(const std::shared_ptr<Errand>& errand) override {
    calls.push_back("run " + errand->command);
    if (failures.empty()) return;  // it hangs
    errand->failure = failures.front();
    errand->is_over = true;
    failures.pop_front();
  }
  void abort(const std::shared_ptr<Errand>& /*errand*/) override { calls.emplace_back("abort"); }
  bool signal(const std::string& process, const std::string& signal,
              std::uint64_t /*step*/) override {
    calls.push_back(signal + ' ' + process);
    return true;
  }
  void revive(std::uint64_t /*step*/) override { calls.emplace_back("revive"); }
  [[nodiscard]] int stops() const override { return now >= Stage::stopping ? 1 : 0; }
  void stop(const std::string& signal) override {
    calls.push_back("stop " + signal);
    now = Stage::stopping;
  }
  void install(const std::string& /*process*/, const std::string& program) override {
    calls.push_back("install " + program);
  }

  using Calls = std::vector<std::string>;
  Calls calls;
  Stage now = Stage::starting;
  Stage stage_at_start = Stage::ready;
  std::deque<std::string> failures;  // of the next commands; empty texts are successes
};

}  // namespace rejoin::sim::testing
