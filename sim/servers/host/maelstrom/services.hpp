// What Maelstrom gives its nodes to build upon: stores of keys that are linearizable (`lin-kv`),
// sequential (`seq-kv`) or merely converge (`lww-kv`), and a source of timestamps (`lin-tso`).
// https://github.com/jepsen-io/maelstrom/blob/main/doc/services.md
//
// Not here: how messages reach them (node.cpp).
#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

namespace rejoin::sim::real::maelstrom {

class Service {
 public:
  // Below `bound`, which is at least 1.
  using Draw = std::function<std::uint64_t(std::uint64_t bound)>;

  Service() = default;
  Service(const Service&) = delete;
  Service& operator=(const Service&) = delete;
  virtual ~Service() = default;

  // The body of the answer, without `in_reply_to`.
  [[nodiscard]] virtual nlohmann::json answer(const std::string& from, const nlohmann::json& body,
                                              const Draw& draw) = 0;
};

// Null: there is none of that name.
[[nodiscard]] std::unique_ptr<Service> make_service(std::string_view name);

}  // namespace rejoin::sim::real::maelstrom
