#include "sim/servers/witness.hpp"

#include "model/check.hpp"

namespace rejoin::sim {

namespace {

constinit thread_local ProgramWitness* witness = nullptr;

}  // namespace

ProgramWitness::ProgramWitness() {
  CHECK_THAT(witness == nullptr);
  witness = this;
}

ProgramWitness::~ProgramWitness() {
  witness = nullptr;
}

void ProgramWitness::tell(const std::function<ProgramLife()>& life) {
  if (witness != nullptr) witness->lives_.push_back(life());
}

}  // namespace rejoin::sim
