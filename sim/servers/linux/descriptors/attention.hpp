// How a program waits for a file. Clients tell from it whether they may reuse a connection.
#pragma once

#include <cstdint>

namespace rejoin::sim::real {

enum class Attention : std::uint8_t {
  none,
  thread,      // A thread is blocked on it, as in read(2) or poll(2).
  event_loop,  // An epoll instance would report the input.
};

}  // namespace rejoin::sim::real
