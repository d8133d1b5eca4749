// A descriptor that refers to a process (pidfd_open(2)).
#pragma once

#include <memory>
#include <string>

#include "sim/servers/linux/descriptors/anonymous_file.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

class ProcessFile final : public AnonymousFile {
 public:
  ProcessFile(Linux& os, GuestProcess& process) : AnonymousFile(os, "[pidfd]"), id_(process.id) {
    process.process_files.push_back(this);
  }
  ProcessFile(const ProcessFile&) = delete;
  ProcessFile& operator=(const ProcessFile&) = delete;
  ~ProcessFile() override {
    if (GuestProcess* const target = process()) std::erase(target->process_files, this);
  }

  [[nodiscard]] int id() const { return id_; }
  // Null once it has been reaped. Process ids are not reused.
  [[nodiscard]] GuestProcess* process() const { return os_.find_process(id_); }

  [[nodiscard]] std::uint32_t readiness() override {
    return process() == nullptr || process()->status ? EPOLLIN | EPOLLRDNORM : 0U;
  }

 private:
  const int id_;
};

}  // namespace rejoin::sim::real
