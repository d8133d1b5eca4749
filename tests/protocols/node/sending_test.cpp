#include "protocols/node/sending.hpp"

#include <doctest/doctest.h>

#include "model/fields.hpp"
#include "tests/support/fake_env.hpp"

namespace rejoin::sending_test {
namespace {

struct Parcel {
  static constexpr MessageKind kind{Channel::node, 9};
  Bytes content;
  REJOIN_FIELDS(content)
};

constexpr Address kPeer{2};

}  // namespace

TEST_CASE("no component sends a datagram that does not fit, even if it asks for one") {
  test::FakeEnv machine(Address(1));
  SubEnv env(machine, Channel::node, "node");
  const auto transport_of = [&](std::size_t bytes) {
    machine.sent.clear();
    env.send(kPeer, Transport::datagram, Bytes(bytes), Tag{.kind = Parcel::kind});
    return machine.sent.at(0).transport;
  };
  CHECK(transport_of(kDatagramBytesMax) == Transport::datagram);
  CHECK(transport_of(kDatagramBytesMax + 1) == Transport::stream);
}

TEST_CASE("a message goes by the transport that fits it, and by stream if it must keep its place") {
  test::FakeEnv machine(Address(1));
  SubEnv env(machine, Channel::node, "node");
  const Parcel small{.content = Bytes(10)};
  const Parcel large{.content = Bytes(kDatagramBytesMax)};
  env.send_message(kPeer, small, Purpose::membership, 1);
  env.send_message(kPeer, large, Purpose::membership, 2);
  env.send_message(kPeer, Transport::stream, small, Purpose::membership, 3);
  send_by_size(machine, kPeer, small, Purpose::membership, 4);
  send_by_size(machine, kPeer, large, Purpose::membership, 5);
  std::vector<Transport> transports;
  for (const auto& sent : machine.sent) transports.push_back(sent.transport);
  CHECK(transports == std::vector<Transport>{Transport::datagram, Transport::stream,
                                             Transport::stream, Transport::datagram,
                                             Transport::stream});
}

}  // namespace rejoin::sending_test
