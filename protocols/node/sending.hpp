// Whether a message goes as a datagram or by stream: decided here, by its size, for all protocols.
//
// A datagram above the network's limit never arrives, however often it is sent again. So nobody
// else chooses a datagram: a protocol says what must arrive in order, which goes by stream whatever
// its size. Two messages between the same hosts may therefore overtake each other.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

#include "model/env.hpp"

namespace rejoin {

// Of a frame. Larger ones go by stream: a datagram that needs fragments is lost with any of them.
inline constexpr std::size_t kDatagramBytesMax = 1024;

// What `wanted` becomes for a frame of this size.
[[nodiscard]] constexpr Transport transport_for(std::uint64_t frame_bytes,
                                                Transport wanted = Transport::datagram) {
  return frame_bytes > kDatagramBytesMax ? Transport::stream : wanted;
}

// For processes without components. A component has SubEnv::send_message.
template <class M>
void send_by_size(Env& env, Address to, const M& message, Purpose purpose, std::uint64_t identity,
                  std::uint32_t attempt = 0) {
  Writer writer;
  const ByteView frame = encode_message(writer, message);
  env.send(to, transport_for(env.size_of(frame)), frame,
           {.kind = M::kind, .purpose = purpose, .identity = identity, .attempt = attempt});
}

}  // namespace rejoin
