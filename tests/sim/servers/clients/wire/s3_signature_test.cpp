// The expected signatures are those of botocore 1.45.12 (S3SigV4Auth), for AWS's example key.
#include "sim/servers/clients/wire/s3_signature.hpp"

#include <doctest/doctest.h>

namespace rejoin::sim::wire::s3_signature_test {
namespace {

tl::expected<Headers, std::string> sign(std::string_view method, std::string_view target,
                                        Headers headers = {}, std::string_view body = {}) {
  headers.emplace_back("Host", "examplebucket.s3.amazonaws.com");
  return sign_for_s3({method, target, headers, body, "AKIAIOSFODNN7EXAMPLE",
                      "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "us-east-1", 1'369'353'600});
}

std::string signature_of(const tl::expected<Headers, std::string>& added) {
  if (!added) return added.error();
  return added->back().second.substr(added->back().second.rfind('=') + 1);
}

TEST_CASE("a signed request gets a date, the hash of its body and an authorization") {
  const Headers expected = {
      {"X-Amz-Date", "20130524T000000Z"},
      {"X-Amz-Content-Sha256", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"},
      {"Authorization",
       "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, "
       "SignedHeaders=host;range;x-amz-content-sha256;x-amz-date, "
       "Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"}};
  CHECK(sign("GET", "/test.txt", {{"Range", "bytes=0-9"}}).value() == expected);
}

TEST_CASE("signatures agree with botocore on queries, escapes, bodies and repeated headers") {
  CHECK(signature_of(sign("GET", "/?lifecycle")) ==
        "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
  CHECK(signature_of(sign("GET", "/?max-keys=2&prefix=J")) ==
        "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
  CHECK(signature_of(sign("GET", "/b?prefix=a%2Fb%20c&list-type=2&token=x%3D%3D&empty=")) ==
        "f964a636d833f31229d488c8354d19d9ddccf7c887433818e09e30dcfbe8a5be");
  CHECK(signature_of(
            sign("PUT", "/b/a%20b%2B%24%25%C3%A9~/c/", {{"Content-Length", "3"}}, {"a\0b", 3})) ==
        "270dcf19a53549dcd2835aa2263a33ba06f0a67292883bbb54a1bcd7dada46db");
  CHECK(signature_of(
            sign("PUT", "/b",
                 {{"X-Amz-Meta-A", "1"}, {"x-amz-meta-a", " 2   3 "}, {"connection", "close"}})) ==
        "b5054baa8f148b9d62f4fa6d4d2d3c34e6cf1e3968b8bec761bbb10e86155ce6");
}

TEST_CASE("a request that the library would sign wrongly is rejected") {
  for (const char* target :
       {"/b//k", "/b/../k", "/b/.", "/b/k%3Fa=b", "/b/k%00", "/b?a=x%26y=z", "/b?a%3Db=c"})
    CHECK_MESSAGE(signature_of(sign("GET", target)).find("cannot be signed") != std::string::npos,
                  std::string(target));
  CHECK(signature_of(sign("GET", "/b", {{"authorization", "Basic"}})) ==
        "the header Authorization is reserved for the signature");
}

}  // namespace
}  // namespace rejoin::sim::wire::s3_signature_test
