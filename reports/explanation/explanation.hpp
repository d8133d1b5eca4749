// An explanation as text, and as JSON, which is also the data of its page.
//
// Invariant: text and page say the same sentences; they are made once, in explanation_words.cpp.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "model/records/explanation.hpp"

namespace rejoin::reports {

struct ExplanationOptions {
  std::string version{};    // of the program
  std::string arguments{};  // the file and the flags that select this run, as a shell takes them
  std::size_t width = 100;  // of text, in columns
  bool colour = false;
};

[[nodiscard]] std::string explanation_text(const Explanation& explanation,
                                           const ExplanationOptions& options);
[[nodiscard]] std::string explanation_json(const Explanation& explanation,
                                           const ExplanationOptions& options);

// The conclusions of each part, in paragraphs; none for a part that is missing.
struct ExplanationWords {
  struct Next {
    std::string command;
    std::string why;
  };
  std::string headline{};
  std::vector<std::string> failure{};
  std::vector<std::string> faults{};
  std::vector<std::string> weather{};
  std::vector<std::string> chain{};
  std::vector<std::string> twin{};
  std::vector<std::string> notes{};
  std::vector<Next> next{};
};
[[nodiscard]] ExplanationWords explanation_words(const Explanation& explanation,
                                                 const ExplanationOptions& options);
[[nodiscard]] std::string_view need_name(Explanation::Need need);

}  // namespace rejoin::reports
