// Long histories of transactions, from a workload's generator and a store with known isolation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "sim/history/workload.hpp"

namespace rejoin::sim::history::testing {

enum class Isolation : std::uint8_t {
  serial,        // a transaction runs at one moment between its invocation and its completion
  snapshot,      // it reads as of its invocation, and fails if another has written its keys since
  no_conflicts,  // the same, but it never fails for a conflict
};

struct StoreOptions {
  Isolation isolation = Isolation::serial;
  std::size_t transactions = 1'000;
  std::uint32_t clients = 10;
  std::uint64_t seed = 1;
};

// One transaction in 50 fails, and one in 50 has an unknown outcome.
class TransactionStore {
 public:
  TransactionStore(const Workload& workload, const Params& params, StoreOptions options)
      : options_(options),
        is_list_(workload.name == "list-append"),
        generator_(workload.generate(params)),
        dice_(ClientId(1), options.clients, options.seed) {}

  History run() && {
    constexpr std::uint64_t kRare = 50;
    struct Client {
      enum class State : std::uint8_t { idle, invoked, executed } state = State::idle;
      std::size_t op = 0;
      std::uint32_t session = 0;
      bool committed = false;
    };
    std::vector<Client> clients(options_.clients);
    History out;
    out.operations.reserve(options_.transactions);
    for (std::uint64_t now = 1; out.operations.size() < options_.transactions; ++now) {
      const auto process = static_cast<std::uint32_t>(dice_.below(options_.clients));
      Client& client = clients[process];
      if (client.state == Client::State::idle) {
        client.state = Client::State::invoked;
        client.op = out.operations.size();
        out.operations.push_back({.micro_ops = generator_->next(dice_),
                                  .process = process,
                                  .session = client.session,
                                  .call = now,
                                  .call_line = now});
        continue;
      }
      Op& op = out.operations[client.op];
      if (client.state == Client::State::invoked) {
        client.state = Client::State::executed;
        client.committed = dice_.below(kRare) != 0 && execute(op, now);
        continue;
      }
      client.state = Client::State::idle;
      op.end = op.end_line = now;
      if (dice_.below(kRare) == 0) {
        ++client.session;
      } else {
        op.outcome = client.committed ? Outcome::ok : Outcome::failed;
      }
    }
    for (Op& op : out.operations) {
      if (op.outcome == Outcome::ok) continue;
      for (MicroOp& each : op.micro_ops) each.output = {};
    }
    return out;
  }

 private:
  using Log = std::vector<std::pair<std::uint64_t, Datum>>;  // the moment and value of each write

  Log& log_of(const MicroOp& micro_op) {
    const auto key = static_cast<std::size_t>(micro_op.key.as_integer());
    if (key >= logs_.size()) logs_.resize(key + 1);
    return logs_[key];
  }

  bool execute(Op& op, std::uint64_t now) {
    for (const MicroOp& each : op.micro_ops) {
      const Log& log = log_of(each);
      const bool conflicts = each.function != "read" && !log.empty() && log.back().first > op.call;
      if (conflicts && options_.isolation == Isolation::snapshot) return false;
    }
    const std::uint64_t snapshot = options_.isolation == Isolation::serial ? now : op.call;
    for (MicroOp& each : op.micro_ops) {
      if (each.function != "read") {
        log_of(each).emplace_back(now, each.input);
        continue;
      }
      const Log& log = log_of(each);
      std::vector<Datum> seen;
      seen.reserve(log.size());
      for (const auto& [moment, value] : log) {
        // A transaction's own write comes on top of the latest version.
        if (moment <= snapshot || log.back().first == now) seen.push_back(value);
      }
      if (!seen.empty()) each.output = is_list_ ? Datum::list(std::move(seen)) : seen.back();
    }
    return true;
  }

  StoreOptions options_;
  bool is_list_;
  std::unique_ptr<Generator> generator_;
  Turn dice_;
  std::vector<Log> logs_;  // by key
};

}  // namespace rejoin::sim::history::testing
