// Requests for packet captures, core files and replies of unmodified programs. While one lives, it
// applies to the runs of this thread.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>
#include "model/ids.hpp"
#include "model/time.hpp"

namespace rejoin::sim {

template <class Request>
class Capture : public Request {
 public:
  explicit Capture(Request request) : Request(std::move(request)) { current_ = this; }
  ~Capture() { current_ = nullptr; }
  Capture(const Capture&) = delete;
  Capture& operator=(const Capture&) = delete;

  // Null if there is no such request.
  [[nodiscard]] static Request* current() { return current_; }
  // Returns the request that has applied so far.
  static Request* replace(Request* request) { return std::exchange(current_, request); }

 private:
  static inline constinit thread_local Request* current_ = nullptr;
};

struct PacketRequest {
  std::function<MonotonicTime()> now;  // the true time, whatever a node's clock shows
  std::string file{};                  // in the pcap format
};

// Writing a core file disturbs the program, so this is for a run whose result is not used.
struct CoreRequest {
  struct File {
    std::string path;
    std::string program;  // on the host, unless the node wrote it
  };

  NodeId node;
  bool is_at_crash = false;  // otherwise at the end of the run
  std::string prefix{};      // of the paths, before .NAME.PID
  std::vector<File> files{};
  std::string error{};
};

// The replies to all requests of a run as they arrived, from which `init` derives rules.
struct ReplyLog {
  struct Entry {
    NodeId node;
    std::string name;  // `read`, `write.before`, `functions.cas`
    std::string key{};
    std::string value{};
    // `404`, a gRPC status such as `NOT_FOUND`, `OK` or the code of a Redis error, or an exit
    // status. Empty: there was no valid reply.
    std::string status{};
    std::vector<std::pair<std::string, std::string>> headers{};  // with names in lower case
    std::string body{};         // JSON for gRPC, and the standard output of a command
    std::string errors{};       // the standard error of a command
    std::string failure{};      // why there was no valid reply
    std::string first_bytes{};  // up to 64 that the server sent, before any decryption
  };
  std::vector<Entry> entries{};
};

}  // namespace rejoin::sim
