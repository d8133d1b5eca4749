// Test cases that cannot run on this machine.
#pragma once

#include <string_view>

namespace rejoin::test {

// Prints the reason for the summary. The case counts as skipped unless one of its checks fails.
void skip(std::string_view reason);

}  // namespace rejoin::test
