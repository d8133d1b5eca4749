// The page of `rejoin check`. page/src/views/check.ts describes its data.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/run_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin::reports {

struct CheckPageFile {
  std::string file;
  std::string verdict;  // `pass`, `fail`, `vacuous` or `unknown`
  std::string says{};   // the verdict as a clause
  std::string model{};  // empty: only invariants were checked
  std::string size{};   // `12 operations on 3 keys`
  std::span<const Violation> violations{};
  std::vector<std::string> notes{};
  TreeMap<std::string, std::int64_t> metrics{};
};

// `files` is not empty. `version` is that of the program.
[[nodiscard]] std::string check_page(const std::vector<CheckPageFile>& files,
                                     std::string_view version);

}  // namespace rejoin::reports
