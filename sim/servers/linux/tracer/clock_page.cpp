#include "sim/servers/linux/tracer/clock_page.hpp"
#include "sim/servers/linux/tracer/clock_noise.h"

#include <sys/mman.h>
#include <unistd.h>

#include <new>

#include "sim/servers/linux/tracer/vdso_image.hpp"

namespace rejoin::sim::real {

namespace {

constexpr std::uint32_t kReadsMax = 100;
constexpr Nanoseconds kReadCost = 40;

}  // namespace

GuestClock::GuestClock(std::optional<std::uint64_t> noise_seed)
    : is_noisy_(noise_seed.has_value()) {
  const std::string_view code = is_noisy_ ? noisy_vdso_image() : vdso_image();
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
  page_ = new (page) ClockPage{.reads_max = kReadsMax,
                               .read_cost = kReadCost,
                               .noise = noise_seed.value_or(0),
                               .noise_phase = static_cast<std::uint32_t>(noise_seed.value_or(0))};
}

GuestClock::~GuestClock() {
  if (file_ < 0) return;
  ::munmap(page_, kPageSize);
  ::close(file_);
}

Nanoseconds GuestClock::draw_noise() {
  return is_noisy_ ? noisy_read_cost(&page_->noise, &page_->noise_phase, page_->reads) : 0;
}

std::uint64_t GuestClock::read_counter() {
  constexpr Nanoseconds kCost = 20;
  constexpr int kTicksPerNanosecond = 2;
  ++page_->reads;
  page_->now += is_noisy_ ? draw_noise() : kCost;
  const auto ticks = static_cast<std::uint64_t>((kBootTime + page_->now) * kTicksPerNanosecond);
  // Programs take the lowest bit for the most random one. The cost uses other bits of the state.
  return is_noisy_ ? ticks + (page_->noise >> 48U & 1U) : ticks;
}

}  // namespace rejoin::sim::real
