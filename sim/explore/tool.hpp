// Runs external programs (git, sbatch, kubectl, parallel) and captures their output.
//
// A tool has its own process group, so Ctrl-C reaches only rejoin, which then cancels its jobs in
// order. A tool receives SIGTERM when rejoin dies.
#pragma once

#include <functional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/os/descriptor.hpp"
#include "sim/os/subprocess.hpp"

namespace rejoin::sim {

class Tool {
 public:
  explicit Tool(const std::vector<std::string>& arguments);
  ~Tool();  // sends SIGTERM, then SIGKILL

  [[nodiscard]] bool is_running() { return !process_.wait_for({}); }
  // Waits up to two minutes. Returns its standard output, or a message with its standard error.
  // After three seconds, it waits only while `gives_up`, if given, returns false.
  [[nodiscard]] tl::expected<std::string, std::string> result(
      const std::function<bool()>& gives_up = {});
  [[nodiscard]] std::string standard_error() const { return errors_.tail(); }

 private:
  std::string name_;
  // A pipe would have to be drained, and the disk may be full.
  os::Descriptor output_ = os::Descriptor::in_memory();
  os::Descriptor errors_ = os::Descriptor::in_memory();
  os::Subprocess process_;
};

// The output of a program as one printable line.
[[nodiscard]] std::string joined_lines(std::string output);

}  // namespace rejoin::sim
