#include "sim/init/certificate_date.hpp"

#include <doctest/doctest.h>
#include <fcntl.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>

namespace rejoin::app::certificate_date_test {
namespace {

namespace fs = std::filesystem;

// Later than any day on which the test runs.
constexpr const char* kFar = "21500101000000Z";

class Certificates {
 public:
  Certificates() { fs::create_directories(path_); }
  ~Certificates() { fs::remove_all(path_); }
  Certificates(const Certificates&) = delete;
  Certificates& operator=(const Certificates&) = delete;

  // Appends a certificate with an Ed25519 key, as DER if the name ends with .der.
  void add(const std::string& name, const char* from, const char* until) const {
    fs::create_directories((path_ / name).parent_path());
    EVP_PKEY* const key = EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
    X509* const certificate = X509_new();
    ASN1_TIME_set_string_X509(X509_getm_notBefore(certificate), from);
    ASN1_TIME_set_string_X509(X509_getm_notAfter(certificate), until);
    X509_set_pubkey(certificate, key);
    X509_sign(certificate, key, nullptr);
    BIO* const file = BIO_new_file((path_ / name).c_str(), "a");
    if (name.ends_with(".der")) {
      i2d_X509_bio(file, certificate);
    } else {
      PEM_write_bio_PrivateKey(file, key, nullptr, nullptr, 0, nullptr, nullptr);
      PEM_write_bio_X509(file, certificate);
    }
    BIO_free(file);
    X509_free(certificate);
    EVP_PKEY_free(key);
  }
  [[nodiscard]] CertificateDate date() const {
    return date_for_certificates({path_, path_ / "missing"})
        .value_or(CertificateDate{"default", ""});
  }
  [[nodiscard]] const fs::path& path() const { return path_; }

 private:
  fs::path path_ =
      fs::temp_directory_path() / ("rejoin-certificates-" + std::to_string(::getpid()));
};

TEST_CASE("the default date stays unless a certificate needs another") {
  const Certificates folder;
  CHECK(folder.date().date == "default");
  folder.add("ca.pem", "20200101000000Z", kFar);
  folder.add("expired.pem", "20200601000000Z", "20210101000000Z");
  folder.add("future.pem", "21400101000000Z", kFar);
  folder.add("node_modules/a/new.pem", "20250101000000Z", kFar);
  for (int n = 0; n < 21; ++n) folder.add("roots.pem", "20250101000000Z", kFar);
  std::ofstream(folder.path() / "broken.pem") << "0-----BEGIN CERTIFICATE-----\n!\n";
  CHECK(folder.date().date == "default");
}

TEST_CASE("the date is a day after the newest certificate, whatever has expired before") {
  const Certificates folder;
  folder.add("ca.pem", "20200101000000Z", kFar);
  folder.add("old/a.pem", "20230101000000Z", "20240601000000Z");
  folder.add("old/b.pem", "20230101000000Z", "20240601000000Z");
  folder.add("deploy/tls/node.der", "20250310120000Z", kFar);
  CHECK(folder.date().date == "2025-03-12");
  CHECK(folder.date().why.ends_with("deploy/tls/node.der is valid only from 2025-03-10"));
}

TEST_CASE("a short-lived certificate gets the middle of its validity") {
  const Certificates folder;
  folder.add("node.crt", "20250310120000Z", "20250310130000Z");
  CHECK(folder.date().date == "2025-03-10T12:30:00Z");
}

TEST_CASE("a keystore counts as valid from when it was written") {
  const Certificates folder;
  std::ofstream(folder.path() / "node.jks") << "secret";
  const ::timespec times[] = {{1'750'000'000, 0}, {1'750'000'000, 0}};
  REQUIRE(::utimensat(AT_FDCWD, (folder.path() / "node.jks").c_str(), times, 0) == 0);
  CHECK(folder.date().date == "2025-06-17");
}

}  // namespace
}  // namespace rejoin::app::certificate_date_test
