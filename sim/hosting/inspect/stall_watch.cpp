#include "sim/hosting/inspect/stall_watch.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "model/text/log_lines.hpp"

namespace rejoin::sim {

namespace stall_watch {
namespace {

using How = Stall::Failed::How;
using Gap = std::optional<std::pair<MonotonicTime, MonotonicTime>>;

constexpr std::size_t kLinesMax = 200'000;
constexpr std::size_t kFailedMax = 40'000;  // of one node, as are the next three
constexpr std::size_t kOpenMax = 10'000;
constexpr std::size_t kPicturesMax = 256;
constexpr std::size_t kErrorsMax = 64;
constexpr std::size_t kLineBytesMax = 1'000;
constexpr Duration kIdlePictureEvery = 2s;
constexpr Duration kOverdue = 1s;

// Drops the second quarter of a full list. The beginning shows a healthy cluster and the first
// trouble, and the end shows the state in which the run was checked.
template <class T>
void make_room(std::vector<T>& all, std::size_t size_max, MonotonicTime T::*time, Gap& gap) {
  if (all.size() < size_max) return;
  const auto first = all.begin() + static_cast<std::ptrdiff_t>(size_max / 4);
  const auto last = all.begin() + static_cast<std::ptrdiff_t>(size_max / 2);
  gap = {std::min((*(first - 1)).*time, gap ? gap->first : kForever),
         std::max((*last).*time, gap ? gap->second : MonotonicTime{})};
  all.erase(first, last);
}

Stall::Use use_of(const SystemRequest& request) {
  if (request.direct || request.asks_for_owners) return Stall::Use::direct_read;
  return request.kind == OperationKind::read ? Stall::Use::read : Stall::Use::write;
}

}  // namespace
}  // namespace stall_watch

Stall::Failure stall_failure(const fact::ProgramFailed& failed) {
  Stall::Failure out{.code = failed.code};
  const auto detail = [&failed](const char* name) {
    return failed.details.contains(name) ? failed.details.at(name) : "";
  };
  out.ending = failed.code == "exited"   ? "exit status " + detail("status")
               : failed.code == "killed" ? "signal " + detail("signal") + ", " + detail("cause")
               : failed.code == "child-crashed" ? "signal " + detail("signal")
                                                : detail("ending");
  const ProgramCrash& crash = failed.crash;
  if (crash.is_error_doubtful) return out;
  out.error = quotable(crash.error);
  if (!crash.frames.empty() && !crash.frames.front().starts_with("??") &&
      !crash.frames.front().starts_with("0x"))
    out.frame = crash.frames.front();
  return out;
}

// ---- Requests ------------------------------------------------------------------------------

void StallWatch::on_request(NodeId node, const SystemRequest& request) {
  Watched& watched = watched_[node];
  const auto is_overdue = [this](const auto& each) {
    return now() - each.second.arrived >= stall_watch::kOverdue;
  };
  // Nobody announces that it has given up on a read by the run itself.
  if (now() >= watched.next_picture && algo::any_of(watched.open, is_overdue))
    take_pictures(/*is_needed=*/false);
  if (watched.open.empty() && watched.is_healthy) note_idle_waits(watched);
  close(node, request.id);
  if (watched.open.size() == stall_watch::kOpenMax) close(node, watched.open.begin()->first);
  watched.open[request.id] = {
      .id = request.id,
      .use = stall_watch::use_of(request),
      .key = request.kind == OperationKind::transaction ? Key() : request.key,
      .arrived = now(),
      .how = stall_watch::How::unanswered};
}

void StallWatch::on_trouble(NodeId node, RequestId request, Stall::Failed::How how,
                            std::string says) {
  Watched& watched = watched_[node];
  // The answer to a request follows its reason.
  const bool is_known = std::exchange(watched.last_troubled, request) == request;
  const auto found = watched.open.find(request);
  if (found == watched.open.end()) {
    if (!is_known && how != stall_watch::How::no_server)
      stall_.nodes[node].other_answers.add(now());
    return;
  }
  found->second.how = how;
  found->second.says = quotable(says);
  close(node, request);
  take_picture(node, /*is_needed=*/false);
}

void StallWatch::on_answer(NodeId node, RequestId request, const SystemAnswer& answer) {
  if (answer.result == ResultKind::unavailable && !answer.is_not_owner)
    return on_trouble(node, request, stall_watch::How::refused, answer.why);
  Watched& watched = watched_[node];
  const auto open = watched.open.extract(request);
  // A redirect is neither a success nor a failure, and nobody waits for a late answer.
  if (!open || answer.result == ResultKind::none)
    return stall_.nodes[node].other_answers.add(now());
  watched.is_healthy = true;
  stall_.nodes[node].served.at(static_cast<std::size_t>(open.mapped().use)).add(now());
}

void StallWatch::close(NodeId node, RequestId request) {
  Watched& watched = watched_[node];
  auto open = watched.open.extract(request);
  if (!open) return;
  watched.is_healthy = false;
  open.mapped().ended = now();
  std::vector<Stall::Failed>& failed = stall_.nodes[node].failed;
  stall_watch::make_room(failed, stall_watch::kFailedMax, &Stall::Failed::arrived,
                         stall_.request_gap);
  failed.push_back(std::move(open.mapped()));
}

// ---- Machines ------------------------------------------------------------------------------

void StallWatch::set_camera(NodeId node, Camera camera) {
  watched_[node].camera = std::move(camera);
}

void StallWatch::note_idle_waits(Watched& watched) const {
  if (!watched.camera || now() < watched.next_idle_picture) return;
  watched.next_idle_picture = now() + stall_watch::kIdlePictureEvery;
  for (const ThreadWait& each : watched.camera().threads) {
    if (!each.took_request) watched.idle_waits.emplace(each.what, each.object, each.address);
  }
}

void StallWatch::take_picture(NodeId node, bool is_needed) {
  Watched& watched = watched_[node];
  if (!watched.camera || (!is_needed && now() < watched.next_picture)) return;
  std::vector<MachinePicture>& all = stall_.nodes[node].pictures;
  if (all.size() >= stall_watch::kPicturesMax) {
    std::size_t place = 0;
    algo::erase_if(all, [&place](const MachinePicture& /*each*/) { return place++ % 2 == 1; });
    watched.picture_spacing *= 2;
  }
  watched.next_picture = now() + watched.picture_spacing;
  all.push_back(watched.camera());
  all.back().at = now();
  for (ThreadWait& each : all.back().threads)
    each.is_as_idle = watched.idle_waits.contains({each.what, each.object, each.address});
}

// A node may wait for another one.
void StallWatch::take_pictures(bool is_needed) {
  for (const auto& [node, watched] : watched_) take_picture(node, is_needed);
}

void StallWatch::on_call_error(NodeId node, Stall::CallError error) {
  std::vector<Stall::CallError>& all = stall_.nodes[node].errors;
  // A full list must not hide that a limit was reached.
  const bool is_full = all.size() >= stall_watch::kErrorsMax;
  if (is_full) error.object.clear();
  auto known = algo::find_if(all, [&error](const Stall::CallError& each) {
    return std::tie(each.call, each.error, each.object, each.limit) ==
           std::tie(error.call, error.error, error.object, error.limit);
  });
  if (known == all.end()) {
    if (is_full && error.kind == Stall::CallError::Kind::other) return;
    known = all.insert(known, std::move(error));
  }
  known->times.add(now());
}

void StallWatch::on_ending(NodeId node, Stall::Failure failure) {
  failure.node = node;
  failure.at = now();
  // The report of a failure follows, and must not replace this one.
  const auto is_same = [&failure](const Stall::Failure& each) {
    return each.node == failure.node && each.at == failure.at;
  };
  if (algo::any_of(stall_.failures, is_same)) return;
  if (failure.ending.empty()) take_pictures(/*is_needed=*/true);
  stall_.failures.push_back(std::move(failure));
}

// ---- Facts ---------------------------------------------------------------------------------

FactSet StallWatch::interests() const {
  return fact_set<fact::Logged, fact::Warned, fact::OperationAbandoned, fact::ProcessStarted>();
}

void StallWatch::after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) {
  const NodeId node = source.client.is_none() ? source.node : client_machine(source.client);
  if (const auto* const line = std::get_if<fact::Logged>(&fact)) {
    if (line->is<logged::Output>() && !node.is_none())
      add_line({at, node, line->text.substr(0, stall_watch::kLineBytesMax)});
  } else if (const auto* const warning = std::get_if<fact::Warned>(&fact)) {
    const auto named = warning->details.find("node");
    const NodeId about = named == warning->details.end() ? node : node_from_name(named->second);
    if (about.is_none()) return;
    if (warning->code == "process-restarted") stall_.nodes[about].restarts.push_back(at);
    if (stall_.warnings.try_emplace({about, warning->code}, at).second)
      take_pictures(/*is_needed=*/true);
  } else if (const auto* const abandoned = std::get_if<fact::OperationAbandoned>(&fact)) {
    const RequestId id = abandoned->operation.id;
    for (const auto& [host, watched] : watched_) {
      const auto open = watched.open.find(id);
      if (open == watched.open.end()) continue;
      // An earlier picture may have been taken before the request got stuck.
      const std::vector<MachinePicture>& pictures = stall_.nodes[host].pictures;
      const MonotonicTime arrived = open->second.arrived;
      take_pictures(pictures.empty() || pictures.back().at < arrived + (at - arrived) / 2);
      close(host, id);
    }
  } else if (!node.is_none()) {
    // The new process has other addresses, and the old one will not answer any more.
    Watched& watched = watched_[node];
    while (!watched.open.empty()) close(node, watched.open.begin()->first);
    watched.idle_waits.clear();
    watched.is_healthy = false;
  }
}

void StallWatch::add_line(LogLine line) {
  stall_watch::make_room(stall_.log, stall_watch::kLinesMax, &LogLine::at, stall_.log_gap);
  stall_.log.push_back(std::move(line));
}

void StallWatch::add_to(RunRecord& record) {
  take_pictures(/*is_needed=*/true);
  for (auto& [node, watched] : watched_) {
    // The run may have ended before a request had its chance.
    algo::erase_if(watched.open, [this](const auto& each) {
      return now() - each.second.arrived < stall_watch::kOverdue;
    });
    while (!watched.open.empty()) close(node, watched.open.begin()->first);
  }
  for (auto& [id, node] : stall_.nodes) algo::stable_sort(node.failed, {}, &Stall::Failed::arrived);
  record.stall = std::make_shared<const Stall>(std::exchange(stall_, {}));
}

}  // namespace rejoin::sim
