// The work in rejoin's kernel: one process a host, datagrams, the digest chain on.
#include <chrono>
#include <cstring>
#include <memory>
#include <utility>

#include "bench/peers/work.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin {
namespace {

using std::chrono::milliseconds;

class Deaf final : public sim::KernelListener {
 public:
  void on_fact(MonotonicTime, std::uint64_t, const FactSource&, const Fact&) override {}
  void on_control(std::uint64_t) override {}
};

class Host final : public Process {
 public:
  Host(Env& env, peers::Work& work, std::uint32_t self) : env_(env), work_(work), self_(self) {}

  void start() override { arm(milliseconds(peers::first_timer_ms(self_))); }
  void on_timer(TimerId) override {
    send(work_.on_timer(self_, round_));
    if (++round_ < work_.rounds()) arm(milliseconds(peers::kPeriodMs));
  }
  void on_message(Address, ByteView frame) override {
    peers::Message message{};
    std::memcpy(&message, frame.data(), sizeof message);
    if (const auto answer = work_.on_message(self_, message)) send(*answer);
  }
  void on_io(const IoDone&) override {}

 private:
  void arm(Duration delay) { env_.arm(TimerId(1), env_.now() + delay); }
  void send(const peers::Message& message) {
    Bytes frame(sizeof message);
    std::memcpy(frame.data(), &message, sizeof message);
    const MessageKind kind(Channel::node, message.is_answer != 0 ? 2 : 1);
    env_.send(Address(message.to + 1), Transport::datagram, std::move(frame),
              {.kind = kind, .identity = message.round});
  }

  Env& env_;
  peers::Work& work_;
  std::uint32_t self_;
  std::uint32_t round_ = 0;
};

void simulate(peers::Work& work) {
  sim::KernelOptions options;
  options.network.latency = constant_latency(milliseconds(peers::kLatencyMs));
  options.network.bandwidth_bytes_per_s = 0;
  Deaf deaf;
  sim::Kernel kernel(options, deaf);
  for (std::uint32_t n = 1; n <= work.hosts(); ++n) {
    kernel.add_host({.address = Address(n),
                     .name = to_name(NodeId(n)),
                     .node = NodeId(n),
                     .client = {},
                     .make = [&work, n](Env& env, Observer&, const sim::Installed&) {
                       return std::make_unique<Host>(env, work, n - 1);
                     }});
    (void)kernel.start(Address(n));
  }
  while (kernel.step()) {}
}

}  // namespace
}  // namespace rejoin

int main(int argc, char** argv) {
  peers::Work work(argc, argv);
  rejoin::simulate(work);
  work.report();
}
