// The state that the readers of a file's sections share.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "model/diagnosis.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/parse/tree.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace rejoin::sim {

// Names and values that can be checked only when all sections have been read.
struct References {
  struct Name {
    Mark mark;
    std::string name;
  };
  struct Keys {
    Mark mark;
    std::vector<Key> keys;
  };
  struct Operation {
    Mark mark;
    OperationKind kind{};
  };
  struct Fault {
    Mark mark;
    const Vocabulary::Plugin* fault = nullptr;
    Params params;
    TreeMap<std::string, Mark> marks;  // of the parameters that were given
  };
  std::vector<Keys> keys;             // that are read or deleted, or named as in owner(KEY)
  bool are_keys_known = true;         // false if some that would be written were rejected
  std::vector<Operation> operations;  // that change keys
  std::vector<Name> sites;            // zone(SITE)
  std::vector<Name> ends;             // `end: LABEL` and `when: { ended: LABEL }`
  std::vector<Name> waits;            // only the latter
  std::vector<Fault> faults;
  TreeMap<std::string, Mark> settings;  // of systems
};

struct ReadContext {
  const Tree& file;  // It is merged, and its picks are resolved.
  const Vocabulary& vocabulary;
  Problems& problems;
  Schedule schedule{};           // It is meaningless once there is a problem.
  TreeSet<std::string> notes{};  // about forms that are valid, but may be meant otherwise
  std::vector<DeclaredDiagnosis> warnings{};
  std::vector<std::string> labels{};  // of the steps that others may name
  References references{};
  bool is_cluster_known = true;  // false if the number of nodes or clients was rejected
  bool is_generated = false;     // true if rejoin wrote the file, so that it has no typing errors
};

}  // namespace rejoin::sim
