// Turns a response into the client's result, by the fields of its request. All protocols share
// this.
//
// Invariants:
// 1. Content that cannot be parsed is never taken as missing.
// 2. The output of a function is null only if the reply or a condition says so. A pointer that
//    matches nothing is an input error, because a null in its place would look like lost data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "model/requests.hpp"
#include "sim/servers/clients/requests/conditions.hpp"

namespace rejoin::sim::real {

class RequestForm;

// One use of a request.
struct Invocation {
  enum class Wanted : std::uint8_t {
    nothing,  // but success. If the request has an `output`, the reply must have it.
    value,    // of a plain read
    output,   // of a function or of a `before`
  };

  const RequestForm* form = nullptr;
  Placeholders values{};
  Intent intent{};
  Wanted wanted{};
  bool is_function = false;
  // The model's values are texts. Otherwise a text that is an integer, an array or an object in
  // JSON stands for that, because Redis and many HTTP servers return everything as text.
  bool has_texts = true;
  bool takes_any_output = false;  // even an object that reports an error
  bool may_decline = false;       // The reply `false` is the output, although none is wanted.
};

struct ReplyRules {
  std::string name{};  // of the request: `read`, `functions.cas`
  std::vector<Condition> conditions{};
  std::optional<ReplyPart> output{};
  // If the pointer of `output` has `*` for each item of a list: where it has the index 0 instead.
  std::optional<std::size_t> item_index_at{};
  Expression expression{};  // if `output` is one; the value is its first group, or else the match
  std::string output_field = "output";  // `value`, if the output is that common setting
  ValueEncoding encoding = ValueEncoding::automatic;
  bool has_plain_missing = false;  // The server answers for a missing key as if it had succeeded.

  // The error is a clause.
  [[nodiscard]] static tl::expected<ReplyRules, std::string> parse(const RequestSpec& spec,
                                                                   std::string name,
                                                                   Protocol protocol);
  // Returns a clause if the condition is wrong.
  [[nodiscard]] std::string add(Meaning meaning, std::string_view condition, Protocol protocol);
  [[nodiscard]] bool has(Meaning meaning) const;
  // Whether the output or a condition has such a part.
  [[nodiscard]] bool names(ReplyPart::Kind kind) const;
  // Whether the content of a reply matters even if nothing is wanted.
  [[nodiscard]] bool needs_content() const;

  // `seen`: the encoding in which this request has returned values so far in the run. Throws
  // InputError (invariant 2).
  [[nodiscard]] Reply apply(const Invocation& invocation, const Response& response,
                            ValueEncoding& seen) const;
};

}  // namespace rejoin::sim::real
