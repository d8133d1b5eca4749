#include "sim/explore/tool.hpp"

#include <algorithm>
#include <csignal>

#include "model/printable.hpp"

namespace rejoin::sim {

Tool::Tool(const std::vector<std::string>& arguments)
    : name_("`" + arguments.front() + "`"),
      process_(arguments, {.input = os::kDevNull,
                           .output = output_.get(),
                           .errors = errors_.get(),
                           .own_group = true,
                           .parent_death_signal = SIGTERM}) {}

Tool::~Tool() {
  for (const int signal : {SIGTERM, SIGKILL}) {
    process_.signal(signal);
    if (process_.wait_for(std::chrono::seconds(5))) return;
  }
  process_.detach();  // it is stuck in the kernel, perhaps on a network file system
}

tl::expected<std::string, std::string> Tool::result(const std::function<bool()>& gives_up) {
  if (const auto error = process_.start_error()) {
    return tl::unexpected("cannot run " + name_ + ": " + error.message());
  }
  constexpr std::chrono::milliseconds kFirstWait{3'000};
  constexpr std::chrono::milliseconds kStep{200};
  auto status = process_.wait_for(kFirstWait);
  for (auto waited = kFirstWait; !status && waited < std::chrono::minutes(2); waited += kStep) {
    if (gives_up && gives_up()) break;
    status = process_.wait_for(kStep);
  }
  if (!status) return tl::unexpected(name_ + " did not respond");
  if (status->is_success()) return output_.tail();
  const std::string errors = joined_lines(standard_error());
  return tl::unexpected(name_ + " failed: " + (errors.empty() ? status->text() : errors));
}

std::string joined_lines(std::string output) {
  output.erase(output.find_last_not_of('\n') + 1);
  std::ranges::replace(output, '\n', ' ');
  return printable(output);
}

}  // namespace rejoin::sim
