// Shows the bytes of a stored file to a trace that looks for values (sim/kernel/file_change.hpp).
//
// Invariant: these functions change nothing, not even the time at which stores through a mapping
// are noticed.
#pragma once

#include <string>

#include "sim/kernel/file_change.hpp"
#include "sim/kernel/resident.hpp"
#include "sim/servers/linux/filesystem/storage/ranges.hpp"

namespace rejoin::sim::real {

class StoredFile;

// Each does nothing unless the machine is traced.
void show_written(Hardware& hardware, const StoredFile& file, ByteRange range);
void show_synced(Hardware& hardware, const StoredFile& file, ByteRange range);
void show_removed(Hardware& hardware, const StoredFile& file);

// `listed` has the kind and the path. Until a machine has read its disk, its page cache is empty.
void show_whole(Hardware& hardware, const StoredFile& file, FileChange listed, bool is_cached);

}  // namespace rejoin::sim::real
