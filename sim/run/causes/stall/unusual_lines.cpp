// Chooses the log lines that tell a stall from a healthy cluster.
#include <algorithm>
#include <array>
#include <span>
#include <tuple>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/log_lines.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/stall/parts.hpp"

namespace rejoin::sim::why::stall {

namespace unusual_lines {
namespace {

// A server logs a request just after its reply.
constexpr Duration kAfterReply = 50ms;
// A node that is stuck in its start repeats a line that every start logs once or twice.
constexpr std::uint64_t kStuckAfter = 5;

// The cluster is healthy from its first success on, except during faults and outages, and from the
// last success before a failed request to the next one.
class Routine {
 public:
  // The trouble lasts from that time until its focus serves a request again.
  Routine(const RunRecord& record, MonotonicTime trouble_from, const Trouble& trouble) {
    const Stall& stall = *record.stall;
    MonotonicTime recovered = kForever;
    if (const auto focus = stall.nodes.find(trouble.focus); focus != stall.nodes.end()) {
      for (const Occurrences& each : focus->second.served)
        recovered = std::min(recovered, each.first_from(trouble.until + 1ns).value_or(kForever));
    }
    std::vector<std::pair<MonotonicTime, MonotonicTime>> all = {{trouble_from, recovered}};
    for (const FaultRecord& each : record.faults) {
      if (each.did != 0 && each.until > each.at) all.emplace_back(each.at, each.until);
    }
    for (const Outage& each : record.outages) all.emplace_back(each.from, each.until);
    for (const auto& [id, node] : stall.nodes) {
      for (const Occurrences& each : node.served)
        first_success_ = std::min(first_success_, each.first_from({}).value_or(kForever));
      for (const Stall::Failed& each : node.failed) {
        const Occurrences& served = node.served.at(static_cast<std::size_t>(each.use));
        const auto before = last_success(stall, {id}, each.arrived);
        all.emplace_back(before ? std::min(*before + kAfterReply, each.arrived) : MonotonicTime{},
                         served.first_from(each.arrived).value_or(kForever));
      }
    }
    algo::stable_sort(all);
    for (const auto& [from, until] : all) {
      if (troubled_.empty() || from > troubled_.back().second) troubled_.emplace_back(from, until);
      troubled_.back().second = std::max(troubled_.back().second, until);
    }
    has_healthy_time_ =
        is_healthy(first_success_) || algo::any_of(troubled_, [this](const auto& each) {
          return each.second != kForever && each.second >= first_success_;
        });
    if (!has_healthy_time_) return;
    for (const LogLine& each : stall.log) {
      if (is_healthy(each.at)) healthy_.insert(log_form(each.text));
      if (each.at < std::min(first_success_, trouble_from)) at_start_.insert(log_form(each.text));
    }
  }

  [[nodiscard]] bool has_healthy_time() const { return has_healthy_time_; }
  [[nodiscard]] bool occurs_when_healthy(const std::string& form) const {
    return healthy_.contains(form);
  }
  // A start that went well has logged it.
  [[nodiscard]] bool occurs_at_start(const std::string& form) const {
    return at_start_.contains(form);
  }

 private:
  [[nodiscard]] bool is_healthy(MonotonicTime at) const {
    const auto next =
        std::ranges::upper_bound(troubled_, at, {}, [](const auto& each) { return each.first; });
    return at >= first_success_ && at != kForever &&
           (next == troubled_.begin() || (next - 1)->second <= at);
  }

  std::vector<std::pair<MonotonicTime, MonotonicTime>> troubled_;  // sorted, and disjoint
  MonotonicTime first_success_ = kForever;
  bool has_healthy_time_ = false;
  TreeSet<std::string> healthy_;
  TreeSet<std::string> at_start_;
};

std::span<const LogLine> lines_within(const Stall& stall, MonotonicTime from, MonotonicTime until) {
  const auto first = std::ranges::lower_bound(stall.log, from, {}, &LogLine::at);
  return {first, std::ranges::upper_bound(first, stall.log.end(), until, {}, &LogLine::at)};
}

// The lines of one node that have one form.
struct Repeated {
  const LogLine* first = nullptr;
  const LogLine* last = nullptr;
  std::uint64_t count = 0;
  Alarm alarm{};
};

std::vector<Repeated> unusual_within(const Stall& stall, const Routine& routine, MonotonicTime from,
                                     MonotonicTime until) {
  TreeMap<std::pair<NodeId, std::string>, Repeated> forms;
  for (const LogLine& each : lines_within(stall, from, until)) {
    std::string form = log_form(each.text);
    if (form.empty() || routine.occurs_when_healthy(form)) continue;
    Repeated& known = forms[{each.node, std::move(form)}];
    if (known.count++ == 0) known = {&each, &each, 1, alarm_of(each.text)};
    known.last = &each;
  }
  std::vector<Repeated> out;
  for (const auto& [key, each] : forms) {
    if (each.count >= kStuckAfter || !routine.occurs_at_start(key.second)) out.push_back(each);
  }
  return out;
}

std::string quotation(const Repeated& lines) {
  const std::string at = to_seconds_text(lines.first->at);
  return '"' + quotable(lines.first->text) + "\" (" +
         (lines.count == 1 ? "at " + at : grouped(lines.count) + " such lines from " + at + " on") +
         ')';
}

MonotonicTime beginning_of(const Trouble& trouble) {
  return trouble.healthy ? std::min(*trouble.healthy + kAfterReply, trouble.since)
                         : MonotonicTime{};
}

}  // namespace
}  // namespace unusual_lines

Links log_links(const RunRecord& record, const Trouble& trouble, const Nodes& involved,
                const Links& known) {
  using namespace unusual_lines;
  constexpr std::size_t kLinesMax = 2;
  const Stall& stall = *record.stall;
  const MonotonicTime from = beginning_of(trouble);
  const Routine routine(record, from, trouble);
  std::vector<Repeated> all = unusual_within(stall, routine, from, trouble.until);
  const bool is_of_driver = is_client(host_of(trouble.focus));
  const bool has_reason = algo::any_of(known, [](const CauseLink& each) {
    return each.is(Said::last_reply, Said::listens_elsewhere) ||
           (each.is(Said::refused_all, Said::refused_one) && !each.quote.empty());
  });
  // Without a healthy time to compare with, a warning counts only if the node keeps repeating it.
  for (Repeated& each : all) {
    if (!routine.has_healthy_time() && each.alarm == Alarm::warning && each.count < 3)
      each.alarm = Alarm::none;
  }
  algo::erase_if(all, [&](const Repeated& each) {
    const std::string text = quotable(each.last->text);
    const NodeId node = each.first->node;
    if (algo::count(known, text, &CauseLink::quote) != 0) return true;
    // A peer may complain of what it does to the node, such as rejecting its requests.
    const bool is_new_error =
        routine.has_healthy_time() && each.alarm >= Alarm::error && each.first->at >= trouble.since;
    if (each.alarm != Alarm::none)
      return !is_of_driver && !involved.contains(node) && !is_new_error;
    if (has_reason && each.count < kStuckAfter &&
        (!routine.has_healthy_time() || each.last->at < trouble.since))
      return true;
    // An access log only repeats the reply, and the frames of a stack belong to their error.
    return node != trouble.focus || text.find("HTTP/") != std::string::npos ||
           each.last->text.starts_with("  ") || each.last->text.starts_with('\t');
  });
  if (all.empty()) return {};
  // Among alarms of one level the first is most likely the reason for the others. Without any, the
  // last line tells how far the node has come.
  algo::stable_sort(all, std::greater(), [&trouble](const Repeated& each) {
    return std::tuple(each.alarm != Alarm::none, each.first->node == trouble.focus, each.alarm,
                      each.last->at >= trouble.since, MonotonicTime{} - each.first->at);
  });
  const NodeId node = all.front().first->node;
  if (all.front().alarm == Alarm::none) all = {std::ranges::max(all, {}, &Repeated::last)};
  if (all.size() > 1) {
    algo::erase_if(all, [node](const Repeated& each) {
      return each.first->node != node || each.alarm == Alarm::none;
    });
  }
  const std::size_t omitted = all.size() - std::min(all.size(), kLinesMax);
  all.resize(all.size() - omitted);
  algo::stable_sort(all, std::less(), &Repeated::first);
  std::vector<std::string> quotes = texts_of(all, quotation);
  if (omitted != 0) quotes.push_back(count_text(omitted, "other complaint"));
  const bool is_proven = routine.has_healthy_time() && !stall.log_gap;
  return tree({.kind = is_proven ? Said::unusual_lines : Said::lines,
               .hosts = {host_of(node)},
               .at = all.front().first->at,
               .count = all.size(),
               .quote = join_words(quotes)});
}

const LogLine* last_words(const RunRecord& record, NodeId node, MonotonicTime at) {
  using namespace unusual_lines;
  // A program may take a moment to shut down after an error, but other words must be its very last.
  constexpr Duration kShutdown = 1s;
  constexpr Duration kLastBreath = 100ms;
  const Routine routine(record, at - kShutdown, {.focus = node, .until = at});
  const LogLine* out = nullptr;
  for (const LogLine& each : lines_within(*record.stall, at - kShutdown, at)) {
    const std::string form = log_form(each.text);
    const Alarm alarm = alarm_of(each.text);
    if (each.node != node || form.empty() || routine.occurs_when_healthy(form) ||
        (alarm < Alarm::error && (at - each.at > kLastBreath || routine.occurs_at_start(form))))
      continue;
    // Go follows its message with frames that are not all indented.
    if (out == nullptr || alarm >= alarm_of(out->text) ||
        (alarm_of(out->text) < Alarm::error && each.at > out->at))
      out = &each;
  }
  return out;
}

}  // namespace rejoin::sim::why::stall

namespace rejoin::sim::why {

Explanation::MergedLog merged_log(const RunRecord& record, const FailureCause& cause) {
  using namespace stall::unusual_lines;
  using Line = Explanation::MergedLog::Line;
  constexpr std::size_t kLinesMax = 30;
  constexpr std::size_t kLinesBeforeMin = 8;
  if (record.stall == nullptr || cause.links.empty() ||
      !std::holds_alternative<how::Stall>(cause.links.front().kind))
    return {};
  Explanation::MergedLog out{.moment = cause.links.front().at.value_or(cause.symptom.at)};
  const auto healthy = stall::last_success(*record.stall, {}, out.moment - 1ns);
  const std::vector<Address>& hosts = cause.links.front().hosts;
  const stall::Trouble trouble{.focus = hosts.empty() ? NodeId() : node_of(hosts.front()),
                               .healthy = healthy,
                               .since = out.moment,
                               .until = cause.symptom.at};
  const Routine routine(record, beginning_of(trouble), trouble);
  // On each side of the moment, a node's lines of one form are shown once.
  std::array<std::vector<Line>, 2> sides;
  TreeMap<std::tuple<bool, NodeId, std::string>, std::size_t> places;
  const auto add = [&](const LogLine& each, bool is_after) {
    const std::string form = log_form(each.text);
    if (form.empty()) return;
    std::vector<Line>& side = sides.at(is_after ? 1 : 0);
    const auto [place, is_new] = places.try_emplace({is_after, each.node, form}, side.size());
    if (!is_new) return void(++side[place->second].count);
    side.push_back({.at = each.at,
                    .node = to_name(host_of(each.node)),
                    .text = quotable(each.text),
                    .is_unusual = routine.has_healthy_time() && !record.stall->log_gap &&
                                  !routine.occurs_when_healthy(form) &&
                                  !routine.occurs_at_start(form)});
  };
  const auto earlier = lines_within(*record.stall, out.moment - 10s, out.moment - 1ns);
  for (auto each = earlier.rbegin(); each != earlier.rend(); ++each) add(*each, false);
  for (const LogLine& each : lines_within(*record.stall, out.moment, cause.symptom.at))
    add(each, true);
  auto& [before, after] = sides;
  const std::size_t all = before.size() + after.size();
  after.resize(std::min(after.size(), kLinesMax - std::min(before.size(), kLinesBeforeMin)));
  before.resize(std::min(before.size(), kLinesMax - after.size()));
  out.lines.assign(before.rbegin(), before.rend());
  out.lines.insert(out.lines.end(), after.begin(), after.end());
  out.omitted = all - out.lines.size();
  return out;
}

}  // namespace rejoin::sim::why
