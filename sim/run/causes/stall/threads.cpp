// Says what the threads of a node that hangs are waiting for. The few that matter are named, and
// the others are only counted.
#include <algorithm>
#include <map>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/stall/parts.hpp"

namespace rejoin::sim::why::stall {

namespace threads {
namespace {

using For = ThreadWait::For;
using Threads = std::vector<const ThreadWait*>;

// A shorter wait is a step of a loop, or just happens to be under way.
constexpr Duration kLongWait = 250ms;
constexpr std::size_t kRootsMax = 2;
constexpr std::size_t kNamedMax = 4;
constexpr std::size_t kNodesMax = 3;

const ThreadWait* thread_with(const MachinePicture& picture, int id) {
  const auto found = algo::find(picture.threads, id, &ThreadWait::id);
  return found == picture.threads.end() ? nullptr : &*found;
}

bool is_lock(const ThreadWait& wait) {
  return wait.what == For::mutex || wait.what == For::file_lock;
}

std::string awaited_text(const MachinePicture& picture, const ThreadWait& wait) {
  const ThreadWait* const holder = thread_with(picture, wait.holder);
  const std::string held = holder == nullptr ? ""
                           : holder == &wait ? " that it held itself"
                                             : " that " + holder->name + " held";
  switch (wait.what) {
    case For::mutex:
      return "for a mutex" + held;
    case For::futex:
      return "on a lock or condition variable (futex)";
    case For::file_lock:
      return "for a lock on " + wait.object + held;
    case For::connect:
      return "to connect to " + wait.object;
    case For::receive:
    case For::input:
      return "for data from " + wait.object;
    case For::send:
    case For::output:
      return "for room to write to " + wait.object;
    case For::accept:
      return "for a new connection on " + wait.object;
    case For::events:
      return "for events in " + wait.call;
    case For::disk:
      return "for the disk, in " + wait.call + " of " + wait.object;
    case For::child:
      return wait.object.empty() ? "for a child process" : "for its child, " + wait.object;
    case For::nothing:
    case For::signal_to_continue:
    case For::sleep:
    case For::other:
      break;
  }
  return "in " + wait.call;
}

std::string state_text(const MachinePicture& picture, const ThreadWait& wait) {
  const bool is_long = picture.at - wait.since >= kLongWait;
  const std::string since = "since " + to_seconds_text(wait.since);
  if (wait.what == For::signal_to_continue) return "was stopped by a signal";
  if (wait.what == For::nothing) {
    return is_long ? "had been spinning without a system call " + since
                   : "was running without blocking (last in " + wait.call + ')';
  }
  if (wait.what == For::sleep) return is_long ? "had been sleeping " + since : "was sleeping";
  const bool could_time_out = wait.what != For::accept && wait.what != For::events &&
                              wait.what != For::disk && wait.what != For::child &&
                              wait.what != For::other;
  return (is_long ? "had been waiting " + since + ' ' : "was waiting ") +
         awaited_text(picture, wait) +
         (is_long && could_time_out && !wait.has_timeout && !is_lock(wait) ? ", without a timeout"
                                                                           : "");
}

std::string thread_text(const MachinePicture& picture, const ThreadWait& wait) {
  std::string out = wait.name + ' ';
  if (wait.took_request) {
    out += "had not replied to the request" +
           (wait.requester.is_none() ? "" : " from " + to_name(wait.requester)) +
           " that it read at " + to_seconds_text(*wait.took_request) + ", and ";
  }
  return out + state_text(picture, wait);
}

std::string_view group_of(For what) {
  switch (what) {
    case For::nothing:
      return "running";
    case For::signal_to_continue:
      return "stopped";
    case For::mutex:
    case For::futex:
    case For::file_lock:
      return "waiting on locks or condition variables";
    case For::sleep:
      return "sleeping";
    case For::connect:
    case For::receive:
    case For::send:
    case For::accept:
    case For::input:
    case For::output:
    case For::events:
      return "waiting for connections or data";
    case For::disk:
      return "waiting for the disk";
    case For::child:
    case For::other:
      break;
  }
  return "in other waits";
}

std::string rest_text(const MachinePicture& picture, const Threads& named) {
  TreeMap<std::string_view, std::uint64_t> counts;
  for (const ThreadWait& each : picture.threads) {
    if (algo::count(named, &each) == 0) ++counts[group_of(each.what)];
  }
  const std::size_t all = picture.threads.size() - named.size();
  const std::string subject = count_text(all, named.empty() ? "thread" : "other thread");
  if (counts.size() <= 1) {
    return all == 0
               ? ""
               : subject + (all == 1 ? " was " : " were ") + std::string(counts.begin()->first);
  }
  std::vector<std::pair<std::string_view, std::uint64_t>> sorted(counts.begin(), counts.end());
  algo::stable_sort(sorted, std::greater(), [](const auto& each) { return each.second; });
  return "of " + subject + ", " + join_words(texts_of(sorted, [&sorted](const auto& each) {
           const char* const verb = &each != &sorted.front() ? " "
                                    : each.second == 1       ? " was "
                                                             : " were ";
           return grouped(each.second) + verb + std::string(each.first);
         }));
}

// The lower the rank, the more the thread says about the hang. One without a rank says nothing.
std::optional<int> rank_of(const MachinePicture& picture, const ThreadWait& wait,
                           const Trouble& trouble, NodeId caller) {
  const bool is_long = picture.at - wait.since >= kLongWait;
  // A loop of events may have passed the request on to another thread.
  const bool is_receptive = wait.is_as_idle || wait.what == For::events || wait.what == For::accept;
  if (wait.took_request && wait.requester == caller && *wait.took_request >= trouble.from())
    return is_receptive ? 3 : 0;
  if (wait.what == For::signal_to_continue) return 1;
  if (is_long && is_lock(wait)) return 1;
  if (is_receptive) return std::nullopt;
  if (wait.took_request && is_long && wait.what != For::receive) return 2;
  // A thread that serves an open connection waits for its next request.
  const bool is_outgoing =
      wait.what == For::connect || wait.what == For::send ||
      (wait.what == For::receive && wait.object.find(':') != std::string::npos);
  if (is_long && (is_outgoing || wait.what == For::disk || wait.what == For::output ||
                  wait.what == For::nothing))
    return 2;
  if (wait.what == For::child && is_long) return 4;
  // Without a healthy time to compare with, the first thread is the one that starts the server.
  if (trouble.healthy < picture.started) {
    return &wait == &picture.threads.front() ? std::optional(5) : std::nullopt;
  }
  if (is_long && wait.since >= trouble.from() && !wait.has_timeout) return 5;
  return std::nullopt;
}

Threads roots_of(const MachinePicture& picture, const Trouble& trouble, NodeId caller) {
  std::multimap<std::pair<int, MonotonicTime>, const ThreadWait*> ranked;
  for (const ThreadWait& each : picture.threads) {
    if (const auto rank = rank_of(picture, each, trouble, caller))
      ranked.emplace(std::pair(*rank, each.took_request.value_or(each.since)), &each);
  }
  Threads out;
  for (const auto& [rank, wait] : ranked) {
    // A thread that is stuck with the request is the explanation, unless it waits for an unknown
    // one.
    const bool is_enough = !out.empty() && ranked.begin()->first.first <= 2 &&
                           out.front()->what != For::futex && out.front()->what != For::sleep;
    const auto is_alike = [next = wait](const ThreadWait* each) {
      return each->what == next->what && each->object == next->object;
    };
    if (out.size() == kRootsMax || is_enough) break;
    if (algo::none_of(out, is_alike)) out.push_back(wait);
  }
  // If there are few threads, those that do not wait for work are worth naming in any case.
  if (!out.empty() || picture.threads.size() > kRootsMax + 1) return out;
  for (const ThreadWait& each : picture.threads) {
    if (picture.threads.size() == 1 || (each.what != For::accept && each.what != For::events))
      out.push_back(&each);
  }
  return out;
}

// Returns the threads that hold each other's locks, if this one is among them or waits for them.
Threads cycle_behind(const MachinePicture& picture, const ThreadWait* wait) {
  Threads out;
  for (; wait != nullptr && is_lock(*wait) && !wait->has_timeout;
       wait = thread_with(picture, wait->holder)) {
    if (const auto again = algo::find(out, wait); again != out.end()) return {again, out.end()};
    out.push_back(wait);
  }
  return {};
}

// Adds the holders of what they wait for.
Threads with_holders(const MachinePicture& picture, const Threads& roots) {
  Threads out;
  for (const ThreadWait* each : roots) {
    for (; each != nullptr && out.size() < kNamedMax && algo::count(out, each) == 0;
         each = thread_with(picture, each->holder))
      out.push_back(each);
  }
  return out;
}

CauseLink link_of(NodeId node, const MachinePicture& picture, const Threads& named) {
  const Threads cycle = named.empty() ? Threads{} : cycle_behind(picture, named.front());
  std::string text =
      join(named, "; ", [&picture](const ThreadWait* each) { return thread_text(picture, *each); });
  if (const std::string rest = rest_text(picture, named); !rest.empty() && cycle.empty())
    append_item(text, rest, "; ");
  if (picture.unaccepted != 0 && cycle.empty())
    text += "; " + count_text(picture.unaccepted, "connection") + " had not been accepted";
  return {.kind = cycle.empty() ? Said::threads : Said::deadlock,
          .hosts = {host_of(node)},
          .at = picture.at,
          .quote = text};
}

}  // namespace
}  // namespace threads

const MachinePicture* picture_of(const Stall& stall, NodeId node, MonotonicTime from,
                                 MonotonicTime until) {
  const auto known = stall.nodes.find(node);
  if (known == stall.nodes.end()) return nullptr;
  const std::vector<MachinePicture>& all = known->second.pictures;
  const auto next = std::ranges::upper_bound(all, until, {}, &MachinePicture::at);
  return next == all.begin() || (next - 1)->at < from ? nullptr : &*(next - 1);
}

Links thread_links(const Stall& stall, const Trouble& trouble, const MachinePicture& picture,
                   Nodes& involved) {
  Links out;
  Nodes seen;
  NodeId caller;
  NodeId node = trouble.focus;
  for (const MachinePicture* shown = &picture; shown != nullptr && !shown->threads.empty();) {
    const threads::Threads named =
        threads::with_holders(*shown, threads::roots_of(*shown, trouble, caller));
    // A peer that is idle has not got the request, or has lost it. Other links tell why.
    const auto is_stuck = [&](const ThreadWait* each) {
      return threads::rank_of(*shown, *each, trouble, caller).value_or(INT32_MAX) <= 3;
    };
    if (!out.empty() && shown->unaccepted == 0 && algo::none_of(named, is_stuck)) break;
    out.push_back(threads::link_of(node, *shown, named));
    seen.insert(node);
    const auto calls = algo::find_if(named, [](auto* each) { return !each->peer.is_none(); });
    if (calls == named.end()) break;
    caller = std::exchange(node, (*calls)->peer);
    involved.insert(node);
    if (seen.contains(node) || seen.size() == threads::kNodesMax) break;
    shown = picture_of(stall, node, std::max((*calls)->since, picture.at - 1s), picture.at);
  }
  return out;
}

}  // namespace rejoin::sim::why::stall
