// The interface between a host and an operating system that runs on it.
//
// Invariants:
// 1. A resident lives as long as its machine has power. When its programs are killed, its Process
//    gets on_killed(), keeps receiving timers, disk completions and the packets of other programs,
//    and gets start() again at the restart.
// 2. A resident has its own page cache. The disk holds only what is durable, as one image per file.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "model/env.hpp"
#include "model/facts.hpp"
#include "model/system.hpp"
#include "sim/kernel/file_change.hpp"

namespace rejoin::sim {

class Disk;
class Operable;
struct ResourceCounts;  // model/resource_counts.hpp

// What the device did with the data of a flush. The flush's status says what it reported.
enum class Flushed : std::uint8_t { written, dropped, only_cached, misdirected };

class Resident {
 public:
  // Called when the device finishes, even if the host is paused. on_io follows.
  virtual void on_flushed(std::uint64_t token, IoStatus status, Flushed result) = 0;
  // The wall clock has jumped. This is no event of the host, so the resident may only set timers.
  virtual void on_wall_step() = 0;
  // The last call. It stores what had reached the disk: everything, if the shutdown `is_clean`.
  virtual void on_power_off(bool is_clean) = 0;
  // Resets its ends of the TCP connections to that node, and returns their number.
  virtual std::uint64_t reset_connections(NodeId peer) = 0;
  // Null if an operator can do nothing there.
  [[nodiscard]] virtual Operable* operable() { return nullptr; }
  // Whether it would refuse requests because its server is not ready yet.
  [[nodiscard]] virtual bool is_starting() const { return false; }
  // Whether it has a condition for readiness that is not met, or an operator keeps one of its
  // processes from working.
  [[nodiscard]] virtual bool is_out_of_service() const { return is_starting(); }
  // How long a crash may wait for a system call. 0 while another crash waits.
  [[nodiscard]] virtual Duration crash_window() const { return {}; }
  // Calls `crash` right after a system call that `key` selects, unless it is disarmed first.
  virtual void arm_crash(std::uint64_t /*key*/, const std::function<void()>& /*crash*/) {}
  // False if that crash no longer waits.
  virtual bool disarm_crash(std::uint64_t /*key*/) { return false; }
  // Passes the contents of all files to Hardware::show, as changes of that kind.
  virtual void list_files(FileChange::Kind /*kind*/) {}
  // Adds the descriptors and threads of its programs, which notice nothing of it.
  virtual void count_resources(ResourceCounts& /*counts*/) const {}
  // The run is over, and its verdict is about to be decided.
  virtual void on_run_end() {}

 protected:
  ~Resident() = default;
};

class Hardware {
 public:
  // The resident is part of the host's current Process.
  virtual void set_resident(Resident& resident) = 0;
  // Replaces the action that runs at the end of the simulation, if the machine has no power then.
  virtual void set_last_action(std::function<void()> action) = 0;

  [[nodiscard]] virtual MonotonicTime now() const = 0;
  [[nodiscard]] virtual std::uint64_t random(std::string_view label, std::uint64_t what,
                                             std::uint64_t attempt) = 0;
  [[nodiscard]] virtual Disk& disk() = 0;
  virtual void read(std::string_view file, IoToken token) = 0;
  // Takes the time, and meets the faults, of a sync of so many bytes. It moves no data.
  virtual void flush(std::string_view file, std::uint64_t bytes, IoToken token) = 0;
  // Changes the durable image of a file at once.
  virtual void store(std::string_view file, std::uint64_t offset, ByteView data) = 0;

  // Whether a trace looks for values in the files. Only then need their changes be shown.
  [[nodiscard]] virtual bool is_traced() const { return false; }
  virtual void show(const FileChange& /*change*/) {}

 protected:
  ~Hardware() = default;
};

}  // namespace rejoin::sim
