// The bytes of a machine's files, for a trace that looks for values in them.
#pragma once

#include <cstdint>
#include <string_view>

namespace rejoin::sim {

// Its views are valid only during the call that passes it.
struct FileChange {
  enum class Kind : std::uint8_t {
    written,
    synced,
    removed,  // The file has lost all its contents. There are no bytes.
    // These two list the contents of all files, in parts that may overlap.
    before_power_loss,
    at_start,
    end_of_list,  // It follows the last file of a start.
  };

  // So many bytes around a change come with it, because a value can be split across writes.
  static constexpr std::uint64_t kContextBytes = 128;

  Kind kind{};
  std::uint64_t file = 0;  // It identifies the file on its machine, whatever its name.
  std::string_view path{};
  std::uint64_t offset = 0;  // of `bytes` in the file
  std::string_view bytes{};
  // The part of the file that has changed. The rest of `bytes` is context.
  std::uint64_t from = 0;
  std::uint64_t to = UINT64_MAX;
};

}  // namespace rejoin::sim
