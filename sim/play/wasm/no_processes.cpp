// sim/rerun/workers.hpp in a page, as far as shrinking asks: each task is done by whoever waits
// for it. One that crashes or hangs ends the whole question.
#include <utility>

#include "sim/rerun/workers.hpp"

namespace rejoin::sim {

struct Workers::Worker {};

Workers::Workers(const WorkerOptions& options, Work work)
    : options_(options), work_(std::move(work)) {}
Workers::~Workers() = default;

std::uint64_t Workers::out_of_memory_count() {
  return 0;
}

void Workers::submit(std::uint64_t task, Bytes what) {
  waiting_.push_back({.task = task, .what = std::move(what)});
  ++open_;
}

std::optional<Workers::Answer> Workers::next(std::chrono::milliseconds /*wait*/) {
  if (waiting_.empty()) return std::nullopt;
  Answer out{.task = waiting_.front().task, .reply = work_(waiting_.front().what), .death = {}};
  waiting_.pop_front();
  --open_;
  return out;
}

void Workers::abandon() {
  waiting_.clear();
  open_ = 0;
}

}  // namespace rejoin::sim
