// The program `rejoin`, and, with the planted bugs compiled in, `rejoin-hunt`.
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <filesystem>
#include <new>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/input_error.hpp"
#include "model/mutant.hpp"
#include "sim/app/cli/command_line.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/memory.hpp"
#include "sim/app/parts.hpp"
#include "sim/app/planter.hpp"

namespace {

using rejoin::app::ExitStatus;

// `run --bisect`: what cannot be judged here is to be skipped, not blamed (git-bisect(1), "bisect
// run").
bool bisecting = false;

bool replaying = false;  // this is the second process of --verify

int code_of(ExitStatus status) {
  constexpr int kSkip = 125;
  const bool judged = status < ExitStatus::bad_input || status == ExitStatus::interrupted;
  return bisecting && !judged ? kSkip : static_cast<int>(status);
}

// A CHECK that failed, having said so, ends the process by abort: that is a failure of our own.
extern "C" void on_abort(int /*signal*/) {
  ::_exit(code_of(ExitStatus::own_failure));
}

// Reports the exception that is being handled, and returns the exit status for it.
int report_exception() {
  try {
    throw;
  } catch (const std::bad_alloc&) {
    if (replaying) return rejoin::app::kReplayOutOfMemory;
    rejoin::app::report_out_of_memory();
  } catch (const rejoin::InputError& error) {
    rejoin::app::print_error(rejoin::app::error_text(error.what()));
    return code_of(ExitStatus::bad_input);
  } catch (const std::exception& failure) {
    rejoin::app::print_error(
        rejoin::app::error_text("internal error: " + std::string(failure.what())));
  }
  return code_of(ExitStatus::own_failure);
}

// An allocation that fails in a destructor or a noexcept function never reaches main.
std::terminate_handler default_terminate = nullptr;
[[noreturn]] void on_terminate() {
  try {
    if (std::current_exception()) throw;
  } catch (const std::bad_alloc&) {
    ::_exit(report_exception());
  } catch (...) {
    default_terminate();
  }
  default_terminate();
  std::abort();
}

#ifdef REJOIN_HUNT
// `rejoin-hunt --bug NAME COMMAND...` is `rejoin COMMAND...` with that bug planted.
bool plant_bug(std::vector<std::string>& words) {
  if (words.size() < 2 || words[0] != "--bug") return true;
  if (!rejoin::plant_mutant(words[1])) {
    std::string known;
    for (const rejoin::MutantSpec& spec : rejoin::mutants()) known += " " + std::string(spec.name);
    rejoin::app::print_error(
        rejoin::app::error_text("there is no bug `" + words[1] + "`; known here:" + known));
    return false;
  }
  rejoin::app::planter.is_planted = true;
  rejoin::app::set_program_words("rejoin-hunt --bug " + words[1]);
  words.erase(words.begin(), words.begin() + 2);
  return true;
}
#endif

ExitStatus act(std::vector<std::string> words) {
#ifdef REJOIN_HUNT
  rejoin::app::planter.plant = rejoin::plant_mutant;
  if (!plant_bug(words)) return ExitStatus::bad_input;
#endif
  rejoin::app::prepare_handover(words);
  // Known even if the rest of the command line is wrong.
  bisecting =
      !words.empty() && words.front() == "run" && rejoin::algo::count(words, "--bisect") != 0;
  replaying = !words.empty() && words.front() == "replay-steps";
  const auto action = rejoin::app::parse_command_line(words);
  if (!action) return rejoin::app::fail_with(action.error());
  const ExitStatus status = (*action)();
  // A run that had too little memory says nothing about the system, so neither 0 nor 1 is true.
  const bool lacked_memory = rejoin::app::report_workers_out_of_memory();
  return lacked_memory ? ExitStatus::own_failure : status;
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGABRT, on_abort);
  std::signal(SIGXFSZ, SIG_IGN);  // a write beyond the limit fails, and whoever wrote says so
  default_terminate = std::set_terminate(on_terminate);
  int code = 0;
  try {
#ifndef REJOIN_HUNT
    // A project that adds plugins has a program of another name, in a folder where no shell looks.
    const std::filesystem::path typed = argc > 0 ? argv[0] : "rejoin";
    const bool is_other = typed.filename() != "rejoin";
    rejoin::app::set_program_words(is_other ? rejoin::app::shell_word(typed.string()) : "rejoin");
    // `./dev rejoin` is not in PATH either. Programs that this one starts do not inherit its words.
    if (const char* const words = std::getenv("REJOIN_PROGRAM_WORDS");
        words != nullptr && *words != '\0') {
      rejoin::app::set_program_words(words);
      ::unsetenv("REJOIN_PROGRAM_WORDS");
    }
#endif
    code = code_of(act({argv + (argc > 0 ? 1 : 0), argv + argc}));
  } catch (const std::exception&) {
    code = report_exception();
  }
  if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0) {
    // The stream does not keep the cause of an earlier failure, so another write has to show it.
    const bool fails_again = std::fputc('\n', stdout) == EOF || std::fflush(stdout) != 0;
    const std::string cause = fails_again ? std::strerror(errno) : "a part of it was lost";
    rejoin::app::print_error(
        rejoin::app::error_text("standard output cannot be written: " + cause));
    code = code_of(ExitStatus::own_failure);
  }
  return code;
}
