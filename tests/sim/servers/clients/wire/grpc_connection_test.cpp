#include "sim/servers/clients/wire/grpc_connection.hpp"

#include <doctest/doctest.h>
#include <nghttp2/nghttp2.h>
#include <zlib.h>

#include <utility>

namespace rejoin::sim::wire::grpc_connection_test {
namespace {

using std::string_literals::operator""s;
using Kind = GrpcResult::Kind;

const Headers kGrpc{{":status", "200"}, {"content-type", "application/grpc+proto"}};
const Headers kOk{{"grpc-status", "0"}};

std::string framed(const std::string& message, char flag = 0) {
  std::string bytes(1, flag);
  for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>(message.size() >> shift);
  return bytes + message;
}

std::string compressed(std::string plain, std::string_view encoding) {
  z_stream state{};
  deflateInit2(&state, 1, Z_DEFLATED, MAX_WBITS + (encoding == "gzip" ? 16 : 0), 8, 0);
  std::string bytes(deflateBound(&state, plain.size()), '\0');
  state.next_in = reinterpret_cast<Bytef*>(plain.data());
  state.avail_in = static_cast<uInt>(plain.size());
  state.next_out = reinterpret_cast<Bytef*>(bytes.data());
  state.avail_out = static_cast<uInt>(bytes.size());
  deflate(&state, Z_FINISH);
  bytes.resize(state.total_out);
  deflateEnd(&state);
  return bytes;
}

// A client, and an nghttp2 server with the default windows of 64 kB.
struct Pair {
  Pair() {
    using Bytes = const std::uint8_t*;
    nghttp2_session_callbacks* all = nullptr;
    nghttp2_session_callbacks_new(&all);
    nghttp2_session_callbacks_set_on_header_callback(
        all, [](nghttp2_session*, const nghttp2_frame* frame, Bytes name, std::size_t name_size,
                Bytes value, std::size_t size, std::uint8_t, void* user) {
          Pair& self = *static_cast<Pair*>(user);
          self.stream = frame->hd.stream_id;
          self.head.append(name, name + name_size).append("=").append(value, value + size) += ' ';
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        all, [](nghttp2_session*, std::uint8_t, std::int32_t, Bytes bytes, std::size_t size,
                void* user) {
          static_cast<Pair*>(user)->received.append(bytes, bytes + size);
          return 0;
        });
    nghttp2_session_server_new(&server, all, this);
    nghttp2_session_callbacks_del(all);
    nghttp2_submit_settings(server, 0, nullptr, 0);
  }
  ~Pair() { nghttp2_session_del(server); }

  void deliver() {
    const std::string sent = client.take_output();
    nghttp2_session_mem_recv(server, reinterpret_cast<const std::uint8_t*>(sent.data()),
                             sent.size());
  }

  // Until both sides are silent.
  std::optional<GrpcResult> exchange() {
    std::optional<GrpcResult> result;
    for (bool is_busy = true; std::exchange(is_busy, false);) {
      deliver();
      const std::uint8_t* bytes = nullptr;
      while (const ssize_t size = nghttp2_session_mem_send(server, &bytes)) {
        is_busy = true;
        const std::string frame(bytes, bytes + size);
        for (std::size_t at = 0; at < frame.size(); at += piece_bytes) {
          if (auto ended = client.receive(frame.substr(at, piece_bytes))) result = ended;
        }
      }
    }
    return result;
  }

  void call(const std::string& message = "ask", const Headers& metadata = {}) {
    head = received = "";
    client.call({"node-1:1", false, "kv.Store/Put", metadata, message});
    REQUIRE(!exchange());
  }

  std::optional<GrpcResult> headers(const Headers& all, bool is_last) {
    std::vector<nghttp2_nv> fields;
    for (auto& [name, value] : kept = all) {
      fields.push_back({reinterpret_cast<std::uint8_t*>(name.data()),
                        reinterpret_cast<std::uint8_t*>(value.data()), name.size(), value.size(),
                        0});
    }
    nghttp2_submit_headers(server, is_last ? NGHTTP2_FLAG_END_STREAM : 0, stream, nullptr,
                           fields.data(), fields.size(), nullptr);
    return exchange();
  }

  GrpcResult reply(const Headers& first, const std::string& body, const Headers& trailers) {
    if (auto early = headers(first, false)) return *early;
    unsent = body;
    const nghttp2_data_provider provider{
        {},
        [](nghttp2_session*, std::int32_t, std::uint8_t* buffer, std::size_t size,
           std::uint32_t* flags, nghttp2_data_source*, void* user) {
          std::string_view& rest = static_cast<Pair*>(user)->unsent;
          rest.remove_prefix(size = rest.copy(reinterpret_cast<char*>(buffer), size));
          if (rest.empty()) *flags = NGHTTP2_DATA_FLAG_EOF;
          return static_cast<ssize_t>(size);
        }};
    nghttp2_submit_data(server, trailers.empty() ? NGHTTP2_FLAG_END_STREAM : 0, stream, &provider);
    if (auto early = exchange()) return *early;
    return headers(trailers, true).value();
  }

  GrpcResult reset(std::uint32_t code) {
    nghttp2_submit_rst_stream(server, 0, stream, code);
    return exchange().value();
  }

  GrpcConnection client{1 << 20};
  nghttp2_session* server = nullptr;
  std::size_t piece_bytes = 1 << 20;
  std::int32_t stream = 0;
  std::string head, received;
  Headers kept;
  std::string_view unsent;
};

bool is(const GrpcResult& result, Kind kind, std::string_view detail) {
  if (result.kind == kind && result.detail.find(detail) != std::string::npos) return true;
  MESSAGE("kind ", static_cast<int>(result.kind), ": ", result.detail.c_str());
  return false;
}

TEST_CASE_FIXTURE(Pair, "a gRPC connection carries one call after another, in pieces of any size") {
  piece_bytes = 1;
  for (const std::string& message : {"one"s, ""s}) {
    call(message, {{"Token-Bin", "AAE"}, {"Connection", "close"}, {"Content-Type", "text/plain"}});
    CHECK(!client.can_call());
    CHECK(head ==
          ":method=POST :scheme=http :path=/kv.Store/Put :authority=node-1:1 te=trailers "
          "content-type=application/grpc grpc-accept-encoding=identity token-bin=AAE ");
    CHECK(received == framed(message));
    const auto result = reply(kGrpc, framed(message), {{"grpc-status", "0"}, {"x-bin", "AAE"}});
    CHECK((result.kind == Kind::status && result.status == 0 && result.message == message));
    CHECK(result.metadata.back().second == "AAE");
  }
  CHECK(!client.end());
  CHECK(!client.can_call());
}

TEST_CASE_FIXTURE(Pair, "gRPC messages may exceed a window, but a reply may not exceed its limit") {
  const std::string large(1 << 20, 'x');
  call(large);
  CHECK((received == framed(large)));
  CHECK((reply(kGrpc, framed(large), kOk).message == large));
  call();
  CHECK(is(reply(kGrpc, framed(large + 'x'), kOk), Kind::malformed, "longer than 1048576"));
  CHECK(client.can_call());
}

TEST_CASE_FIXTURE(Pair,
                  "a gRPC reply may be compressed, and its limit applies to the plain message") {
  const std::string large(1 << 20, 'x');
  for (const std::string& encoding : {"gzip"s, "deflate"s}) {
    Headers first = kGrpc;
    first.emplace_back("grpc-encoding", encoding);
    const auto answer = [&](const std::string& bytes, char flag = 1) {
      call();
      return reply(first, framed(bytes, flag), kOk);
    };
    for (const std::string& plain : {""s, "a"s, large}) {
      const GrpcResult result = answer(compressed(plain, encoding));
      CHECK((result.kind == Kind::status && result.message == plain));
    }
    CHECK(answer("plain", 0).message == "plain");
    CHECK(is(answer(compressed(large + 'x', encoding)), Kind::malformed, "more than 1048576"));
    const std::string whole = compressed("a", encoding);
    for (const std::string& bytes :
         {""s, "plain"s, whole.substr(0, whole.size() - 1), whole + 'x'}) {
      CHECK(is(answer(bytes), Kind::malformed, "cannot be decompressed"));
    }
  }
}

TEST_CASE_FIXTURE(Pair, "a gRPC error may be trailers only, and its message is percent-decoded") {
  call();
  Headers all = kGrpc;
  all.insert(all.end(), {{"grpc-status", "5"}, {"grpc-message", "n%C3%A9 100% %zz%21 "}});
  const GrpcResult result = headers(all, true).value();
  CHECK(is(result, Kind::status, "né 100% %zz! "));
  CHECK(grpc_status_name(result.status) == "NOT_FOUND");
  CHECK(grpc_status_name(17) == "UNKNOWN");
  CHECK(!grpc_status_named("MISSING"));
}

TEST_CASE_FIXTURE(Pair, "an HTTP status stands in for a missing gRPC status") {
  for (const auto& [http, name] : Headers{{"204", "UNKNOWN"},
                                          {"400", "INTERNAL"},
                                          {"401", "UNAUTHENTICATED"},
                                          {"404", "UNIMPLEMENTED"},
                                          {"500", "UNKNOWN"},
                                          {"503", "UNAVAILABLE"}}) {
    call();
    const GrpcResult result = reply({{":status", http}}, http == "204" ? "" : "<html>", {});
    CHECK(is(result, Kind::status, "HTTP status " + http));
    CHECK(grpc_status_name(result.status) == name);
  }
}

TEST_CASE_FIXTURE(Pair, "a gRPC call succeeds only with the status OK and one whole message") {
  for (const auto& [body, why] : Headers{{"", "no message"},
                                         {framed("a") + framed("b"), "more than one"},
                                         {framed("abc").substr(0, 6), "incomplete"},
                                         {"\0\0"s, "incomplete"},
                                         {framed("a", 1), "not gzip or deflate"},
                                         {framed("a", 2), "invalid prefix"}}) {
    call();
    CHECK(is(reply(kGrpc, body, kOk), Kind::malformed, why));
  }
  call();
  CHECK(is(reply(kGrpc, framed("a"), {}), Kind::interrupted, "without a status"));
  call();
  CHECK(is(reply(kGrpc, framed("a"), {{"grpc-status", "0x"}}), Kind::malformed, "not a number"));
  call();
  CHECK(is(reply({{":status", "200"}}, "<html>", {}), Kind::malformed, "content-type"));
  call();
  CHECK(is(headers(kOk, true).value(), Kind::malformed, "not a valid HTTP/2 response"));
}

TEST_CASE_FIXTURE(Pair, "a reset gRPC call is unprocessed only if it was refused before a reply") {
  call();
  CHECK(is(reset(NGHTTP2_REFUSED_STREAM), Kind::unprocessed, "REFUSED_STREAM"));
  call();
  CHECK(is(reset(NGHTTP2_NO_ERROR), Kind::interrupted, "NO_ERROR"));
  call();
  CHECK(!headers(kGrpc, false));
  CHECK(is(reset(NGHTTP2_REFUSED_STREAM), Kind::interrupted, "REFUSED_STREAM"));
  call();
  CHECK(is(client.end().value(), Kind::interrupted, "before the call had a status"));
}

TEST_CASE_FIXTURE(Pair,
                  "GOAWAY lets earlier gRPC calls finish, and leaves later ones unprocessed") {
  call();
  const std::string goaway = "\0\0\x08\x07\0\0\0\0\0\0\0\0\0\0\0\0\0"s;
  SUBCASE("later") {
    CHECK(is(client.receive(goaway).value(), Kind::unprocessed, "GOAWAY"));
  }
  SUBCASE("earlier") {
    nghttp2_submit_goaway(server, 0, stream, 0, nullptr, 0);
    CHECK(reply(kGrpc, framed("a"), kOk).message == "a");
  }
  CHECK(!client.can_call());
}

TEST_CASE_FIXTURE(Pair, "an idle gRPC connection answers PING") {
  CHECK(!exchange());
  CHECK(!client.receive("\0\0\x08\x06\0\0\0\0\0pingpong"s));
  CHECK(client.take_output() == "\0\0\x08\x06\x01\0\0\0\0pingpong"s);
}

TEST_CASE_FIXTURE(Pair, "a gRPC reply may arrive before the request is complete") {
  client.call({"node-1:1", false, "kv.Store/Put", {}, std::string(200'000, 'x')});
  deliver();
  CHECK(headers({{":status", "200"}, {"grpc-status", "8"}}, true).value().status == 8);
  call("next");
  CHECK(received == framed("next"));
}

TEST_CASE("a gRPC server that hangs up in silence may expect TLS, unless the call has it") {
  for (const bool is_secure : {false, true}) {
    GrpcConnection client(100);
    client.call({"node-1:1", is_secure, "kv.Store/Put"});
    const GrpcResult result = client.end().value();
    CHECK(is(result, Kind::interrupted, "before the server sent anything"));
    CHECK(result.detail.ends_with("(it may expect `tls`)") == !is_secure);
  }
}

TEST_CASE("a server that does not speak HTTP/2 is named by its protocol") {
  const std::string settings = "\0\0\0\x04\0\0\0\0\0"s;
  for (const auto& [bytes, why] : Headers{{"HTTP/1.1 400 Bad Request\r\n", "in HTTP/1.1"},
                                          {"\x15\x03\x01\0\x02\x02\x46"s, "in TLS"},
                                          {"-ERR unknown command", "did not answer in HTTP/2"},
                                          {settings + std::string(20, '\xff'), "not valid"}}) {
    GrpcConnection client(100);
    client.call({"node-1:1", false, "kv.Store/Put"});
    CHECK(!client.receive(bytes.substr(0, 2)));
    CHECK(is(client.receive(bytes.substr(2)).value(), Kind::malformed, why));
    CHECK(!client.can_call());
    CHECK(!client.end());
  }
}

}  // namespace
}  // namespace rejoin::sim::wire::grpc_connection_test
