// Chooses the `date` of a system of real programs from the certificates among its files.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace rejoin::app {

struct CertificateDate {
  std::string date;  // a value for `date`
  std::string why;   // a clause: "certs/node.pem is valid only from 2027-01-05"
};

// `places` are files, and directories that are searched a few levels deep. Returns nothing if the
// default date suits. Certificates that are valid today win over those that they do not overlap.
[[nodiscard]] std::optional<CertificateDate> date_for_certificates(
    const std::vector<std::filesystem::path>& places);

}  // namespace rejoin::app
