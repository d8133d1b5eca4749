// Makes random network calls through Go's call sites, for shortcuts_cases.py. With -DHANDS_OVER, two
// instructions of each site change places, so that the simulator does not recognize it.
//
// usage: shortcuts NODE_NUMBER [scribble]
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#ifdef HANDS_OVER
#define LAST_MOVES "mov %rbx, %rdi; mov %rcx, %rsi"
#define POLL_MOVES "mov $281, %eax; mov $0, %r8"
#else
#define LAST_MOVES "mov %rcx, %rsi; mov %rbx, %rdi"
#define POLL_MOVES "mov $0, %r8; mov $281, %eax"
#endif
__asm__(".text; .balign 32; site: mov %rsi, %r10; mov %rdi, %rdx; " LAST_MOVES
        "; syscall; cmp $-4095, %rax; jbe 1f; 1: ret");
__asm__(".balign 32; poll_site: mov 8(%rsp), %edi; mov 16(%rsp), %rsi; mov 24(%rsp), %edx;"
        "mov 28(%rsp), %r10d; " POLL_MOVES "; syscall; mov %eax, 32(%rsp); ret");

enum { THREADS = 3, ROUNDS = 400, SOCKETS = 5, PAGE = 4096, BUFFER = 3000 };
static int node;
static long shortcuts[300];
static char* cliff;  // the end of readable memory

// `syscall` leaves the flags in r11, which are never 0.
static long call(long number, long a, long b, long c, long d, long e) {
  register long r8 __asm__("r8") = e, r9 __asm__("r9") = 0, r11 __asm__("r11");
  long result = number;
  __asm__ volatile("call site"
                   : "+a"(result), "+c"(b), "+D"(c), "+S"(d), "=r"(r11)
                   : "b"(a), "r"(r8), "r"(r9)
                   : "rdx", "r10", "memory", "cc");
  const long flags = r11;
  shortcuts[number] += flags == 0;
  return result;
}

// It is counted as epoll_wait.
static int old_poll(long poller, struct epoll_event* events, long count) {
  register long r11 __asm__("r11");
  int result;
  __asm__ volatile("push $0; push %4; push %3; push %2; call poll_site; add $24, %%rsp; pop %%rax"
                   : "=&a"(result), "=&r"(r11)
                   : "r"(poller), "r"(events), "r"(count)
                   : "rcx", "rdx", "rsi", "rdi", "r8", "r10", "memory", "cc");
  const long flags = r11;
  shortcuts[SYS_epoll_wait] += flags == 0;
  return result;
}

static struct sockaddr_in address(int host, int port) {
  return (struct sockaddr_in){AF_INET, htons(port), {htonl(0x0a000000 + host)}, {0}};
}

static int bound(int type, int port) {
  const struct sockaddr_in at = address(node, port);
  const int out = socket(AF_INET, type | SOCK_NONBLOCK, 0), yes = 1;
  setsockopt(out, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(out, (const void*)&at, sizeof at) != 0) abort();
  return out;
}

static void* work(void* argument) {
  const int port = 7000 + (int)(long)argument, listener = bound(SOCK_STREAM, port);
  const int udp = bound(SOCK_DGRAM, port), poller = epoll_create1(0);
  const int options[][2] = {{SOL_TCP, TCP_NODELAY},  {SOL_SOCKET, SO_KEEPALIVE}, {SOL_TCP, TCP_KEEPIDLE},
                            {SOL_TCP, TCP_KEEPCNT},  {SOL_TCP, TCP_KEEPINTVL},   {SOL_SOCKET, SO_RCVLOWAT}};
  const int values[] = {1, 1, 1, 1, 15, 0, 128};
  unsigned seed = (unsigned)(port * node);
  unsigned long hash = 0;
  int sockets[SOCKETS] = {-1, -1, -1, -1, -1};
  char bytes[BUFFER];
  struct epoll_event events[4];
#define DRAW(count) (rand_r(&seed) % (count))
  listen(listener, 8);
  for (int n = 0; n < BUFFER; ++n) bytes[n] = (char)('a' + DRAW(26));
  for (int round = 0; round < ROUNDS; ++round) {
    usleep(DRAW(2000));
    for (int left = DRAW(10) == 0 ? 90 : 12; left > 0; --left) {
      int* const one = &sockets[DRAW(SOCKETS)];
      const long size = DRAW(4) == 0 ? DRAW(BUFFER) : DRAW(200);
      const long buffer = DRAW(25) == 0 ? (long)cliff - DRAW(3) : (long)bytes;
      const struct sockaddr_in other = address(DRAW(5) == 0 ? node : 3 - node, port);
      const int kind = left > 12 ? 0 : DRAW(100);
      int opened = -1;
      long result = 0;
      if (kind >= 10 && kind < 15) {
        result = old_poll(poller, events, 4);
      } else if (kind < 10) {
        result = call(SYS_epoll_pwait, poller, (long)events, DRAW(20) == 0 ? 0 : 4, 0, 0);
      } else if (kind < 45) {
        result = call(SYS_read, *one, buffer, size, 0, 0);
        for (long n = 0; n < result; ++n) hash = hash * 31 + (unsigned char)((char*)buffer)[n];
      } else if (kind < 65) {
        result = call(SYS_write, *one, buffer, size, 0, 0);
      } else if (kind < 78) {
        const int* const option = options[DRAW(6)];
        const long value = buffer == (long)bytes ? (long)&values[DRAW(7)] : buffer;
        result = call(SYS_setsockopt, *one, option[0], option[1], value, sizeof(int));
      } else if (kind < 88) {
        opened = (int)(result = call(SYS_accept4, listener, 0, 0, SOCK_NONBLOCK, 0));
      } else if (kind < 96) {
        result = call(SYS_recvfrom, udp, (long)bytes, size, 0, 0);
      } else if (kind == 96) {
        sendto(udp, bytes, 10, 0, (const void*)&other, sizeof other);
      } else if (kind == 97 && DRAW(3) == 0) {
        opened = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
        result = connect(opened, (const void*)&other, sizeof other);
      } else if (kind == 98 && DRAW(6) == 0) {
        opened = dup(sockets[DRAW(SOCKETS)]);
      } else if (kind == 99 && DRAW(8) == 0) {
        shutdown(*one, DRAW(2));
      }
      if (opened >= 0) {
        struct epoll_event wanted = {EPOLLIN | (DRAW(8) == 0 ? 0 : EPOLLET), {0}};
        epoll_ctl(poller, EPOLL_CTL_ADD, opened, &wanted);
        close(*one);
        *one = opened;
      }
      struct timespec now;
      clock_gettime(CLOCK_MONOTONIC, &now);
      hash = (hash * 31 + (unsigned long)result) * 31 + (unsigned long)now.tv_nsec;
    }
  }
  printf("hash %d %d %016lx\n", node, port, hash);
  return NULL;
}

int main(int count, char** words) {
  node = atoi(words[1]);
  setlinebuf(stdout);
  signal(SIGPIPE, SIG_IGN);
  cliff = (char*)mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) + PAGE;
  mprotect(cliff, PAGE, PROT_NONE);
  if (count > 2) {
    char* const shared = (char*)getauxval(AT_SYSINFO_EHDR) + PAGE;
    for (int n = 64; n < PAGE; ++n) shared[n] = (char)0xff;
  }
  pthread_t threads[THREADS];
  for (long n = 0; n < THREADS; ++n) pthread_create(&threads[n], NULL, work, (void*)n);
  for (long n = 0; n < THREADS; ++n) pthread_join(threads[n], NULL);
  printf("shortcuts %5ld %5ld %5ld %5ld %5ld %5ld %5ld\n", shortcuts[SYS_epoll_wait], shortcuts[SYS_read], shortcuts[SYS_write],
         shortcuts[SYS_recvfrom], shortcuts[SYS_setsockopt], shortcuts[SYS_epoll_pwait], shortcuts[SYS_accept4]);
  pause();
}
