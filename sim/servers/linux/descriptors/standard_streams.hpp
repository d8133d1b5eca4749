// The pipes between a program and the simulator: its standard input, output and error.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/servers/linux/descriptors/open_file.hpp"

namespace rejoin::sim::real {

// Looks like one end of a pipe that never fills up.
class StandardStream : public OpenFile {
 public:
  StandardStream(Linux& os, int access_mode);

  [[nodiscard]] std::string link_target() const override;
  [[nodiscard]] FileStatus status() const override;

 private:
  const std::uint64_t inode_;
  const Nanoseconds created_;
};

// Input that the simulator writes.
class Feed final : public StandardStream {
 public:
  explicit Feed(Linux& os) : StandardStream(os, O_RDONLY) {}
  // It has these bytes, and then ends.
  Feed(Linux& os, std::string all)
      : StandardStream(os, O_RDONLY), bytes_(std::move(all)), has_end_(true) {}
  void push(std::string_view data);

  [[nodiscard]] std::uint32_t readiness() override {
    return bytes_.empty() && !has_end_ ? 0U : kReadable;
  }
  [[nodiscard]] std::size_t waiting_bytes() const override { return bytes_.size(); }
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;

 private:
  std::string bytes_;
  const bool has_end_ = false;
};

// Output, split into lines. They go to the reader if there is one, or else to the trace.
class Lines final : public StandardStream {
 public:
  using Reader = std::function<void(std::string_view line)>;
  explicit Lines(Linux& os, Reader reader = {})
      : StandardStream(os, O_WRONLY), reader_(std::move(reader)) {}

  // The reader, too, gets a last line that has no newline.
  void report_last_line() { reports_last_line_ = true; }

  void leave(const GuestProcess& process) override;
  [[nodiscard]] std::uint32_t readiness() override { return kWritable; }
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;

 private:
  void end_line();

  const Reader reader_;
  bool reports_last_line_ = !reader_;
  std::string line_;
};

}  // namespace rejoin::sim::real
