// What a machine knows of its program, for a ProgramWitness.
#pragma once

#include "sim/servers/witness.hpp"

namespace rejoin::sim::real {

class FileSystem;
class Linux;
class Network;

[[nodiscard]] ProgramLife life_of(const Linux& os, const Network& network, const FileSystem& files);

}  // namespace rejoin::sim::real
