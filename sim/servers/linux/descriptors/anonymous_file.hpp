// A file that has no inode in any file system, such as an eventfd or an epoll instance.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/servers/linux/descriptors/open_file.hpp"

namespace rejoin::sim::real {

class AnonymousFile : public OpenFile {
 public:
  // `kind` is a literal, such as "[eventfd]".
  AnonymousFile(Linux& os, std::string_view kind);

  long seek(std::int64_t /*offset*/, int /*whence*/) override { return 0; }
  [[nodiscard]] std::string link_target() const override {
    return "anon_inode:" + std::string(kind_);
  }
  [[nodiscard]] FileStatus status() const override {
    constexpr std::uint64_t kAnonymousDevice = 14;
    return {.mode = 0600, .id = inode_, .device = kAnonymousDevice};
  }

 private:
  const std::string_view kind_;
  const std::uint64_t inode_;
};

// eventfd(2).
class EventCounter final : public AnonymousFile {
 public:
  EventCounter(Linux& os, std::uint64_t count, bool is_semaphore)
      : AnonymousFile(os, "[eventfd]"), count_(count), is_semaphore_(is_semaphore) {}

  // For the kernel's own events, such as finished asynchronous I/O. It never waits.
  void signal();

  [[nodiscard]] std::uint32_t readiness() override;
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;
  [[nodiscard]] std::string details() const override;

 private:
  std::uint64_t count_;
  const bool is_semaphore_;
};

}  // namespace rejoin::sim::real
