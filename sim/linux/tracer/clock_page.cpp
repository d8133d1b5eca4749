#include "sim/linux/tracer/clock_page.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <new>

#include "sim/linux/tracer/vdso_image.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::uint32_t kReadsMax = 100;
constexpr Nanoseconds kReadCost = 40;

}  // namespace

GuestClock::GuestClock() {
  const std::string_view code = vdso_image();
  const int file = ::memfd_create("clock", MFD_CLOEXEC);
  if (file < 0) return;
  const bool is_there =
      ::ftruncate(file, 2 * kPageSize) == 0 &&
      ::pwrite(file, code.data(), code.size(), 0) == static_cast<::ssize_t>(code.size());
  void* const page =
      is_there ? ::mmap(nullptr, kPageSize, PROT_READ | PROT_WRITE, MAP_SHARED, file, kPageSize)
               : MAP_FAILED;
  if (page == MAP_FAILED) {
    ::close(file);
    return;
  }
  file_ = file;
  page_ = new (page) ClockPage{.reads_max = kReadsMax, .read_cost = kReadCost};
}

GuestClock::~GuestClock() {
  if (file_ < 0) return;
  ::munmap(page_, kPageSize);
  ::close(file_);
}

}  // namespace rejoin::sim::real
