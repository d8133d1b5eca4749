#include <asm/unistd.h>

#include "sim/servers/linux/syscalls/table.hpp"
#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::syscall_table_test {
namespace {

TEST_CASE("every system call has a row, and a note unless it is fully supported") {
  const auto names = syscall_names();
  for (std::size_t number = 0; number < names.size(); ++number) {
    if (names[number].empty()) continue;
    INFO(std::string(names[number]));
    const Syscall* const row = syscall_table()[number];
    CHECK(row != nullptr);
    if (row == nullptr) continue;
    CHECK((row->support == Support::full || row->note.ends_with('.')));
    CHECK((row->support == Support::rejected) == (row->error != 0));
  }
}

TEST_CASE("the numbers of system calls are those of the kernel's headers") {
  CHECK(name_of_call(__NR_read) == "read");
  CHECK(name_of_call(__NR_futex) == "futex");
  CHECK(name_of_call(__NR_rseq) == "rseq");
  CHECK(name_of_call(__NR_pidfd_send_signal) == "pidfd_send_signal");
  CHECK(name_of_call(__NR_epoll_pwait2) == "epoll_pwait2");
  CHECK(name_of_call(400) == "400");
}

}  // namespace
}  // namespace rejoin::sim::real::syscall_table_test
