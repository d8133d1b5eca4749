// Pipes and FIFOs (pipe(7), fifo(7)).
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/servers/linux/descriptors/open_file.hpp"

namespace rejoin::sim::real {

class PipeEnd;

// The buffer that the ends share. As in Linux's fs/pipe.c, its capacity is a number of pages, and a
// partly filled page counts in full.
struct Pipe {
  struct Page {
    std::string bytes{};
    std::size_t consumed = 0;
    bool is_packet = false;  // written with O_DIRECT
  };

  std::deque<Page> pages{};
  std::size_t pages_max = 16;
  std::vector<PipeEnd*> ends{};
  int readers = 0;
  int writers = 0;
  std::uint64_t inode = 0;
  Nanoseconds created = 0;  // wall time

  [[nodiscard]] bool is_full() const { return pages.size() >= pages_max; }
  // The bytes that fit into unused pages.
  [[nodiscard]] std::size_t room() const { return (pages_max - pages.size()) * kPageSize; }
  // A copy of the first bytes.
  [[nodiscard]] std::string peek(std::size_t size_max) const;
  // Both wake the other side. `data` must fit into `room()`.
  void consume(std::size_t size);
  void append(std::string_view data, bool as_packets = false);
  void notify_readers(std::uint32_t events) const;
  void notify_writers(std::uint32_t events) const;
};

class PipeEnd final : public OpenFile {
 public:
  // `flags` are those of open(2).
  PipeEnd(Linux& os, std::shared_ptr<Pipe> pipe, int flags);
  ~PipeEnd() override;

  [[nodiscard]] Pipe& pipe() const { return *pipe_; }
  // Another end of the same pipe, for open(2) of /proc/PID/fd/N.
  [[nodiscard]] std::shared_ptr<OpenFile> open_again(int flags) const;
  // Whether the other end is open, or has been since this one was opened.
  [[nodiscard]] bool has_met_peer() const { return has_met_peer_; }
  // F_SETPIPE_SZ. Returns the new capacity or a negative errno.
  [[nodiscard]] long resize(unsigned size_bytes);

  // Empty if the call can go on, or else its outcome. `flags` may hold MSG_DONTWAIT.
  [[nodiscard]] std::optional<Outcome> await_data(GuestThread& thread, int flags);
  [[nodiscard]] std::optional<Outcome> await_room(GuestThread& thread, int flags);

  [[nodiscard]] std::size_t waiting_bytes() const override;
  [[nodiscard]] std::uint32_t readiness() override;
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;
  [[nodiscard]] std::string link_target() const override;
  [[nodiscard]] FileStatus status() const override;

 private:
  // Writes what fits. False: the guest's memory cannot be read.
  [[nodiscard]] bool fill(GuestThread& thread, const Buffers& from);

  const std::shared_ptr<Pipe> pipe_;
  bool has_met_peer_ = false;
};

// The status of a pipe without a name.
[[nodiscard]] FileStatus pipe_status(std::uint64_t inode, Nanoseconds created);

// The end that reads, and the end that writes.
[[nodiscard]] std::pair<std::shared_ptr<OpenFile>, std::shared_ptr<OpenFile>> make_pipe(Linux& os);

// open(2) of a FIFO. `named` belongs to its inode: the contents are gone when nobody has it open.
Outcome open_named_pipe(Linux& os, GuestThread& thread, std::weak_ptr<Pipe>& named, int flags);

}  // namespace rejoin::sim::real
