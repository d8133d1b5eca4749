#include "sim/servers/host/date_hint.hpp"

#include <doctest/doctest.h>

namespace rejoin::sim::real::date_hint_test {
namespace {

std::string hint_for(const std::string& line) {
  SystemOptions options;
  options.params.set("date", std::string("2024-01-01"));
  return date_hint({"starting", line}, options);
}

TEST_CASE("each TLS library's complaint about a date gets the hint") {
  for (const char* const line :
       {"error 9 at 0 depth lookup: certificate is not yet valid",
        "[SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed: certificate has expired",
        "tls: failed to verify certificate: x509: certificate has expired or is not yet valid",
        "remote error: tls: expired certificate",
        "Caused by: java.security.cert.CertificateNotYetValidException: NotBefore: Tue Jan 05",
        "java.security.cert.CertPathValidatorException: validity check failed",
        "invalid peer certificate: NotValidYet", "InvalidCertificate(ExpiredContext { time: 1 })",
        "invalid peer certificate: certificate not valid yet: verification time 1704067200",
        "  code: 'CERT_NOT_YET_VALID'", "\xff errors in the certificate chain: NotTimeValid"}) {
    CAPTURE(line);
    CHECK(hint_for(line).find("2024-01-01: set `cluster.system.date`") != std::string::npos);
  }
}

TEST_CASE("other complaints, and systems without a date, get no hint") {
  for (const char* const line : {"lease expired", "certain keys have expired",
                                 "x509: certificate signed by unknown authority"}) {
    CHECK(hint_for(line).empty());
  }
  CHECK(date_hint({"certificate has expired"}, SystemOptions{}).empty());
}

}  // namespace
}  // namespace rejoin::sim::real::date_hint_test
