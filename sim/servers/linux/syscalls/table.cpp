#include "sim/servers/linux/syscalls/table.hpp"

#include <vector>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

namespace {

std::vector<std::span<const Syscall>>& syscall_families() {
  static std::vector<std::span<const Syscall>> all;
  return all;
}

}  // namespace

bool add_syscalls(std::span<const Syscall> rows) {
  syscall_families().push_back(rows);
  return true;
}

std::span<const Syscall* const> syscall_table() {
  static const std::vector<const Syscall*> table = [] {
    const std::span<const std::string_view> names = syscall_names();
    std::vector<const Syscall*> out(names.size());
    for (const std::span<const Syscall> family : syscall_families()) {
      for (const Syscall& row : family) {
        const auto number = static_cast<std::size_t>(algo::find(names, row.name) - names.begin());
        CHECK_THAT(number < out.size() && out[number] == nullptr);
        out[number] = &row;
      }
    }
    return out;
  }();
  return table;
}

std::string name_of_call(long number) {
  const std::span<const std::string_view> names = syscall_names();
  const auto index = static_cast<std::size_t>(number);
  return index < names.size() && !names[index].empty() ? std::string(names[index])
                                                       : std::to_string(number);
}

Outcome perform(Linux& os, GuestThread& thread) {
  const std::span<const Syscall* const> table = syscall_table();
  const auto number = static_cast<std::size_t>(thread.call.number);
  const Syscall* const row = number < table.size() ? table[number] : nullptr;
  if (row == nullptr) return -ENOSYS;
  if (row->route == CallRoute::host) return Outcome::native();
  return row->handler == nullptr ? Outcome(-row->error) : row->handler(os, thread);
}

Outcome unsupported(Linux& os, const GuestThread& thread, std::string_view feature) {
  const std::string call = name_of_call(thread.call.number) + " with " + std::string(feature);
  os.fail({"unknown-system-call",
           "it made the system call " + call + ", which the simulated machine does not support",
           {{"cause", call}}});
  return -ENOSYS;
}

}  // namespace rejoin::sim::real
