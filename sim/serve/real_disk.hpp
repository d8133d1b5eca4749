// The files of model/env.hpp in a real directory. Slow calls run on other threads.
//
// Invariants:
// 1. Operations on one file take effect and complete in order. An append overtakes only syncs.
// 2. Before a sync, replace or removal completes, the directory entry is durable too.
// 3. After a failed write, every sync of that file fails.
// 4. A read returns only durable bytes, although a killed process leaves others in the page cache.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <string>
#include <thread>
#include <vector>

#include "model/env.hpp"
#include "model/tree_map.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/serve/loop.hpp"

namespace rejoin::serve {

// A name of Env as a name in a directory.
[[nodiscard]] std::string escaped_file_name(std::string_view name);
// Atomic, and durable unless `syncs` is false. After a failure, errno has the reason.
[[nodiscard]] bool replace_file(const std::string& path, ByteView content, bool syncs = true);
[[nodiscard]] bool sync_directory_of(const std::string& path);

class RealDisk {
 public:
  enum class Kind : std::uint8_t { append, sync, read, replace, remove };

  // Without `syncs`, a power loss can take acknowledged data.
  RealDisk(Loop& loop, std::string directory, bool syncs, std::function<void(const IoDone&)> done);
  // Finishes all operations without reporting them, and syncs every file.
  ~RealDisk();
  RealDisk(const RealDisk&) = delete;
  RealDisk& operator=(const RealDisk&) = delete;

  void submit(Kind kind, std::string_view name, ByteView data, IoToken token);
  // The errno of the latest operation that failed, or 0.
  [[nodiscard]] int error() const { return error_; }

 private:
  struct Job {
    Kind kind{};
    IoDone io;
  };
  // While `running` is set, a worker owns that job, and also `writer` unless the job is a sync.
  struct File {
    std::string path;
    os::Descriptor writer;
    bool has_failed = false;
    bool is_entry_durable = false;
    std::deque<Job> jobs;
    Job* running = nullptr;
  };

  void append(File& file, ByteView data);
  void start_next(File& file);
  void on_finished();
  [[nodiscard]] IoStatus perform(File& file, Job& job);

  std::string directory_;
  bool syncs_;
  std::atomic<int> error_ = 0;
  std::function<void(const IoDone&)> done_;
  TreeMap<std::string, File> files_;
  // The pipes carry pointers to files. Posting closures would move memory between threads, which
  // the program's allocator never moves back.
  std::pair<os::Descriptor, os::Descriptor> work_ = os::Descriptor::pipe();
  std::pair<os::Descriptor, os::Descriptor> finished_ = os::Descriptor::pipe();
  std::vector<std::thread> workers_;
};

}  // namespace rejoin::serve
