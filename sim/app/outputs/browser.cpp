#include "sim/app/outputs/browser.hpp"

#include <cstdlib>
#include <filesystem>
#include <range/v3/range/conversion.hpp>
#include <range/v3/view/split.hpp>
#include <vector>

#include "sim/os/file.hpp"
#include "sim/os/subprocess.hpp"

namespace rejoin::app {

namespace {

std::string variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// The first installed command in BROWSER, with the path in place of %s or at its end.
std::vector<std::string> browser_command(const std::string& path) {
  const std::string commands = variable("BROWSER") + ":xdg-open";
  for (const auto command : commands | ranges::views::split(':')) {
    auto words = command | ranges::views::split(' ') | ranges::to<std::vector<std::string>>;
    std::erase(words, "");
    if (words.empty() || !os::has_program(words.front())) continue;
    bool placed = false;
    for (std::string& word : words) {
      const std::size_t at = word.find("%s");
      if (at == std::string::npos) continue;
      word.replace(at, 2, path);
      placed = true;
    }
    if (!placed) words.push_back(path);
    return words;
  }
  return {};
}

}  // namespace

std::string open_page(const std::string& path) {
  std::error_code ignored;
  const std::string page = std::filesystem::absolute(path, ignored);
  const auto note = [&page](const std::string& why) {
    return "note: " + why + "; open the page yourself: " + page + "\n";
  };
  const std::vector<std::string> command = browser_command(page);
  if (command.empty()) return note("no browser found (tried BROWSER and xdg-open)");
  os::Subprocess browser(
      command,
      {.input = os::kDevNull, .output = os::kDevNull, .errors = os::kDevNull, .own_group = true});
  browser.detach();
  if (const auto error = browser.start_error()) {
    return note("cannot run `" + command.front() + "`: " + error.message());
  }
  const bool has_display = !variable("DISPLAY").empty() || !variable("WAYLAND_DISPLAY").empty();
  return has_display || command.front() != "xdg-open" ? "" : note("no display found");
}

}  // namespace rejoin::app
