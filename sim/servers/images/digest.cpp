#include "sim/servers/images/digest.hpp"

#include <openssl/evp.h>

#include <array>

#include "model/check.hpp"
#include "model/text/strings.hpp"

namespace rejoin::os::images {

namespace {

constexpr std::size_t kDigestBytes = 32;

}  // namespace

Digester::Digester() : context_(::EVP_MD_CTX_new(), ::EVP_MD_CTX_free) {
  CHECK_THAT(context_ && ::EVP_DigestInit_ex(context_.get(), ::EVP_sha256(), nullptr) == 1);
}

void Digester::add(std::string_view bytes) {
  CHECK_THAT(::EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size()) == 1);
}

std::string Digester::finish() {
  std::array<unsigned char, kDigestBytes> bytes{};
  CHECK_THAT(::EVP_DigestFinal_ex(context_.get(), bytes.data(), nullptr) == 1);
  std::string out(kDigestPrefix);
  for (const unsigned char byte : bytes) out += lower_hex(byte, 2);
  return out;
}

std::string digest_of(std::string_view bytes) {
  Digester digester;
  digester.add(bytes);
  return digester.finish();
}

bool is_digest(std::string_view text) {
  return text.starts_with(kDigestPrefix) &&
         text.size() == kDigestPrefix.size() + 2 * kDigestBytes &&
         text.find_first_not_of("0123456789abcdef", kDigestPrefix.size()) == text.npos;
}

std::string digits_of(std::string_view digest) {
  CHECK_THAT(is_digest(digest));
  return std::string(digest.substr(kDigestPrefix.size()));
}

}  // namespace rejoin::os::images
