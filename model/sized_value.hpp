// Sized values: large values that take little memory. `client-1/17[+1004B]` stands for that text
// and 1,004 more bytes. Protocols store, hash and send the text like any other value, and count
// the omitted bytes wherever a size matters. The network and the disks charge for them.
//
// Invariant: the mark survives encoding, so the size of a message or a file follows from its bytes.
// Random bytes, such as hashes, look like a mark at about one position in 10^11.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "model/bytes.hpp"

namespace rejoin {

// A value that starts with `name` and has a size of `bytes`, or that of `name` if it is larger.
[[nodiscard]] std::string sized_value(std::string_view name, std::uint64_t bytes);

// Their number, plus what the sized values among them omit.
[[nodiscard]] std::uint64_t full_size(ByteView bytes);

[[nodiscard]] inline std::uint64_t value_size(std::string_view value) {
  return value.ends_with(']') ? full_size(as_bytes(value)) : value.size();
}

}  // namespace rejoin
