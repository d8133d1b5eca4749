#include <doctest/doctest.h>

#include "protocols/membership/detector.hpp"

namespace rejoin::none_test {
namespace {

TEST_CASE("none: there is no detector to make, which tells membership to check nobody") {
  const DetectorSpec* const spec = Detectors::find("none");
  REQUIRE(spec != nullptr);
  CHECK_FALSE(static_cast<bool>(spec->make));
}

}  // namespace
}  // namespace rejoin::none_test
