// Writes JSON on one line, without building a tree first. It is for documents with hundreds of
// thousands of values, for which a tree takes ten times the time and the memory.
//
// The caller must open and close containers in pairs, and give each member of an object a key.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace rejoin {

class JsonWriter {
 public:
  JsonWriter& open_object();
  JsonWriter& close_object();
  JsonWriter& open_array();
  JsonWriter& close_array();
  // The name must need no escapes.
  JsonWriter& key(const char* name);

  // Each byte that is not UTF-8 becomes U+FFFD.
  JsonWriter& text(std::string_view value);
  JsonWriter& text_or_null(std::string_view value);  // null if it is empty
  JsonWriter& number(std::int64_t value);
  JsonWriter& number(std::unsigned_integral auto value) { return unsigned_number(value); }
  JsonWriter& thousandths(std::int64_t value);  // 1500 is written as 1.5
  JsonWriter& boolean(bool value);
  JsonWriter& null();
  // Adds all members of an object that is already JSON to the open object.
  JsonWriter& members_of(std::string_view object);

  // Spares a large document the copies that growing takes. Room that stays unused costs no memory.
  void reserve(std::size_t bytes) { out_.reserve(bytes); }
  [[nodiscard]] std::string take();

 private:
  JsonWriter& unsigned_number(std::uint64_t value);
  JsonWriter& token(std::string_view text, bool needs_comma_after);

  std::string out_;
  bool needs_comma_ = false;
};

}  // namespace rejoin
