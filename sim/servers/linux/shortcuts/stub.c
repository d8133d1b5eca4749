// Answers a system call in the program's own process, if the supervisor has offered that (page.h).
// It is part of the vDSO, and call_site.cpp makes programs call it.
#include "sim/servers/linux/shortcuts/page.h"
#include "sim/servers/linux/tracer/vdso.h"

extern struct shortcut_page shortcut_page __attribute__((visibility("hidden")));

enum { READ = 0, WRITE = 1, RECVFROM = 45, SETSOCKOPT = 54, EPOLL_PWAIT = 281, ACCEPT4 = 288 };
enum { EAGAIN = 11, SOCK_NONBLOCK = 04000, SOCK_CLOEXEC = 02000000, EVENTS_MAX = 1 << 20 };
enum { SOL_SOCKET = 1, SO_KEEPALIVE = 9 };
enum { SOL_TCP = 6, TCP_NODELAY = 1, TCP_KEEPIDLE = 4, TCP_KEEPCNT = 6, OPTION_VALUE_MAX = 127 };
enum { DECLINED = -4096 };

// The supervisor skips this instruction if it faults, and the real call then fails with EFAULT.
static int copy(void* to, const void* from, unsigned long size) {
  __asm__ volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
  return size == 0;
}

static int take_unread(struct shortcut_offer* offer, void* to, unsigned long size) {
  const unsigned long unread = (unsigned long)(offer->unread_end - offer->unread_begin);
  if ((long)size <= 0) return DECLINED;
  if (unread == 0) {
    if (offer->calls & kOffersEmptyRead) return -EAGAIN;
    return offer->calls & kOffersEndOfFile ? 0 : DECLINED;
  }
  if (size > unread) size = unread;
  if (!copy(to, shortcut_page.unread + offer->unread_begin, size)) return DECLINED;
  offer->unread_begin += (unsigned short)size;
  return (int)size;
}

static int take_input(struct shortcut_entry* entry, unsigned long from, unsigned long size) {
  const char* const end = shortcut_page.log + kShortcutLogBytes;
  if (size == 0 || size > (unsigned long)(end - (char*)(entry + 1))) return 0;
  entry->input_bytes = (unsigned)size;
  return copy(entry + 1, (const void*)from, size);
}

static int is_offered_option(int level, int name) {
  if (level == SOL_SOCKET) return name == SO_KEEPALIVE;
  return level == SOL_TCP && (name == TCP_NODELAY || (name >= TCP_KEEPIDLE && name <= TCP_KEEPCNT));
}

static int result_of(const struct shortcut_call* call, struct shortcut_offer* offer,
                     struct shortcut_entry* entry) {
  const unsigned long* const args = call->args;
  switch (call->number) {
    case EPOLL_PWAIT:
      if (args[2] == 0 || args[2] > EVENTS_MAX || (int)args[3] != 0 || args[4] != 0) break;
      return offer->calls & kOffersEmptyPoll ? 0 : DECLINED;
    case ACCEPT4:
      if (args[3] & ~(unsigned long)(SOCK_NONBLOCK | SOCK_CLOEXEC)) break;
      return offer->calls & kOffersEmptyAccept ? -EAGAIN : DECLINED;
    case READ:
      return take_unread(offer, (void*)args[1], args[2]);
    case RECVFROM:
      if ((long)args[2] <= 0 || args[3] != 0 || offer->unread_begin != offer->unread_end) break;
      return offer->calls & kOffersEmptyRead ? -EAGAIN : DECLINED;
    case WRITE:
      if (!(offer->calls & (kOffersWrite | kOffersLastWrite))) break;
      if (!take_input(entry, args[1], args[2])) break;
      if (offer->calls & kOffersLastWrite) shortcut_page.calls_left = 1;
      return (int)args[2];
    case SETSOCKOPT: {
      if (!(offer->calls & kOffersOptions) || !is_offered_option((int)args[1], (int)args[2])) break;
      if (args[4] != sizeof(int) || !take_input(entry, args[3], sizeof(int))) break;
      const int value = *(const int*)(entry + 1);
      return value >= 1 && value <= OPTION_VALUE_MAX ? 0 : DECLINED;
    }
    default:
      break;
  }
  return DECLINED;
}

// Returns whether it has replaced the call's number by its result.
__attribute__((used, visibility("hidden"))) int answer_call(struct shortcut_call* call) {
  struct shortcut_page* const page = &shortcut_page;
  const long now = clock_page.now;
  if (page->calls_left == 0 || now + kShortcutCallCost >= page->deadline ||
      clock_page.reads >= clock_page.reads_max ||
      page->log_bytes + sizeof(struct shortcut_entry) > kShortcutLogBytes) {
    return 0;
  }
  struct shortcut_offer* offer = page->offers;
  const struct shortcut_offer* const end = offer + page->offer_count;
  while (offer != end && (unsigned long)offer->descriptor != call->args[0]) ++offer;
  if (offer == end) return 0;

  struct shortcut_entry* const entry = (struct shortcut_entry*)(page->log + page->log_bytes);
  entry->input_bytes = 0;
  entry->result = result_of(call, offer, entry);
  if (entry->result == DECLINED) return 0;
  entry->call = *call;
  entry->time = now;
  page->log_bytes += (unsigned)sizeof *entry + (entry->input_bytes + 7) / 8 * 8;
  --page->calls_left;
  clock_page.now = now + kShortcutCallCost;
  clock_page.reads = 0;
  call->number = entry->result;
  return 1;
}

// There is an entry for each kind of call site. A site is followed by the `syscall` instruction,
// which an answer skips. Stalls count instructions, and happen without offers, so that path has no
// compiled code. A goroutine's stack may be nearly full, so the other path uses a stack in the
// page.
_Static_assert(__builtin_offsetof(struct shortcut_page, deadline) == 272, "the top of the stack");
__asm__(
    ".pushsection .text\n"
    ".globl enter_shortcut\n"
    ".hidden enter_shortcut\n"
    ".balign 16\n"
    "enter_shortcut:\n"
    "  xor %r8d, %r8d; mov $281, %eax; jmp 2f\n"
    ".balign 16\n"
    "  mov %rsi, %r10; mov %rdi, %rdx; mov %rcx, %rsi; mov %rbx, %rdi\n"
    "2: cmpq $0, shortcut_page(%rip)\n"
    "  je 1f\n"
    "  mov %rsp, shortcut_page+8(%rip)\n"
    "  lea shortcut_page+272-8(%rip), %rsp\n"
    "  push %r9; push %r8; push %r10; push %rdx; push %rsi; push %rdi; push %rax\n"
    "  mov %rsp, %rdi\n"
    "  call answer_call\n"
    "  mov %eax, %ecx\n"
    "  pop %rax; pop %rdi; pop %rsi; pop %rdx; pop %r10; pop %r8; pop %r9\n"
    "  mov shortcut_page+8(%rip), %rsp\n"
    "  movq $0, shortcut_page+8(%rip)\n"
    "  add %ecx, %ecx\n"
    "  add %rcx, (%rsp)\n"
    "  xor %r11d, %r11d\n"
    "1: ret\n"
    ".popsection\n");
