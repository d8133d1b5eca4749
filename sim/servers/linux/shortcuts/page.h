// The memory through which a thread answers some of its own system calls. It is C, because the stub
// in the vDSO shares it (stub.c).
//
// Only one thread of a machine runs at a time, so nothing changes under it. Before it goes on, the
// supervisor writes down what the simplest calls on its recent descriptors would return. The stub
// answers from these offers and logs each call. At the thread's next stop, the supervisor carries
// out the logged calls with their usual handlers, at the times at which they were made.
//
// Invariants:
// 1. Every offer stays true whatever other offers are taken, up to one that is marked as the last.
// 2. No shortcut passes a point at which the scheduler would have acted: a stall, a crash point, an
//    alarm, a nap or the end of a turn. `calls_left` and `deadline` end before the first of them.
// 3. A program can write to this memory, so the supervisor checks the log before it uses it.
#pragma once

enum {  // NOLINT(performance-enum-size): it is C
  kShortcutOffersMax = 8,
  kShortcutUnreadBytes = 1280,
  kShortcutLogBytes = 2304,
  kShortcutStackBytes = 256,
  kShortcutCallCost = 1000,  // the nanoseconds of any system call

  // The calls that an offer answers.
  kOffersEmptyPoll = 1,    // epoll_pwait without a timeout returns 0
  kOffersEmptyAccept = 2,  // accept4 fails with EAGAIN
  kOffersEmptyRead = 4,    // after the unread bytes, read and recvfrom fail with EAGAIN
  kOffersEndOfFile = 8,    // after the unread bytes, read returns 0
  kOffersOptions = 16,     // setsockopt sets TCP_NODELAY and the keep-alive options
  kOffersWrite = 32,       // write takes as many bytes as the log does
  kOffersLastWrite = 64,   // likewise, but the receiver reacts at once, so no shortcut follows
};

struct shortcut_offer {
  int descriptor;
  unsigned calls;
  unsigned short unread_begin;  // in `unread`
  unsigned short unread_end;
};

struct shortcut_call {
  long number;
  unsigned long args[6];
};

// In the log, it is followed by the bytes that the call takes from the program, padded to eight.
struct shortcut_entry {
  struct shortcut_call call;
  long time;
  int result;
  unsigned input_bytes;
};

// The entry code of the stub knows the places of the first three members.
struct shortcut_page {
  unsigned long calls_left;
  unsigned long program_stack;  // not 0 while the stub runs on its own stack
  char stack[kShortcutStackBytes];
  long deadline;  // a call must end before this time
  unsigned offer_count;
  unsigned log_bytes;
  struct shortcut_offer offers[kShortcutOffersMax];
  char unread[kShortcutUnreadBytes];
  char log[kShortcutLogBytes];
};
