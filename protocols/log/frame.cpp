#include "protocols/log/frame.hpp"

#include <limits>

#include "model/check.hpp"
#include "model/hash.hpp"
#include "model/random.hpp"

namespace rejoin::wal {

namespace {

std::uint32_t checksum(FileKind kind, std::uint64_t at, ByteView body) {
  const std::uint64_t place = mix(static_cast<std::uint64_t>(kind), at);
  return static_cast<std::uint32_t>(mix(place, mix(body.size(), hash64(body))));
}

}  // namespace

void seal_frame(Writer& out, std::size_t start, FileKind kind, std::uint64_t at) {
  const ByteView body = out.view().subspan(start + kFrameHeadBytes);
  CHECK_THAT(!body.empty() && body.size() <= std::numeric_limits<std::uint32_t>::max());
  const std::uint32_t sum = checksum(kind, at, body);
  out.patch32(start, static_cast<std::uint32_t>(body.size()));
  out.patch32(start + 4, sum);
}

std::optional<ByteView> read_frame(FileKind kind, ByteView file, std::size_t at) {
  Reader head(file.subspan(at));
  const std::size_t length = head.fixed32();
  const std::uint32_t sum = head.fixed32();
  if (!head.ok() || length == 0 || length > head.left()) return std::nullopt;
  const ByteView body = file.subspan(at + kFrameHeadBytes, length);
  if (sum != checksum(kind, at, body)) return std::nullopt;
  return body;
}

}  // namespace rejoin::wal
