// What a file says, before anyone asks what it means: scalars, lists and maps, each knowing where
// it was written.
//
// Invariants:
// 1. Keys of a map are distinct up to `-`, `_` and case.
// 2. A scalar is its text: numbers, booleans and durations are told apart by who reads them. That
// it
//    stood in quotes matters to names alone that people choose, such as keys.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/params.hpp"
#include "sim/scenario/types.hpp"

namespace rejoin::sim {

// A file or an override as it was read, for carets.
struct Source {
  std::string file;
  std::vector<std::string> lines;  // empty for an override
};

// Source::file of a preset is this, and then its name.
inline constexpr const char* kPresetSource = "preset ";

struct Mark {
  std::shared_ptr<const Source> source;
  int line = 0;    // from 1; 0: the whole source
  int column = 0;  // in bytes, from 1
};

// `file:line:column`
[[nodiscard]] std::string to_text(const Mark& mark);
// From a line and a column that count from 0.
[[nodiscard]] inline Mark mark_at(const std::shared_ptr<const Source>& source, std::size_t line,
                                  std::size_t column) {
  return {source, static_cast<int>(line + 1), static_cast<int>(column + 1)};
}

struct Entry;

struct Tree {
  enum class Kind : std::uint8_t { null, scalar, list, map };
  Kind kind = Kind::null;
  std::string text;             // of a scalar, or of the one that migration made this map of
  bool quoted = false;          // of a scalar
  bool defines_anchor = false;  // of an entry's value: it or a part of it has a YAML anchor
  bool is_migrated = false;     // Migration has added this value, or its quotes.
  std::vector<Tree> items;      // of a list
  std::vector<Entry> entries;   // of a map, in the order written
  Mark mark;
  std::string alias;  // the old name under which the file gave this value, if any

  [[nodiscard]] bool is_scalar() const { return kind == Kind::scalar; }
  [[nodiscard]] bool is_list() const { return kind == Kind::list; }
  [[nodiscard]] bool is_map() const { return kind == Kind::map; }
  // The value of a key (`-` and `_` alike), or null.
  [[nodiscard]] const Tree* find(std::string_view key) const;
  [[nodiscard]] Tree* find(std::string_view key);
  void set(std::string_view key, Tree value);  // replaces in place, or appends
  void erase(std::string_view key);
};

struct Entry {
  std::string key;
  Mark mark;
  Tree value;
};

[[nodiscard]] Tree make_scalar(std::string text, Mark mark = {});
[[nodiscard]] Tree make_list(std::vector<Tree> items, Mark mark = {});
[[nodiscard]] Tree make_map(std::vector<Entry> entries, Mark mark = {});
// A map with one key, both at `mark`.
[[nodiscard]] Tree make_map(std::string key, Mark mark, Tree value);
// The position of a key's value, or `fallback` if the map does not have the key.
[[nodiscard]] Mark mark_of(const Tree& map, std::string_view key, const Mark& fallback);

// The items of a list; anything else stands for a list of one.
[[nodiscard]] std::span<const Tree> one_or_many(const Tree& tree);

// The row of a table that has this `name` (`-` and `_` alike), or null.
template <class Row>
[[nodiscard]] const Row* find_named(const std::vector<Row>& rows, std::string_view name) {
  for (const Row& row : rows) {
    if (same_name(row.name, name)) return &row;
  }
  return nullptr;
}

// `{ pick: ... }`: a value that a seed chooses once for a run.
[[nodiscard]] bool is_pick(const Tree& tree);
// Fields that begin with x- are notes to people and other tools. For names, see chosen_names.hpp.
[[nodiscard]] bool is_ignored(std::string_view key);
// Letters, digits, `-` and `_`, at most kLabelMax of them.
inline constexpr std::size_t kLabelMax = 64;
[[nodiscard]] bool is_label(std::string_view text);
// Whether it has the form of `GET :8008/primary` or `redis :6379 ROLE`, or so with `grpc` or `s3`.
[[nodiscard]] bool is_request(std::string_view text);
// What was found, for messages: `5` in backticks, `a list`, `a map`, `nothing`.
[[nodiscard]] std::string found(const Tree& tree);

// Collects what is wrong with a file, so that all of it is said at once.
class Problems {
 public:
  static constexpr std::size_t kShown = 100;

  // Names a character at the mark that is not what it looks like, too.
  void add(const Mark& mark, std::string message, std::string hint = {});
  // What was added when there were more than `size`: another problem has caused it.
  void forget_beyond(std::size_t size);
  [[nodiscard]] bool empty() const { return list_.empty(); }
  [[nodiscard]] std::size_t size() const { return list_.size(); }
  [[nodiscard]] Diagnostics take();

 private:
  Diagnostics list_;
  std::size_t left_out_ = 0;
};

// As files are written: `one-way` for `one_way`.
[[nodiscard]] std::string written_name(std::string_view name);
// `did you mean X? Known here: A, B, C`; without the question when no name is near. After a
// suggestion, a reference to `rejoin list LISTED` replaces the names, if `listed` is given.
[[nodiscard]] std::string known_hint(std::string_view name, const std::vector<std::string>& known,
                                     std::string_view listed = {});

}  // namespace rejoin::sim
