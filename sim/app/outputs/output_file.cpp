#include "sim/app/outputs/output_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <utility>

#include "model/text/printable.hpp"

namespace rejoin::app {

OutputFile::OutputFile(std::string path, Mode mode)
    : path_(std::move(path)), has_old_content_(mode == Mode::replace_on_write && path_ != "-") {
  const int how = mode == Mode::truncate ? O_TRUNC : mode == Mode::append ? O_APPEND : 0;
  descriptor_ = path_ == "-" ? STDOUT_FILENO
                             : ::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | how, 0666);
  if (descriptor_ < 0) error_ = errno;
}

OutputFile::~OutputFile() {
  if (descriptor_ >= 0 && path_ != "-") ::close(descriptor_);
}

void OutputFile::write(std::string_view text) {
  if (error_ != 0) return;
  if (path_ == "-") std::fflush(stdout);
  // EINVAL: pipes and devices have no length.
  if (std::exchange(has_old_content_, false) && ::ftruncate(descriptor_, 0) != 0 &&
      errno != EINVAL) {
    error_ = errno;
  }
  const std::string safe = escape_controls(text);
  for (std::size_t at = 0; at < safe.size() && error_ == 0;) {
    const ::ssize_t written = ::write(descriptor_, safe.data() + at, safe.size() - at);
    if (written >= 0) at += static_cast<std::size_t>(written);
    if (written < 0 && errno != EINTR) error_ = errno;
  }
}

}  // namespace rejoin::app
