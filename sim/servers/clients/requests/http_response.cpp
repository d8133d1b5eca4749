#include "sim/servers/clients/requests/http_response.hpp"

#include <algorithm>
#include <boost/beast/http/basic_parser.hpp>
#include <cstdint>
#include <utility>

#include "model/text/strings.hpp"
#include "sim/servers/clients/requests/templates.hpp"

namespace rejoin::sim::real {

class HttpResponseReader::Parser final : public boost::beast::http::basic_parser<false> {
 public:
  explicit Parser(bool is_head) {
    constexpr std::uint32_t kHeaderBytesMax = 1U << 20U;
    header_limit(kHeaderBytesMax);
    body_limit(std::uint64_t{kReplyBytesMax});
    skip(is_head);
  }

  HttpResponse response;
  bool has_chunk = false;
  bool announces_close = false;

 private:
  using Text = boost::beast::string_view;
  using Error = boost::beast::error_code;
  using Field = boost::beast::http::field;

  void on_response_impl(int code, Text reason, int version, Error& /*error*/) override {
    announces_close = version % 10 == 0;
    response.status = static_cast<unsigned>(code);
    response.status_line = "HTTP/1." + std::to_string(version % 10) + ' ' + std::to_string(code);
    if (!reason.empty()) (response.status_line += ' ').append(reason.data(), reason.size());
  }
  void on_field_impl(Field field, Text name, Text value, Error& /*error*/) override {
    if (is_header_done()) return;  // older versions of Beast report trailers here
    const std::string_view text(value.data(), value.size());
    response.headers.emplace_back(ascii_lower({name.data(), name.size()}), text);
    if (field == Field::connection && ascii_lower(text).find("close") != std::string::npos)
      announces_close = true;
    if (field == Field::content_encoding || field == Field::transfer_encoding) {
      const std::string coding = ascii_lower(text);
      if (!coding.empty() && coding != "identity" && coding != "chunked") response.coding = coding;
    }
  }
  std::size_t on_body_impl(Text part, Error& /*error*/) override {
    response.body.append(part.data(), part.size());
    return part.size();
  }
  void on_chunk_header_impl(std::uint64_t /*size*/, Text /*extensions*/,
                            Error& /*error*/) override {
    has_chunk = true;
  }
  std::size_t on_chunk_body_impl(std::uint64_t /*left*/, Text part, Error& error) override {
    return on_body_impl(part, error);
  }

  void on_request_impl(boost::beast::http::verb /*verb*/, Text /*method*/, Text /*target*/,
                       int /*version*/, Error& /*error*/) override {}
  void on_header_impl(Error& /*error*/) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>& length, Error& /*error*/) override {
    constexpr std::uint64_t kReservedBytesMax = 4U << 20U;
    response.body.reserve(std::min(length.value_or(0), kReservedBytesMax));
  }
  void on_finish_impl(Error& /*error*/) override {}
  // Only newer versions of Beast declare this function, so it cannot be marked `override`.
#pragma GCC diagnostic push
#ifdef __clang__
#pragma GCC diagnostic ignored "-Winconsistent-missing-override"
#endif
  void on_trailer_field_impl(Field /*field*/, Text /*name*/, Text /*value*/, Error& /*error*/) {}
#pragma GCC diagnostic pop
};

HttpResponseReader::HttpResponseReader(bool is_head)
    : is_head_(is_head), parser_(std::make_unique<Parser>(is_head)) {}

HttpResponseReader::~HttpResponseReader() = default;

std::optional<HttpResponseReader::Result> HttpResponseReader::receive(std::string_view data,
                                                                      StreamState state) {
  has_data_ = has_data_ || !data.empty();
  append(data);
  if (auto result = parse_pending()) return result;
  if (state == StreamState::open) return std::nullopt;
  // RFC 9112, 8: a body without a length is complete unless the connection reports an error.
  if (state == StreamState::closed && parser_->is_header_done() && !parser_->chunked() &&
      !parser_->content_length()) {
    return Result(std::move(parser_->response));
  }
  return Result(tl::unexpect,
                std::string("the connection was ") +
                    (state == StreamState::closed ? "closed" : "reset") +
                    (has_data_ ? " in the middle of a response" : " without a response"));
}

bool HttpResponseReader::lacks_end() const {
  return parser_->is_header_done() && parser_->need_eof() && !parser_->announces_close;
}

// RFC 9112, 2.2: LF alone may end the status line and the fields. Beast accepts only CRLF.
void HttpResponseReader::append(std::string_view data) {
  constexpr std::string_view kEndOfHeader = "\r\n\r\n";
  while (!data.empty() && header_tail_ != kEndOfHeader) {
    const bool lacks_cr = data.front() == '\n' && !header_tail_.ends_with('\r');
    pending_ += lacks_cr ? '\r' : data.front();
    if (!lacks_cr) data.remove_prefix(1);
    header_tail_ += pending_.back();
    if (header_tail_.size() > kEndOfHeader.size()) header_tail_.erase(0, 1);
  }
  pending_ += data;
}

std::optional<HttpResponseReader::Result> HttpResponseReader::parse_pending() {
  constexpr std::size_t kAfterStatus = std::string_view("HTTP/1.1 200").size();
  constexpr std::size_t kShortestChunkedBody = std::string_view("0\r\n\r\n").size();
  constexpr unsigned kSwitchingProtocols = 101;
  while (!pending_.empty()) {
    // Beast insists on the space before an empty reason phrase. Small servers often omit it.
    if (parser_->response.status_line.empty() && pending_.size() > kAfterStatus &&
        pending_[kAfterStatus] == '\r') {
      pending_.insert(kAfterStatus, 1, ' ');
    }
    // Beast 1.74 fails an assertion if an empty chunked body arrives in pieces.
    if (parser_->is_header_done() && parser_->chunked() && !parser_->has_chunk &&
        pending_.size() < kShortestChunkedBody) {
      break;
    }
    boost::beast::error_code error;
    const boost::asio::const_buffer bytes(pending_.data(), pending_.size());
    pending_.erase(0, parser_->put(bytes, error));
    if (error == boost::beast::http::error::need_more) break;
    if (error) return Result(tl::unexpect, "the response is not valid HTTP: " + error.message());
    if (!parser_->is_done()) continue;
    const unsigned status = parser_->response.status;
    if (status / 100 != 1 || status == kSwitchingProtocols) {
      parser_->response.keeps_connection = parser_->keep_alive() && pending_.empty();
      return Result(std::move(parser_->response));
    }
    parser_ = std::make_unique<Parser>(is_head_);
    header_tail_.clear();
    append(std::exchange(pending_, {}));
  }
  return std::nullopt;
}

}  // namespace rejoin::sim::real
