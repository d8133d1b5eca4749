// Derives how to read a server's replies from examples of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/init/requests/request_text.hpp"
#include "sim/os/programs/captures.hpp"

namespace rejoin::app {

using RawReply = sim::ReplyLog::Entry;

// The replies to reads of one key.
struct ReadSample {
  std::string key{};
  std::vector<std::string> values{};  // that were written to it
  std::vector<RawReply> replies{};
};

// Empty texts stand for the defaults.
struct ValuePlace {
  std::string output{};
  std::string encoding{};
  friend bool operator==(const ValuePlace&, const ValuePlace&) = default;
};

// Whether its status is that of a success.
[[nodiscard]] bool is_success(const RawReply& reply, RequestProtocol kind);
// Whether it rejects a change because of the key's current version.
[[nodiscard]] bool is_conflict(const RawReply& reply);

// The places at which some successful reply has a written value, the plainest first.
[[nodiscard]] std::vector<ValuePlace> places_of_value(const ReadSample& sample,
                                                      RequestProtocol kind);
// The first place that two samples of different keys have in common.
[[nodiscard]] std::optional<ValuePlace> common_place(const ReadSample& first,
                                                     const ReadSample& second,
                                                     RequestProtocol kind);

// The condition for `null-if`, from the replies for a key that does not exist. It is empty if the
// defaults suffice, or if nothing tells those replies from other errors.
[[nodiscard]] std::string condition_of_missing(const ReadSample& missing, const std::string& output,
                                               RequestProtocol kind);

// The ways in which `change` may quote the version that `read` has returned in `reply`, the most
// likely first. Each has a `before`.
[[nodiscard]] std::vector<std::string> quoting_requests(const std::string& change,
                                                        const std::string& read,
                                                        const RawReply& reply);

}  // namespace rejoin::app
