// Runs a workload's generator against a store in memory, with concurrency, failures and timeouts.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "tests/sim/history/histories.hpp"

namespace rejoin::sim::history::testing {

class ToyStore {
 public:
  ToyStore() = default;
  ToyStore(const ToyStore&) = delete;
  ToyStore& operator=(const ToyStore&) = delete;
  virtual ~ToyStore() = default;

  // The output, or none to report a failure.
  virtual std::optional<Datum> apply(const MicroOp& micro_op, Turn& random) = 0;
};

struct ToyOptions {
  std::string model;
  Settings settings{};
  std::uint64_t seed = 1;
  std::uint64_t steps = 600;  // an operation takes about three
  bool has_final = true;
};

class ToyRun {
 public:
  ToyRun(ToyStore& store, const ToyOptions& options)
      : store_(store), options_(options), random_(ClientId(1), kClients, options.seed) {
    const Workload& workload = *Workloads::find(options.model);
    generator_ = workload.generate(params_of(workload, options.settings));
    script.history.place = History::Place::request;
    for (std::uint64_t i = 0; i < options.steps; ++i) {
      step(1 + static_cast<std::uint32_t>(random_.below(kClients)));
    }
    for (std::uint32_t client = 1; client <= kClients; ++client) {
      while (clients_[client].is_busy) step(client);
    }
    for (int node = 0; node < 2 && options.has_final; ++node) finish();
  }

  [[nodiscard]] Codes codes() const { return script.codes(options_.model, options_.settings); }
  [[nodiscard]] bool finds(const std::string& code) const {
    const Codes all = codes();
    return algo::find(all, code) != all.end();
  }

  Script script;

 private:
  static constexpr std::uint32_t kClients = 4;

  struct Client {
    bool is_busy = false;
    bool was_applied = false;
    std::size_t operation = 0;
    std::optional<Datum> output;
  };

  Turn turn_of(std::uint32_t client) {
    return {ClientId(client), kClients, mix(options_.seed, script.history.operations.size())};
  }
  const MicroOp& micro_op_at(std::size_t operation) {
    return script.history.operations[operation].micro_ops.front();
  }
  void invoke(std::uint32_t client, const std::vector<MicroOp>& micro_ops, bool is_final) {
    clients_[client] = {true, false, script.history.operations.size(), {}};
    script.invoke(client, encode_request(micro_ops), is_final);
  }
  void complete(std::uint32_t client, Outcome outcome) {
    Client& state = clients_[client];
    const Datum outputs = Datum::list({state.output.value_or(Datum())});
    script.complete(client, outcome, outcome == Outcome::ok ? to_json(outputs) : "");
    state.is_busy = false;
    generator_->observe(script.history.operations[state.operation]);
  }

  void step(std::uint32_t client) {
    // A request that timed out arrives after all.
    if (!delayed_.empty() && random_.below(20) == 0) {
      (void)store_.apply(micro_op_at(delayed_.back()), random_);
      delayed_.pop_back();
    }
    Client& state = clients_[client];
    const std::uint64_t fault = random_.below(40);
    if (!state.is_busy) {
      Turn turn = turn_of(client);
      invoke(client, generator_->next(turn), false);
    } else if (fault == 0) {
      if (!state.was_applied) delayed_.push_back(state.operation);
      complete(client, Outcome::unknown);
    } else if (state.was_applied) {
      complete(client, state.output ? Outcome::ok : Outcome::failed);
    } else {
      state.was_applied = true;
      if (fault != 1) state.output = store_.apply(micro_op_at(state.operation), random_);
    }
  }

  void finish() {
    constexpr std::uint64_t kOperationsMax = 2000;
    for (std::uint64_t done = 0;; ++done) {
      REQUIRE(done < kOperationsMax);
      Turn turn = turn_of(1);
      const std::vector<MicroOp> micro_ops = generator_->next_final(turn, done);
      if (micro_ops.empty()) return;
      invoke(1, micro_ops, true);
      clients_[1].output = store_.apply(micro_ops.front(), random_);
      complete(1, clients_[1].output ? Outcome::ok : Outcome::failed);
    }
  }

  ToyStore& store_;
  ToyOptions options_;
  Turn random_;
  std::unique_ptr<Generator> generator_;
  Client clients_[kClients + 1];
  std::vector<std::size_t> delayed_;
};

// Why the model cannot check the script, or empty.
inline std::string misfit_text(const Script& script, std::string_view model) {
  return problem_of(*Workloads::find(model), script.history).value_or(Misfit{}).what;
}

inline std::string params_problem_text(std::string_view model, const Settings& settings) {
  const Workload& workload = *Workloads::find(model);
  return workload.params_problem(params_of(workload, settings));
}

}  // namespace rejoin::sim::history::testing
