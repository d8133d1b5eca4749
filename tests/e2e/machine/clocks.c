// Reads clocks as calibration loops and generators of entropy do. It prints what it finds.
//
// usage: clocks calibrate|jitter|steps
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// Each returns nanoseconds.
static long from_clock(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1000000000L + time.tv_nsec;
}
static long monotonic(void) {
  return from_clock(CLOCK_MONOTONIC);
}
static long processor_time(void) {
  return from_clock(CLOCK_THREAD_CPUTIME_ID);
}
static long system_call(void) {
  struct timespec time;
  syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000L + time.tv_nsec;
}
static long time_of_day(void) {
  struct timeval time;
  gettimeofday(&time, NULL);
  return time.tv_sec * 1000000000L + time.tv_usec * 1000;
}
static long counter(void) {
  return (long)(__builtin_ia32_rdtsc() / 2);
}
static long ordered_counter(void) {
  unsigned processor;
  return (long)(__builtin_ia32_rdtscp(&processor) / 2);
}

typedef long (*Clock)(void);
static const Clock kClocks[] = {monotonic, processor_time,  system_call,
                                counter,   ordered_counter, time_of_day};
enum { kClockCount = sizeof kClocks / sizeof *kClocks };

// The most times that a loop has to double its work until it measures more than `wanted`. Each
// attempt also makes other reads, and perhaps a system call.
static int doublings(Clock now, long wanted, int other_reads, int makes_call) {
  enum { kRounds = 12, kGivesUpAfter = 99 };
  int most = 0;
  for (int round = 0; round < kRounds; ++round) {
    for (int count = 0; count <= kGivesUpAfter; ++count) {
      if (count > most) most = count;
      for (int n = 0; n < other_reads; ++n) now();
      if (makes_call) getpid();
      const long start = now();
      if (now() - start > wanted) break;
    }
  }
  return most;
}

// The most that a loop multiplies its work by, if it extrapolates from the time so far to 4 us.
static double growth(void) {
  double most = 1;
  for (int round = 0; round < 12; ++round) {
    getpid();
    monotonic();
    double factor = 1;
    for (long start = monotonic(), took; (took = monotonic() - start) < 4000;)
      factor *= 4000.0 / took;
    if (factor > most) most = factor;
  }
  return most;
}

static void calibrate(void) {
  int most = 0;
  for (int clock = 0; clock < kClockCount; ++clock) {
    for (int shape = 0; shape < 6; ++shape) {
      const int count = doublings(kClocks[clock], 1001, shape / 2, shape % 2);
      if (count > most) most = count;
    }
  }
  printf("calibrated %d %d %.0f\n", most, doublings(monotonic, 10000, 0, 0), growth());
}

// A sample is stuck if its first, second or third difference is 0 (NIST SP 800-90B calls for such
// tests of a noise source).
static void jitter(void) {
  enum { kSamples = 300 };
  for (int clock = 0; clock < kClockCount - 1; ++clock) {
    long last = kClocks[clock](), step = 0, change = 0;
    int stuck = 0;
    for (int n = 0; n < kSamples; ++n) {
      const long now = kClocks[clock]();
      if (now <= last) exit(1);
      stuck += now - last == step || now - last - step == change;
      change = now - last - step;
      step = now - last;
      last = now;
    }
    printf("stuck %d%%\n", 100 * stuck / kSamples);
  }
}

static void steps(void) {
  long reads[13];
  for (int n = 0; n < 13; ++n) reads[n] = monotonic();
  printf("steps");
  for (int n = 1; n < 13; ++n) printf(" %ld", reads[n] - reads[n - 1]);
  printf("\n");
}

int main(int count, char** words) {
  if (count != 2) return 2;
  strcmp(words[1], "calibrate") == 0 ? calibrate()
  : strcmp(words[1], "jitter") == 0  ? jitter()
                                     : steps();
  fflush(stdout);
  return pause();
}
