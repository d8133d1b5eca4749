// System calls on memory. The host manages it. The simulator only has to know which files programs
// can change through mappings, and to hide what differs between hosts.
#include <sys/mman.h>

#include <memory>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "sim/servers/linux/filesystem/storage/content_file.hpp"
#include "sim/servers/linux/filesystem/storage/storage.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/syscalls/table.hpp"
#include "sim/servers/linux/tracer/memory_map.hpp"

namespace rejoin::sim::real::memory_calls {
namespace {

// The mappings of a range of pages, and whether they cover it.
struct Region {
  std::vector<Mapping> parts;
  bool is_whole = true;

  Region(const GuestThread& thread, GuestAddress address, std::uint64_t size) {
    const ByteRange pages = ByteRange{address, address + size}.outer_blocks();
    parts = mappings_in(thread.real, pages.from, pages.to);
    std::uint64_t mapped = 0;
    for (const Mapping& each : parts) mapped += each.to - each.from;
    is_whole = size == 0 || (!pages.is_empty() && mapped == pages.to - pages.from);
  }
};

StoredFile* file_behind(Linux& os, const Mapping& mapping) {
  return mapping.is_shared ? os.files().storage().mapped_file(mapping.device, mapping.inode)
                           : nullptr;
}

bool is_watched(const Dentry& entry) {
  return !entry.inode->watches.empty() || (entry.parent && !entry.parent->inode->watches.empty());
}

Outcome sys_mmap(Linux& os, GuestThread& thread, GuestAddress /*address*/, std::size_t /*size*/,
                 int protection, int flags) {
  if ((flags & MAP_HUGETLB) != 0) return (flags & MAP_ANONYMOUS) != 0 ? -ENOMEM : -EINVAL;
  if ((flags & MAP_ANONYMOUS) != 0) return Outcome::native();
  Fd file;
  if (const int error = file.decode(thread, 4)) return error;
  const bool is_shared = (flags & MAP_TYPE) != MAP_PRIVATE;
  const bool writes = is_shared && (protection & PROT_WRITE) != 0;
  const int access = file->flags() & O_ACCMODE;
  if (access == O_WRONLY || (writes && access != O_RDWR)) return -EACCES;
  if (file->real_file() < 0) return -ENODEV;
  if (auto* const regular = dynamic_cast<ContentFile*>(&*file)) {
    Contents& contents = regular->contents();
    if (writes) {
      contents.watch_mappings();
    } else if (is_shared && access == O_RDWR && contents.stored() != nullptr) {
      os.files().storage().note_read_only_mapping(*contents.stored());
    }
    if ((protection & PROT_EXEC) != 0 && contents.is_of_host() && file->dentry) {
      os.listener().on_code_file(file->dentry->path(), contents.host_file());
    }
  }
  auto& mapped = thread.process->space->mapped_files;
  if (file->dentry && is_watched(*file->dentry) && algo::count(mapped, file.file) == 0)
    mapped.push_back(file.file);
  const int installed = thread.process->guest->install(thread.real, file->real_file(), file.number,
                                                       /*closes_on_exec=*/true);
  return installed < 0 ? Outcome(installed) : Outcome::native();
}

Outcome sys_mprotect(Linux& os, GuestThread& thread, GuestAddress address, std::size_t size) {
  if (!os.files().storage().has_read_only_mappings()) return Outcome::native();
  for (const Mapping& each : Region(thread, address, size).parts) {
    if (StoredFile* const file = file_behind(os, each)) file->contents->watch_mappings();
  }
  return Outcome::native();
}

// As on a processor without protection keys.
Outcome sys_pkey_mprotect(Linux& os, GuestThread& thread, GuestAddress address, std::size_t size,
                          int /*protection*/, int key) {
  return key == -1 ? sys_mprotect(os, thread, address, size) : Outcome(-EINVAL);
}

Outcome sys_msync(Linux& os, GuestThread& thread, GuestAddress address, std::size_t size,
                  Flags<MS_ASYNC | MS_INVALIDATE | MS_SYNC> flags) {
  if (address % kPageSize != 0 || (flags.has(MS_ASYNC) && flags.has(MS_SYNC))) return -EINVAL;
  return os.await_answer(thread, [&](const Linux::Answer& answer) {
    const Region region(thread, address, size);
    struct Progress {
      std::size_t left = 1;
      long result = 0;
    };
    const auto progress = std::make_shared<Progress>(Progress{1, region.is_whole ? 0 : -ENOMEM});
    const auto one_done = [progress, answer](long error) {
      if (error != 0) progress->result = error;
      if (--progress->left == 0) answer(progress->result);
    };
    for (const Mapping& each : region.parts) {
      StoredFile* const file = flags.has(MS_SYNC) ? file_behind(os, each) : nullptr;
      if (file == nullptr) continue;
      ++progress->left;
      os.files().storage().sync_mapping(*file, {each.offset, each.offset + each.to - each.from},
                                        [one_done](bool is_ok) { one_done(is_ok ? 0 : -EIO); });
    }
    one_done(0);
  });
}

Outcome sys_madvise(Linux& os, GuestThread& thread, GuestAddress address, std::size_t size,
                    int advice) {
  constexpr int kCold = 20;
  constexpr int kPageOut = 21;
  constexpr int kPopulateRead = 22;
  constexpr int kPopulateWrite = 23;
  if (address % kPageSize != 0) return -EINVAL;
  switch (advice) {
    case MADV_REMOVE:
      for (const Mapping& each : Region(thread, address, size).parts) {
        if (file_behind(os, each) != nullptr) return -EOPNOTSUPP;
      }
      return Outcome::native();
    case MADV_DONTFORK:
    case MADV_DOFORK:
    case MADV_DONTDUMP:
    case MADV_DODUMP:
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK:
    case kPopulateRead:
    case kPopulateWrite:
      return Outcome::native();
    case MADV_FREE:  // the host would free the pages whenever its own memory is short
    case MADV_HUGEPAGE:
    case MADV_NOHUGEPAGE:
    case kCold:
    case kPageOut:
      return 0;
    default:
      return -EINVAL;
  }
}

Outcome sys_mincore(Linux& /*os*/, GuestThread& thread, GuestAddress address, std::size_t size,
                    GuestAddress out) {
  if (address % kPageSize != 0) return -EINVAL;
  if (!Region(thread, address, size).is_whole) return -ENOMEM;
  const std::string resident((size + kPageSize - 1) / kPageSize, '\1');
  return thread.memory().write(out, resident.data(), resident.size()) ? 0 : -EFAULT;
}

Outcome sys_mlock(Linux& /*os*/, GuestThread& thread, GuestAddress address, std::size_t size) {
  return Region(thread, address, size).is_whole ? 0 : -ENOMEM;
}

Outcome sys_mlock2(Linux& os, GuestThread& thread, GuestAddress address, std::size_t size,
                   Flags<MLOCK_ONFAULT> /*flags*/) {
  return sys_mlock(os, thread, address, size);
}

Outcome sys_mlockall(Linux& /*os*/, GuestThread& /*thread*/,
                     Flags<MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT> flags) {
  return flags.has(MCL_CURRENT | MCL_FUTURE) ? 0 : -EINVAL;
}

Outcome sys_munlockall(Linux& /*os*/, GuestThread& /*thread*/) {
  return 0;
}

constexpr std::string_view kNoSwap = "The machine has no swap, so all memory counts as resident.";
constexpr std::string_view kNoNuma = "As in a kernel without NUMA support.";
constexpr std::string_view kNoKeys = "The processor has no protection keys.";

constexpr Syscall kRows[] = {
    partial<sys_mmap>("mmap",
                      "There are no huge pages, and no swap for MAP_LOCKED to prevent. A store "
                      "into a hole of a file succeeds even on a "
                      "full disk, and stores do not change the file's modification time.")
        .on_host_if(3, MAP_ANONYMOUS | MAP_HUGETLB, MAP_ANONYMOUS),
    full<sys_mprotect>("mprotect").on_host_if(2, PROT_WRITE, 0),
    full<sys_msync>("msync"),
    partial<sys_madvise>("madvise",
                         "Hints about huge pages and reclaim have no effect, and MADV_FREE keeps "
                         "the pages. MADV_REMOVE fails on files of the disk.")
        .on_host_if(2, ~7U, 0),
    on_host("munmap"),
    on_host("mremap"),
    on_host("brk"),
    partial<sys_mincore>("mincore", kNoSwap),
    partial<sys_mlock>("mlock", kNoSwap),
    partial<sys_mlock2>("mlock2", kNoSwap),
    partial<sys_mlock>("munlock", kNoSwap),
    partial<sys_mlockall>("mlockall", kNoSwap),
    partial<sys_munlockall>("munlockall", kNoSwap),
    partial<sys_pkey_mprotect>("pkey_mprotect", kNoKeys),
    rejected("pkey_alloc", ENOSPC, kNoKeys),
    rejected("pkey_free", EINVAL, kNoKeys),
    rejected("mbind", ENOSYS, kNoNuma),
    rejected("set_mempolicy", ENOSYS, kNoNuma),
    rejected("get_mempolicy", ENOSYS, kNoNuma),
    rejected("set_mempolicy_home_node", ENOSYS, kNoNuma),
    rejected("migrate_pages", ENOSYS, kNoNuma),
    rejected("move_pages", ENOSYS, kNoNuma),
    rejected("remap_file_pages", ENOSYS, "Obsolete."),
    rejected("process_madvise", ENOSYS, "Not implemented."),
    rejected("mseal", ENOSYS, "Newer than Linux 6.1."),
};
[[maybe_unused]] const bool registered = add_syscalls(kRows);

}  // namespace
}  // namespace rejoin::sim::real::memory_calls
