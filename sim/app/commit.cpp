#include "sim/app/commit.hpp"

namespace rejoin::app {

// rejoin_describe_build in sim/cmake/targets.cmake defines both macros.
std::string build_commit() {
  return REJOIN_COMMIT;
}

bool is_quick_build() {
  return REJOIN_IS_QUICK;
}

}  // namespace rejoin::app
