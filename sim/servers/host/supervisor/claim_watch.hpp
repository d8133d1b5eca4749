// Repeats the `repaired` probe of a node until it succeeds, and then logs that.
//
// A false claim may be visible for only a few milliseconds. So the first probes are close together,
// and each line that the program logs brings the next one forward.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>

#include "sim/servers/host/guest_node.hpp"

namespace rejoin::sim::real {

class ClaimWatch {
 public:
  using Probe = std::function<void(const std::function<void(bool has_succeeded)>& done)>;
  ClaimWatch(GuestNode& node, Probe probe) : node_(node), probe_(std::move(probe)) {}

  void start();  // The processes have been started.
  void forget() { is_watching_ = false; }
  void on_line();

 private:
  void plan(Duration delay);
  void ask();

  GuestNode& node_;
  const Probe probe_;
  bool is_watching_ = false;
  bool is_asking_ = false;
  std::uint64_t turn_ = 0;  // Only the latest plan or probe counts.
  Nanoseconds started_ = 0;
  Nanoseconds answered_ = 0;
  Nanoseconds due_ = 0;
};

}  // namespace rejoin::sim::real
