// AWS Signature Version 4 for requests to S3, on MongoDB's kms_message library.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>

#include "sim/servers/clients/wire/headers.hpp"

namespace rejoin::sim::wire {

struct S3Request {
  std::string_view method;
  std::string_view target;  // the path and the query, percent-encoded as they are sent
  const Headers& headers;   // with Host
  std::string_view body;
  std::string_view access_key;
  std::string_view secret_key;
  std::string_view region;
  std::int64_t unix_seconds = 0;
};

// The headers to add: X-Amz-Date, X-Amz-Content-Sha256 and Authorization. The error is a clause.
[[nodiscard]] tl::expected<Headers, std::string> sign_for_s3(const S3Request& request);

}  // namespace rejoin::sim::wire
