#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <iostream>

#include "tests/support/skip.hpp"

namespace {

bool skipped = false;

}  // namespace

void rejoin::test::skip(std::string_view reason) {
  std::cout << "skipped: " << reason << '\n';
  skipped = true;
}

int main(int argc, char** argv) {
  constexpr int kSkipped = 77;  // SKIP_RETURN_CODE of every test
  const int status = doctest::Context(argc, argv).run();
  return status == 0 && skipped ? kSkipped : status;
}
