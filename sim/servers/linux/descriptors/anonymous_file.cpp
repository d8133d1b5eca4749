#include "sim/servers/linux/descriptors/anonymous_file.hpp"

#include <cerrno>
#include <cinttypes>
#include <cstring>

#include "sim/servers/linux/descriptors/formatted.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

AnonymousFile::AnonymousFile(Linux& os, std::string_view kind)
    : OpenFile(os), kind_(kind), inode_(os.next_anonymous_inode()) {}

void EventCounter::signal() {
  if (count_ != UINT64_MAX) ++count_;
  notify(EPOLLIN);
}

std::uint32_t EventCounter::readiness() {
  return (count_ != 0 ? EPOLLIN : 0U) | (count_ < UINT64_MAX - 1 ? EPOLLOUT : 0U) |
         (count_ == UINT64_MAX ? EPOLLERR : 0U);
}

Outcome EventCounter::read(GuestThread& thread, const Buffers& to, int flags) {
  if (size_of(to) < sizeof count_) return -EINVAL;
  if (count_ == 0) return wait_for(thread, flags);
  const std::uint64_t taken = is_semaphore_ ? 1 : count_;
  count_ -= taken;
  notify(EPOLLOUT);
  const std::string_view data(reinterpret_cast<const char*>(&taken), sizeof taken);
  return copy_out(thread, to, data) ? static_cast<long>(sizeof taken) : -EFAULT;
}

Outcome EventCounter::write(GuestThread& thread, const Buffers& from, int flags) {
  std::uint64_t added = 0;
  if (size_of(from) < sizeof added) return -EINVAL;
  std::string data;
  if (!copy_in(thread, from, data, 0, sizeof added) || data.size() < sizeof added) return -EFAULT;
  std::memcpy(&added, data.data(), sizeof added);
  if (added == UINT64_MAX) return -EINVAL;
  if (added >= UINT64_MAX - count_) return wait_for(thread, flags);
  count_ += added;
  notify(EPOLLIN);
  return static_cast<long>(sizeof added);
}

std::string EventCounter::details() const {
  return formatted("eventfd-count: %16" PRIx64 "\n", count_);
}

}  // namespace rejoin::sim::real
