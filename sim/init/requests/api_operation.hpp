// An operation of an HTTP or gRPC interface, as a document or an example describes it, and the
// requests that it may stand for. Names only rank the possibilities; trial runs decide.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"

namespace rejoin::app {

inline constexpr std::string_view kFormBoundary = "rejoin-boundary";

enum class Purpose : std::uint8_t { write, read, remove };

// A place in a request that may hold the key or the value.
struct ApiSlot {
  enum class Place : std::uint8_t { segment, query, form, member, member_name, body };
  Place place{};
  std::string name{};     // a JSON pointer for a member; empty for a literal segment of the path
  std::string example{};  // as it is sent, and thus JSON for a member; empty: it may be left out
  bool is_fixed = false;  // It holds neither the key nor the value.
  bool is_file = false;   // The field of a multipart form is an uploaded file.
};

struct ApiOperation {
  std::string method{};  // `PUT`, or `grpc`
  std::uint16_t port = 0;
  std::string title{};  // the gRPC method, or OpenAPI's operationId
  std::vector<ApiSlot> slots{};
  TreeMap<std::string, std::string> headers{};
  std::optional<Purpose> shape{};  // gRPC: the purpose that its fields suggest
  bool is_multipart = false;       // Its form is sent as multipart/form-data.

  // `target` is a path with an optional query.
  [[nodiscard]] static ApiOperation of_http(std::string method, std::uint16_t port,
                                            std::string_view target, const std::string& body);
  // By its method, and the verbs in its title and path, or else by its shape.
  [[nodiscard]] std::optional<Purpose> purpose() const;
  // The examples of its slots, without quotes. Of the path, it has only the last segment.
  [[nodiscard]] TreeSet<std::string> words() const;
};

// Each list has the most likely request first.
struct RequestChoices {
  std::vector<std::string> writes{};
  std::vector<std::string> reads{};
  std::vector<std::string> removes{};

  [[nodiscard]] std::vector<std::string>& of(Purpose purpose) {
    return purpose == Purpose::write ? writes : purpose == Purpose::read ? reads : removes;
  }
};

// The few best readings of the operations. A word that is also in an operation of another purpose
// is likely to be the key if `are_examples`.
[[nodiscard]] RequestChoices choices_in(const std::vector<ApiOperation>& operations,
                                        bool are_examples);

// The reads or removes that usually go with a request: `GET /kv/{key}` for `PUT /kv/{key} {value}`.
[[nodiscard]] std::vector<std::string> related_requests(const std::string& request,
                                                        Purpose purpose);

// `KV/DeleteRange` has the words `kv`, `delete` and `range`.
[[nodiscard]] std::vector<std::string> words_of_name(std::string_view name);
// The position of the word among the usual verbs for that purpose.
[[nodiscard]] std::optional<int> rank_of_verb(std::string_view word, Purpose purpose);
// A discarded value if the text is not JSON, or is nested too deeply.
[[nodiscard]] nlohmann::ordered_json json_or_discarded(std::string_view text);
// The scalars and empty containers of a document, by their JSON pointers.
[[nodiscard]] std::vector<std::pair<std::string, nlohmann::ordered_json>> json_leaves(
    const nlohmann::ordered_json& json);
// The HTTP request with one more query parameter or JSON member. Empty if it has no JSON object.
[[nodiscard]] std::string with_slot(const std::string& request, const ApiSlot& slot);

}  // namespace rejoin::app
