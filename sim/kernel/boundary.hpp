// Boundaries: the moments at which a process meets its network or its disk, and tripwires, which
// crash a host or hold a message at one of them (host_tripwires.cpp).
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "model/bytes.hpp"
#include "model/ids.hpp"
#include "model/message.hpp"
#include "model/time.hpp"

namespace rejoin::sim {

// A replace of a file counts as a sync.
enum class Boundary : std::uint8_t {
  before_receive,
  after_receive,  // the handler has returned
  before_send,
  after_send,
  before_sync,
  during_sync,  // just requested
  after_sync,   // durable, and the process has not been told
  arrival,      // a message of another host reaches the machine: where it can be held
};
// Of those at which a host can crash, by value.
inline constexpr std::array<std::string_view, 7> kBoundaryNames = {
    "before-receive", "after-receive", "before-send", "after-send",
    "before-sync",    "during-sync",   "after-sync"};
[[nodiscard]] constexpr bool is_of_disk(Boundary boundary) {
  return boundary >= Boundary::before_sync && boundary <= Boundary::after_sync;
}

inline constexpr std::string_view kAnyMessage = "any";

// Strikes once, at the `nth` such boundary later than the instant in which it was set: the order of
// events within that instant must not change the count. At an arrival it holds the message, at any
// other boundary it crashes the host.
struct Tripwire {
  Boundary boundary{};
  std::string message{kAnyMessage};  // only messages of this name count
  std::uint64_t nth = 1;
  Duration lasts{};             // until the restart; of a hold, at most
  std::uint64_t overtaken = 0;  // a hold ends when so many later messages have gone first
  bool process_only = false;    // a crash leaves the machine on
};

// A host passes a boundary.
struct Crossing {
  Boundary boundary{};
  Address peer{};  // the message, unless the boundary is of the disk
  MessageKind kind{};
  Purpose purpose{};
  ByteView frame{};
  NodeId node{};              // none for a client or a twin
  std::uint64_t outputs = 0;  // rises with all that the host does to its network or disk
  bool struck = false;        // a tripwire did

  // As traces name the message; empty at a boundary of the disk.
  [[nodiscard]] std::string message() const;
};

}  // namespace rejoin::sim
