// operator new and delete of the programs: small blocks come from lists by size. A run makes and
// drops tens of thousands of them, and malloc and free take six times the instructions for each.
// (mimalloc and its kind read the clock, which no run may: guard.hpp.)
//
// Invariants:
// 1. The word before a block says which list it returns to; 0: it is malloc's.
// 2. Memory of small blocks is used again for blocks of its size, and never given back.
// 3. With MALLOC_PERTURB_ set, as in the second process of `--verify`, all blocks are malloc's,
//    which fills them. Builds with sanitizers are without this file.
// 4. A heap of over kHugeHeapBytes asks for huge pages. A run with a million keys otherwise spends
//    much of its time on page table walks.
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

#ifdef __GLIBC__
#include <malloc.h>
#include <sys/mman.h>
#include <unistd.h>
#endif

namespace {

constexpr std::size_t kStep = alignof(std::max_align_t);
constexpr std::size_t kWord = sizeof(std::size_t);
constexpr std::size_t kLists = 34;  // up to the 512 bytes of a node of std::deque
constexpr std::size_t kSlabBytes = 8192;

struct Free {
  Free* next;
};
// A library that is loaded as a system may have threads.
thread_local std::array<Free*, kLists> lists{};

std::size_t& list_of(void* block) {
  return static_cast<std::size_t*>(block)[-1];
}

// The advice covers the heap as it is, so the heap grows in large steps and is advised again.
void advise_huge_pages([[maybe_unused]] std::size_t allocated) {
#ifdef __GLIBC__
  constexpr std::size_t kCheckEveryBytes = 1U << 20U;
  constexpr std::uintptr_t kHugeHeapBytes = 128U << 20U;
  constexpr std::uintptr_t kHugePageBytes = 2U << 20U;
  constexpr int kGrowthBytes = 32 << 20;
  thread_local std::size_t unchecked = 0;
  unchecked += allocated;
  if (unchecked < kCheckEveryBytes) return;
  unchecked = 0;
  char* const end = static_cast<char*>(::sbrk(0));
  thread_local char* const begin = end - reinterpret_cast<std::uintptr_t>(end) % kHugePageBytes;
  thread_local char* advised = end;
  if (end == advised || end - begin < std::ptrdiff_t{kHugeHeapBytes}) return;
  advised = end;
  ::mallopt(M_TOP_PAD, kGrowthBytes);
  ::madvise(begin + kHugePageBytes, static_cast<std::size_t>(end - begin) - kHugePageBytes,
            MADV_HUGEPAGE);
#endif
}

// With room for a word before it.
[[gnu::noinline]] char* from_malloc(std::size_t bytes) {
  advise_huge_pages(bytes);
  void* const memory = bytes + kStep < bytes ? nullptr : std::malloc(bytes + kStep);
  if (memory == nullptr) throw std::bad_alloc();
  char* const block = static_cast<char*>(memory) + kStep;
  list_of(block) = 0;
  return block;
}

[[gnu::noinline]] void* from_new_slab(std::size_t list) {
  static const bool is_perturbed = std::getenv("MALLOC_PERTURB_") != nullptr;
  const std::size_t bytes = list * kStep;
  if (is_perturbed) return from_malloc(bytes);
  char* const slab = from_malloc(kSlabBytes);
  Free* first = nullptr;
  for (char* block = slab + (kSlabBytes / bytes - 1) * bytes; block != slab; block -= bytes) {
    list_of(block) = list;
    first = new (block) Free{first};
  }
  lists[list] = first;
  list_of(slab) = list;
  return slab;
}

}  // namespace

void* operator new(std::size_t bytes) {
  if (bytes > (kLists - 1) * kStep - kWord) return from_malloc(bytes);
  const std::size_t list = (bytes + kWord + kStep - 1) / kStep;
  Free* const block = lists[list];
  if (block == nullptr) return from_new_slab(list);
  lists[list] = block->next;
  return block;
}

void operator delete(void* block) noexcept {
  if (block == nullptr) return;
  const std::size_t list = list_of(block);
  if (list == 0) return std::free(static_cast<char*>(block) - kStep);
  lists[list] = new (block) Free{lists[list]};
}

void operator delete(void* block, std::size_t /*bytes*/) noexcept {
  operator delete(block);
}

// What operator delete gets must come from here, even where a preloaded library has these, too.
void* operator new(std::size_t bytes, const std::nothrow_t& /*tag*/) noexcept {
  try {
    return operator new(bytes);
  } catch (const std::bad_alloc&) {
    return nullptr;
  }
}

void operator delete(void* block, const std::nothrow_t& /*tag*/) noexcept {
  operator delete(block);
}
