#include "sim/servers/linux/descriptors/standard_streams.hpp"

#include <algorithm>

#include "sim/servers/linux/descriptors/pipes.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

StandardStream::StandardStream(Linux& os, int access_mode)
    : OpenFile(os), inode_(os.next_anonymous_inode()), created_(os.wall_now()) {
  set_flags(access_mode);
}

std::string StandardStream::link_target() const {
  return "pipe:[" + std::to_string(inode_) + "]";
}

FileStatus StandardStream::status() const {
  return pipe_status(inode_, created_);
}

void Feed::push(std::string_view data) {
  bytes_ += data;
  notify(kReadable);
}

Outcome Feed::read(GuestThread& thread, const Buffers& to, int flags) {
  const std::size_t size = std::min(size_of(to), bytes_.size());
  if (size == 0) return size_of(to) == 0 || has_end_ ? Outcome(0) : wait_for(thread, flags);
  if (!copy_out(thread, to, std::string_view(bytes_).substr(0, size))) return -EFAULT;
  bytes_.erase(0, size);
  return static_cast<long>(size);
}

void Lines::end_line() {
  const std::string line = std::exchange(line_, {});
  if (reader_) return reader_(line);
  os_.listener().on_line(line);
}

// A last line without a newline is reported when the program that the node started closes the file.
void Lines::leave(const GuestProcess& process) {
  if (process.parent_id != kInitProcess || os_.is_being_destroyed()) return;
  if (!line_.empty() && reports_last_line_) end_line();
}

Outcome Lines::write(GuestThread& thread, const Buffers& from, int /*flags*/) {
  constexpr std::size_t kTracedLineMax = 2'000;
  std::string data;
  if (!copy_in(thread, from, data)) return -EFAULT;
  os_.listener().on_writer(*thread.process);
  for (std::string_view rest = data;;) {
    const std::size_t end = rest.find('\n');
    line_ += rest.substr(0, reader_ ? end : std::min(end, kTracedLineMax - line_.size()));
    if (end == std::string_view::npos) break;
    end_line();
    rest.remove_prefix(end + 1);
  }
  return static_cast<long>(data.size());
}

}  // namespace rejoin::sim::real
