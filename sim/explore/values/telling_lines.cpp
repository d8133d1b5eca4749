// Chooses the log lines to show for a moment.
#include <algorithm>
#include <string>
#include <tuple>

#include "model/algo.hpp"
#include "model/text/log_lines.hpp"
#include "model/tree_map.hpp"
#include "sim/explore/values/moments.hpp"
#include "sim/rerun/recording.hpp"

namespace rejoin::sim::explaining {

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
  TreeMap<std::string, Form> forms;
  for (const MomentSubject::Line& each : log) {
    const std::string name = log_form(each.text);
    if (name.empty()) continue;
    Form& form = forms[name];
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
  algo::stable_sort(shown, {}, [&](const Form& each) {
    const auto [is_of_other_key, is_of_other_node, distance] = closeness(*each.best);
    // A node that is stuck tends to repeat its complaint.
    const std::uint64_t repeats = window.is_lasting ? each.inside : 1;
    const std::uint64_t routine = 1000 * (each.elsewhere + 1) / repeats;
    return std::tuple(is_of_other_key, routine * (is_of_other_node ? kOtherNodeWeight : 1),
                      distance);
  });
  shown.resize(std::min(shown.size(), lines_max));
  algo::stable_sort(shown, std::less(), &Form::best);
  std::vector<LogLine> out;
  out.reserve(shown.size());
  for (const Form& each : shown) out.push_back({each.best->at, each.best->node, each.best->text});
  return out;
}

}  // namespace rejoin::sim::explaining
