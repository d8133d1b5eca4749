// Each file of scenarios/compare is a question with the command that answers it: the command runs,
// and its answer is the one that the file is there for, with every seed.
#include <doctest/doctest.h>

#include <filesystem>
#include <nlohmann/json.hpp>
#include <sstream>

#include "model/tree_map.hpp"
#include "tests/support/golden.hpp"
#include "tests/support/process.hpp"

namespace rejoin::questions_test {
namespace {

using namespace test;
using nlohmann::json;
namespace fs = std::filesystem;

constexpr std::uint64_t kSeeds = 6;
const std::string kFolder = "scenarios/compare/";

// As the file has it, apart from what `instead` says of its flags.
std::vector<std::string> command_of(const std::string& file,
                                    const TreeMap<std::string, std::string>& instead) {
  std::istringstream text(read_file(REJOIN_SOURCE_DIR "/" + kFolder + file));
  const std::string begins = "# rejoin ";
  for (std::string line; std::getline(text, line);) {
    if (!line.starts_with(begins + "compare")) continue;
    std::istringstream rest(line.substr(begins.size()));
    std::vector<std::string> out;
    for (std::string word; rest >> word;) {
      const auto other = out.empty() ? instead.end() : instead.find(out.back());
      out.push_back(other == instead.end() ? word : other->second);
    }
    return out;
  }
  return {};
}

// What came of it, by strategy, cell and seed.
class Answer {
 public:
  explicit Answer(const std::string& file, const TreeMap<std::string, std::string>& instead = {}) {
    std::vector<std::string> words = command_of(file, instead);
    REQUIRE_MESSAGE(words.size() > 1, file << " says no command");
    CHECK(words[1] == kFolder + file);
    words.insert(words.end(),
                 {"--seeds", std::to_string(kSeeds), "--no-reruns", "--out", "json=-"});
    const Finished done = rejoin(words);
    INFO(done.err);
    REQUIRE(done.status == 0);
    all_ = json::parse(done.out);
  }

  [[nodiscard]] std::int64_t of(const std::string& strategy, std::size_t cell, std::uint64_t seed,
                                const std::string& metric) const {
    for (const json& each : all_.at("strategies")) {
      if (each.at("name") != strategy) continue;
      return each.at("runs").at(cell * kSeeds + seed).at("metrics").at(metric);
    }
    FAIL("no strategy ", strategy);
    return 0;
  }

  [[nodiscard]] std::string best(std::size_t condition) const {
    return all_.at("recommendations").at(condition).at("best");
  }

 private:
  json all_;
};

doctest::Approx about(double calculated) {
  return doctest::Approx(calculated).epsilon(0.15);
}

template <class Claim>
void with_every_seed(const Claim& claim) {
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    CAPTURE(seed);
    claim(seed);
  }
}

}  // namespace

TEST_CASE("question rejoin: what each way to come back costs after two absences" *
          doctest::test_suite("extended")) {
  const Answer answer("rejoin.yaml");
  with_every_seed([&](std::uint64_t seed) {
    const auto bytes = [&](const char* name) { return answer.of(name, 0, seed, "repair_bytes"); };
    CHECK(bytes("hinted-handoff+merkle") < bytes("merkle"));
    CHECK(bytes("merkle") < bytes("hook-copy"));
    CHECK(bytes("hook-copy") < bytes("rejoin-sync"));
  });
}

TEST_CASE("question short-outage: a hook needs a removal, a hint the lack of one" *
          doctest::test_suite("extended")) {
  const Answer answer("short-outage.yaml");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(answer.of("hook-copy", 0, seed, "stale_keys") == 50);
    CHECK(answer.of("hook-copy", 1, seed, "stale_keys") == 0);
    CHECK(answer.of("hinted-handoff", 0, seed, "stale_keys") == 0);
    CHECK(answer.of("merkle", 1, seed, "stale_keys") == 0);
  });
}

TEST_CASE("question hint-window: hints bring back outages that fit into their window" *
          doctest::test_suite("extended")) {
  const Answer answer("hint-window.yaml");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(answer.of("hinted-handoff", 1, seed, "stale_keys") == 0);
    CHECK(answer.of("hinted-handoff", 2, seed, "stale_keys") >= 40);
    CHECK(answer.of("hinted-handoff+merkle", 2, seed, "stale_keys") == 0);
  });
}

TEST_CASE("question wiped: an empty disk makes a comparison dear, and a copy no dearer" *
          doctest::test_suite("extended")) {
  const Answer answer("wiped.yaml");
  with_every_seed([&](std::uint64_t seed) {
    const auto bytes = [&](const char* name, std::size_t cell) {
      return answer.of(name, cell, seed, "repair_bytes");
    };
    CHECK(bytes("merkle", 1) >= 2 * bytes("merkle", 0));
    CHECK(bytes("rejoin-sync", 1) * 100 <= bytes("rejoin-sync", 0) * 105);
  });
}

TEST_CASE("question divergence: comparisons pay while little has changed" *
          doctest::test_suite("extended")) {
  const Answer answer("divergence.yaml");
  with_every_seed([&](std::uint64_t seed) {
    const auto bytes = [&](const char* name, std::size_t cell) {
      return answer.of(name, cell, seed, "repair_bytes");
    };
    CHECK(bytes("merkle", 0) * 3 < bytes("rejoin-sync", 0));
    CHECK(bytes("merkle", 3) * 2 > bytes("rejoin-sync", 3) * 3);
  });
}

TEST_CASE("question values: the larger they are, the more a comparison pays" *
          doctest::test_suite("extended")) {
  const Answer answer("values.yaml", {{"--vary", "timeline.writes.workload.value-size=16B,4KiB"}});
  with_every_seed([&](std::uint64_t seed) {
    const auto bytes = [&](const char* name, std::size_t cell) {
      return answer.of(name, cell, seed, "repair_bytes");
    };
    CHECK(bytes("rejoin-sync", 0) < 2 * bytes("merkle", 0));
    CHECK(bytes("rejoin-sync", 1) > 3 * bytes("merkle", 1));
  });
}

TEST_CASE("question size: a copy grows with the data, a comparison hardly" *
          doctest::test_suite("extended")) {
  const Answer answer("size.yaml",
                      {{"--vary", "timeline.load.write.keys=key-1..key-100,key-1..key-1000"}});
  with_every_seed([&](std::uint64_t seed) {
    const auto bytes = [&](const char* name, std::size_t cell) {
      return answer.of(name, cell, seed, "repair_bytes");
    };
    CHECK(bytes("rejoin-sync", 1) > 7 * bytes("rejoin-sync", 0));
    CHECK(bytes("merkle", 1) < 3 * bytes("merkle", 0));
  });
}

TEST_CASE("question wan: what takes rounds takes round trips" * doctest::test_suite("extended")) {
  const Answer answer("wan.yaml");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(answer.of("merkle", 1, seed, "converged_after_ns") >=
          15 * answer.of("merkle", 0, seed, "converged_after_ns"));
  });
}

TEST_CASE("question lossy: who compares again and again gets there" *
          doctest::test_suite("extended")) {
  const Answer answer("lossy.yaml");
  std::int64_t left = 0;
  with_every_seed([&](std::uint64_t seed) {
    for (const char* const metric : {"missing_keys", "stale_keys"}) {
      CHECK(answer.of("merkle", 2, seed, metric) == 0);
      left += answer.of("rejoin-sync", 2, seed, metric);
    }
  });
  CHECK(left >= static_cast<std::int64_t>(kSeeds));
}

TEST_CASE("question hot-keys: repaired reads mend what is asked for first" *
          doctest::test_suite("extended")) {
  const Answer answer("hot-keys.yaml");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(answer.of("read-repair+merkle", 2, seed, "stale_reads") <
          answer.of("merkle", 2, seed, "stale_reads"));
  });
}

TEST_CASE("question flapping: who is up for a second never ends its repairs" *
          doctest::test_suite("extended")) {
  const Answer answer("flapping.yaml");
  with_every_seed([&](std::uint64_t seed) {
    const auto cut_off = [&](std::size_t cell) {
      return answer.of("merkle", cell, seed, "repairs_started") -
             answer.of("merkle", cell, seed, "repairs_completed");
    };
    CHECK(cut_off(0) >= 5);
    CHECK(cut_off(2) == 0);
  });
}

TEST_CASE("question deletes: beyond the grace deleted keys come back, whoever repairs" *
          doctest::test_suite("extended")) {
  const Answer answer("deletes.yaml");
  with_every_seed([&](std::uint64_t seed) {
    for (const char* const name : {"rejoin-sync", "merkle"}) {
      CHECK(answer.of(name, 1, seed, "phantom_reads") == 0);
      CHECK(answer.of(name, 2, seed, "phantom_reads") >= 20);
    }
  });
}

TEST_CASE("question growing: the larger the cluster, the less its newest member fetches" *
          doctest::test_suite("extended")) {
  const Answer answer("growing.yaml");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(2 * answer.of("rejoin-sync", 4, seed, "repair_bytes") <
          answer.of("rejoin-sync", 0, seed, "repair_bytes"));
  });
}

TEST_CASE("question detectors: SWIM detects sooner than phi accrual, and accuses nobody" *
          doctest::test_suite("extended")) {
  const Answer answer("detectors.yaml");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(answer.of("none", 2, seed, "detection_first_ns") <
          answer.of("none", 1, seed, "detection_first_ns"));
    CHECK(answer.of("none", 0, seed, "false_positives") > 0);
    CHECK(answer.of("none", 2, seed, "false_positives") == 0);
  });
}

TEST_CASE("question placements: zone-aware moves only what the new node takes" *
          doctest::test_suite("extended")) {
  const Answer answer("placements.yaml");
  with_every_seed([&](std::uint64_t seed) {
    // A fifth of its zone's 256 replicas.
    CHECK(answer.of("none", 3, seed, "partitions_moved") == 51);
    CHECK(answer.of("none", 3, seed, "load_excess_ppm") <
          answer.of("none", 0, seed, "load_excess_ppm"));
  });
}

TEST_CASE("question outages: hints win within their window, and a full copy beyond it" *
          doctest::test_suite("extended")) {
  const Answer answer("outages.yaml");
  CHECK(answer.best(0) == "hints");
  CHECK(answer.best(1) == "hints");
  CHECK(answer.best(2) == "full-copy");
}

TEST_CASE("question production: hints beat a full copy after a short outage" *
          doctest::test_suite("extended")) {
  const Finished done =
      rejoin({"compare", kFolder + "production.yaml", "--sync", "rejoin-sync,hinted-handoff",
              "--set", "preload.keys=key-1..key-100000", "--set", "timeline.steady.workload.for=1m",
              "--set", "timeline.outage.workload.for=1m", "--set",
              "timeline.repair.workload.for=1m", "--no-reruns", "--out", "json=-"});
  REQUIRE_MESSAGE(done.status == 0, done.err);
  const json all = json::parse(done.out);
  CHECK(all.at("scale") == 2);
  // A read moves its value three times (two replicas, and the answer), and so does a write.
  CHECK(all.at("recommendations").at(0).at("candidates").at(0).at("cost").get<double>() ==
        about(100.0 * 86'400 * 3 * 1'100));
  CHECK(all.at("recommendations").at(0).at("best") == "hinted-handoff");
}

TEST_CASE("question large: trees fetch each changed key once, and a full copy fetches all" *
          doctest::test_suite("nightly")) {
  const Finished done = rejoin({"compare", kFolder + "large.yaml", "--sync", "merkle,rejoin-sync",
                                "--seeds", "1", "--no-reruns", "--out", "json=-"});
  REQUIRE_MESSAGE(done.status == 0, done.err);
  const json all = json::parse(done.out);
  const auto metric = [&all](std::size_t strategy, const char* name) -> double {
    return all.at("strategies").at(strategy).at("runs").at(0).at("metrics").at(name);
  };
  CHECK(all.at("recommendations").at(0).at("best") == "merkle");
  // The sum of 1 - e^(-writes * p) over all keys says that 7.2 million writes change 2.85 million.
  // The node owns a tenth. Each costs its record, and about 450 bytes of tree from each of two
  // sources.
  CHECK(metric(0, "outage_bytes") == about(285'000 * (1'060 + 2 * 450)));
  CHECK(metric(1, "outage_bytes") == about(50e6 * 1'060));
  // A read moves its value three times (two replicas, and the answer), and so does a write.
  CHECK(metric(0, "total_day_bytes") == about(20'000.0 * 86'400 * 3 * 1'100));
}

TEST_CASE("question regions: hints carry each missed write to both remote copies" *
          doctest::test_suite("extended")) {
  const Answer answer("regions.yaml");
  CHECK(answer.best(0) != "raft");
  with_every_seed([&](std::uint64_t seed) {
    // 300 writes for two copies. The probes of the cut paths carry no values.
    CHECK(answer.of("hints", 0, seed, "repair_cross_zone_bytes") == about(300 * 2 * 4'100));
    CHECK(answer.of("raft", 0, seed, "unavailable_ns") == about(300e9));
  });
}

TEST_CASE("question replace-node: the copy takes its size divided by the limit" *
          doctest::test_suite("extended")) {
  const Answer answer("replace-node.yaml");
  CHECK(answer.best(0) == "limit-5MB");
  with_every_seed([&](std::uint64_t seed) {
    CHECK(answer.of("limit-2MB", 0, seed, "redundant_after_ns") == about(200e9 / 2));
    CHECK(answer.of("limit-5MB", 0, seed, "redundant_after_ns") == about(200e9 / 5));
    // An election adds up to 6 s if the node was the leader.
    CHECK(answer.of("unlimited", 0, seed, "redundant_after_ns") == about(200e9 / 10 + 3e9));
  });
}

TEST_CASE("question rolling-restart: a grace period below the outage undoes deletes" *
          doctest::test_suite("extended")) {
  const Answer answer("rolling-restart.yaml");
  CHECK(answer.best(0) != "merkle-short-grace");
  with_every_seed([&](std::uint64_t seed) {
    // Two writes a second for three minutes, plus a tenth for the trees; or all data three times.
    CHECK(answer.of("merkle", 0, seed, "repair_bytes") == about(2 * 180 * 4'000 * 1.1));
    CHECK(answer.of("full-copy", 0, seed, "repair_bytes") == about(3 * 5'000 * 4'000));
    CHECK(answer.of("merkle-short-grace", 0, seed, "lost_writes") > 0);
  });
}

TEST_CASE("question files: each has a test here") {
  TreeSet<std::string> files;
  for (const auto& entry : fs::directory_iterator(REJOIN_SOURCE_DIR "/" + kFolder)) {
    files.insert(entry.path().stem().string());
  }
  files.erase("base");
  files.erase("which-sync");  // incidents.py checks every cell
  const std::string here = read_file(REJOIN_SOURCE_DIR "/tests/e2e/compare/questions_test.cpp");
  for (const std::string& file : files) {
    CHECK_MESSAGE(here.find("question " + file + ":") != std::string::npos, file);
  }
}

}  // namespace rejoin::questions_test
