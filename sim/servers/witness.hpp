// What programs did on their nodes, for whoever wants to know it after a run: `rejoin init
// --program`.
//
// Not here: what they wrote and sent, which every TraceSink hears.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "model/ids.hpp"

namespace rejoin::sim {

// One life of a program, as its end found it.
struct ProgramLife {
  struct Port {
    std::uint16_t number = 0;
    bool is_local = false;     // of 127.0.0.1 alone: no other machine reaches it
    bool is_datagram = false;  // UDP
    friend auto operator<=>(const Port&, const Port&) = default;
  };
  struct Process {
    std::string program{};  // path
    std::size_t threads = 0;
  };
  // The target of a connection or a datagram.
  struct Destination {
    std::string address{};   // with its port, or a name that does not resolve
    std::uint16_t port = 0;  // 0 for a name
    NodeId node{};           // that has the address
    bool is_loopback = false;
    bool was_reached = false;  // at least once
  };
  NodeId node{};
  std::vector<Port> ports{};         // ascending
  std::vector<std::string> files{};  // that its node has written, in earlier lives, too
  std::vector<Destination> destinations{};
  std::vector<Process> processes{};  // in the order in which they began; those that ended, too
};

// While it lives, it hears of the programs that this thread simulates. One at a time.
class ProgramWitness {
 public:
  ProgramWitness();
  ~ProgramWitness();
  ProgramWitness(const ProgramWitness&) = delete;
  ProgramWitness& operator=(const ProgramWitness&) = delete;

  // In the order in which they ended.
  [[nodiscard]] const std::vector<ProgramLife>& lives() const { return lives_; }

  // Asks for the life only if there is a witness.
  static void tell(const std::function<ProgramLife()>& life);

 private:
  std::vector<ProgramLife> lives_;
};

}  // namespace rejoin::sim
