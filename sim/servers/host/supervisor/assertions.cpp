#include "sim/servers/host/supervisor/assertions.hpp"

#include <algorithm>
#include <cctype>
#include <nlohmann/json.hpp>
#include <string>

#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/printable.hpp"
#include "model/utf8.hpp"
#include "sim/hosting/deep_json.hpp"

namespace rejoin::sim::real {

namespace sdk_json {
namespace {

// The second digit of an escape such as \ud83d, if that is half of a surrogate pair, or else 0.
int surrogate_digit(std::string_view text) {
  if (text.size() < 6 || !(text.starts_with("\\ud") || text.starts_with("\\uD"))) return 0;
  const int digit = std::tolower(static_cast<unsigned char>(text[3]));
  return digit >= '8' ? digit : 0;
}

// SDKs copy a program's details as they are: the one for Python writes lone surrogates and NaN, and
// the one for C++ raw bytes, `nan` and `inf`. This replaces such characters, and quotes such words.
std::string repaired(std::string_view line) {
  const std::string valid = as_utf8(line, "?");
  std::string out;
  bool is_quoted = false;
  for (std::string_view rest = valid; !rest.empty();) {
    std::string piece(1, rest.front());
    std::size_t size = 1;
    if (rest.front() == '"') {
      is_quoted = !is_quoted;
    } else if (const int half = surrogate_digit(rest); half != 0) {
      const bool is_pair = half < 'c' && surrogate_digit(rest.substr(6)) >= 'c';
      size = is_pair ? 12 : 6;
      piece = is_pair ? rest.substr(0, size) : "?";
    } else if (is_quoted) {
      piece = rest.substr(0, rest.front() == '\\' ? 2 : 1);
      size = piece.size();
      if (static_cast<unsigned char>(rest.front()) < ' ') piece = "?";
    } else {
      size = std::max<std::size_t>(std::min(rest.find_first_of(" \t\r,:[]{}\""), rest.size()), 1);
      piece = rest.substr(0, size);
      if (size > 1 && !nlohmann::json::accept(piece)) piece = '"' + piece + '"';
    }
    out += piece;
    rest.remove_prefix(size);
  }
  return out;
}

}  // namespace
}  // namespace sdk_json

std::optional<fact::Asserted> assertion_in(std::string_view line) {
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return std::nullopt;
  reject_deep_json(line, "a program");
  try {
    const auto message = nlohmann::json::parse(sdk_json::repaired(line));
    if (message.is_object() && !message.contains("antithesis_assert")) return std::nullopt;
    const nlohmann::json& given = message.at("antithesis_assert");
    fact::Asserted out{.kind = given.at("assert_type").get<std::string>(),
                       .message = printable(given.at("message").get<std::string>()),
                       .must_be_hit = given.at("must_hit").get<bool>(),
                       .is_hit = given.at("hit").get<bool>(),
                       .holds = given.at("condition").get<bool>()};
    // Two assertions may share a message.
    const std::string id = printable(given.value("id", ""));
    if (!id.empty() && id != out.message) out.message += " (" + id + ')';
    if (out.kind == "reachability") {
      out.kind = out.must_be_hit ? "reachable" : "unreachable";
      out.holds = out.must_be_hit;
    } else if (out.kind != "always" && out.kind != "sometimes") {
      throw InputError("a program reported the unknown assert_type " + excerpt(out.kind, "`"));
    }
    const nlohmann::json location = given.value("location", nlohmann::json());
    if (location.contains("file") && location.contains("begin_line")) {
      const auto file = location.at("file").get<std::string>();
      out.where = printable(file.substr(file.rfind('/') + 1)) + ':' + location["begin_line"].dump();
    }
    const nlohmann::json details = given.value("details", nlohmann::json());
    if (!details.empty()) out.details = details.dump();
    return out;
  } catch (const nlohmann::json::exception&) {
    throw InputError("a program wrote " + printable(excerpt(line, "`")) + " to " +
                     std::string(kAssertionFile) + ", which is no message of an Antithesis SDK");
  }
}

}  // namespace rejoin::sim::real
