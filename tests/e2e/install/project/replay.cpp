// Runs a scenario file and prints the digest of its run.
#include <cstdio>

#include "model/hash.hpp"
#include "sim/run/run.hpp"
#include "sim/run/vocabulary.hpp"
#include "sim/scenario/scenario.hpp"

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const auto scenario = rejoin::sim::load_scenario(argv[1], rejoin::sim::linked_vocabulary());
  const auto schedule =
      scenario.and_then([](const auto& read) { return read.materialise(read.seed()); });
  if (!schedule) {
    for (const auto& each : schedule.error())
      std::fputs(rejoin::sim::to_text(each).c_str(), stderr);
    return 2;
  }
  std::puts(rejoin::to_hex(rejoin::sim::run(*schedule).digest).c_str());
}
