#include "sim/explore/enumerate/survey.hpp"

#include <algorithm>
#include <limits>
#include <tuple>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/rerun/checked_run.hpp"

namespace rejoin::sim {

namespace surveying {
namespace {

template <class List, class Item>
bool admits(const List& list, const Item& item) {
  return list.empty() || algo::find(list, item) != list.end();
}

// Real programs name their messages by whatever bytes they send.
bool fits_a_file(const std::string& name) {
  return !name.empty() && name.front() != ' ' && name.back() != ' ' &&
         algo::all_of(name, [](char c) { return c >= ' ' && c <= '~'; });
}

// When the added steps begin to count: on the last whole millisecond before the window.
MonotonicTime anchor_of(const SpaceOrigin& origin) {
  const Duration before =
      std::max(origin.from.time_since_epoch() - origin.setup_time - 1ns, Duration{});
  return MonotonicTime(before - before % 1ms);
}

action::Inject injection_of(const AddedFault& fault, const SpaceBounds& bounds) {
  action::Inject out{
      .fault = fault.is_hold() ? "hold" : "crash-at", .params = {}, .may_miss = true};
  out.params.set("target", Selectors{select(fault.node)});
  out.params.set("message", fault.message);
  out.params.set("nth", std::int64_t{fault.nth});
  if (fault.is_hold()) {
    out.params.set("behind", std::int64_t{fault.variant} + 1);
    out.params.set("at_most", bounds.hold);
  } else {
    out.params.set("boundary",
                   std::string(kBoundaryNames.at(static_cast<std::size_t>(fault.boundary))));
    out.params.set("down", bounds.downs.at(fault.variant));
    out.params.set("of", std::string(bounds.process_only ? "process" : "machine"));
  }
  return out;
}

void add_step(Schedule& schedule, MonotonicTime at, action::Inject inject) {
  std::string label;
  std::size_t number = 0;
  do {
    label = "added-" + std::to_string(++number);
  } while (algo::any_of(schedule.timeline,
                        [&label](const Step& step) { return same_name(step.label, label); }));
  schedule.timeline.push_back(
      {.label = label, .trigger = trigger::At{at}, .action = std::move(inject), .where = {}});
}

class Surveyor final : public TraceSink {
 public:
  Surveyor(const SpaceOrigin& origin, const AddedFaults& faults)
      : origin_(origin),
        bounds_(origin.bounds),
        faults_(faults),
        anchor_(anchor_of(origin)),
        crashes_(origin.allows_crash_after(faults)),
        holds_(origin.allows_hold_after(faults)) {}

  void on_event(const TraceEvent& /*event*/) override {}
  void on_send(MonotonicTime, std::uint64_t, Address, Address, ByteView, const Tag&) override {}
  void on_drop(MonotonicTime, std::uint64_t, Address, Address, const Tag&, DropReason) override {}
  void on_fact(MonotonicTime /*at*/, std::uint64_t event, const FactSource& /*source*/,
               const Fact& fact) override {
    const bool is_of_machine = std::holds_alternative<fact::SyncRequested>(fact) ||
                               std::holds_alternative<fact::SyncCompleted>(fact);
    if (!is_of_machine) eventful_.insert(event);
  }

  void on_crossing(MonotonicTime at, std::uint64_t event, const Crossing& crossing) override {
    if (crossing.node.is_none() || at <= anchor_) return;
    const std::string name = crossing.message();
    if (!name.empty()) names_.insert(name);
    AddedFault fault{crossing.node, crossing.boundary, std::string(kAnyMessage)};
    fault.nth = ++counts_[{fault.node, fault.boundary, fault.message}];
    if (name != kAnyMessage && fits_a_file(name)) {
      fault.message = name;
      fault.nth = ++counts_[{fault.node, fault.boundary, name}];
    }
    const bool is_open = struck_ == faults_.size() && at >= origin_.from && at <= origin_.until;
    // Only for the last fault: one of two like nodes is a moment ahead, so an earlier fault on it
    // can be followed by faults that cannot follow one on the other.
    if (bounds_.symmetry == Symmetry::nodes && faults_.size() + 1 == bounds_.faults) {
      ++roles_[fault.node][{crossing.peer.value, is_open, fault.boundary, name}];
    }
    if (crossing.struck) {
      // It may be a tripwire of the file's own.
      if (struck_ < faults_.size() && is_at(faults_[struck_], fault)) ++struck_;
    } else if (is_open && is_wanted(crossing, name)) {
      points_.push_back({.fault = std::move(fault), .event = event, .outputs = crossing.outputs});
    }
  }

  [[nodiscard]] Survey finish() const {
    Survey out;
    out.messages.assign(names_.begin(), names_.end());
    const TreeMap<NodeId, std::uint32_t> stands_for = classes();
    const Point* before = nullptr;
    for (const Point& point : points_) {
      const auto its = stands_for.find(point.fault.node);
      const std::uint32_t nodes = its == stands_for.end() ? 1 : its->second;
      if (before != nullptr && give_one_run(*before, point)) {
        ++out.choices.back().points;
      } else {
        out.choices.push_back({.fault = point.fault, .nodes = nodes});
      }
      before = &point;
    }
    return out;
  }

 private:
  struct Point {
    AddedFault fault;
    std::uint64_t event = 0;
    std::uint64_t outputs = 0;
  };
  // How often a node passed each boundary: by peer, whether a fault could be added there, kind of
  // boundary and name of the message.
  using Role = TreeMap<std::tuple<std::uint32_t, bool, Boundary, std::string>, std::uint32_t>;

  [[nodiscard]] static bool is_at(const AddedFault& a, const AddedFault& b) {
    return a.node == b.node && a.boundary == b.boundary && a.nth == b.nth && a.message == b.message;
  }

  [[nodiscard]] bool is_wanted(const Crossing& crossing, const std::string& name) const {
    const bool is_allowed = crossing.boundary == Boundary::arrival
                                ? holds_
                                : crashes_ && admits(bounds_.boundaries, crossing.boundary);
    return is_allowed && admits(bounds_.nodes, crossing.node) &&
           (is_of_disk(crossing.boundary) || admits(bounds_.messages, name) ||
            admits(bounds_.messages, to_name(crossing.purpose)));
  }

  // Only within one event: a later crash is a later restart, and loses other messages.
  [[nodiscard]] bool give_one_run(const Point& first, const Point& second) const {
    if (bounds_.symmetry == Symmetry::none || first.fault.is_hold() || second.fault.is_hold() ||
        first.fault.node != second.fault.node || first.event != second.event ||
        first.outputs != second.outputs) {
      return false;
    }
    const bool skips_handler = first.fault.boundary == Boundary::before_receive ||
                               first.fault.boundary == Boundary::after_sync;
    // Judges and steps see the facts of a handler, and the page cache keeps what it wrote.
    return !skips_handler || (!eventful_.contains(first.event) && !bounds_.process_only);
  }

  // Whether exchanging their names turns the role of one into that of the other.
  [[nodiscard]] bool play_one_role(NodeId a, NodeId b) const {
    const Role& one = roles_.at(a);
    const Role& other = roles_.at(b);
    const auto is_mirrored = [&](const Role::value_type& each) {
      Role::key_type key = each.first;
      std::uint32_t& peer = std::get<0>(key);
      if (peer == a.value || peer == b.value) peer = a.value + b.value - peer;
      const auto found = other.find(key);
      return found != other.end() && found->second == each.second;
    };
    return one.size() == other.size() && algo::all_of(one, is_mirrored);
  }

  // For how many nodes each stands; 0: a lower one stands for it. Absent: for itself.
  [[nodiscard]] TreeMap<NodeId, std::uint32_t> classes() const {
    TreeMap<NodeId, std::uint32_t> out;
    for (const auto& item : roles_) {
      const NodeId node = item.first;
      const bool was_struck = algo::count(faults_, node, &AddedFault::node) != 0;
      if (was_struck || std::ranges::binary_search(origin_.distinct, node)) continue;
      const auto like = algo::find_if(out, [&](const auto& lower) {
        return lower.second != 0 && play_one_role(lower.first, node);
      });
      if (like != out.end()) ++like->second;
      out.emplace(node, like == out.end() ? 1U : 0U);
    }
    return out;
  }

  const SpaceOrigin& origin_;
  const SpaceBounds& bounds_;
  const AddedFaults& faults_;
  const MonotonicTime anchor_;
  const bool crashes_;
  const bool holds_;
  std::size_t struck_ = 0;  // of faults_
  TreeMap<std::tuple<NodeId, Boundary, std::string>, std::uint32_t> counts_;
  TreeMap<NodeId, Role> roles_;
  TreeSet<std::string> names_;
  TreeSet<std::uint64_t> eventful_;  // events in which a process published a fact
  std::vector<Point> points_;
};

std::size_t holds_in(const AddedFaults& faults) {
  return static_cast<std::size_t>(algo::count_if(faults, &AddedFault::is_hold));
}

}  // namespace
}  // namespace surveying

Schedule SpaceOrigin::with(const AddedFaults& faults) const {
  Schedule out = schedule;
  for (const AddedFault& fault : faults) {
    surveying::add_step(out, surveying::anchor_of(*this), surveying::injection_of(fault, bounds));
  }
  return out;
}

bool SpaceOrigin::allows_crash_after(const AddedFaults& faults) const {
  return faults.size() < bounds.faults &&
         faults.size() - surveying::holds_in(faults) < bounds.crashes;
}

bool SpaceOrigin::allows_hold_after(const AddedFaults& faults) const {
  return faults.size() < bounds.faults && surveying::holds_in(faults) < bounds.reorders;
}

Survey survey(const SpaceOrigin& origin, const AddedFaults& faults, RunOptions options) {
  // A tripwire that never strikes, in the place of the step that would be added: nodes report
  // their boundaries for exactly as long as that step could strike.
  AddedFaults probed = faults;
  probed.push_back({NodeId(1), Boundary::after_sync, std::string(kAnyMessage),
                    std::numeric_limits<std::uint32_t>::max()});
  Schedule schedule = origin.with(probed);
  std::get<action::Inject>(schedule.timeline.back().action)
      .params.set("target", Selectors{{.kind = Selector::Kind::nodes}});
  surveying::Surveyor surveyor(origin, faults);
  options.trace = &surveyor;
  options.verdict_only = true;
  const RunRecord record = checked_run(schedule, options);
  Survey out = surveyor.finish();
  out.digest = to_hex(record.digest);
  return out;
}

}  // namespace rejoin::sim
