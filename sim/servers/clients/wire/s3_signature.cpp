#include "sim/servers/clients/wire/s3_signature.hpp"

#include <kms_message/kms_message.h>
#include <openssl/crypto.h>
#include <openssl/sha.h>

#include <algorithm>
#include <ctime>
#include <memory>

#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/wire/encodings.hpp"

namespace rejoin::sim::wire {

namespace s3_detail {
namespace {

using Text = std::unique_ptr<char, decltype(&kms_request_free_string)>;

std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = text[i] == '%' ? from_hex(text.substr(i + 1, 2)) : std::nullopt;
    const bool is_escape = byte && !byte->empty();
    out += is_escape ? byte->front() : text[i];
    if (is_escape) i += 2;
  }
  return out;
}

// The library encodes the query itself, and needs `=` in every parameter.
tl::expected<std::string, std::string> decoded_query(std::string query) {
  std::ranges::replace(query, '+', ' ');
  std::string out;
  for (const std::string& parameter : split_at(query, "&")) {
    if (parameter.empty()) continue;
    const std::size_t equals = std::min(parameter.find('='), parameter.size());
    const std::string name = percent_decoded(parameter.substr(0, equals));
    const std::string rest = percent_decoded(parameter.substr(equals));
    if (name.find('=') != name.npos || (name + rest).find_first_of("&\0", 0, 2) != name.npos)
      return tl::make_unexpected("the query parameter `" + parameter +
                                 "` cannot be signed, because it has an encoded `&`, `=` or NUL");
    out += (out.empty() ? "?" : "&") + name + (rest.empty() ? "=" : rest);
  }
  return out;
}

// The library mishandles a repeated last header, and `connection` in lower case.
TreeMap<std::string, std::string> headers_to_sign(const Headers& headers) {
  TreeMap<std::string, std::string> out;
  for (const auto& [name, value] : headers) {
    const auto [at, is_new] = out.try_emplace(ascii_lower(name));
    at->second += (is_new ? "" : ",") + std::string(trimmed(value));
  }
  out.erase("connection");
  return out;
}

std::string sha256_of(std::string_view bytes) {
  std::string out(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
         reinterpret_cast<unsigned char*>(out.data()));
  return to_hex(out);
}

}  // namespace
}  // namespace s3_detail

tl::expected<Headers, std::string> sign_for_s3(const S3Request& request) {
  using s3_detail::Text;
  // The configuration would load engines that execute CPUID, which is turned off during a run.
  OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr);
  const std::size_t mark = std::min(request.target.find('?'), request.target.size());
  const std::string path = s3_detail::percent_decoded(request.target.substr(0, mark));
  const auto query = s3_detail::decoded_query(
      std::string(request.target.substr(std::min(mark + 1, request.target.size()))));
  if (!query) return tl::make_unexpected(query.error());
  const auto unsignable_path = [&] {
    return tl::make_unexpected("the path `" + std::string(request.target.substr(0, mark)) +
                               "` cannot be signed, because it has `//`, a segment `.` or `..`, "
                               "or an encoded `?` or NUL");
  };
  if (path.find('?') != path.npos) return unsignable_path();

  auto headers = s3_detail::headers_to_sign(request.headers);
  for (const std::string name : {"Authorization", "X-Amz-Content-Sha256", "X-Amz-Date"}) {
    if (headers.contains(ascii_lower(name)))
      return tl::make_unexpected("the header " + name + " is reserved for the signature");
  }
  const std::string body_hash = s3_detail::sha256_of(request.body);
  headers["x-amz-content-sha256"] = body_hash;

  // For the provider AWS, a new request reads the real clock. Signing is the same for all of them.
  const std::unique_ptr<kms_request_opt_t, decltype(&kms_request_opt_destroy)> options(
      kms_request_opt_new(), kms_request_opt_destroy);
  kms_request_opt_set_provider(options.get(), KMS_REQUEST_PROVIDER_AZURE);
  const std::unique_ptr<kms_request_t, decltype(&kms_request_destroy)> owned(
      kms_request_new(std::string(request.method).c_str(), (path + *query).c_str(), options.get()),
      kms_request_destroy);
  kms_request_t* const signer = owned.get();
  const std::time_t seconds = request.unix_seconds;
  std::tm date{};
  ::gmtime_r(&seconds, &date);
  kms_request_set_date(signer, &date);
  kms_request_set_service(signer, "s3");
  kms_request_set_region(signer, std::string(request.region).c_str());
  kms_request_set_access_key_id(signer, std::string(request.access_key).c_str());
  kms_request_set_secret_key(signer, std::string(request.secret_key).c_str());
  for (const auto& [name, value] : headers)
    kms_request_add_header_field(signer, name.c_str(), value.c_str());
  if (!request.body.empty())
    kms_request_append_payload(signer, request.body.data(), request.body.size());

  const Text canonical(kms_request_get_canonical(signer), kms_request_free_string);
  const Text signature(kms_request_get_signature(signer), kms_request_free_string);
  if (!canonical || !signature) {
    const char* const error = kms_request_get_error(signer);
    return tl::make_unexpected(std::string("the request cannot be signed: ") +
                               (error != nullptr ? error : "unknown error"));
  }
  // The library normalizes paths, as every service of AWS does except S3.
  if (split_at(canonical.get(), "\n")[1] != percent_encoded(path, "/")) return unsignable_path();
  return Headers{{"X-Amz-Date", kms_request_get_canonical_header(signer, "X-Amz-Date")},
                 {"X-Amz-Content-Sha256", body_hash},
                 {"Authorization", signature.get()}};
}

}  // namespace rejoin::sim::wire
