// Follows values through the files of an external system.
//
// Invariants:
// 1. While some file of a node has a value, writing or syncing it again gives no event, unless the
//    node has received it again. Stores copy their values all the time.
// 2. Whether a value has survived a power loss is decided by searching all files before it, and
//    again at the next start. No rule of the file system is repeated here.
// 3. A long value is written once its start is, but synced or found only with all of its bytes.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "model/facts.hpp"
#include "model/tree_map.hpp"
#include "sim/hosting/trace/open_match.hpp"
#include "sim/hosting/trace/value_finder.hpp"
#include "sim/kernel/file_change.hpp"

namespace rejoin::sim {

class FileTracer {
 public:
  // Both must outlive it.
  FileTracer(ValueFinder& finder, ValueLog& log) : finder_(finder), log_(log) {}

  // `now` has the time and the host.
  void on_change(const ValueEvent& now, const FileChange& change);
  void on_new_disk(Address host) { machines_.erase(host); }
  void on_received(Address host, RequestId write);

 private:
  struct Copies {
    TreeMap<std::uint64_t, bool> files{};  // whether the match in each is certain
    bool is_reported_written = false;
    bool is_reported_synced = false;
  };
  struct Listed {
    std::uint64_t file = 0;
    std::string path{};
    bool is_certain = false;
  };
  struct Machine {
    TreeMap<RequestId, Copies> copies{};
    TreeMap<std::pair<std::uint64_t, FileChange::Kind>, OpenMatch> open{};
    TreeMap<RequestId, Listed> before_power_loss{};
    MonotonicTime power_lost{};
    std::multimap<RequestId, Listed> at_start{};
  };

  void on_start(const ValueEvent& now);
  void on_bytes(ValueEvent event, const FileChange& change, Machine& machine);
  void on_removed(ValueEvent event, const FileChange& change, Machine& machine);

  ValueFinder& finder_;
  ValueLog& log_;
  TreeMap<Address, Machine> machines_;
};

}  // namespace rejoin::sim
