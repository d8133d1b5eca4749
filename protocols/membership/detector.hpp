// Failure detectors: when a member is considered down. One .cpp each, with one registration.
//
// There are two kinds. A FailureDetector interprets the health checks that Membership sends. A
// DetectorProtocol runs on every member, and sends messages of its own.
//
// Invariants:
// 1. A FailureDetector sees the outcomes of one member's health checks, in their order, and nothing
//    else. It lasts while one leader leads and the member stays one.
// 2. A DetectorProtocol lasts while its process is a member in one incarnation. It begins with
//    every member alive.
// 3. Neither kind changes the members. The leader removes one that has been down in its own view
//    for MembershipOptions::remove_after.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "model/options.hpp"
#include "model/params.hpp"
#include "model/registry.hpp"
#include "model/time.hpp"
#include "protocols/membership/cluster_state.hpp"
#include "protocols/node/component.hpp"

namespace rejoin {

struct CheckOutcome {
  MonotonicTime at{};
  bool healthy = false;        // it answered in time, as the member that it is, and ready
  std::uint32_t failures = 0;  // in a row, with this one
};

class FailureDetector {
 public:
  virtual ~FailureDetector() = default;
  virtual void on_check(const CheckOutcome& outcome) = 0;
  // Asked after each check of its member; its removal is proposed while it is so.
  [[nodiscard]] virtual bool suspects() const = 0;
};

// Timers and message numbers of a DetectorProtocol begin here, on the membership channel.
inline constexpr std::uint8_t kFirstDetectorId = 16;

// What a DetectorProtocol has of its node. The references outlive it.
struct DetectorHost {
  SubEnv& env;
  const ClusterState& cluster;  // the applied state, which changes between calls
  const MembershipOptions& options;
  NodeId self;
  Incarnation incarnation;
  // Call when the health of a member changes. `version` is that of fact::HealthChanged.
  std::function<void(NodeId member, fact::Health health, std::uint64_t version)> report;
  // An assertion that `limits.audit` checks, as in protocols/node/component.hpp.
  std::function<void(bool holds, const char* claim)> audit = [](bool, const char*) {};
  bool is_audited = false;
  NodeBus* bus = nullptr;

  // Like `audit`, but with AUDIT_VALUES.
  template <class Values>
  void expect(bool holds, const char* claim, const Values& values) const {
    bus == nullptr ? audit(holds, claim) : bus->audit(holds, claim, values);
  }
};

class DetectorProtocol {
 public:
  virtual ~DetectorProtocol() = default;
  virtual void start() = 0;
  // False if the bytes are no message of this protocol.
  [[nodiscard]] virtual bool on_message(Address from, MessageKind kind, ByteView body) = 0;
  // A timer that the protocol of an earlier incarnation armed may fire, too.
  virtual void on_timer(TimerId timer) = 0;
  // That incarnation of the node has left the cluster. A later one may have joined already.
  virtual void forget(NodeId node) = 0;
  // The leader will soon remove this member, which is down in its view.
  virtual void recheck(NodeId /*member*/) {}
  // As in Component, with DetectorHost::audit.
  virtual void audit_state(const ArmedTimers& /*timers*/) const {}
};

struct DetectorSpec {
  std::string_view name;
  std::string_view help;  // one line
  std::vector<ParamSpec> params;
  // For one member. Null: there are no health checks.
  std::unique_ptr<FailureDetector> (*make)(const MembershipOptions& options) = nullptr;
  // Instead of `make`. `params` is complete.
  std::unique_ptr<DetectorProtocol> (*run)(DetectorHost host, const Params& params) = nullptr;
  std::string_view details{};
  // Its defaults for `membership.interval` and `membership.timeout`. Zero: the usual ones.
  Duration interval{};
  Duration timeout{};
  std::vector<std::string_view> unused{};  // keys of `membership` that have no effect on it
  // Why it cannot work with these options, as a sentence; empty if it can. May be null.
  std::string (*refuses)(const MembershipOptions& options, const Params& params) = nullptr;
  std::uint64_t pair_bytes = 0;  // memory that each member needs for each other one
  // Every member finds each dead one, and their views come to agree. `limits.audit` checks this.
  bool has_converging_views = false;
  // The longest time in which a healthy leader finds all silent members of a cluster of that size,
  // apart from very unlikely draws. Null means that there is no bound.
  Duration (*detection_time)(const MembershipOptions& options, const Params& params,
                             std::uint32_t nodes) = nullptr;
  bool counts_failures = false;  // a member is down exactly after `failures` failed checks in a row
};

using Detectors = Registry<DetectorSpec>;

}  // namespace rejoin
