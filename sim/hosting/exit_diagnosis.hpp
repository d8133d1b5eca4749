// The failure of a program that has exited or was killed.
#pragma once

#include <cstring>
#include <string>

#include "model/diagnosis.hpp"

namespace rejoin::sim {

// `signal` is 0 if it exited with `status`.
[[nodiscard]] inline Diagnosis exit_diagnosis(int status, int signal) {
  const std::string number = std::to_string(signal == 0 ? status : signal);
  if (signal == 0) return {"exited", "it ended (exit status " + number + ")", {{"status", number}}};
  const std::string name = ::strsignal(signal);
  return {"killed",
          "it ended (signal " + number + ", " + name + ")",
          {{"signal", number}, {"cause", name}}};
}

}  // namespace rejoin::sim
