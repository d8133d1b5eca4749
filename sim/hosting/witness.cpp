#include "sim/hosting/witness.hpp"

#include "model/check.hpp"
#include "sim/linux/tracer/processor.hpp"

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

std::string host_warning() {
#if defined(__x86_64__)
  return real::processor_warning();
#else
  return {};
#endif
}

}  // namespace rejoin::sim
