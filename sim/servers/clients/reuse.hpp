// Decides which requests to one port may share a connection without TLS or HTTP/2, from the
// behaviour of its server since that started.
//
// Reuse only saves time, so it must not change a result:
// 1. An idle connection may keep a server from serving anybody else. It therefore lasts only for
//    kBrief, unless the server has an event loop, and has served a second connection meanwhile.
// 2. Even then it lasts only for kLasting, so that a server which no longer accepts is noticed.
// 3. A write cannot be repeated, so it shares a connection only after a read has done so.
// 4. After one failure, every request gets a connection of its own.
#pragma once

#include <cstddef>
#include <cstdint>

#include "model/time.hpp"

namespace rejoin::sim::real {

enum class RequestUse : std::uint8_t {
  alone,       // It needs a connection of its own.
  write,       // It may have an effect.
  read,        // of a client, or a probe
  inspection,  // a read of a replica or of a list of owners, which come in bursts
};

struct Reuse {
  // Both count from the opening of a connection.
  static constexpr Duration kBrief = 5ms;
  static constexpr Duration kLasting = 1s;
  static constexpr std::size_t kLastingCountMax = 8;  // on one node
  // For the first request that follows another on its connection. The server may never read it.
  static constexpr Duration kTrial = 20ms;

  bool has_event_loop = false;
  bool is_concurrent = false;
  bool has_answered_twice = false;  // on one connection
  bool has_failed = false;

  [[nodiscard]] bool allows_lasting() const {
    return has_event_loop && is_concurrent && !has_failed;
  }
  [[nodiscard]] bool allows(RequestUse use) const {
    switch (use) {
      case RequestUse::alone:
        break;
      case RequestUse::write:
        return allows_lasting() && has_answered_twice;
      case RequestUse::read:
        return has_event_loop && !has_failed;
      case RequestUse::inspection:
        return !has_failed;
    }
    return false;
  }
};

}  // namespace rejoin::sim::real
