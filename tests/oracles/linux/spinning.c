// Loops without system calls, for scheduling_cases.py. The argument selects one. Each prints the
// time at which it ended and the state of the ticker thread, which makes digests sensitive to both.
#define _GNU_SOURCE
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { TICKS = 20 };  // of 10 ms
static volatile long ticks, counter, turn, traps;
static volatile int spinlock;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

static long microseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

// Zero means taken, unlike in most locks.
static void lock_inverted(void) {
  while (!__atomic_exchange_n(&spinlock, 0, __ATOMIC_ACQUIRE)) __builtin_ia32_pause();
}

static void* tick(void* unused) {
  for (;;) {
    usleep(10000);
    pthread_mutex_lock(&mutex);
    lock_inverted();
    ++ticks;
    spinlock = 1;
    pthread_mutex_unlock(&mutex);
  }
  return unused;
}

static void* answer(void* unused) {
  for (;;) {
    while (turn % 2 == 0) {}
    ++turn;
  }
  return unused;
}

static void on_alarm(int signal) {
  (void)signal;
  ticks = TICKS;
}
static void on_trap(int signal) {
  (void)signal;
  ++traps;
}

static void flag(void) {
  while (ticks < TICKS) __builtin_ia32_pause();
}
static void with_mutex(void) {
  while (ticks < TICKS) {
    pthread_mutex_lock(&mutex);
    pthread_mutex_unlock(&mutex);
  }
}
static void with_spinlock(void) {
  while (ticks < TICKS) {
    lock_inverted();
    spinlock = 1;
  }
}
static void wrapping_counter(void) {
  while (ticks < TICKS) counter = (counter + 1) % 7;
  counter = 0;
}
static void saturating_counter(void) {
  while (ticks < TICKS) counter += counter < 20000000;
}
static void unbounded_counter(void) {
  while (ticks < TICKS) ++counter;
  counter = 0;
}
static void statistics(void) {
  static long checks, locks;
  while (ticks < TICKS) {
    __atomic_fetch_add(&checks, 1, __ATOMIC_RELAXED);
    pthread_mutex_lock(&mutex);
    __atomic_fetch_add(&locks, 2, __ATOMIC_RELAXED);
    pthread_mutex_unlock(&mutex);
  }
  counter = locks == 2 * checks ? checks : -1;
}
static void ping_pong(void) {
  pthread_t other;
  pthread_create(&other, 0, answer, 0);
  while (turn < 100) {
    ++turn;
    while (turn % 2 == 1) {}
  }
  flag();
}
static void timestamp_counter(void) {
  while (ticks < TICKS) (void)__builtin_ia32_rdtsc();
}
static void blocked_trap(void) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTRAP);
  signal(SIGTRAP, on_trap);
  sigprocmask(SIG_BLOCK, &set, 0);
  flag();
  raise(SIGTRAP);
  counter = traps;  // 0, if it is still blocked
  sigprocmask(SIG_UNBLOCK, &set, 0);
  counter = counter * 10 + traps;
}
static void until_signal(void) {
  const struct itimerval once = {.it_value = {.tv_usec = TICKS * 10000}};
  signal(SIGALRM, on_alarm);
  setitimer(ITIMER_REAL, &once, 0);
  flag();
}
// Only memory changes from one iteration to the next, or only a vector register. The first loop
// sees its counter through the flags, and the second by a comparison.
static void compute(void) {
  static long left = -300000000, done;
  __asm__ volatile("1: addq $1, %0; jz 2f; cmp %%eax, %%eax; jmp 1b; 2:" : "+m"(left) : : "cc");
  __asm__ volatile("1: addq $1, %0; cmpq $300000000, %0; jne 1b" : "+m"(done) : : "cc");
  double sum = 0;
  while (sum < 5e8) sum += 1;
  counter = (long)sum + left + done;
}

int main(int count, char** arguments) {
  static const struct {
    const char* name;
    void (*run)(void);
  } loops[] = {{"flag", flag},
               {"mutex", with_mutex},
               {"spinlock", with_spinlock},
               {"wrapping", wrapping_counter},
               {"saturating", saturating_counter},
               {"unbounded", unbounded_counter},
               {"statistics", statistics},
               {"ping-pong", ping_pong},
               {"rdtsc", timestamp_counter},
               {"blocked-trap", blocked_trap},
               {"signal", until_signal},
               {"compute", compute}};
  pthread_t ticker;
  spinlock = 1;
  if (count != 2) return 2;
  if (strcmp(arguments[1], "signal") != 0) pthread_create(&ticker, 0, tick, 0);
  const long began = microseconds();
  for (size_t n = 0; n < sizeof loops / sizeof *loops; ++n) {
    if (strcmp(arguments[1], loops[n].name) == 0) loops[n].run();
  }
  printf("ended %ld %ld %ld\n", microseconds() - began, ticks, counter);
  fflush(stdout);
  for (;;) pause();
}
