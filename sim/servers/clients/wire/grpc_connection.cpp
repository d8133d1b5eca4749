// Follows doc/PROTOCOL-HTTP2.md and doc/http-grpc-status-mapping.md of gRPC.
#include "sim/servers/clients/wire/grpc_connection.hpp"

#include <fmt/core.h>
#include <nghttp2/nghttp2.h>
#include <zlib.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <limits>
#include <tl/expected.hpp>

#include "model/algo.hpp"
#include "model/check.hpp"

namespace rejoin::sim::wire {
namespace grpc_connection {
namespace {

constexpr std::array<std::string_view, 17> kStatusNames{
    "OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
    "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
    "ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
    "DATA_LOSS", "UNAUTHENTICATED"};
// Metadata may be shared with HTTP/1.1 requests, but a server resets a call that has one of these.
constexpr std::array<std::string_view, 9> kReservedHeaders{
    "connection", "content-length",    "content-type",     "host",   "keep-alive",
    "te",         "transfer-encoding", "proxy-connection", "upgrade"};
constexpr std::int32_t kWindowBytes = 1 << 30;
constexpr std::size_t kMetadataBytesMax = 1 << 20;
constexpr std::size_t kPrefixBytes = 5;    // of a message: the flag of compression, and its length
constexpr std::size_t kGreetingBytes = 5;  // enough to recognize HTTP/1.1 and TLS

std::string_view view(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

nghttp2_nv field(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

bool is_named(std::string_view name, std::string_view lower_case) {
  return std::ranges::equal(name, lower_case, {},
                            [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; });
}

std::optional<unsigned> number(std::string_view text, int base = 10) {
  unsigned value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (error != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// The specification requires that an invalid escape is kept as it is.
std::string percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto byte =
        text[at] == '%' && at + 2 < text.size() ? number(text.substr(at + 1, 2), 16) : std::nullopt;
    decoded += byte ? static_cast<char>(*byte) : text[at];
    if (byte) at += 2;
  }
  return decoded;
}

// Only 401, 403 and 404 become statuses which imply that the call had no effect.
std::string_view status_of_http(unsigned status) {
  if (status == 400) return "INTERNAL";
  if (status == 401) return "UNAUTHENTICATED";
  if (status == 403) return "PERMISSION_DENIED";
  if (status == 404) return "UNIMPLEMENTED";
  return status == 429 || (status >= 502 && status <= 504) ? "UNAVAILABLE" : "UNKNOWN";
}

// A server's first frame is a SETTINGS frame of less than 64 kB.
std::optional<std::string> other_protocol(std::string_view greeting) {
  if (greeting.empty() || greeting[0] == 0) return std::nullopt;
  if (greeting.starts_with("HTTP/"))
    return "the server answered in HTTP/1.1, and gRPC needs HTTP/2";
  if (greeting.starts_with("\x15\x03") || greeting.starts_with("\x16\x03")) {
    return "the server answered in TLS";
  }
  return "the server did not answer in HTTP/2";
}

// Takes the format of gzip and that of zlib, which gRPC calls `deflate`.
tl::expected<std::string, std::string> inflated(std::string_view bytes, std::size_t bytes_max) {
  constexpr int kEitherFormat = 32;
  z_stream state{};
  CHECK_THAT(inflateInit2(&state, MAX_WBITS + kEitherFormat) == Z_OK);
  state.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  state.avail_in = static_cast<uInt>(bytes.size());
  std::string plain;
  std::array<std::uint8_t, 4096> piece{};
  int code = Z_OK;
  while (code == Z_OK && plain.size() <= bytes_max) {
    state.next_out = piece.data();
    state.avail_out = piece.size();
    code = inflate(&state, Z_NO_FLUSH);
    plain += view(piece.data(), piece.size() - state.avail_out);
  }
  const bool is_whole = code == Z_STREAM_END && state.avail_in == 0;
  inflateEnd(&state);
  if (plain.size() > bytes_max) {
    return tl::unexpected(fmt::format("decompresses to more than {} bytes", bytes_max));
  }
  if (!is_whole) return tl::make_unexpected("has a message that cannot be decompressed");
  return plain;
}

struct Stream {
  std::int32_t id = 0;  // 0: no call is open
  bool has_started = false;
  std::size_t sent_bytes = 0;
  unsigned http_status = 0;  // 0: no headers have arrived
  bool is_grpc = false;
  std::size_t metadata_bytes = 0;
  Headers metadata{};
  std::string body{};

  [[nodiscard]] const std::string* last(std::string_view name) const {
    const auto found = std::find_if(metadata.rbegin(), metadata.rend(),
                                    [&](const auto& header) { return header.first == name; });
    return found == metadata.rend() ? nullptr : &found->second;
  }
  [[nodiscard]] std::size_t announced_bytes() const {
    std::size_t size = 0;
    if (body.size() < kPrefixBytes) return size;
    for (std::size_t at = 1; at < kPrefixBytes; ++at) {
      size = size << 8 | static_cast<std::uint8_t>(body[at]);
    }
    return size;
  }
  // Empty: the body is one message.
  [[nodiscard]] std::string_view body_problem() const {
    if (http_status != 200 || !is_grpc) return "is not a gRPC response";
    if (body.empty()) return "has no message";
    if (body[0] != 0 && body[0] != 1) return "has a message with an invalid prefix";
    if (body.size() < kPrefixBytes + announced_bytes()) return "has an incomplete message";
    return body.size() > kPrefixBytes + announced_bytes() ? "has more than one message" : "";
  }
  // Calls ask for plain messages, but grpcio compresses regardless if it is configured to.
  [[nodiscard]] tl::expected<std::string, std::string> take_message(std::size_t bytes_max) {
    if (const std::string_view problem = body_problem(); !problem.empty()) {
      return tl::unexpected(std::string(problem));
    }
    if (body[0] == 0) return std::move(body.erase(0, kPrefixBytes));
    const std::string* const encoding = last("grpc-encoding");
    if (encoding == nullptr || (*encoding != "gzip" && *encoding != "deflate")) {
      return tl::make_unexpected(
          "has a compressed message whose grpc-encoding is not gzip or deflate");
    }
    return inflated(std::string_view(body).substr(kPrefixBytes), bytes_max);
  }
};

}  // namespace
}  // namespace grpc_connection

std::string_view grpc_status_name(unsigned status) {
  using grpc_connection::kStatusNames;
  return status < kStatusNames.size() ? kStatusNames[status] : "UNKNOWN";
}

std::optional<unsigned> grpc_status_named(std::string_view name) {
  using grpc_connection::kStatusNames;
  const auto found = algo::find(kStatusNames, name);
  if (found == kStatusNames.end()) return std::nullopt;
  return static_cast<unsigned>(found - kStatusNames.begin());
}

struct GrpcConnection::Impl {
  using Kind = GrpcResult::Kind;

  std::size_t reply_bytes_max = 0;
  nghttp2_session* session = nullptr;
  bool has_failed = false;
  bool has_goaway = false;
  bool is_secure = false;
  std::string greeting{};
  std::string output{};
  std::string request{};
  std::vector<nghttp2_nv> fields{};
  grpc_connection::Stream stream{};
  std::optional<GrpcResult> result{};

  [[nodiscard]] bool is_open(std::int32_t id) const { return id != 0 && id == stream.id; }

  void finish(Kind kind, std::string detail, unsigned status = 0, std::string message = {}) {
    if (stream.id == 0) return;
    result = {kind, status, std::move(detail), std::move(message), std::move(stream.metadata)};
    stream = {};
  }
  void cancel() const { nghttp2_submit_rst_stream(session, 0, stream.id, NGHTTP2_CANCEL); }
  void reject(std::string detail) {
    cancel();
    finish(Kind::malformed, std::move(detail));
  }
  void fail(Kind kind, std::string detail) {
    has_failed = true;
    finish(kind, std::move(detail));
  }
  void fail_http2(std::string_view why) {
    fail(Kind::malformed, fmt::format("the server's bytes are not valid HTTP/2 ({})", why));
  }

  void flush() {
    const std::uint8_t* bytes = nullptr;
    ssize_t size = 0;
    while ((size = nghttp2_session_mem_send(session, &bytes)) > 0) {
      output += grpc_connection::view(bytes, static_cast<std::size_t>(size));
    }
    if (size < 0) fail(Kind::interrupted, nghttp2_strerror(static_cast<int>(size)));
  }

  void on_header(std::string_view name, std::string_view value) {
    stream.metadata_bytes += name.size() + value.size() + 32;  // RFC 9113, 6.5.2
    if (stream.metadata_bytes > grpc_connection::kMetadataBytesMax) {
      return reject(fmt::format("the reply has more than {} bytes of metadata",
                                grpc_connection::kMetadataBytesMax));
    }
    if (name == ":status") {
      stream.http_status = grpc_connection::number(value).value_or(0);
      return;
    }
    if (name == "content-type") stream.is_grpc = value.starts_with("application/grpc");
    if (stream.metadata.empty()) stream.metadata.reserve(4);
    stream.metadata.emplace_back(name, value);
  }

  void on_data(std::string_view bytes) {
    if (stream.http_status != 200 || !stream.is_grpc) return;
    stream.body += bytes;
    const std::size_t prefix = std::min(stream.body.size(), grpc_connection::kPrefixBytes);
    if (std::max(stream.body.size() - prefix, stream.announced_bytes()) > reply_bytes_max) {
      reject(fmt::format("the reply is longer than {} bytes", reply_bytes_max));
    }
  }

  void on_reply_end() {
    if (stream.sent_bytes < request.size()) cancel();
    const std::string* const text = stream.last("grpc-status");
    if (text == nullptr) {
      if (stream.http_status != 200) {
        return finish(Kind::status,
                      fmt::format("HTTP status {} without a gRPC status", stream.http_status),
                      *grpc_status_named(grpc_connection::status_of_http(stream.http_status)));
      }
      if (stream.is_grpc) return finish(Kind::interrupted, "the reply ended without a status");
      return finish(Kind::malformed, "the reply is HTTP/2, but its content-type is not gRPC");
    }
    const auto status = grpc_connection::number(*text);
    if (!status) return finish(Kind::malformed, "the reply's grpc-status is not a number");
    const std::string* const message = stream.last("grpc-message");
    std::string detail = message != nullptr ? grpc_connection::percent_decoded(*message) : "";
    if (*status != 0) return finish(Kind::status, std::move(detail), *status);
    auto reply = stream.take_message(reply_bytes_max);
    if (!reply) return finish(Kind::malformed, "the reply has the status OK, but " + reply.error());
    finish(Kind::status, std::move(detail), 0, std::move(*reply));
  }

  // RFC 9113, 8.7. A server that has begun to reply has seen the call, whatever it claims later.
  void on_abort(bool is_refusal, std::string detail) {
    finish(is_refusal && stream.metadata_bytes == 0 ? Kind::unprocessed : Kind::interrupted,
           std::move(detail));
  }

  void on_frame(const nghttp2_frame& frame) {
    if (frame.hd.type == NGHTTP2_GOAWAY) {
      has_goaway = true;
      if (stream.id <= frame.goaway.last_stream_id) return;
      return on_abort(true, fmt::format("the server sent GOAWAY ({}) instead of taking the call",
                                        nghttp2_http2_strerror(frame.goaway.error_code)));
    }
    if (!is_open(frame.hd.stream_id)) return;
    if (frame.hd.type == NGHTTP2_RST_STREAM) {
      const std::uint32_t code = frame.rst_stream.error_code;
      on_abort(code == NGHTTP2_REFUSED_STREAM,
               fmt::format("the server reset the stream ({})", nghttp2_http2_strerror(code)));
    } else if ((frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA) &&
               (frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
      on_reply_end();
    }
  }

  // nghttp2 answers a violation of the protocol with GOAWAY or RST_STREAM.
  void on_sent(const nghttp2_frame& frame) {
    if (frame.hd.type == NGHTTP2_GOAWAY) {
      fail_http2(nghttp2_http2_strerror(frame.goaway.error_code));
    } else if (is_open(frame.hd.stream_id)) {
      stream.has_started = true;
      if (frame.hd.type == NGHTTP2_RST_STREAM) on_invalid();
    }
  }
  void on_invalid() { finish(Kind::malformed, "the reply is not a valid HTTP/2 response"); }

  static Impl& of(void* user) { return *static_cast<Impl*>(user); }

  static ssize_t read_request(nghttp2_session*, std::int32_t id, std::uint8_t* buffer,
                              std::size_t size, std::uint32_t* flags, nghttp2_data_source*,
                              void* user) {
    Impl& self = of(user);
    if (!self.is_open(id)) return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    size = std::min(size, self.request.size() - self.stream.sent_bytes);
    std::memcpy(buffer, self.request.data() + self.stream.sent_bytes, size);
    self.stream.sent_bytes += size;
    if (self.stream.sent_bytes == self.request.size()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  static void set_callbacks(nghttp2_session_callbacks* all) {
    using grpc_connection::view;
    using Bytes = const std::uint8_t*;
    using Frame = const nghttp2_frame*;
    const auto header = [](nghttp2_session*, Frame frame, Bytes name, std::size_t name_size,
                           Bytes value, std::size_t value_size, std::uint8_t, void* user) {
      if (of(user).is_open(frame->hd.stream_id)) {
        of(user).on_header(view(name, name_size), view(value, value_size));
      }
      return 0;
    };
    nghttp2_session_callbacks_set_on_header_callback(all, header);
    // HTTP/2 forbids a value that ends with a space, but a grpc-message may do so.
    nghttp2_session_callbacks_set_on_invalid_header_callback(all, header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        all, [](nghttp2_session*, std::uint8_t, std::int32_t id, Bytes bytes, std::size_t size,
                void* user) {
          if (of(user).is_open(id)) of(user).on_data(view(bytes, size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_frame_recv_callback(
        all, [](nghttp2_session*, Frame frame, void* user) {
          of(user).on_frame(*frame);
          return 0;
        });
    nghttp2_session_callbacks_set_on_invalid_frame_recv_callback(
        all, [](nghttp2_session*, Frame frame, int, void* user) {
          if (of(user).is_open(frame->hd.stream_id)) of(user).on_invalid();
          return 0;
        });
    nghttp2_session_callbacks_set_on_frame_send_callback(
        all, [](nghttp2_session*, Frame frame, void* user) {
          of(user).on_sent(*frame);
          return 0;
        });
    nghttp2_session_callbacks_set_on_frame_not_send_callback(all, [](nghttp2_session*, Frame frame,
                                                                     int error, void* user) {
      if (frame->hd.type == NGHTTP2_HEADERS && of(user).is_open(frame->hd.stream_id)) {
        of(user).on_abort(true, fmt::format("the call was not sent ({})", nghttp2_strerror(error)));
      }
      return 0;
    });
  }
};

GrpcConnection::GrpcConnection(std::size_t reply_bytes_max)
    : impl_(std::make_unique<Impl>(Impl{.reply_bytes_max = reply_bytes_max})) {
  using grpc_connection::kWindowBytes;
  nghttp2_session_callbacks* callbacks = nullptr;
  CHECK_THAT(nghttp2_session_callbacks_new(&callbacks) == 0);
  Impl::set_callbacks(callbacks);
  CHECK_THAT(nghttp2_session_client_new(&impl_->session, callbacks, impl_.get()) == 0);
  nghttp2_session_callbacks_del(callbacks);
  const std::array<nghttp2_settings_entry, 2> settings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindowBytes}}};
  CHECK_THAT(nghttp2_submit_settings(impl_->session, 0, settings.data(), settings.size()) == 0);
  CHECK_THAT(nghttp2_session_set_local_window_size(impl_->session, 0, 0, kWindowBytes) == 0);
  impl_->flush();
}

GrpcConnection::~GrpcConnection() {
  nghttp2_session_del(impl_->session);
}

void GrpcConnection::call(const GrpcCall& call) {
  using grpc_connection::field;
  using grpc_connection::is_named;
  CHECK_THAT(can_call());
  Impl& self = *impl_;
  self.is_secure = call.is_secure;
  const std::string path = '/' + call.method;
  self.fields = {field(":method", "POST"),
                 field(":scheme", call.is_secure ? "https" : "http"),
                 field(":path", path),
                 field(":authority", call.authority),
                 field("te", "trailers"),
                 field("content-type", "application/grpc"),
                 field("grpc-accept-encoding", "identity")};
  for (const auto& header : call.metadata) {
    if (is_named(header.first, "host")) self.fields[3] = field(":authority", header.second);
    if (algo::none_of(grpc_connection::kReservedHeaders,
                      [&](std::string_view name) { return is_named(header.first, name); })) {
      self.fields.push_back(field(header.first, header.second));
    }
  }
  self.request.assign(1, '\0');
  for (const int shift : {24, 16, 8, 0}) {
    self.request += static_cast<char>(call.message.size() >> shift);
  }
  self.request += call.message;
  const nghttp2_data_provider provider{{}, Impl::read_request};
  self.stream.id = nghttp2_submit_request(self.session, nullptr, self.fields.data(),
                                          self.fields.size(), &provider, nullptr);
  CHECK_THAT(self.stream.id > 0);
  self.flush();
}

std::optional<GrpcResult> GrpcConnection::receive(std::string_view bytes) {
  using grpc_connection::kGreetingBytes;
  Impl& self = *impl_;
  if (self.greeting.size() < kGreetingBytes) {
    self.greeting += bytes.substr(0, kGreetingBytes - self.greeting.size());
    auto other = grpc_connection::other_protocol(self.greeting);
    if (other && self.greeting.size() == kGreetingBytes) {
      self.fail(Impl::Kind::malformed, std::move(*other));
    }
  }
  if (!self.has_failed && !bytes.empty()) {
    const ssize_t taken = nghttp2_session_mem_recv(
        self.session, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
    if (taken < 0) {
      self.fail_http2(nghttp2_strerror(static_cast<int>(taken)));
    } else {
      self.flush();
    }
  }
  return std::exchange(self.result, std::nullopt);
}

std::optional<GrpcResult> GrpcConnection::end() {
  Impl& self = *impl_;
  if (auto other = grpc_connection::other_protocol(self.greeting)) {
    self.fail(Impl::Kind::malformed, std::move(*other));
  } else if (!self.stream.has_started) {
    self.fail(Impl::Kind::unprocessed, "the connection ended before the server allowed a call");
  } else if (self.greeting.empty()) {
    self.fail(Impl::Kind::interrupted,
              fmt::format("the connection ended before the server sent anything{}",
                          self.is_secure ? "" : " (it may expect `tls`)"));
  } else {
    self.fail(Impl::Kind::interrupted, "the connection ended before the call had a status");
  }
  return std::exchange(self.result, std::nullopt);
}

std::string GrpcConnection::take_output() {
  return std::exchange(impl_->output, {});
}

bool GrpcConnection::can_call() const {
  return impl_->stream.id == 0 && !impl_->result && !impl_->has_failed && !impl_->has_goaway &&
         nghttp2_session_get_next_stream_id(impl_->session) <=
             std::uint32_t{std::numeric_limits<std::int32_t>::max()};
}

}  // namespace rejoin::sim::wire
