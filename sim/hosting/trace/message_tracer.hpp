// Finds values in the messages of an external system, and follows them through its TCP streams.
//
// Invariants:
// 1. The bytes of a TCP connection are searched once, in order, however they were cut into segments
//    and however often those were sent.
// 2. A value is received when its last byte and all earlier ones have reached a running node that
//    has not lost or reset the connection.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/hosting/attach/own_replica.hpp"
#include "sim/hosting/trace/open_match.hpp"
#include "sim/hosting/trace/value_finder.hpp"

namespace rejoin::sim {

class MessageTracer {
 public:
  // Both must outlive it.
  MessageTracer(ValueFinder& finder, ValueLog& log) : finder_(finder), log_(log) {}

  [[nodiscard]] MessageValues on_send(const MessageEvent& now, const OpenedMessage& message);
  void on_arrival(const MessageEvent& now, const OpenedMessage& message);
  // The host's process has ended, and with it its connections.
  void on_stop(Address host);

 private:
  // A value that was sent on a connection, and has not arrived.
  struct Pending {
    std::size_t sent = 0;  // its event
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };

  // One direction of a connection. Positions are sequence numbers.
  struct Stream {
    std::uint64_t first = 0;
    std::uint64_t next = 0;     // All bytes before it have been searched.
    std::uint64_t decided = 0;  // So have all matches that begin before it.
    std::string tail{};         // of those bytes
    OpenMatch open{};
    std::vector<Pending> pending{};
    std::uint64_t arrived = 0;                         // All bytes before it have.
    TreeMap<std::uint64_t, std::uint64_t> overtook{};  // later ranges that have arrived
    std::string request{};                             // the name of the last one that it carried
    bool is_forgotten = false;                         // by its receiver
  };
  // The request to which some bytes belong, or which they answer.
  struct Request {
    std::string name{};
    bool is_reply = false;
  };
  using StreamKey = std::tuple<Address, Address, std::uint16_t, std::uint16_t>;

  [[nodiscard]] std::vector<std::size_t> send_segment(const MessageEvent& now,
                                                      const OpenedMessage& message);
  void search_stream(Stream& stream, std::string_view data, const Request& request,
                     const MessageEvent& now, ValueFinder::Ending ending);

  ValueFinder& finder_;
  ValueLog& log_;
  TreeMap<StreamKey, Stream> streams_;
};

}  // namespace rejoin::sim
