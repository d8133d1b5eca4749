// ./dev preloads this into the compilers. g++ maps gigabytes for its syntax trees, and walks them
// faster in huge pages, but many kernels give those only to programs that ask.
#include <stddef.h>
#include <sys/mman.h>
#include <sys/types.h>

// Declared here, because the header does that only with _GNU_SOURCE.
void* mmap64(void* address, size_t bytes, int access, int flags, int file, off_t offset);

void* mmap(void* address, size_t bytes, int access, int flags, int file, off_t offset) {
  void* const out = mmap64(address, bytes, access, flags, file, offset);
  if (out != MAP_FAILED && (flags & MAP_ANONYMOUS) != 0) madvise(out, bytes, MADV_HUGEPAGE);
  return out;
}
