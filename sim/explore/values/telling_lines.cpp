// Chooses the log lines to show for a moment.
#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <tuple>

#include "sim/explore/explain/recording.hpp"
#include "sim/explore/values/moments.hpp"

namespace rejoin::sim::explaining {

namespace log_forms {
namespace {

// Lines that differ only in words with digits, such as times, addresses and ids, have one form.
std::string form_of(std::string_view text) {
  const auto is_in_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  std::string out;
  while (!text.empty()) {
    const auto length = std::ranges::find_if_not(text, is_in_word) - text.begin();
    const std::string_view word =
        text.substr(0, std::max<std::size_t>(1, static_cast<std::size_t>(length)));
    out += word.find_first_of("0123456789") == std::string_view::npos ? word : "#";
    text.remove_prefix(word.size());
  }
  return out;
}

}  // namespace
}  // namespace log_forms

std::vector<LogLine> telling_lines(const std::vector<MomentSubject::Line>& log,
                                   const LogWindow& window, const Key& key) {
  const std::size_t lines_max = window.is_lasting ? 5 : 3;
  constexpr std::uint64_t kOtherNodeWeight = 4;
  struct Form {
    std::uint64_t elsewhere = 0;  // lines outside the window
    std::uint64_t inside = 0;
    const MomentSubject::Line* best = nullptr;
  };
  const auto closeness = [&](const MomentSubject::Line& line) {
    return std::tuple(!mentions(line.text, key), line.node != window.node,
                      std::chrono::abs(line.at - window.focus));
  };
  std::map<std::string, Form> forms;
  for (const MomentSubject::Line& each : log) {
    if (std::ranges::all_of(each.text, [](unsigned char c) { return std::isalnum(c) == 0; }))
      continue;
    Form& form = forms[log_forms::form_of(each.text)];
    if (each.at < window.from || each.at > window.until) {
      ++form.elsewhere;
      continue;
    }
    ++form.inside;
    if (form.best == nullptr || closeness(each) < closeness(*form.best)) form.best = &each;
  }
  std::vector<Form> shown;
  for (const auto& [text, form] : forms) {
    if (form.best != nullptr) shown.push_back(form);
  }
  std::ranges::stable_sort(shown, {}, [&](const Form& each) {
    const auto [is_of_other_key, is_of_other_node, distance] = closeness(*each.best);
    // A node that is stuck tends to repeat its complaint.
    const std::uint64_t repeats = window.is_lasting ? each.inside : 1;
    const std::uint64_t routine = 1000 * (each.elsewhere + 1) / repeats;
    return std::tuple(is_of_other_key, routine * (is_of_other_node ? kOtherNodeWeight : 1),
                      distance);
  });
  shown.resize(std::min(shown.size(), lines_max));
  std::ranges::stable_sort(shown, std::less(), &Form::best);
  std::vector<LogLine> out;
  out.reserve(shown.size());
  for (const Form& each : shown) out.push_back({each.best->at, each.best->node, each.best->text});
  return out;
}

}  // namespace rejoin::sim::explaining
