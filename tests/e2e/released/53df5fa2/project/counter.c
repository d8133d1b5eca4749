// The program in counter.tar.gz. It renames its state into place without syncing it, so a power loss
// can leave the file empty. Built with: cc -Os -static -nostdlib -s -Wl,-n,--build-id=none
#include <fcntl.h>
#include <sys/syscall.h>

static long call(long number, long a, long b, long c) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
  return number;
}

void _start(void) {
  char byte = '1';
  const long state = call(SYS_open, (long)"/data/state", O_RDONLY, 0);
  if (state >= 0 && call(SYS_read, state, (long)&byte, 1) != 1) call(SYS_exit_group, 3, 0, 0);
  call(SYS_write, call(SYS_open, (long)"/data/next", O_WRONLY | O_CREAT, 0644), (long)&byte, 1);
  call(SYS_rename, (long)"/data/next", (long)"/data/state", 0);
  call(SYS_fsync, call(SYS_open, (long)"/data", O_RDONLY, 0), 0, 0);
  for (;;) call(SYS_pause, 0, 0, 0);
}
