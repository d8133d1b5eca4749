#include "sim/app/parts.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "model/input_error.hpp"
#include "sim/app/cli/heartbeat.hpp"
#include "sim/app/cli/shell.hpp"

namespace rejoin::app {

namespace parts {
namespace {

constinit Part last_part = Part::runner;
constinit const SearchHooks* hooks = nullptr;

// How ./dev started this program.
struct Handover {
  std::string script;  // empty if it did not
  std::vector<std::string> words;
};

Handover& handover() {
  static Handover the_only;
  return the_only;
}

}  // namespace
}  // namespace parts

bool provide(Part part) {
  parts::last_part = std::max(parts::last_part, part);
  return true;
}

bool provide(const SearchHooks& hooks) {
  parts::hooks = &hooks;
  return provide(Part::search);
}

bool has_part(Part part) {
  return part <= parts::last_part;
}

void prepare_handover(std::vector<std::string> words) {
  const char* const script = std::getenv("REJOIN_DEV");
  parts::handover() = {script == nullptr ? "" : script, std::move(words)};
  ::unsetenv("REJOIN_DEV");  // The programs that this one starts must not build anything.
}

void require(Part part, const std::string& what) {
  if (has_part(part)) return;
  const parts::Handover& handover = parts::handover();
  const std::string name = part == Part::search ? "search" : "servers";
  if (handover.script.empty()) {
    throw InputError(what + " needs the part `" + name +
                     "`, which this program lacks; `./dev rejoin` builds it and runs the command");
  }
  std::vector<std::string> words = {handover.script, "--part", name, what, program_words()};
  words.insert(words.end(), handover.words.begin(), handover.words.end());
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  Heartbeat::stop();
  ::execv(pointers.front(), pointers.data());
  throw InputError("cannot run " + handover.script + ": " + std::strerror(errno));
}

void require_next_part(const std::string& what) {
  require(has_part(Part::search) ? Part::servers : Part::search, what);
}

const SearchHooks& search_hooks(const std::string& what) {
  require(Part::search, what);
  return *parts::hooks;
}

}  // namespace rejoin::app
