// Requests for packet captures and core files of unmodified programs. While one lives, it applies
// to the runs of this thread.
#pragma once

#include <functional>
#include <string>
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

}  // namespace rejoin::sim
