#include "sim/servers/host/date_hint.hpp"

#include <re2/re2.h>

namespace rejoin::sim::real {

std::string date_hint_of_line(std::string_view line, const SystemOptions& options) {
  static const RE2 complaint(
      // Sentences and exceptions of OpenSSL, Go, Java, rustls, GnuTLS, Mbed TLS and .NET.
      R"((?i)(certificate|\bcrl\b).*(not ?yet ?(valid|activ)|not ?valid ?yet|expired|)"
      R"(nottimevalid|starts in the future))"
      R"(|(expired|not yet valid) certificate|validity check failed)"
      // Codes of Node, Erlang and webpki.
      R"(|cert_?(has_)?(expired|not_?yet_?valid|notvalidyet))",
      RE2::Latin1);
  if (!RE2::PartialMatch(line, complaint) || !options.params.has("date")) return {};
  return "a certificate is not valid at the simulated date, which starts at " +
         options.params.get<std::string>("date") +
         ": set `cluster.system.date` to a day on which it is";
}

std::string date_hint(const std::vector<std::string>& lines, const SystemOptions& options) {
  for (const std::string& line : lines) {
    if (std::string hint = date_hint_of_line(line, options); !hint.empty()) return hint;
  }
  return {};
}

}  // namespace rejoin::sim::real
