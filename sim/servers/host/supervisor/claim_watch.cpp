#include "sim/servers/host/supervisor/claim_watch.hpp"

#include <algorithm>

namespace rejoin::sim::real {

void ClaimWatch::start() {
  is_watching_ = true;
  is_asking_ = false;
  started_ = answered_ = node_.now();
  plan(0ns);
}

void ClaimWatch::on_line() {
  // A line that comes right after an answer may be the access log of that probe.
  const bool is_echo = is_asking_ || Duration(node_.now() - answered_) < 5ms;
  if (is_watching_ && !is_echo && Duration(due_ - node_.now()) > 1ms) plan(1ms);
}

void ClaimWatch::plan(Duration delay) {
  due_ = node_.now() + delay.count();
  node_.after(delay, [this, turn = ++turn_] {
    if (turn == turn_ && is_watching_) ask();
  });
}

void ClaimWatch::ask() {
  constexpr Duration kAnswerWithin = 5s;
  plan(kAnswerWithin);
  is_asking_ = true;
  probe_([this, started = started_](bool has_succeeded) {
    if (!node_.has_programs() || !is_watching_ || started != started_) return;
    is_asking_ = false;
    answered_ = node_.now();
    if (!has_succeeded)
      return plan(std::clamp<Duration>(Duration(answered_ - started_) / 2, 4ms, 500ms));
    is_watching_ = false;
    node_.machine().log_line(
        {"rejoin: the node claims to be repaired", logged::RepairProbePassed{}});
  });
}

}  // namespace rejoin::sim::real
