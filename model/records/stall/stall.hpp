// The evidence about an external system that stopped answering: the fate of its requests, the data
// between its nodes, its failed system calls, the waits of its threads, and its log.
// sim/hosting/inspect/stall_watch.hpp collects it, and sim/run/causes/stall turns it into a cause.
//
// Invariants:
// 1. All times are those of the run, and not of a node's clock.
// 2. Secrets are masked in every text.
// 3. The machine of a client with a driver counts as a node (client_machine in model/system.hpp).
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// The kinds of statement about a stall. model/text/stall_phrases.cpp has their sentences.
enum class how::Stall : std::uint8_t {
  // Requests failed.
  refused_all,
  refused_one,
  answered_none,
  unanswered_one,
  served_none,
  unserved_one,
  last_reply,
  obstacle,
  never_served,
  share,
  // A node did not come up, or ended.
  not_ready,
  not_listening,
  listens_elsewhere,
  not_left,
  ended,
  error,
  last_words,
  crash_loop,
  // A machine reached a limit, or a system call failed.
  disk_full,
  out_of_descriptors,
  out_of_memory,
  busy_loop,
  call_failed,
  // Threads and connections wait.
  threads,
  deadlock,
  no_exchange,
  nothing_received,
  connections_refused,
  more_pairs,
  // The log, and the faults.
  unusual_lines,
  lines,
  meanwhile,
  after_restart,
  in_force,
  after_fault,
  more_faults,
};

// The instants at which something happened. Beyond kSpansMax, it merges those that are close, and
// then answers as if the thing had happened all the time in between.
class Occurrences {
 public:
  static constexpr std::size_t kSpansMax = 8192;

  // Times must not decrease.
  void add(MonotonicTime at);

  // Both include `at` itself.
  [[nodiscard]] std::optional<MonotonicTime> last_until(MonotonicTime at) const;
  [[nodiscard]] std::optional<MonotonicTime> first_from(MonotonicTime at) const;
  [[nodiscard]] bool any_within(MonotonicTime from, MonotonicTime until) const {
    return first_from(from).value_or(kForever) <= std::min(until, kForever - Duration(1));
  }
  // Returns the longest pause among the last `count` before that time, if there were so many.
  [[nodiscard]] std::optional<Duration> longest_pause(MonotonicTime until, std::size_t count) const;

 private:
  struct Span {
    MonotonicTime first{};
    MonotonicTime last{};
  };
  std::vector<Span> spans_;
  Duration resolution_{};
};

// The state of one thread at one moment.
struct ThreadWait {
  enum class For : std::uint8_t {
    nothing,  // It runs, spins or polls.
    signal_to_continue,
    mutex,
    futex,
    file_lock,
    connect,
    receive,
    send,
    accept,
    input,   // from a pipe or another file that is no connection
    output,  // likewise
    events,  // of several descriptors
    disk,
    sleep,
    child,
    other,
  };

  int id = 0;
  std::string name{};  // `thread 7 (worker)`, or `process 2 (python3)` if it has no other thread
  For what{};
  std::string call{};    // the system call
  std::string object{};  // `node-2:9000`, `/data/lock`; may be empty
  NodeId peer{};         // at the other end of the connection
  int holder = 0;        // the thread that holds the lock, or the child's first one; 0: unknown
  MonotonicTime since{};
  bool has_timeout = false;
  std::uint64_t address = 0;  // of a futex
  bool is_as_idle = false;    // It waited in the same way while its node was healthy and idle.
  // It has read from an accepted connection then, and nothing has been written there since.
  std::optional<MonotonicTime> took_request{};
  NodeId requester{};  // none for a client
};

// The state of a machine of real programs at one moment.
struct MachinePicture {
  MonotonicTime at{};
  MonotonicTime started{};  // when its server was last started
  bool is_ready = true;
  std::uint16_t unopened_port = 0;       // It is awaited, and has not been open since the start.
  std::vector<std::string> listeners{};  // `127.0.0.1:8080`
  std::string probe{};                   // why `ready` last failed; empty if it has not
  bool is_probe_answered = false;        // `probe` is the server's reply.
  std::uint64_t unaccepted = 0;          // connections in the queues of its listeners
  std::vector<ThreadWait> threads{};
};

struct Stall {
  enum class Use : std::uint8_t { read, write, direct_read };
  static constexpr std::size_t kUses = 3;

  // One try of an operation, or a read by the run itself, that reached a node and failed there.
  struct Failed {
    enum class How : std::uint8_t {
      refused,     // The server replied that it has not carried it out.
      error,       // The server replied, but that leaves the outcome unknown.
      no_server,   // There was no connection, or it broke, or the node was not ready.
      unanswered,  // until the client gave up, or the run ended
    };
    RequestId id{};
    Use use{};
    Key key{};
    MonotonicTime arrived{};
    MonotonicTime ended{};
    How how{};
    std::string says{};  // the status and the beginning of the body; may be empty
  };

  // A system call that failed in a way that programs rarely expect.
  struct CallError {
    enum class Kind : std::uint8_t { disk_full, descriptors, other };
    Kind kind{};
    std::string call{};
    std::string error{};   // `ENOSPC`
    std::string object{};  // `/data/log`; may be empty
    std::uint64_t limit = 0;
    Occurrences times{};
  };

  // The traffic in one direction. Packets without a program's bytes do not count as data.
  struct Flow {
    Occurrences tried{};                            // Data or a request for a connection was sent.
    Occurrences received{};                         // Data arrived.
    TreeMap<std::uint16_t, Occurrences> refused{};  // connections, by their port
  };

  struct Node {
    std::array<Occurrences, kUses> served{};
    Occurrences other_answers{};   // redirects, and answers that came too late
    std::vector<Failed> failed{};  // in the order of their arrival
    std::vector<CallError> errors{};
    std::vector<MachinePicture> pictures{};  // in the order of time
    std::vector<MonotonicTime> restarts{};   // of a process, by its `restart` policy
  };

  struct Failure {
    NodeId node{};
    MonotonicTime at{};
    std::string code{};
    std::string ending{};  // `exit status 1`; empty unless a process has ended
    std::string error{};   // of its runtime, such as the message of a panic
    std::string frame{};   // the innermost one, if its function is known
  };

  TreeMap<NodeId, Node> nodes{};
  TreeMap<std::pair<NodeId, NodeId>, Flow> flows{};                   // by sender and receiver
  std::vector<Failure> failures{};                                    // of programs
  std::vector<LogLine> log{};                                         // the programs' own lines
  TreeMap<std::pair<NodeId, std::string>, MonotonicTime> warnings{};  // the first of each code
  // The record of a long run has gaps, between these times.
  std::optional<std::pair<MonotonicTime, MonotonicTime>> log_gap{};
  std::optional<std::pair<MonotonicTime, MonotonicTime>> request_gap{};
};

}  // namespace rejoin
