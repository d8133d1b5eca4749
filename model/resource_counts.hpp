// The descriptors and threads that the programs of one node hold at some moment.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace rejoin::sim {

// The first descriptor of each existing file is none of these, because their number grows with the
// data of a correct store.
enum class Resource : std::uint8_t {
  open_socket,
  probed_socket,  // It is connected, and TCP keepalive will notice if its peer has vanished.
  closed_socket,  // The peer has closed it, or it has failed to connect.
  file,           // It is deleted, or another descriptor refers to it too.
  other_descriptor,
  thread,  // A child process has at least one, even as a zombie.
};
inline constexpr std::size_t kResourceKinds = 6;

struct ResourceCounts {
  std::array<std::int64_t, kResourceKinds> by_kind{};

  [[nodiscard]] std::int64_t& operator[](Resource kind) {
    return by_kind[static_cast<std::size_t>(kind)];
  }
  [[nodiscard]] std::int64_t operator[](Resource kind) const {
    return by_kind[static_cast<std::size_t>(kind)];
  }
};

}  // namespace rejoin::sim
