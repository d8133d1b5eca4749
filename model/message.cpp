#include "model/message.hpp"

#include <algorithm>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "model/check.hpp"
#include "model/random.hpp"

namespace rejoin {

namespace {

std::vector<MessageSpec>& storage() {
  static std::vector<MessageSpec> specs;
  return specs;
}

bool kind_less(const MessageSpec& spec, MessageKind kind) {
  return spec.kind < kind;
}

// Of head (wire and kind), mixed with that of the body, so that neither can change unnoticed.
std::uint64_t checksum(ByteView head, ByteView body) {
  return mix(XXH3_64bits(head.data(), head.size()), XXH3_64bits(body.data(), body.size()));
}

constexpr std::size_t checksum_bytes(WireFormat format) {
  return format == kFirstFormat ? 4 : 8;
}

constexpr std::uint8_t wire_byte(WireFormat format, WireFormat reads) {
  return static_cast<std::uint8_t>(static_cast<unsigned>(reads) << 4U | format);
}

// The sum as format 2 has it; the first format keeps its low half.
void patch_checksum(Writer& writer, std::size_t head, WireFormat format) {
  const ByteView all = writer.view();
  const std::uint64_t sum =
      checksum(all.subspan(0, head), all.subspan(head + checksum_bytes(format)));
  writer.patch32(head, static_cast<std::uint32_t>(sum));
  if (format != kFirstFormat) writer.patch32(head + 4, static_cast<std::uint32_t>(sum >> 32U));
}

Bytes frame_of(MessageKind kind, ByteView body, WireFormat format, WireFormat reads) {
  Writer writer;
  const std::uint8_t wire = wire_byte(format, reads);
  writer.raw({&wire, 1});
  writer.varint(kind.value);
  const std::size_t head = writer.size();
  writer.fixed32(0);
  if (format != kFirstFormat) writer.fixed32(0);
  writer.raw(body);
  patch_checksum(writer, head, format);
  return writer.take();
}

// Of a frame whose head, of so many bytes, has been read.
std::optional<Frame> checked(ByteView bytes, std::size_t head, WireFormat format,
                             MessageKind kind) {
  Reader reader(bytes.subspan(head));
  std::uint64_t sum = reader.fixed32();
  if (format != kFirstFormat) sum |= std::uint64_t{reader.fixed32()} << 32U;
  if (!reader.ok()) return std::nullopt;
  const ByteView body = reader.raw(reader.left());
  std::uint64_t expected = checksum(bytes.first(head), body);
  if (format == kFirstFormat) expected &= 0xffffffffU;
  if (sum != expected) return std::nullopt;
  return Frame{.kind = kind, .body = body, .sender_reads = static_cast<WireFormat>(bytes[0] >> 4U)};
}

[[gnu::noinline]] std::optional<Frame> decode_any_frame(ByteView bytes, WireFormat reads) {
  Reader reader(bytes);
  const ByteView wire = reader.raw(1);
  MessageKind kind;
  reader.get(kind.value);
  if (!reader.ok()) return std::nullopt;
  const auto format = static_cast<WireFormat>(wire[0] & 0x0fU);
  if (format < kFirstFormat || format > std::min(reads, kNewestFormat)) return std::nullopt;
  return checked(bytes, bytes.size() - reader.left(), format, kind);
}

}  // namespace

std::string_view to_name(Purpose purpose) {
  switch (purpose) {
    case Purpose::foreground:
      return "foreground";
    case Purpose::repair:
      return "repair";
    case Purpose::membership:
      return "membership";
    case Purpose::consensus:
      return "consensus";
  }
  return "?";
}

const std::vector<MessageSpec>& message_specs() {
  return storage();
}

const MessageSpec* find_message_spec(MessageKind kind) {
  const auto& specs = storage();
  const auto at = std::lower_bound(specs.begin(), specs.end(), kind, kind_less);
  return at != specs.end() && at->kind == kind ? &*at : nullptr;
}

bool register_message(const MessageSpec& spec) {
  auto& specs = storage();
  const auto at = std::lower_bound(specs.begin(), specs.end(), spec.kind, kind_less);
  CHECK_THAT(at == specs.end() || at->kind != spec.kind);
  specs.insert(at, spec);
  return true;
}

[[gnu::flatten]] void message_detail::seal(Writer& writer) {
  patch_checksum(writer, kUsualHeadBytes, kFirstFormat);
}

[[gnu::flatten]] std::optional<Frame> decode_frame(ByteView bytes, WireFormat reads) {
  using message_detail::kUsualHeadBytes;
  const bool is_usual = bytes.size() >= kUsualHeadBytes + 4 && (bytes[0] & 0x0fU) == kFirstFormat &&
                        bytes[1] >= 0x80 && bytes[2] != 0 && bytes[2] < 0x80;
  if (!is_usual) return decode_any_frame(bytes, reads);
  const MessageKind kind(static_cast<std::uint16_t>((bytes[1] & 0x7f) | bytes[2] << 7));
  return checked(bytes, kUsualHeadBytes, kFirstFormat, kind);
}

Bytes reframe(ByteView frame, WireFormat format, WireFormat reads) {
  const std::optional<Frame> decoded = decode_frame(frame);
  CHECK_THAT(decoded && format >= kFirstFormat && format <= kNewestFormat);
  return frame_of(decoded->kind, decoded->body, format, reads);
}

Bytes encode_frame(MessageKind kind, ByteView body) {
  return frame_of(kind, body, kFirstFormat, kFirstFormat);
}

std::string describe_frame(ByteView bytes) {
  if (bytes.empty()) return "refused: no process listens there";  // Refusal::given
  const std::optional<Frame> frame = decode_frame(bytes);
  if (!frame) return "corrupt frame of " + std::to_string(bytes.size()) + " B";
  const MessageSpec* spec = find_message_spec(frame->kind);
  if (spec == nullptr) return "unknown message kind " + std::to_string(frame->kind.value);
  const std::optional<std::string> text = spec->describe(frame->body);
  return (spec->name_of == nullptr ? std::string(spec->name) : spec->name_of(frame->body)) +
         (text ? *text : "{malformed}");
}

}  // namespace rejoin
