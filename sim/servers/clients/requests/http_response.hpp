// Reads one final HTTP/1.1 response from a stream, framed as RFC 9112 specifies. Interim (1xx)
// responses are skipped.
//
// Not here: what a status means (http_form.cpp).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

struct HttpResponse {
  unsigned status = 0;
  std::string status_line{};
  wire::Headers headers{};  // with names in lower case
  bool keeps_connection = false;
  std::string coding{};  // a content or transfer coding that `body` still has, such as gzip
  std::string body{};
};

class HttpResponseReader {
 public:
  // The response to HEAD has no body, whatever its headers say.
  explicit HttpResponseReader(bool is_head);
  ~HttpResponseReader();
  HttpResponseReader(const HttpResponseReader&) = delete;
  HttpResponseReader& operator=(const HttpResponseReader&) = delete;

  // The error says why the response is malformed or incomplete.
  using Result = tl::expected<HttpResponse, std::string>;
  // As Exchange::receive.
  [[nodiscard]] std::optional<Result> receive(std::string_view data, StreamState state);
  [[nodiscard]] bool has_data() const { return has_data_; }
  // As StreamExchange::lacks_end.
  [[nodiscard]] bool lacks_end() const;

 private:
  class Parser;
  [[nodiscard]] std::optional<Result> parse_pending();
  void append(std::string_view data);

  const bool is_head_;
  std::unique_ptr<Parser> parser_;
  std::string pending_;  // not yet consumed by the parser
  bool has_data_ = false;
  std::string header_tail_;  // the last four bytes of the header so far
};

}  // namespace rejoin::sim::real
