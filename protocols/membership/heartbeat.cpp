// Checks that failed in a row, as ClusterKit counts them: `failures` of them, and the member is
// taken for dead; one that succeeds starts the count anew.

#include <algorithm>

#include "protocols/membership/detector.hpp"

namespace rejoin::membership::heartbeat {

namespace {

class Heartbeat final : public FailureDetector {
 public:
  explicit Heartbeat(std::uint32_t failures) : limit_(failures) {}

  void on_check(const CheckOutcome& outcome) override { suspects_ = outcome.failures >= limit_; }
  [[nodiscard]] bool suspects() const override { return suspects_; }

 private:
  const std::uint32_t limit_;
  bool suspects_ = false;
};

// Unless the checks are concurrent, each silent member holds up a cycle for one timeout.
Duration detection_time(const MembershipOptions& options, const Params& /*params*/,
                        std::uint32_t nodes) {
  const Duration waits = options.timeout * (options.concurrent_checks ? 1 : nodes / 2);
  return (options.failures + 1) * std::max(options.interval, waits) + waits;
}

[[maybe_unused]] const bool registered = Detectors::add(
    {.name = "heartbeat",
     .help = "a member is considered dead after `failures` consecutive failed health checks",
     .params = {},
     .make = [](const MembershipOptions& options) -> std::unique_ptr<FailureDetector> {
       return std::make_unique<Heartbeat>(options.failures);
     },
     .detection_time = &detection_time,
     .counts_failures = true});

}  // namespace

}  // namespace rejoin::membership::heartbeat
