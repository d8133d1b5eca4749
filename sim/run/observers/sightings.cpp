#include "sim/run/observers/sightings.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "model/hash.hpp"
#include "model/tree_map.hpp"
#include "sim/run/observers/phase_tracker.hpp"
#include "sim/system/running_system.hpp"
#include "sim/system/system.hpp"

namespace rejoin::sim {

namespace {

// The state in which a node meets one of these facts is a feature.
constexpr FactSet kTurningPoints =
    fact_set<fact::ProcessStarted, fact::ProcessCrashed, fact::ProcessHalted, fact::DiskWiped,
             fact::StorageCorrupt, fact::MessageRejected, fact::BecameLeader, fact::LostLeadership,
             fact::LeadingShown, fact::VoteGranted, fact::LogTruncated, fact::SnapshotInstalled,
             fact::MemberAdded, fact::MemberRemoved, fact::RebalanceRefused, fact::RepairFailed,
             fact::PartitionDropped, fact::HintEnded, fact::ConflictLost,
             fact::OperationAbandoned>();

// The first fields of a message of kind kOwnMessage.
struct MessageHead {
  NodeId from;
  std::string name;
  REJOIN_FIELDS(from, name)
};

class FeatureObserver final : public RunObserver {
 public:
  FeatureObserver(const RunView& run, const PhaseTracker& phases, Sightings& out)
      : run_(run), phases_(phases), out_(out) {}

  [[nodiscard]] FactSet interests() const override { return ~FactSet(); }
  // An external system publishes few facts, so its messages stand in for them.
  [[nodiscard]] bool wants_trace() const override {
    return !capabilities_of(run_.schedule).reports_internals;
  }

  void after_fact(MonotonicTime at, const FactSource& source, const Fact& fact) override {
    if (source.twin) return;
    ++facts_[fact.index()];
    see_probes();
    if (const auto* const assertion = std::get_if<fact::Asserted>(&fact)) {
      if (assertion->is_hit) see(asserted, hash64(assertion->message), assertion->holds ? 1 : 0);
    }
    if (!kTurningPoints.contains(fact.index())) return;
    const auto cluster = mix(std::min(phases_.nodes_down(), 3U), std::min(phases_.leaders(), 2U));
    see(state, fact.index(), mix(phases_.phases_of(source.node, at), cluster));
  }

  void on_send(MonotonicTime at, std::uint64_t /*event*/, Address from, Address /*to*/,
               ByteView frame, const Tag& tag) override {
    if (tag.kind != kOwnMessage || is_client(from)) return;
    const std::optional<Frame> decoded = decode_frame(frame);
    const auto head = decoded ? decode<MessageHead>(decoded->body) : std::nullopt;
    if (!head) return;
    // The packets of a real program have few names; their sizes tell a heartbeat from a snapshot.
    const std::uint64_t kind = mix(hash64(head->name), magnitude(frame.size()));
    const unsigned role = (phases_.is_in(head->from, PhaseTracker::leading, at) ? 1U : 0U) |
                          (phases_.is_in(head->from, PhaseTracker::restarted, at) ? 2U : 0U);
    see(sequence, role, mix(std::exchange(last_message_[head->from], kind), kind));
  }

  void on_injected(const Step& step, const std::string& /*says*/,
                   const Injection& injection) override {
    if (injection.touched == 0) return;
    const auto& inject = std::get<action::Inject>(step.action);
    const std::uint64_t fault = hash64(inject.fault);
    for (unsigned phase = 0; phase < PhaseTracker::kPhases; ++phase) {
      if ((phases_.strike().phases >> phase & 1U) != 0) see(strike, fault, phase);
    }
    see(interrupted, fault, last_message_[phases_.strike().last_target]);
    const MonotonicTime now = run_.kernel.now();
    for (const auto& [other, until] : in_force_) {
      if (now < until) see(overlap, fault, other);
    }
    MonotonicTime& until = in_force_[fault];
    until = std::max(until, now + inject.lasts.value_or(PhaseTracker::kStartup));
  }

  void on_end(const RunRecord& /*record*/) override {
    for (std::size_t kind = 0; kind < facts_.size(); ++kind) {
      if (facts_[kind] != 0) see(count, kind, magnitude(facts_[kind]));
    }
    see_probes();
    const auto& sent = run_.kernel.traffic().kinds;
    for (const MessageSpec& spec : message_specs()) {
      if (sent[spec.kind.value % sent.size()]) see(mix(message, spec.kind.value));
    }
  }

 private:
  enum Family : std::uint8_t {
    state = 1,
    count,
    strike,
    overlap,
    interrupted,
    sequence,
    message,
    asserted,
    probe
  };

  // Counts in powers of two, so that ten elections differ from two but not from eleven.
  static std::uint64_t magnitude(std::uint64_t number) {
    return static_cast<std::uint64_t>(std::bit_width(number));
  }
  // A probe is dated by the next fact.
  void see_probes() {
    if (instruments_ == nullptr) instruments_ = run_.running->instruments();
    if (instruments_ == nullptr || instruments_->reached.bits == probes_.bits) return;
    probes_ = instruments_->reached;
    for (std::size_t i = 0; i < std::size(kProbes); ++i) {
      if (probes_.contains(i)) see(probe, i, 0);
    }
  }
  void see(Family family, std::uint64_t a, std::uint64_t b) { see(mix(mix(family, a), b)); }
  void see(std::uint64_t feature) {
    const auto slot = static_cast<std::uint32_t>(mix(feature, 0) % kFeatureCount);
    if (seen_[slot]) return;
    seen_[slot] = true;
    out_.features.push_back(slot);
    out_.first_seen.push_back(run_.kernel.now());
  }

  const RunView& run_;
  const PhaseTracker& phases_;
  Sightings& out_;
  const Instruments* instruments_ = nullptr;
  ProbeSet probes_;                                 // that were seen
  TreeMap<NodeId, std::uint64_t> last_message_;     // a hash of its name and size
  TreeMap<std::uint64_t, MonotonicTime> in_force_;  // until when, by the hash of a fault's name
  std::vector<bool> seen_ = std::vector<bool>(kFeatureCount);
  std::array<std::uint64_t, std::variant_size_v<Fact>> facts_{};  // how many of each kind
};

}  // namespace

std::unique_ptr<RunObserver> feature_observer(const RunView& run, const PhaseTracker& phases,
                                              Sightings& out) {
  return std::make_unique<FeatureObserver>(run, phases, out);
}

}  // namespace rejoin::sim
