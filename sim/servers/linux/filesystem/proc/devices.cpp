// The character devices of /dev: null(4), zero(4), full(4) and random(4).
#include <fcntl.h>
#include <linux/random.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "sim/servers/linux/filesystem/proc/special_tree.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real::special {

namespace {

class MemoryDevice final : public OpenFile {
 public:
  MemoryDevice(Linux& os, const FileStatus& status)
      : OpenFile(os), device_(status.special_device), status_(status) {}

  [[nodiscard]] bool has_readiness() const override { return device_ == kRandom; }
  [[nodiscard]] std::uint32_t readiness() override {
    return device_ == kRandom ? kReadable : kReadable | kWritable;
  }
  Outcome read(GuestThread& thread, const Buffers& to, int flags) override;
  Outcome write(GuestThread& thread, const Buffers& from, int flags) override;
  Outcome read_at(GuestThread& thread, const Buffers& to, std::int64_t /*offset*/,
                  int /*flags*/) override {
    return read(thread, to, 0);
  }
  Outcome write_at(GuestThread& thread, const Buffers& from, std::int64_t /*offset*/,
                   int /*flags*/) override {
    return write(thread, from, 0);
  }
  long seek(std::int64_t /*offset*/, int /*whence*/) override { return 0; }
  Outcome control(GuestThread& thread, unsigned request, std::uint64_t argument) override;
  // Only the initial standard input is not opened by a path.
  [[nodiscard]] std::string link_target() const override { return "/dev/null"; }
  [[nodiscard]] FileStatus status() const override { return status_; }
  [[nodiscard]] int real_file() const override;

 private:
  [[nodiscard]] bool is_random() const { return device_ == kRandom || device_ == kUrandom; }

  const ::dev_t device_;
  const FileStatus status_;
};

Outcome MemoryDevice::read(GuestThread& thread, const Buffers& to, int /*flags*/) {
  constexpr std::size_t kPiece = std::size_t{1} << 20U;
  if (device_ == kNull) return 0;
  std::size_t done = 0;
  std::string data;
  for (const ::iovec& part : to.parts) {
    for (std::size_t at = 0; at < part.iov_len && done < kMoveMax; at += data.size()) {
      data.resize(std::min({kPiece, part.iov_len - at, kMoveMax - done}));
      for (std::size_t n = 0; is_random() && n < data.size(); n += sizeof(std::uint64_t)) {
        const std::uint64_t bits = os_.random();
        std::memcpy(data.data() + n, &bits, std::min(sizeof bits, data.size() - n));
      }
      const Buffers piece{.parts = {{static_cast<char*>(part.iov_base) + at, data.size()}},
                          .is_local = to.is_local};
      if (!copy_out(thread, piece, data)) return done != 0 ? static_cast<long>(done) : -EFAULT;
      done += data.size();
    }
  }
  return static_cast<long>(done);
}

Outcome MemoryDevice::write(GuestThread& thread, const Buffers& from, int /*flags*/) {
  if (device_ == kFull) return -ENOSPC;
  std::string first;
  if (is_random() && !copy_in(thread, from, first, 0, 1)) return -EFAULT;
  return static_cast<long>(size_of(from));
}

Outcome MemoryDevice::control(GuestThread& thread, unsigned request, std::uint64_t argument) {
  constexpr int kEntropyBits = 256;
  if (!is_random()) return -ENOTTY;
  if (request == RNDGETENTCNT) return thread.memory().put(argument, kEntropyBits) ? 0 : -EFAULT;
  return _IOC_TYPE(request) == 'R' ? -EPERM : -EINVAL;
}

// For mmap(2), which only /dev/zero supports.
int MemoryDevice::real_file() const {
  if (device_ != kZero) return -1;
  static const int zero = ::open("/dev/zero", O_RDWR | O_CLOEXEC);
  return zero;
}

}  // namespace

std::shared_ptr<OpenFile> open_memory_device(Linux& os, const FileStatus& status) {
  return std::make_shared<MemoryDevice>(os, status);
}

}  // namespace rejoin::sim::real::special
