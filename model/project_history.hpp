// The campaigns that were run in one folder, and what became of their failures. The reports of
// `rejoin campaign` read this and nothing else.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/campaign_record.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

struct PastCampaign {
  std::uint64_t id = 0;   // from 1, in the order in which they began
  std::string started{};  // UTC: `2026-03-01 14:05`
  std::string scenario{};
  std::string flags{};
  std::string commit{};   // of the project; may be empty
  std::string subject{};  // of that commit
  std::string version{};  // of rejoin
  std::string engine{};   // empty: it ran in one process and its workers
  std::string seeds{};    // `1..1000`
  std::string state{};    // `running`, `done`, `stopped`, `superseded` or `killed`
  std::string stopped{};  // why
  std::uint64_t chunks = 0;
  std::uint64_t merged = 0;  // chunks
  std::uint64_t lost = 0;    // attempts at chunks
  std::uint64_t ran = 0;     // seeds
  std::uint64_t failed = 0;
  double seconds = 0;  // real, summed over its starts
};

struct PastFailure {
  std::string slug{};
  std::string says{};
  std::string file{};  // the smallest; empty: none is saved
  FailureHistory history{};
  // By campaign in which it failed: how many seeds did. 0: only its saved file did.
  TreeMap<std::uint64_t, std::uint64_t> seeds{};
  bool is_undecided = false;  // its verdict is UNKNOWN
};

struct ProjectHistory {
  std::string folder;
  std::vector<PastCampaign> campaigns{};  // oldest first
  std::vector<PastFailure> failures{};    // returned, then open, then fixed ones
};

}  // namespace rejoin
