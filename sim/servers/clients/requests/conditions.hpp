// The parts of a reply that a scenario can name, and the conditions on them:
//
//   reply   /node/value   header ETag   stderr           parts
//   404   5xx   ABORTED   /error != null   reply ~ busy   conditions
#pragma once

#include <bitset>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "sim/servers/clients/requests/response.hpp"
#include "sim/servers/clients/requests/templates.hpp"

namespace re2 {
class RE2;
}

namespace rejoin::sim::real {

using StatusSet = std::bitset<600>;

struct Statuses {
  StatusSet numbers{};
  std::vector<std::string> codes{};

  // `404, 400..417, 5xx, NoSuchKey`, as far as the protocol has such statuses. The word `default`
  // stands for `defaults`. The error is a clause.
  [[nodiscard]] static tl::expected<Statuses, std::string> parse(std::string_view text,
                                                                 Protocol protocol,
                                                                 std::string_view defaults = {});
  [[nodiscard]] bool has(unsigned number) const {
    return number < numbers.size() && numbers[number];
  }
  [[nodiscard]] bool has_code(std::string_view code) const;
};

struct ReplyPart {
  enum class Kind : std::uint8_t { whole, member, header, errors };
  Kind kind = Kind::whole;
  std::string name{};  // a JSON pointer (RFC 6901), which may have placeholders, or a header's

  // None: the text names no part that replies of the protocol have.
  [[nodiscard]] static std::optional<ReplyPart> parse(std::string_view text, Protocol protocol);
  friend bool operator==(const ReplyPart&, const ReplyPart&) = default;
};

// Finds the parts of one response. It parses the content at most once, and only if necessary.
class ReplyReader {
 public:
  // `name`: of the request, for errors.
  ReplyReader(const Response& response, const Placeholders& values, std::string_view name)
      : response_(response), values_(values), name_(name) {}

  [[nodiscard]] const Response& response() const { return response_; }
  // The content, as JSON if it is not a text.
  [[nodiscard]] std::string text() const;
  // None: the content is a text that is not JSON.
  [[nodiscard]] const std::optional<history::Datum>& document();
  // Whether the content begins like a JSON object.
  [[nodiscard]] bool is_object() const;
  // Whether it is the beginning of a JSON object, array or string, and lacks the end.
  [[nodiscard]] bool is_cut_short();
  // None: the reply has no such part. The bytes of a gRPC field are decoded. Throws InputError if
  // the type of a gRPC response has no such field.
  [[nodiscard]] std::optional<history::Datum> find(const ReplyPart& part);
  [[nodiscard]] bool is_bytes(const ReplyPart& part) const;
  // With its placeholders filled in.
  [[nodiscard]] std::string pointer_of(const ReplyPart& part) const;

 private:
  [[nodiscard]] wire::ProtoField field_of(const ReplyPart& part) const;

  const Response& response_;
  const Placeholders& values_;
  const std::string_view name_;
  bool is_parsed_ = false;
  std::optional<history::Datum> document_;
};

// The JSON in a text, if it is an array or an object.
[[nodiscard]] history::Datum unpacked(const history::Datum& datum);
// A text itself, and anything else as JSON.
[[nodiscard]] std::string text_of(const history::Datum& datum);

using Expression = std::shared_ptr<const re2::RE2>;
// `^` and `$` match at each line. The error is a clause.
[[nodiscard]] tl::expected<Expression, std::string> parse_expression(std::string_view text);

struct Condition {
  // If several conditions match, the one with the later test counts.
  enum class Test : std::uint8_t { is_null, differs, status, equals, matches };

  Meaning meaning{};
  Test test{};
  std::string text{};  // as written
  Statuses statuses{};
  ReplyPart part{};
  history::Datum value{};
  Expression expression{};

  // The error is a clause.
  [[nodiscard]] static tl::expected<Condition, std::string> parse(Meaning meaning,
                                                                  std::string_view text,
                                                                  Protocol protocol);
  [[nodiscard]] bool is_on_member() const {
    return test != Test::status && part.kind == ReplyPart::Kind::member;
  }
  // Whether the same reply satisfies both.
  [[nodiscard]] bool overlaps(const Condition& other) const;
  [[nodiscard]] bool matches(ReplyReader& reader, Intent intent) const;
};

}  // namespace rejoin::sim::real
