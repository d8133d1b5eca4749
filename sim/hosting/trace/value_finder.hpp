// Finds the values that clients have written, such as `client-1/17`, in bytes of any format.
//
// It recognizes plain text, JSON and URL escapes, hexadecimal, and base64 at every alignment.
//
// Invariants:
// 1. A match is certain only if its bytes cannot belong to another value that has been written.
//    `client-1/1` at the end of a segment may be the start of `client-1/12`, and in a binary
//    format, `client-1/12` may be `client-1/1` followed by a byte of a checksum. The length or
//    the key in front of the value then decides, if the format has one.
// 2. If a match is not certain, all values that it may be are reported.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/tree_map.hpp"

namespace re2 {
class RE2;
}  // namespace re2

namespace rejoin::sim {

struct ValueMatch {
  RequestId write{};
  std::size_t begin = 0;         // in the bytes
  std::size_t end = 0;           // after the last byte that was examined
  std::uint64_t size_bytes = 0;  // of the whole value with its padding, in this encoding
  bool is_certain = true;
  bool is_whole = true;  // The bytes also have all of its padding.
  bool is_open = false;  // It is uncertain only until the following bytes are known.
};

class ValueFinder {
 public:
  // Formats differ between the two, so the finder learns about each separately.
  enum class Medium : std::uint8_t { network, disk };
  // Whether more bytes may follow.
  enum class Ending : std::uint8_t { open, closed };

  ValueFinder();
  ~ValueFinder();

  // Call for every operation when it is invoked. Messages may also name reads and deletes.
  void add(const Operation& operation);

  // Returns the matches in the order of the bytes.
  [[nodiscard]] std::vector<ValueMatch> find(std::string_view bytes, Medium medium, Ending ending);

 private:
  struct Name;
  struct Request {
    std::uint64_t size_bytes = 0;  // 0 if it writes no value
    Key key{};
  };

  void identify(const Name& name, Medium medium, std::vector<ValueMatch>& out);

  std::unique_ptr<const re2::RE2> starts_;
  TreeMap<RequestId, Request> requests_;
  TreeMap<Medium, bool> are_digits_appended_;
};

}  // namespace rejoin::sim
