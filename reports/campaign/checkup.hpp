// The checkup of a search, in the same words for every format.
#pragma once

#include <cstddef>
#include <string>

#include "model/campaign_record.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

struct CheckupLayout {
  std::size_t story_width = 0;  // of the longest story
  bool colour = false;
  std::size_t width = 0;  // of the page; 0: unlimited
};

// Returns the story and its result as one line, or with the harm below it if that does not fit.
// An incident that is left out has no line.
[[nodiscard]] std::string checkup_line(const CheckupResult& result, const CheckupLayout& layout);
// Returns the sentence that counts the incidents that are left out, if there are any.
[[nodiscard]] std::string left_out_text(const CheckupRecord& checkup, bool is_verbose);

namespace campaign_report {

// `ok`, `FAIL`, `UNKNOWN`, `VACUOUS`, `left out` or `not run`.
[[nodiscard]] std::string outcome_word(CheckupResult::Outcome outcome);
// The value of `outcome` in JSON.
[[nodiscard]] std::string outcome_name(CheckupResult::Outcome outcome);
// Returns the whole reason for the outcome as a sentence. It is empty after a pass.
[[nodiscard]] std::string reason_of(const CheckupResult& result);
// `2 of 18 incidents failed, 1 did not run`. It is empty if every incident is left out.
[[nodiscard]] std::string checkup_totals(const CheckupRecord& checkup);
// Adds the lines if they are wanted, and the reason and the command of each that did not pass.
void add_checkup(Page& page, const CheckupRecord& checkup, bool with_lines);

}  // namespace campaign_report
}  // namespace rejoin::reports
