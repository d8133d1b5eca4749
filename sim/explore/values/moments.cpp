#include "sim/explore/values/moments.hpp"

#include <algorithm>
#include <tuple>

#include "model/algo.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/values/write_path.hpp"

namespace rejoin::sim::explaining {

namespace moments {
namespace {

using Moment = Explanation::Moment;
using Answer = CopyAnswer::Kind;

constexpr Duration kResolution = Explanation::Moments::kResolution;
constexpr std::size_t kProbesPerRound = 2;
constexpr std::size_t kFirstProbesMax = 6;
constexpr std::size_t kProbesMax = 48;
constexpr std::size_t kMinorProbesMax = 24;  // After so many, only the main moments are refined.
constexpr std::size_t kMainMax = 3;

enum class State : std::uint8_t { current, behind, not_owner, silent };

struct Sample {
  CopyAnswer answer{};
  State state{};
};
using Samples = TreeMap<MonotonicTime, Sample>;

// Two successive samples of a node that differ.
struct Change {
  NodeId node;
  Samples::const_iterator before;
  Samples::const_iterator after;
  std::optional<Samples::const_iterator> last_answer{};  // before a time without answers
  int rank = 0;  // The lower, the more it says about the failure.

  [[nodiscard]] Duration length() const { return after->first - before->first; }
};
constexpr int kMinor = 4;

class MomentSearch {
 public:
  MomentSearch(const MomentSubject& subject, const MomentProbes& probes)
      : subject_(subject),
        probes_(probes),
        write_(*algo::find(subject.changes, subject.write, &Operation::id)) {
    history_.history = subject.changes;
  }

  Explanation::Moments run() {
    add(subject_.copies);
    Explanation::Moments out{.key = write_.key, .write = write_.id};
    for (auto instants = first_instants(); !instants.empty(); instants = next_instants()) {
      out.is_cut_short = !probed_.empty() && !probes_.has_time_for(instants.size());
      if (out.is_cut_short) break;
      probed_.insert(instants.begin(), instants.end());
      add(probes_.read(write_.key, instants));
    }
    out.probes = static_cast<std::uint32_t>(probed_.size());
    for (const Change& each : changes()) out.all.push_back(moment_of(each));
    add_lasting_state(out.all);
    algo::stable_sort(out.all, {}, &Moment::until);
    for (const auto& [node, samples] : samples_) {
      const auto acknowledged = samples.lower_bound(start_);
      if (acknowledged != samples.end() && acknowledged->first == start_ &&
          acknowledged->second.state == State::current)
        out.first_holders.push_back(node);
    }
    out.first_at = start_;
    return out;
  }

 private:
  void add(const std::vector<ObservedCopy>& copies) {
    for (const ObservedCopy& each : copies) {
      if (each.until < start_ || each.from > subject_.symptom) continue;
      // A node that was down then is known to have stayed so, unlike one that gave an answer.
      const bool is_down = each.answer.kind == Answer::down;
      for (const MonotonicTime at :
           {is_down ? std::max(each.from, start_) : each.from,
            is_down ? std::min(each.until, subject_.symptom) : each.until}) {
        if (at >= start_ && at <= subject_.symptom)
          samples_[each.node].try_emplace(at, Sample{each.answer, state_of(each.answer, at)});
      }
    }
  }

  [[nodiscard]] State state_of(const CopyAnswer& answer, MonotonicTime at) const {
    if (answer.kind == Answer::not_owner) return State::not_owner;
    if (answer.kind == Answer::no_answer || answer.kind == Answer::down) return State::silent;
    return why::is_current(answer, at, write_, history_) ? State::current : State::behind;
  }

  // A node may get the write soon after its acknowledgement, and lose it before the symptom.
  [[nodiscard]] std::vector<MonotonicTime> first_instants() const {
    static constexpr Duration kReplication = 200ms;
    std::vector<MonotonicTime> wanted{start_, subject_.symptom, start_ + kReplication};
    for (const MomentSubject::Hint& each : subject_.hints) wanted.push_back(each.at);
    std::vector<MonotonicTime> out;
    for (const MonotonicTime at : wanted) {
      const auto is_near = [at](MonotonicTime other) {
        return std::chrono::abs(at - other) < kReplication;
      };
      if (at >= start_ && at <= subject_.symptom && out.size() < kFirstProbesMax &&
          (out.size() < 2 ? algo::count(out, at) == 0 : algo::none_of(out, is_near)))
        out.push_back(at);
    }
    return out;
  }

  // A node that does not answer may still have the write.
  [[nodiscard]] bool is_lost() const {
    return algo::none_of(samples_, [this](const auto& each) {
      if (each.second.empty()) return false;
      const State last = each.second.rbegin()->second.state;
      return last == State::current || (last == State::silent && each.first == subject_.node);
    });
  }

  [[nodiscard]] int rank_of(const Change& change) const {
    const State before = change.last_answer.value_or(change.before)->second.state;
    const State after = change.after->second.state;
    const bool is_suspect = change.node == subject_.node;
    const bool stays = std::none_of(change.after, samples_.at(change.node).end(),
                                    [](auto& each) { return each.second.state == State::current; });
    if (!stays) return kMinor + (is_suspect ? 0 : 1);
    if (before == State::current && after == State::behind) return is_suspect ? 0 : 1;
    if (after == State::behind && is_suspect) return 1;
    if (before == State::current && after == State::not_owner && is_lost()) return 2;
    if (after == State::behind && subject_.node.is_none()) return 3;
    return kMinor + (is_suspect ? 0 : 2);
  }

  // Returns them by rank. A node that goes down makes no change, because the timeline shows that.
  [[nodiscard]] std::vector<Change> changes(bool with_outages = false) const {
    std::vector<Change> out;
    for (const auto& [node, samples] : samples_) {
      std::optional<Samples::const_iterator> answered;
      for (auto after = samples.begin(); after != samples.end(); ++after) {
        const bool is_silent = after->second.state == State::silent;
        if (after != samples.begin() && std::prev(after)->second.state != after->second.state &&
            (with_outages || after->second.answer.kind != Answer::down)) {
          Change change{.node = node, .before = std::prev(after), .after = after};
          if (change.before->second.state == State::silent) change.last_answer = answered;
          change.rank = rank_of(change);
          out.push_back(change);
        }
        if (!is_silent) answered = after;
      }
    }
    // Within a rank, the first loss and the last other change are the most telling.
    algo::stable_sort(out, {}, [](const Change& each) {
      const Duration at = each.after->first.time_since_epoch();
      return std::pair(each.rank, each.rank == 0 ? at : -at);
    });
    for (std::size_t i = kMainMax; i < out.size(); ++i) out[i].rank = std::max(out[i].rank, kMinor);
    return out;
  }

  [[nodiscard]] std::optional<MonotonicTime> instant_within(const Change& change) const {
    const MonotonicTime from = change.before->first;
    const MonotonicTime until = change.after->first;
    if (change.length() <= kResolution) return std::nullopt;
    const MonotonicTime middle = from + change.length() / 2;
    std::optional<MonotonicTime> out;
    for (const MomentSubject::Hint& each : subject_.hints) {
      if (each.node == change.node && each.at > from && each.at < until &&
          !probed_.contains(each.at) &&
          (!out || std::chrono::abs(each.at - middle) < std::chrono::abs(*out - middle)))
        out = each.at;
    }
    // A probe that has brought no answer of this node would bring none again.
    return out || probed_.contains(middle) ? out : middle;
  }

  [[nodiscard]] std::vector<MonotonicTime> next_instants() const {
    std::vector<Change> open = changes(/*with_outages=*/true);
    // A node that seems to have lost the write in an outage may have lost it before that.
    for (Change& each : open) {
      const auto is_next = [&each](const Change& other) {
        return other.node == each.node && other.last_answer == each.before;
      };
      if (const auto next = algo::find_if(open, is_next); next != open.end())
        each.rank = std::min(each.rank, next->rank);
    }
    algo::stable_sort(open, {}, &Change::rank);
    std::vector<MonotonicTime> out;
    for (const Change& each : open) {
      const std::size_t most = each.rank < kMinor ? kProbesMax : kMinorProbesMax;
      const auto is_within = [&each](MonotonicTime at) {
        return at > each.before->first && at < each.after->first;
      };
      if (out.size() == kProbesPerRound || probed_.size() + out.size() >= most ||
          (each.rank >= kMinor && (each.after->second.answer.kind == Answer::down ||
                                   (!out.empty() && open.front().rank < kMinor))) ||
          algo::any_of(out, is_within))
        continue;
      if (const auto at = instant_within(each)) out.push_back(*at);
    }
    return out;
  }

  [[nodiscard]] Moment moment_of(const Change& change) const {
    constexpr Duration kMargin = 100ms;
    Moment out{.node = change.node,
               .from = change.before->first,
               .until = change.after->first,
               .before = change.before->second.answer,
               .after = change.after->second.answer,
               .is_current = change.after->second.state == State::current,
               .is_main = change.rank < kMinor};
    LogWindow window{change.node, out.from - kMargin, out.until + kMargin, out.until};
    if (change.last_answer) {
      out.last_answer = (*change.last_answer)->second.answer;
      out.last_answer_at = (*change.last_answer)->first;
    }
    // The lines since a restart tell what the node has recovered.
    const Samples& samples = samples_.at(change.node);
    for (auto each = change.before; each->second.state == State::silent; --each) {
      if (each->second.answer.kind == Answer::down) window.from = each->first;
      if (each->second.answer.kind == Answer::down || each == samples.begin()) break;
    }
    if (out.is_main) out.lines = telling_lines(subject_.log, window, write_.key);
    return out;
  }

  // Returns the node of the failure. If that has the write, it differs from one that lacks it.
  [[nodiscard]] NodeId suspect() const {
    const auto ends_as = [this](NodeId node, State state) {
      const auto samples = samples_.find(node);
      return samples != samples_.end() && !samples->second.empty() &&
             samples->second.rbegin()->second.state == state;
    };
    for (const auto& [node, samples] : samples_) {
      if (ends_as(subject_.node, State::current) && ends_as(node, State::behind)) return node;
    }
    return subject_.node;
  }

  // Adds how long the suspect has been behind or silent, unless that has just begun.
  void add_lasting_state(std::vector<Moment>& all) const {
    const NodeId node = suspect();
    const auto samples = samples_.find(node);
    if (samples == samples_.end() || samples->second.empty()) return;
    const auto last = std::prev(samples->second.end());
    auto first = last;
    while (first != samples->second.begin() &&
           std::prev(first)->second.state == last->second.state &&
           std::prev(first)->second.answer.kind != Answer::down)
      --first;
    // After a restart, the first read may have come much later.
    const bool follows_restart =
        first != samples->second.begin() && std::prev(first)->second.answer.kind == Answer::down;
    const MonotonicTime from = (follows_restart ? std::prev(first) : first)->first;
    const bool is_explained =
        algo::any_of(all, [node](const Moment& each) { return each.is_main && each.node == node; });
    if (last->second.state == State::current || last->second.answer.kind == Answer::down ||
        last->first - from < (is_explained ? 10s : 1ns))
      return;
    all.push_back({.node = node,
                   .from = from,
                   .until = last->first,
                   .before = first->second.answer,
                   .after = last->second.answer,
                   .is_main = true,
                   .is_change = false,
                   .lines = telling_lines(
                       subject_.log, {node, from, last->first, last->first, true}, write_.key)});
  }

  const MomentSubject& subject_;
  const MomentProbes& probes_;
  const Operation& write_;
  const MonotonicTime start_ = std::min(write_.returned.value_or(write_.invoked), subject_.symptom);
  RunRecord history_;  // It has only the changes of the key.
  TreeMap<NodeId, Samples> samples_;
  TreeSet<MonotonicTime> probed_;
};

void add_hints(const RunRecord& record, const why::FollowedWrite& followed, MomentSubject& out) {
  using Seen = ValueEvent::Kind;
  std::vector<MomentSubject::Hint> before;
  for (const ValueEvent& each : record.values->events) {
    const bool is_related = each.write == followed.write->id ||
                            (followed.instead != nullptr && each.write == followed.instead->id);
    if (!is_related || each.at < followed.write->invoked ||
        (each.kind != Seen::received && each.kind != Seen::removed))
      continue;
    out.hints.push_back({NodeId(each.host.value), each.at + kResolution - 1ms});
    before.push_back({NodeId(each.host.value), each.at - 1ms});
  }
  for (const Outage& each : record.outages) {
    out.hints.push_back({each.node, each.from - 1ns});
    if (each.until > each.from) out.copies.push_back({each.node, {}, each.from, each.until - 1ns});
    if (each.until == each.from) out.copies.push_back({each.node, {}, each.from, each.from});
  }
  out.hints.insert(out.hints.end(), before.begin(), before.end());
}

}  // namespace
}  // namespace moments

MomentSubject moment_subject(const Schedule& schedule, const RunRecord& record,
                             const Explanation::Failure& failure) {
  const auto first = algo::find(record.violations, failure.name, &Violation::invariant);
  const Violation* const violation = first == record.violations.end() ? nullptr : &*first;
  const why::Case run{schedule, record};
  const FailureCause cause = why::diagnose(run, failure, violation);
  MomentSubject out{.symptom = cause.symptom.at};
  const auto followed = why::followed_write(run, failure, violation, out.symptom);
  if (!followed) return out;
  const Key& key = followed->write->key;
  out.write = followed->write->id;
  out.node = followed->node;
  if (!record.shows_keys) out.cause = cause_text(cause);
  for (const Operation& each : record.history) {
    if (each.key != key || !changes_key(each.kind)) continue;
    out.changes.push_back(each);
    out.changes.back().value.clear();
  }
  moments::add_hints(record, *followed, out);
  if (const auto copies = record.values->copies.find(key); copies != record.values->copies.end())
    out.copies.insert(out.copies.end(), copies->second.begin(), copies->second.end());
  for (const LogLine& each : record.values->log) out.log.push_back({each.at, each.node, each.text});
  return out;
}

std::optional<Explanation::Moments> find_moments(const MomentSubject& subject,
                                                 const MomentProbes& probes) {
  if (subject.write.is_none()) return std::nullopt;
  return moments::MomentSearch(subject, probes).run();
}

}  // namespace rejoin::sim::explaining
