// The work in SimGrid: two actors and a mailbox a host, on the constant network model.
#include <memory>
#include <simgrid/s4u.hpp>
#include <string>
#include <vector>

#include "bench/peers/work.hpp"

namespace s4u = simgrid::s4u;

int main(int argc, char** argv) {
  s4u::Engine engine(&argc, argv);
  peers::Work work(argc, argv);
  // The cheapest model has no links and no routes. Its latency factor is the latency in seconds.
  s4u::Engine::set_config("network/model:Constant");
  s4u::Engine::set_config("network/latency-factor:" + std::to_string(peers::kLatencyMs / 1e3));
  // SimGrid's settings for many actors: small stacks (in KiB) without guard pages.
  s4u::Engine::set_config("contexts/stack-size:16");
  s4u::Engine::set_config("contexts/guard-size:0");

  s4u::NetZone* zone = s4u::create_empty_zone("world");
  std::vector<s4u::Host*> hosts;
  std::vector<s4u::Mailbox*> mailboxes;
  for (std::uint32_t n = 0; n < work.hosts(); ++n) {
    hosts.push_back(zone->create_host(std::to_string(n), 1e9)->seal());
    mailboxes.push_back(s4u::Mailbox::by_name(std::to_string(n)));
  }
  zone->seal();

  // Senders wait for their messages: the cost of Comm::detach grows with the messages in flight.
  const auto comm_of = [&](const peers::Message& message) {
    return mailboxes[message.to]->put_init(new peers::Message(message), sizeof message);
  };
  const auto ask = [&](std::uint32_t self) {
    for (std::uint32_t round = 0; round < work.rounds(); ++round) {
      s4u::this_actor::sleep_until((peers::first_timer_ms(self) + round * peers::kPeriodMs) / 1e3);
      comm_of(work.on_timer(self, round))->wait();
    }
    // The run ends with these actors, so they outlast the last answers.
    s4u::this_actor::sleep_for(1);
  };
  const auto listen = [&](std::uint32_t self) {
    while (true) {
      // Waiting on a communication that has not started takes one simcall; Mailbox::get takes two.
      void* data = nullptr;
      mailboxes[self]->get_init()->set_dst_data(&data, sizeof data)->wait();
      const std::unique_ptr<peers::Message> message(static_cast<peers::Message*>(data));
      if (const auto answer = work.on_message(self, *message)) comm_of(*answer)->wait();
    }
  };
  for (std::uint32_t n = 0; n < work.hosts(); ++n) {
    s4u::Actor::create("ask", hosts[n], ask, n);
    const s4u::ActorPtr listener = s4u::Actor::create("listen", hosts[n], listen, n);
    listener->daemonize();
    // With a permanent receiver a message leaves at once, without a rendezvous.
    mailboxes[n]->set_receiver(listener);
  }
  engine.run();
  work.report();
}
