#include "sim/run/causes/values/write_path.hpp"

#include <algorithm>
#include <vector>

#include "model/algo.hpp"
#include "model/printable.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/analyses.hpp"
#include "sim/run/causes/values/hops.hpp"
#include "sim/run/causes/values/visibility.hpp"

namespace rejoin::sim::why {

namespace write_path {
namespace {

using Seen = ValueEvent::Kind;
using Events = std::vector<const ValueEvent*>;

// The events of one value on one node, since the last time that it arrived there anew.
struct Stay {
  const ValueEvent* received = nullptr;
  const ValueEvent* written = nullptr;
  const ValueEvent* synced = nullptr;
  const ValueEvent* gone = nullptr;   // from the node's files
  const ValueEvent* found = nullptr;  // at the last start
  const Outage* lost_in = nullptr;    // No file showed it at the start that followed.
  const Outage* kept_in = nullptr;

  [[nodiscard]] bool has_ended() const { return gone != nullptr || lost_in != nullptr; }
};

class PathTeller {
 public:
  PathTeller(const Case& run, const FollowedWrite& followed, MonotonicTime symptom)
      : run_(run),
        record_(run.record),
        trace_(*run.record.values),
        followed_(followed),
        write_(*followed.write),
        symptom_(symptom) {}

  [[nodiscard]] Links tell() const {
    const bool is_delete = write_.kind == OperationKind::remove;
    // A node that refuses reads may well have the write.
    if (!followed_.was_answered &&
        (is_delete || followed_.node.is_none() || may_have_reached(followed_.node, {})))
      return {};
    Links out = is_delete ? Links{} : of_value();
    append(out, of_older_value());
    append(out, caveats());
    return out.empty() ? out : tree(opening(write_), out);
  }

 private:
  // ---- The events ----

  // Returns the certain events of a value until the symptom, in the order of their times.
  [[nodiscard]] Events events_of(RequestId write) const {
    Events out;
    for (const ValueEvent& each : trace_.events) {
      if (each.write == write && each.is_certain && each.at <= symptom_) out.push_back(&each);
    }
    algo::stable_sort(out, {}, &ValueEvent::at);
    return out;
  }

  [[nodiscard]] bool may_have_reached(NodeId node, MonotonicTime since) const {
    return algo::any_of(trace_.events, [&](const ValueEvent& each) {
      return each.write == write_.id && each.host == host_of(node) && each.at >= since &&
             each.at <= symptom_ && (each.kind == Seen::received || each.kind == Seen::found);
    });
  }

  // Returns the outages of the node that had ended by the symptom.
  [[nodiscard]] std::vector<const Outage*> restarts_of(NodeId node) const {
    std::vector<const Outage*> out;
    for (const Outage& each : record_.outages) {
      // A process that is stopped in the instant of its start has not looked at its files.
      const auto is_next = [&](const Outage& other) {
        return &other > &each && other.node == node && other.from == each.until;
      };
      if (each.node == node && each.until <= symptom_ && algo::none_of(record_.outages, is_next))
        out.push_back(&each);
    }
    return out;
  }

  static void extend(Stay& stay, const ValueEvent& event) {
    if (event.kind == Seen::received && (stay.received == nullptr || stay.has_ended()))
      stay = {.received = &event};
    if (event.kind == Seen::written && stay.gone != nullptr) stay = {.received = stay.received};
    if (event.kind == Seen::written && stay.written == nullptr) stay.written = &event;
    if (event.kind == Seen::synced && stay.synced == nullptr) stay.synced = &event;
    if (event.kind == Seen::dropped || event.kind == Seen::removed) stay.gone = &event;
    if (event.kind == Seen::found) stay.found = &event;
  }

  [[nodiscard]] Stay stay_on(NodeId node, RequestId write) const {
    const Events events = events_of(write);
    auto next = events.begin();
    Stay out;
    const auto extend_until = [&](MonotonicTime time) {
      for (; next != events.end() && (*next)->at <= time; ++next) {
        if ((*next)->host == host_of(node)) extend(out, **next);
      }
    };
    for (const Outage* const outage : restarts_of(node)) {
      extend_until(outage->until);
      if (out.received == nullptr || out.received->at > outage->from || out.lost_in != nullptr)
        continue;
      const bool may_be_kept = algo::any_of(trace_.events, [&](const ValueEvent& each) {
        return each.kind == Seen::found && each.write == write && each.host == host_of(node) &&
               each.at == outage->until;
      });
      if (out.found != nullptr && out.found->at == outage->until) {
        out = {out.received, out.written, out.synced, nullptr, out.found, nullptr, outage};
      } else if (!may_be_kept) {
        out.lost_in = outage;
      }
    }
    extend_until(symptom_);
    return out;
  }

  // ---- Links ----

  [[nodiscard]] CauseLink link(LinkKind kind, NodeId node,
                               std::optional<MonotonicTime> at = {}) const {
    return {.kind = kind, .hosts = {host_of(node)}, .at = at, .request = cited(write_)};
  }

  [[nodiscard]] CauseLink file_link(Kind kind, const ValueEvent& event) const {
    CauseLink out = link(kind, node_of(event.host), event.at);
    out.quote = printable(event.place);
    return out;
  }

  [[nodiscard]] CauseLink message_link(Kind kind, const ValueEvent& received) const {
    CauseLink out = link(kind, node_of(received.host), received.at);
    out.peers = {received.peer};
    (received.is_reply ? out.name : out.quote) = printable(received.place);
    return out;
  }

  [[nodiscard]] CauseLink blamed(CauseLink link, const std::string& step) const {
    run_.blame(link, step);
    return link;
  }

  // ---- The nodes that had the value ----

  [[nodiscard]] Links power_loss(const Stay& stay) const {
    const ValueEvent& dropped = *stay.gone;
    const std::string step = stay.lost_in == nullptr ? "" : stay.lost_in->step;
    if (stay.synced != nullptr) {
      Links out = tree(file_link(Kind::synced_in_file, *stay.synced));
      append(out, tree(blamed(file_link(Kind::gone_after_power_loss, dropped), step)));
      return out;
    }
    CauseLink out = file_link(Kind::unsynced_at_power_loss, dropped);
    if (write_.result == ResultKind::ok && write_.returned <= dropped.at)
      out.duration = dropped.at - write_.returned.value_or(dropped.at);
    return tree(blamed(out, step));
  }

  // Returns the clauses that follow "node-1 received it".
  [[nodiscard]] Links storage_of(NodeId node, const Stay& stay) const {
    if (stay.gone != nullptr && stay.gone->kind == Seen::dropped) return power_loss(stay);
    Links out;
    if (stay.synced != nullptr) {
      out = tree(file_link(Kind::synced_in_file, *stay.synced));
    } else if (stay.written != nullptr) {
      out = tree(file_link(Kind::written_to_file, *stay.written));
    }
    if (stay.gone != nullptr) {
      append(out, tree(file_link(Kind::file_replaced, *stay.gone)));
    } else if (const Outage* const outage = stay.lost_in;
               outage != nullptr && outage->has_new_disk) {
      append(out, tree(blamed(link(Kind::disk_replaced, node, outage->until), outage->ended_by)));
    } else if (outage != nullptr) {
      const bool can_tell = stay.written != nullptr || visibility_.is_on_disk || !trace_.has_files;
      append(out, tree(blamed(link(can_tell ? Kind::in_no_file : Kind::then_went_down, node,
                                   can_tell ? outage->until : outage->from),
                              outage->step)));
    } else if (stay.kept_in != nullptr) {
      append(out, tree(file_link(Kind::found_at_start, *stay.found)));
    }
    return out;
  }

  // Returns the first direct read that no longer showed the write, after one that had.
  [[nodiscard]] Links change_of_answer(NodeId node) const {
    const auto copies = trace_.copies.find(write_.key);
    if (copies == trace_.copies.end()) return {};
    const ObservedCopy* had = nullptr;
    Links out;
    for (const ObservedCopy& each : copies->second) {
      if (each.node != node || each.from > symptom_ || each.until < write_.invoked ||
          each.answer.kind == CopyAnswer::Kind::no_answer)
        continue;
      if (is_current(each.answer, each.from, write_, record_)) {
        const bool is_it = write_.kind == OperationKind::remove
                               ? each.answer.kind == CopyAnswer::Kind::not_found
                               : each.answer.write == write_.id;
        had = is_it ? &each : nullptr;
        out.clear();
      } else if (had != nullptr && out.empty()) {
        const bool disowns = each.answer.kind == CopyAnswer::Kind::not_owner;
        out = tree(link(disowns ? Kind::later_disowned : Kind::later_not_shown, node, had->until));
        out.front().until = each.from;
      }
    }
    return out;
  }

  [[nodiscard]] Links holder(NodeId node, const Stay& stay) const {
    Links out = tree(message_link(Kind::value_arrived, *stay.received), storage_of(node, stay));
    if (!stay.has_ended()) append_below(out, change_of_answer(node));
    if (stay.gone != nullptr && stay.gone->kind == Seen::removed)
      append_below(out, later_transfer(node));
    return out;
  }

  // ---- The nodes that lacked it ----

  // Returns when the node was next able to catch up: after its last restart, or else after the
  // fault that was in force during the write.
  [[nodiscard]] std::pair<MonotonicTime, bool> return_of(NodeId node) const {
    const std::vector<const Outage*> restarts = restarts_of(node);
    if (!restarts.empty() && restarts.back()->until > write_.invoked)
      return {restarts.back()->until, true};
    const MonotonicTime written = write_.returned.value_or(write_.invoked);
    MonotonicTime out = written;
    for (const FaultRecord& each : record_.faults) {
      if (each.at <= written && each.until <= symptom_) out = std::max(out, each.until);
    }
    return {out, false};
  }

  // A node that coordinates a read gets values too, but not by a repair.
  [[nodiscard]] bool may_serve_read(const ValueEvent& received) const {
    const Key& key = writes_.at(received.write)->key;
    return algo::any_of(record_.history, [&](const Operation& each) {
      return each.kind == OperationKind::read && !each.direct && each.key == key &&
             each.invoked <= received.at &&
             received.sent_at <=
                 each.returned.value_or(each.invoked + run_.schedule.client.timeout) + 100ms;
    });
  }

  // Returns the first arrival of each other value that is older than `since`, and was sent later.
  [[nodiscard]] Events catch_up_of(NodeId node, MonotonicTime since) const {
    TreeSet<RequestId> values;
    Events out;
    for (const ValueEvent& each : trace_.events) {
      if (each.kind != Seen::received || each.host != host_of(node) || !each.is_certain ||
          is_client(each.peer) || each.sent_at < since || each.at > symptom_ ||
          each.write == write_.id || values.contains(each.write) || !writes_.contains(each.write))
        continue;
      const Operation& other = *writes_.at(each.write);
      if (other.returned.value_or(other.invoked + run_.schedule.client.timeout) >= since ||
          may_serve_read(each))
        continue;
      values.insert(each.write);
      out.push_back(&each);
    }
    return out;
  }

  [[nodiscard]] CauseLink count_of_others(NodeId node, const Events& others) const {
    const auto [since, is_restart] = return_of(node);
    CauseLink out = link(others.empty() ? Kind::no_other_values
                         : is_restart   ? Kind::others_after_restart
                                        : Kind::others_after_fault,
                         node, since);
    out.count = others.size();
    if (since > write_.returned.value_or(write_.invoked))
      out.name = is_restart ? "it restarted" : "the faults during the write had ended";
    return out;
  }

  // Explains the last message to a node that the value did not reach from `since` on.
  [[nodiscard]] Links lost_message(NodeId node, MonotonicTime since) const {
    const std::optional<ValueHop> hop = deciding_hop(hops_, node, since);
    if (!hop) return {};
    // The trace may miss an arrival, so this cannot say that the message was still in flight.
    Links out =
        hop_links(*hop, loss_of(*hop).value_or(Kind::not_seen_to_arrive), link(Kind::sent, node));
    if (hop->lost == nullptr) return out;
    CauseLink& fate = out.back();
    std::string step = hop->lost->step;
    if (fate.is(DropReason::host_down)) {
      fate.kind = Kind::receiver_down;
      for (const Outage& each : record_.outages) {
        if (each.node == node && each.from <= hop->lost->at) step = each.step;
      }
    }
    run_.blame(fate, step);
    return out;
  }

  [[nodiscard]] Links outage_during_write(NodeId node) const {
    for (const Outage& each : record_.outages) {
      if (each.node != node || each.from > write_.returned.value_or(write_.invoked) ||
          each.until < write_.invoked)
        continue;
      CauseLink out = link(Kind::down_without_write, node, each.from);
      if (each.until <= symptom_) out.until = each.until;
      return tree(blamed(out, each.step));
    }
    return {};
  }

  // Explains that the value did not reach the node from `since` on.
  [[nodiscard]] Links absence(NodeId node, MonotonicTime since) const {
    const auto is_to_node = [&](const ValueEvent& each) {
      return each.kind == Seen::sent && each.write == write_.id && each.peer == host_of(node) &&
             each.at >= since && each.at <= symptom_ && !is_client(each.host);
    };
    const auto sent = std::find_if(trace_.events.rbegin(), trace_.events.rend(), is_to_node);
    const bool was_sent = sent != trace_.events.rend();
    if (may_have_reached(node, since) || (was_sent && !sent->is_certain)) return {};
    Links out = since == MonotonicTime{} ? outage_during_write(node) : Links{};
    append(out, lost_message(node, since));
    const MonotonicTime returned = return_of(node).first;
    if (!visibility_.is_on_network || (was_sent && sent->at >= returned)) return out;

    const Events others = catch_up_of(node, returned);
    // A system may compress only its long values, as Redis does with those over 20 bytes.
    const auto is_as_long = [this](const ValueEvent* each) {
      return std::max<std::size_t>(20, writes_.at(each->write)->value.size()) >=
             write_.value.size();
    };
    const bool is_conclusive =
        !visibility_.has_unseen_transfers && algo::any_of(others, is_as_long);
    const bool is_again = was_sent || since != MonotonicTime{};
    const Kind kind = is_conclusive ? (is_again ? Kind::never_sent_again : Kind::never_sent)
                                    : (is_again ? Kind::not_seen_sent_again : Kind::not_seen_sent);
    const bool has_returned = returned > write_.returned.value_or(write_.invoked);
    append(out,
           tree(link(kind, node),
                has_returned || !others.empty() ? tree(count_of_others(node, others)) : Links{}));
    if (algo::any_of(trace_.events, [&](const ValueEvent& each) {
          return each.kind == Seen::received && each.write == write_.id && each.is_certain &&
                 each.host == host_of(node) && each.at > symptom_;
        }))
      append_below(out, tree(link(Kind::arrived_later, node)));
    return out;
  }

  // ---- The whole path ----

  // A node that no fault has touched may have replaced its data by that of another.
  [[nodiscard]] Links later_transfer(NodeId node) const {
    const Events others = catch_up_of(node, return_of(node).first);
    if (others.size() < 2) return {};
    CauseLink out = message_link(Kind::other_values_arrived, *others.front());
    out.count =
        static_cast<std::uint64_t>(algo::count(others, others.front()->peer, &ValueEvent::peer));
    return tree(out);
  }

  [[nodiscard]] TreeSet<NodeId> receivers() const {
    TreeSet<NodeId> out;
    for (const ValueEvent* const each : events_) {
      if (each->kind == Seen::received && each->host.value <= record_.nodes)
        out.insert(node_of(each->host));
    }
    return out;
  }

  [[nodiscard]] bool may_have_left_first_node() const {
    return algo::any_of(trace_.events, [this](const ValueEvent& each) {
      return each.kind == Seen::sent && each.write == write_.id && !is_client(each.host) &&
             each.at <= symptom_;
    });
  }

  [[nodiscard]] Links of_value() const {
    constexpr std::size_t kNodesMax = 4;
    constexpr std::size_t kLongBytes = 4096;
    const NodeId target = followed_.node;
    const TreeSet<NodeId> nodes = receivers();
    const Stay stay = target.is_none() ? Stay{} : stay_on(target, write_.id);
    Links out = stay.received == nullptr ? Links{} : holder(target, stay);
    CauseLink intact = link(Kind::value_reached, {});
    intact.hosts.clear();
    std::size_t told = 0;
    for (const NodeId node : nodes) {
      const Stay other = stay_on(node, write_.id);
      // Where the write is lost, or was on one node alone, every copy matters.
      const bool matters = target.is_none() || nodes.size() == 1 || other.has_ended() ||
                           !change_of_answer(node).empty();
      if (node == target) continue;
      if (matters && told++ < kNodesMax) {
        append(out, holder(node, other));
      } else {
        intact.hosts.push_back(host_of(node));
      }
    }
    if (!intact.hosts.empty()) out.insert(out.begin(), intact);

    if (nodes.size() == 1 && record_.nodes > 1 && visibility_.is_on_network &&
        !may_have_left_first_node()) {
      append(out, tree(link(Kind::not_seen_to_leave, *nodes.begin())));
      if (!stay_on(*nodes.begin(), write_.id).has_ended())
        append(out, later_transfer(*nodes.begin()));
    } else if (target.is_none()) {
      append(out, undelivered_messages(nodes));
    } else if (stay.received == nullptr) {
      append(out, absence(target, {}));
    } else if (stay.has_ended()) {
      append(out, absence(target, stay.gone != nullptr ? stay.gone->at : stay.lost_in->until));
    }
    if (write_.value.size() >= kLongBytes && !out.empty())
      out.push_back({.kind = Kind::long_value, .count = write_.value.size()});
    return out;
  }

  // Returns the last message to each node that the value never reached.
  [[nodiscard]] Links undelivered_messages(const TreeSet<NodeId>& reached) const {
    TreeSet<NodeId> addressed;
    for (const ValueHop& each : hops_) addressed.insert(node_of(each.sent->peer));
    Links out;
    for (const NodeId node : addressed) {
      if (!reached.contains(node) && !may_have_reached(node, {}))
        append(out, lost_message(node, {}));
    }
    return out;
  }

  // Tells how a node kept the value that the write should have replaced.
  [[nodiscard]] Links keeper_of_older(NodeId node) const {
    const Stay stay = stay_on(node, followed_.instead->id);
    Links out = outage_during_write(node);
    if (stay.kept_in != nullptr && stay.kept_in->until > write_.invoked) {
      CauseLink kept = file_link(Kind::older_found_at_start, *stay.found);
      kept.request = cited(*followed_.instead);
      append(out, tree(kept));
    }
    return out;
  }

  [[nodiscard]] bool is_stored(const ValueEvent& received) const {
    return algo::any_of(trace_.events, [&received](const ValueEvent& next) {
      return next.kind == Seen::written && next.write == received.write && next.is_certain &&
             next.host == received.host && next.at >= received.at && next.at < received.at + 1s;
    });
  }

  // Returns the first time between the write and `until` that the older value reached the node, or
  // any node if that is none.
  [[nodiscard]] const ValueEvent* return_of_older(NodeId node, MonotonicTime until) const {
    const Events older = events_of(followed_.instead->id);
    const MonotonicTime written = write_.returned.value_or(write_.invoked);
    const ValueEvent* out = nullptr;
    for (const ValueEvent* const each : older) {
      if (each->kind != Seen::received || each->at <= written || is_client(each->peer) ||
          each->at > until || (!node.is_none() && each->host != host_of(node)))
        continue;
      if (is_stored(*each)) return each;
      if (out == nullptr && !may_serve_read(*each)) out = each;
    }
    return out;
  }

  // Follows the older value back from that arrival to a node that had kept it.
  [[nodiscard]] Links way_of_older(const ValueEvent& arrival, std::size_t hops_left) const {
    const NodeId sender = node_of(arrival.peer);
    const ValueEvent* earlier = return_of_older(sender, arrival.sent_at);
    const Stay stay = stay_on(sender, followed_.instead->id);
    // A node that has the value anyway gains nothing from another copy.
    if (earlier != nullptr && !is_stored(*earlier) && !stay.has_ended() &&
        stay.received != nullptr && stay.received->at < earlier->at)
      earlier = nullptr;
    Links out;
    if (earlier != nullptr && hops_left != 0) {
      out = way_of_older(*earlier, hops_left - 1);
    } else if (earlier == nullptr && sender != followed_.node) {
      out = keeper_of_older(sender);
      if (out.empty() && stay.received != nullptr && stay.received->at < arrival.sent_at)
        out = arrival_of_older(*stay.received);
    }
    append(out, arrival_of_older(arrival));
    return out;
  }

  [[nodiscard]] Links arrival_of_older(const ValueEvent& arrival) const {
    CauseLink back = message_link(Kind::older_value_arrived, arrival);
    back.request = cited(*followed_.instead);
    return tree(back);
  }

  [[nodiscard]] Links of_older_value() const {
    constexpr std::size_t kHopsMax = 2;
    const NodeId target = followed_.node;
    const bool misses_delete = write_.kind == OperationKind::remove && !target.is_none();
    if (followed_.instead == nullptr) return {};
    Links out = misses_delete ? change_of_answer(target) : Links{};
    if (misses_delete && out.empty()) out = keeper_of_older(target);
    if (const ValueEvent* const arrival = return_of_older(target, symptom_)) {
      append(out, way_of_older(*arrival, kHopsMax));
    } else if (misses_delete) {
      CauseLink others = count_of_others(target, catch_up_of(target, return_of(target).first));
      others.kind = others.count == 0 ? Kind::no_catch_up : Kind::catch_up;
      append(out, tree(link(Kind::delete_not_visible, target),
                       visibility_.is_on_network ? tree(others) : Links{}));
    }
    return out;
  }

  [[nodiscard]] Links caveats() const {
    const bool hides_files = trace_.has_files && visibility_.is_never_on_disk;
    const bool hides_messages = record_.nodes > 1 && !visibility_.is_on_network;
    if (!trace_.is_complete) return tree({.kind = Kind::trace_incomplete});
    if (hides_messages && hides_files) return tree({.kind = Kind::values_hidden});
    if (hides_messages) return tree({.kind = Kind::messages_hidden});
    Links out = hides_files ? tree({.kind = Kind::files_hidden}) : Links{};
    // With hidden files, a node that restarts seems to get its values from nowhere.
    if (visibility_.has_unseen_transfers && (!hides_files || record_.outages.empty()))
      append(out, tree({.kind = Kind::some_transfers_hidden}));
    return out;
  }

  static TreeMap<RequestId, const Operation*> writes_in(const RunRecord& record) {
    TreeMap<RequestId, const Operation*> out;
    for (const Operation& each : record.history) {
      if (each.kind == OperationKind::write) out[each.id] = &each;
    }
    return out;
  }

  const Case& run_;
  const RunRecord& record_;
  const ValueTrace& trace_;
  const FollowedWrite& followed_;
  const Operation& write_;
  const MonotonicTime symptom_;
  const Visibility visibility_ = visibility_of(record_);
  const TreeMap<RequestId, const Operation*> writes_ = writes_in(record_);
  const Events events_ = events_of(write_.id);
  const std::vector<ValueHop> hops_ = hops_of(trace_.events, write_.id, {.at = symptom_});
};

}  // namespace
}  // namespace write_path

Links path_of(const Case& run, const FollowedWrite& followed, MonotonicTime symptom) {
  return write_path::PathTeller(run, followed, symptom).tell();
}

}  // namespace rejoin::sim::why
