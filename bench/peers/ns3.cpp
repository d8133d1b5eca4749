// The work in ns-3: packets between SimpleNetDevices, with no IP stack. With `bare` as the third
// argument, a message is only a scheduled call: no packet, device or channel.
#include <ns3/node.h>
#include <ns3/packet.h>
#include <ns3/simple-channel.h>
#include <ns3/simple-net-device.h>
#include <ns3/simulator.h>

#include <string_view>
#include <vector>

#include "bench/peers/work.hpp"

namespace {

using namespace ns3;

// SimpleChannel copies each packet to every device. This one delivers to the addressee alone.
class Switch final : public SimpleChannel {
 public:
  void Send(Ptr<Packet> packet, std::uint16_t protocol, Mac48Address to, Mac48Address from,
            Ptr<SimpleNetDevice>) override {
    // Mac48Address::Allocate counts from 1, big-endian.
    std::uint8_t mac[6];
    to.CopyTo(mac);
    const std::uint32_t host = (mac[3] << 16 | mac[4] << 8 | mac[5]) - 1;
    Simulator::ScheduleWithContext(host, latency_, &SimpleNetDevice::Receive,
                                   StaticCast<SimpleNetDevice>(GetDevice(host)), packet, protocol,
                                   to, from);
  }

 private:
  const Time latency_ = MilliSeconds(peers::kLatencyMs);
};

class Hosts {
 public:
  Hosts(peers::Work& work, bool bare) : work_(work), bare_(bare) {
    const auto channel = CreateObject<Switch>();
    for (std::uint32_t n = 0; n < work.hosts(); ++n) {
      const auto device = devices_.emplace_back(CreateObject<SimpleNetDevice>());
      device->SetAddress(Mac48Address::Allocate());
      device->SetChannel(channel);
      CreateObject<Node>()->AddDevice(device);
      device->SetReceiveCallback(MakeCallback(&Hosts::on_packet, this));
      Simulator::ScheduleWithContext(n, MilliSeconds(peers::first_timer_ms(n)), &Hosts::on_timer,
                                     this, 0);
    }
  }

 private:
  void on_timer(std::uint32_t round) {
    send(work_.on_timer(Simulator::GetContext(), round));
    if (round + 1 < work_.rounds()) Simulator::Schedule(period_, &Hosts::on_timer, this, round + 1);
  }
  bool on_packet(Ptr<NetDevice>, Ptr<const Packet> packet, std::uint16_t, const Address&) {
    peers::Message message{};
    packet->CopyData(reinterpret_cast<std::uint8_t*>(&message), sizeof message);
    on_message(message);
    return true;
  }
  void on_message(peers::Message message) {
    if (const auto answer = work_.on_message(Simulator::GetContext(), message)) send(*answer);
  }
  void send(const peers::Message& message) {
    if (bare_) {
      Simulator::ScheduleWithContext(message.to, latency_, &Hosts::on_message, this, message);
      return;
    }
    const auto* bytes = reinterpret_cast<const std::uint8_t*>(&message);
    devices_[message.from]->Send(Create<Packet>(bytes, sizeof message),
                                 devices_[message.to]->GetAddress(), 0);
  }

  peers::Work& work_;
  const bool bare_;
  const Time latency_ = MilliSeconds(peers::kLatencyMs);
  const Time period_ = MilliSeconds(peers::kPeriodMs);
  std::vector<Ptr<SimpleNetDevice>> devices_;
};

}  // namespace

int main(int argc, char** argv) {
  peers::Work work(argc, argv);
  // Faster on this work than the default map and the heap.
  Simulator::SetScheduler(ObjectFactory("ns3::PriorityQueueScheduler"));
  Hosts hosts(work, argc > 3 && std::string_view(argv[3]) == "bare");
  Simulator::Run();
  work.report();
  Simulator::Destroy();
}
