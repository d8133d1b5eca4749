// Reads a history that was recorded elsewhere. The format is detected from the content: Jepsen's
// EDN, JSON and text logs (which Maelstrom and Porcupine use too), or rejoin's JSON lines.
//
// Invariants:
// 1. A history is read as a whole or not at all. An error has the offset of its cause.
// 2. A field that could change the verdict is understood or rejected. Every assumption is a note.
// 3. Time and memory are linear in the size of the text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::formats {

// Parameters of a checker by name, as users write them.
using Settings = TreeMap<std::string, std::string>;

struct ReadOptions {
  const Workload* model = nullptr;  // if the user named one
  bool nil_is_unknown = false;      // as in Knossos, a read of nil has an unknown outcome
};

// A file has one part, unless rejoin exported it from a run with several workloads.
struct Part {
  History history{};
  const Workload* model = nullptr;  // that the file names
  Settings settings{};              // that the file gives for this model
  std::string_view likely{};        // the model that the names of its operations suggest
  bool is_eventual = false;         // its source promises complete reads only at the end
  bool has_txn = false;             // it calls its operations transactions
  bool has_invocations = true;      // false: only the order within each process is known
};

struct Imported {
  std::vector<Part> parts{};  // at least one, which may be empty
  std::vector<std::string> notes{};
  std::vector<std::size_t> offsets{};  // in the text, by Op::call_line or Op::end_line
};

// `text` is UTF-8 with `\n` between its lines.
[[nodiscard]] tl::expected<Imported, SyntaxError> read_history(std::string_view text,
                                                               const ReadOptions& options);

// From 1. It scans the text, so it is for messages only.
[[nodiscard]] std::size_t line_at(std::string_view text, std::size_t at);

// Whether each operation is one read or change of a register, counter or set.
[[nodiscard]] bool has_only_key_operations(const History& history);

}  // namespace rejoin::sim::history::formats
