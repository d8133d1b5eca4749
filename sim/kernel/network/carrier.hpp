// A message on its way, and what the network asks of whoever holds the queue of events.
#pragma once

#include <cstdint>

#include "model/env.hpp"
#include "model/ids.hpp"
#include "model/random.hpp"
#include "model/time.hpp"
#include "sim/kernel/effect_counts.hpp"
#include "sim/kernel/kernel.hpp"
#include "sim/kernel/retiming.hpp"

namespace rejoin::sim {

// One transmission of a message, as draws and queues see it.
struct Sending {
  Address from{};
  Address to{};
  Transport transport{};
  Purpose purpose{};
  std::uint64_t what = 0;     // the message, and which transmission of it by its stream
  std::uint64_t attempt = 0;  // the tag's
  std::uint64_t bytes = 0;
};
// `round`: how often its stream has sent it before.
[[nodiscard]] inline Sending sending_of(Address from, Address to, Transport transport,
                                        const Tag& tag, std::uint64_t bytes,
                                        std::uint32_t round = 0) {
  constexpr std::uint64_t kRoundSalt = 0x5e9d;
  const std::uint64_t what = mix(tag.kind.value, tag.identity);
  return {.from = from,
          .to = to,
          .transport = transport,
          .purpose = tag.purpose,
          .what = round == 0 ? what : mix(what, mix(kRoundSalt, round)),
          .attempt = tag.attempt,
          .bytes = bytes};
}

// The further round trips of a MessageWeight.
struct Trips {
  std::uint64_t percent = 0;
  Duration delay{};
};

// Of Parcel::stream and Parcel::number. It is 0 for a datagram without a number.
[[nodiscard]] constexpr std::uint64_t message_id(std::uint32_t stream, std::uint32_t number) {
  return std::uint64_t{stream} << 32U | number;
}

struct Parcel {
  Address from{};
  Address to{};
  Tag tag{};
  Bytes frame{};
  std::uint32_t stream = 0;  // 1 + its slot in Streams; 0: a datagram
  std::uint32_t number = 0;  // on its stream, counted from 1; of a datagram, 0 unless it waits
  std::uint32_t round = 0;   // how often it was sent before
  std::uint64_t omitted_bytes = 0;  // by the sized values in the frame
  Trips trips{};

  [[nodiscard]] std::uint64_t size() const { return frame.size() + omitted_bytes; }
};

// Where a message without any trouble is to be carried to, without a parcel.
struct Direct {
  MonotonicTime arrival{};
  std::uint32_t stream = 0;  // as in Parcel
  std::uint32_t number = 0;
};

class Carrier {
 public:
  [[nodiscard]] virtual MonotonicTime time() const = 0;
  [[nodiscard]] virtual EffectId next_effect() = 0;
  [[nodiscard]] virtual EffectCounts& counts() = 0;
  // At `at`, the network is asked whether the parcel arrives (Network::arrive).
  virtual void carry(MonotonicTime at, Parcel&& parcel) = 0;
  // Moves parcels that are being carried. Their subjects are their message ids, other than 0.
  virtual void retime(const Retimer& retimer) = 0;
  // At `at`, Network::wake is called, if by then it still awaits that ticket.
  virtual void wake(MonotonicTime at, std::uint64_t link, std::uint64_t ticket) = 0;
  // It will not arrive.
  virtual void lose(const Parcel& parcel, DropReason reason) = 0;
  virtual void note(const Parcel& parcel, Mishap mishap) = 0;

 protected:
  ~Carrier() = default;
};

}  // namespace rejoin::sim
