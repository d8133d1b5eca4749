// The actions of a sync handler, as json_actions.cpp decodes them. Their manual is
// sim/manual/reference/sync-handler.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/bytes.hpp"
#include "model/record.hpp"

namespace rejoin::sim {

// A returned text is a clause that says why the action is invalid. It is empty for a valid one.
class StrategyHost {
 public:
  struct Letter {
    std::string kind;
    std::string body;       // JSON
    std::vector<Key> keys;  // whose records go with it
  };
  struct Remainder {
    std::vector<Key> pull;
    std::vector<Key> push;
  };

  virtual ~StrategyHost() = default;

  virtual std::string ask(std::uint64_t ticket, const Letter& letter) = 0;
  virtual std::string reply(const Letter& letter) = 0;
  // Null stands for all records of the event.
  virtual std::string merge(const std::vector<Key>* keys) = 0;
  virtual std::string done(std::uint64_t ticket, Remainder remainder) = 0;
  virtual std::string give_up(std::uint64_t ticket) = 0;
  virtual std::string scan(PartitionId partition, const Key& after, std::uint64_t limit) = 0;
  virtual std::string get(const std::vector<Key>& keys) = 0;
  virtual std::string compare(PartitionId partition, NodeId peer) = 0;
  virtual void send(NodeId to, const Letter& letter) = 0;

  // As in Machine.
  virtual void arm(std::uint64_t timer, Duration after) = 0;
  virtual void disarm(std::uint64_t timer) = 0;
  virtual void append(std::string_view file, ByteView data) = 0;
  virtual void sync(std::string_view file, std::uint64_t token) = 0;
  virtual void read(std::string_view file, std::uint64_t token) = 0;
  virtual void replace(std::string_view file, ByteView data, std::uint64_t token) = 0;
  virtual void log(std::string_view text) = 0;
  virtual void halt(std::string_view reason) = 0;
};

}  // namespace rejoin::sim
