// The vDSO that a supervised program gets in place of the kernel's: it reads the time from the page
// behind it, without a system call.
//
// It is compiled with and without NOISY. Stalls count instructions, so even a branch would change
// the runs that have no noise.
#include "sim/servers/linux/tracer/clock_noise.h"
#include "sim/servers/linux/tracer/vdso.h"

enum { CLOCK_GETTIME = 228, CLOCK_GETRES = 229, BOOT_TIME = 1000 };
#define SECOND 1000000000L

struct timespec {
  long seconds;
  long nanoseconds;
};

static long ask_kernel(long number, long first, void* second) {
  long result;
  __asm__ volatile("syscall"
                   : "=a"(result)
                   : "a"(number), "D"(first), "S"(second)
                   : "rcx", "r11", "memory");
  return result;
}

// CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_REALTIME_ALARM, CLOCK_TAI
static int is_wall(int clock) {
  return clock == 0 || clock == 5 || clock == 8 || clock == 11;
}
// Not the clocks of processor time (2, 3 and below 0), nor the unused id 10.
static int is_machine_clock(int clock) {
  return clock >= 0 && clock <= 11 && clock != 2 && clock != 3 && clock != 10;
}

int __vdso_clock_gettime(int clock, struct timespec* out) {
  if (!is_machine_clock(clock) || ++clock_page.reads >= clock_page.reads_max) {
    return (int)ask_kernel(CLOCK_GETTIME, clock, out);
  }
#ifdef NOISY
  long now = clock_page.now +
             noisy_read_cost(&clock_page.noise, &clock_page.noise_phase, clock_page.reads);
#else
  long now = clock_page.now + clock_page.read_cost;
#endif
  clock_page.now = now;
  now += is_wall(clock) ? clock_page.wall_offset : BOOT_TIME * SECOND;
  out->seconds = now / SECOND;
  out->nanoseconds = now % SECOND;
  return 0;
}

int __vdso_clock_getres(int clock, struct timespec* out) {
  if (!is_machine_clock(clock)) return (int)ask_kernel(CLOCK_GETRES, clock, out);
  if (out) {
    out->seconds = 0;
    out->nanoseconds = 1;
  }
  return 0;
}

int __vdso_gettimeofday(struct timespec* out, int* zone) {
  if (zone) zone[0] = zone[1] = 0;
  if (out) {
    __vdso_clock_gettime(0, out);
    out->nanoseconds /= 1000;
  }
  return 0;
}

long __vdso_time(long* out) {
  struct timespec now;
  __vdso_clock_gettime(0, &now);
  if (out) *out = now.seconds;
  return now.seconds;
}

int __vdso_getcpu(unsigned* processor, unsigned* node, void* unused) {
  (void)unused;
  if (processor) *processor = 0;
  if (node) *node = 0;
  return 0;
}
