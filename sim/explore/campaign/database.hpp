// The one door to SQLite.
//
// Invariants:
// 1. Values are bound to statements, never pasted into them.
// 2. The first error sticks and rolls the open transaction back. Later statements do nothing and
//    return no rows, so a caller checks once, at the end.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "model/bytes.hpp"

struct sqlite3;

namespace rejoin::sim {

class Database {
 public:
  // Integers are below 2^63; seeds are stored as text.
  using Value = std::variant<std::uint64_t, double, std::string_view, ByteView>;
  struct Cell {
    std::string text;  // or the bytes of a blob
    std::uint64_t number = 0;
    double real = 0;
  };
  using Row = std::vector<Cell>;

  // Creates the file if there is none.
  explicit Database(std::string path);
  // One statement, with a value for each `?`.
  std::vector<Row> run(const char* sql, std::initializer_list<Value> values = {});
  // The first cell of its answer; 0 if there is none.
  [[nodiscard]] std::uint64_t number(const char* sql, std::initializer_list<Value> values = {});
  void fail(const std::string& why);
  // A sentence that names the file.
  [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }

 private:
  std::string path_;
  std::unique_ptr<sqlite3, int (*)(sqlite3*)> handle_;
  std::optional<std::string> failure_;
};

}  // namespace rejoin::sim
