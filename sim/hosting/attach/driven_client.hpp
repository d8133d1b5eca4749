// A client on a machine of its own, whose requests go to a driver program on that machine. Only the
// driver's packets cross the network. The client sends the requests that no driver gets like any
// other client.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include "protocols/client/client.hpp"
#include "sim/hosting/attach/own_replica.hpp"

namespace rejoin::sim {

class DrivenClient final : public Process, private Env, private Observer {
 public:
  DrivenClient(Env& machine, Observer& observer, ClientId self, const ClientOptions& options,
               const std::vector<NodeAddress>& targets, OwnReplicaOptions driver);

  [[nodiscard]] Client& client() { return client_; }

  void start() override;
  void on_message(Address from, ByteView frame) override;
  void on_timer(TimerId timer) override;
  void on_io(const IoDone& done) override { driver_->on_io(done); }
  void on_refused(Address by, MessageKind kind) override;

 private:
  // Neither the client nor the driver may be called while it runs.
  void hand_over(std::function<void()> call);

  // ---- What the client sees. It has no files. ----
  void on_fact(const FactSource& source, const Fact& fact) override;
  void send(Address to, Transport transport, ByteView frame, const Tag& tag) override;
  [[nodiscard]] MonotonicTime now() const override { return machine_.now(); }
  [[nodiscard]] WallTime wall_now() const override { return machine_.wall_now(); }
  [[nodiscard]] Address self() const override { return machine_.self(); }
  void arm(TimerId timer, MonotonicTime deadline) override { machine_.arm(timer, deadline); }
  void disarm(TimerId timer) override { machine_.disarm(timer); }
  void append(std::string_view /*file*/, ByteView /*data*/) override {}
  void sync(std::string_view /*file*/, IoToken /*token*/) override {}
  void read(std::string_view /*file*/, IoToken /*token*/) override {}
  void replace(std::string_view /*file*/, ByteView /*data*/, IoToken /*token*/) override {}
  void remove(std::string_view /*file*/, IoToken /*token*/) override {}
  [[nodiscard]] std::uint64_t random(std::string_view label, std::uint64_t what,
                                     std::uint64_t attempt) override {
    return machine_.random(label, what, attempt);
  }
  void halt(std::string_view reason) override { machine_.halt(reason); }

  Env& machine_;
  Observer& observer_;
  const SystemOptions system_;
  NodeId via_;  // of the open operation
  std::deque<std::function<void()>> handed_over_;
  Client client_;
  std::unique_ptr<OwnProcess> driver_;
};

}  // namespace rejoin::sim
