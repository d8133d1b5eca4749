// Env on a real machine. tests/sim/serve holds it and the simulated one to the same contract.
//
// Invariant: both clocks stand still during an event, as they do in the simulator.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "model/env.hpp"
#include "model/tree_map.hpp"
#include "sim/serve/peers.hpp"
#include "sim/serve/real_disk.hpp"

namespace rejoin::serve {

class RealEnv final : public Env {
 public:
  RealEnv(Loop& loop, Peers& peers, Address self);
  ~RealEnv() override;

  // For a process that uses files. The loop must not run once this Env is gone.
  void mount(const std::string& directory, bool syncs);
  // Starts the process, and gives it all events. `halted` gets the reason if it stops itself.
  void run(Process& process, std::function<void(std::string_view)> halted = {});
  // Runs `event` unless the process has halted. Any call into the process goes through here.
  void dispatch(const std::function<void()>& event);

  [[nodiscard]] MonotonicTime now() const override { return now_; }
  [[nodiscard]] WallTime wall_now() const override { return wall_; }
  [[nodiscard]] Address self() const override { return self_; }
  void send(Address to, Transport transport, ByteView frame, const Tag& tag) override {
    peers_.send({self_, to}, transport, frame, tag);
  }
  void arm(TimerId timer, MonotonicTime deadline) override;
  void disarm(TimerId timer) override { timers_.erase(timer); }
  void append(std::string_view file, ByteView data) override {
    disk_->submit(RealDisk::Kind::append, file, data, {});
  }
  void sync(std::string_view file, IoToken token) override {
    disk_->submit(RealDisk::Kind::sync, file, {}, token);
  }
  void read(std::string_view file, IoToken token) override {
    disk_->submit(RealDisk::Kind::read, file, {}, token);
  }
  void replace(std::string_view file, ByteView data, IoToken token) override {
    disk_->submit(RealDisk::Kind::replace, file, data, token);
  }
  void remove(std::string_view file, IoToken token) override {
    disk_->submit(RealDisk::Kind::remove, file, {}, token);
  }
  [[nodiscard]] std::uint64_t random(std::string_view label, std::uint64_t what,
                                     std::uint64_t attempt) override;
  void halt(std::string_view reason) override;
  [[nodiscard]] int disk_error() const { return disk_ == nullptr ? 0 : disk_->error(); }

 private:
  void read_clocks();

  Loop& loop_;
  Peers& peers_;
  Address self_;
  Duration offset_{};  // of MonotonicTime from the system's steady clock
  MonotonicTime now_{};
  WallTime wall_{};
  std::uint64_t seed_ = 0;
  TreeMap<TimerId, Timer> timers_;
  std::unique_ptr<RealDisk> disk_;
  Process* process_ = nullptr;  // null once it has halted
  std::function<void(std::string_view)> halted_;
};

}  // namespace rejoin::serve
