// Content digests in the form of the OCI image specification: `sha256:` and 64 hexadecimal digits.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace rejoin::os::images {

inline constexpr std::string_view kDigestPrefix = "sha256:";

class Digester {
 public:
  Digester();
  void add(std::string_view bytes);
  [[nodiscard]] std::string finish();

 private:
  std::unique_ptr<::evp_md_ctx_st, void (*)(::evp_md_ctx_st*)> context_;
};

[[nodiscard]] std::string digest_of(std::string_view bytes);
[[nodiscard]] bool is_digest(std::string_view text);
// The digits of a valid digest, which are safe as a file name.
[[nodiscard]] std::string digits_of(std::string_view digest);

}  // namespace rejoin::os::images
