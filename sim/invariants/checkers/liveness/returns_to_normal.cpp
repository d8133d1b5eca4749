// Checks that faults leave no lasting harm, by comparing probes before and after them.
#include <algorithm>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

#include "model/algo.hpp"
#include "model/distribution.hpp"
#include "model/text/amounts.hpp"
#include "sim/history/transport.hpp"
#include "sim/invariants/evidence.hpp"
#include "sim/invariants/machines.hpp"

namespace rejoin::sim::invariants::returns_to_normal {

namespace {

// Fewer failures can be bad luck, such as an election.
constexpr std::uint64_t kFailuresFloor = 4;
// The index of the first probe that follows a pause of `within`.
constexpr std::size_t kAfterPause = 2;

struct Measure {
  enum class Kind : std::uint8_t { failures, read_latency, write_latency, bytes };
  const char* code;
  const char* subject;  // It begins a sentence that goes on with the value.
  Kind kind;
  BytesByHost Probe::*bytes = nullptr;
};

// In the order in which one explains the next, because only the first violation is reported.
constexpr Measure kMeasures[] = {
    {"operations-fail", "a probe failed", Measure::Kind::failures},
    {"slow-writes", "writes took", Measure::Kind::write_latency},
    {"slow-reads", "reads took", Measure::Kind::read_latency},
    {"more-traffic", "the nodes sent each other", Measure::Kind::bytes, &Probe::node_bytes},
    {"more-disk-writes", "the nodes wrote", Measure::Kind::bytes, &Probe::disk_written_bytes},
    {"more-disk-reads", "the nodes read", Measure::Kind::bytes, &Probe::disk_read_bytes}};

enum class Course : std::uint8_t { normal, undecided, harmed };

Duration latency_of(const Operation* operation) {
  return operation->returned.value_or(operation->invoked) - operation->invoked;
}

// A leader may end up in another region than it began in, and an operation can take several trips.
Duration time_for_distance(const Schedule& schedule) {
  const auto mean = [](const LatencyOptions& latency) {
    return make_distribution(latency)->mean().value_or(0s);
  };
  Duration one_way{};
  for (const auto& link : schedule.network.links) one_way = std::max(one_way, mean(link.latency));
  for (const auto& link : schedule.topology.links) one_way += mean(link.latency);
  return 6 * one_way;
}

bool loses_messages(const Schedule& schedule) {
  const NetworkOptions& network = schedule.network;
  return network.loss.ppm + network.corrupt.ppm != 0 || network.weather.slot != Duration::zero() ||
         algo::any_of(schedule.topology.links, [](const auto& link) { return link.loss.ppm != 0; });
}

class ReturnsToNormal final : public Invariant {
 public:
  explicit ReturnsToNormal(const Params& params)
      : Invariant(fact_set<fact::OperationReturned>()),
        factor_(static_cast<std::uint64_t>(params.get<std::int64_t>("factor"))),
        latency_floor_(params.get<Duration>("latency_floor")),
        bytes_floor_(params.get<Size>("bytes_floor").bytes),
        within_(params.get<Duration>("within")) {}

  [[nodiscard]] std::optional<Duration> next_probe(const World& world) const override {
    if (!obstacle(world).empty()) return std::nullopt;
    if (probes().size() == 1) return Duration::zero();
    if (any_is(Course::undecided)) return within_;
    return std::nullopt;
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    why_vacuous_ = obstacle(world);
    if (aftermath().probes == nullptr || probes().size() < 2) return;
    if (any_is(Course::undecided) && !any_is(Course::harmed)) return;
    count_judgement();
    for (const Measure& each : kMeasures) {
      if (violations().empty() && course_of(each) == Course::harmed)
        report(at, event, finding_of(each));
    }
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return why_vacuous_.empty() ? "the cluster had not recovered by the end" : why_vacuous_;
  }

 private:
  [[nodiscard]] const std::vector<Probe>& probes() const { return *aftermath().probes; }

  // Returns why a later probe could not be compared with the first, or an empty string.
  [[nodiscard]] std::string obstacle(const World& world) const {
    if (aftermath().probes == nullptr) return "only a simulated run can be probed";
    if (probes().empty()) return "the system did not serve the probe before the faults";
    if (!aftermath().is_healed || aftermath().has_faults()) return "a fault lasted until the end";
    for (const auto& [id, node] : world.nodes()) {
      const bool was_member = std::ranges::binary_search(probes().front().members, id);
      if (was_member && node.member && !node.up) return to_name(id) + " was down at the end";
      if (was_member != (node.member && (node.up || world.system().reports_members)))
        return "the run ended with other members than it began with";
    }
    return {};
  }

  // The percentile notices harm to one operation in four. Where messages are lost,
  // that many operations can be slow by chance.
  [[nodiscard]] const Operation* typical(const Measure& measure, const Probe& probe) const {
    std::vector<const Operation*> all;
    for (const Operation& each : probe.served) {
      if (history::changes_state(each) == (measure.kind == Measure::Kind::write_latency))
        all.push_back(&each);
    }
    if (all.empty()) return nullptr;
    algo::stable_sort(all, {}, latency_of);
    return all[all.size() * (loses_messages(*aftermath().schedule) ? 50 : 80) / 100];
  }

  // A probe with slow operations lasts longer, so its bytes are scaled to the length of the first.
  [[nodiscard]] std::uint64_t scaled(std::uint64_t bytes, const Probe& probe) const {
    const Duration usual = probes().front().ended - probes().front().began;
    using Wide = unsigned __int128;
    return static_cast<std::uint64_t>(
        Wide{bytes} * static_cast<Wide>(usual.count()) /
        static_cast<Wide>(std::max(usual, probe.ended - probe.began).count()));
  }

  [[nodiscard]] std::optional<std::uint64_t> value_of(const Measure& measure,
                                                      const Probe& probe) const {
    if (measure.kind == Measure::Kind::failures)  // A probe with many failures stops early.
      return probe.failed.size() * kProbeOperations / (probe.failed.size() + probe.served.size());
    if (measure.kind == Measure::Kind::bytes) {
      const BytesByHost& bytes = probe.*measure.bytes;
      return scaled(std::accumulate(bytes.begin(), bytes.end(), std::uint64_t{0}), probe);
    }
    const Operation* const operation = typical(measure, probe);
    if (operation == nullptr) return std::nullopt;
    return static_cast<std::uint64_t>(latency_of(operation).count());
  }

  [[nodiscard]] std::uint64_t floor_of(const Measure& measure) const {
    if (measure.kind == Measure::Kind::failures) return kFailuresFloor;
    if (measure.kind == Measure::Kind::bytes) return bytes_floor_;
    return static_cast<std::uint64_t>(
        (latency_floor_ + time_for_distance(*aftermath().schedule)).count());
  }

  [[nodiscard]] bool exceeds(const Measure& measure, std::optional<std::uint64_t> value,
                             const Probe& normal) const {
    const std::optional<std::uint64_t> usual = value_of(measure, normal);
    using Wide = unsigned __int128;
    return value && usual && *value > Wide{factor_} * *usual && *value > *usual &&
           *value - *usual > floor_of(measure);
  }

  [[nodiscard]] bool is_worse(const Measure& measure, const Probe& later,
                              const Probe& normal) const {
    return exceeds(measure, value_of(measure, later), normal);
  }

  // Returns the bytes of a probe that the same hosts also had in an earlier probe after a pause.
  [[nodiscard]] std::uint64_t repeated_bytes(const Measure& measure, std::size_t index) const {
    const auto bytes_of = [&](const Probe& probe, std::size_t host) -> std::uint64_t {
      const BytesByHost& bytes = probe.*measure.bytes;
      return host < bytes.size() ? scaled(bytes[host], probe) : 0;
    };
    const Probe& probe = probes()[index];
    std::uint64_t sum = 0;
    for (std::size_t host = 0; host < (probe.*measure.bytes).size(); ++host) {
      std::uint64_t most = 0;
      for (std::size_t earlier = kAfterPause; earlier < index; ++earlier)
        most = std::max(most, bytes_of(probes()[earlier], host));
      sum += std::min(most, bytes_of(probe, host));
    }
    return sum;
  }

  // The writes of a probe can trigger work that happens once, such as a compaction. Replicas
  // reach such a threshold at about the same time, and so in consecutive probes. Bytes therefore
  // count as harm only if a host repeats them, or if they outlast one burst for each member.
  [[nodiscard]] Course course_of(const Measure& measure) const {
    const Probe& first = probes().front();
    for (std::size_t index = 1; index < probes().size(); ++index) {
      if (!is_worse(measure, probes()[index], first)) return Course::normal;
      if (index < kAfterPause) continue;
      if (measure.kind != Measure::Kind::bytes || index - kAfterPause >= first.members.size() ||
          exceeds(measure, repeated_bytes(measure, index), first))
        return Course::harmed;
    }
    return Course::undecided;
  }

  [[nodiscard]] bool any_is(Course course) const {
    return algo::any_of(kMeasures, [&](const Measure& each) { return course_of(each) == course; });
  }

  // Background work such as a periodic scan grows with the data, which the first probe did not
  // have. Such work comes in bursts, so the control run is probed for the whole pause.
  [[nodiscard]] bool grows_without_faults(const Measure& measure) const {
    if (!aftermath().probe_without_faults) return false;
    const Probe& paused = probes()[kAfterPause];
    const Duration span = paused.ended - probes()[1].began;
    std::optional<MonotonicTime> began;
    bool is_matched = false;
    aftermath().probe_without_faults([&](const Probe& control) {
      if (!began) began = control.began;
      is_matched = !is_worse(measure, probes()[1], control) || !is_worse(measure, paused, control);
      return !is_matched && control.ended - *began < span;
    });
    return is_matched;
  }

  [[nodiscard]] std::string text_of(const Measure& measure, const Probe& probe) const {
    const std::uint64_t value = value_of(measure, probe).value_or(0);
    if (measure.kind == Measure::Kind::bytes) return rounded_size(value);
    if (measure.kind != Measure::Kind::failures)
      return rounded_duration(Duration(static_cast<std::int64_t>(value)));
    return std::to_string(probe.failed.size()) + " of " +
           count_text(probe.failed.size() + probe.served.size(), "operation");
  }

  [[nodiscard]] const Operation* example_of(const Measure& measure, const Probe& probe) const {
    return measure.kind == Measure::Kind::failures ? &probe.failed.front()
                                                   : typical(measure, probe);
  }

  [[nodiscard]] Finding finding_of(const Measure& measure) const {
    const Probe& first = probes().front();
    const Probe& last = probes()[kAfterPause];
    const std::string subject = std::string(measure.subject) + ' ';
    const std::string during = measure.kind == Measure::Kind::bytes ? " during a probe" : "";
    Evidence evidence;
    for (const Probe& each : probes())
      evidence.add_event(each.began, "probe", subject + text_of(measure, each));
    Details details;
    details.add("first_probe", value_of(measure, first).value_or(0))
        .add("second_probe", value_of(measure, probes()[1]).value_or(0))
        .add("third_probe", value_of(measure, last).value_or(0));
    const Excuse* excuse = nullptr;
    if (measure.kind == Measure::Kind::bytes) {
      if (grows_without_faults(measure)) excuse = &excuse::kCostlyWithoutFaults;
    } else if (const Operation* const example = example_of(measure, last)) {
      evidence.add(*example);
      details.add("request", to_name(example->id));
      if (aftermath().machines != nullptr)
        excuse = aftermath().machines->time_to_serve(*example).excuse;
    }
    return {.says = "after the recovery, " + subject + text_of(measure, probes()[1]) + during +
                    " at " + to_seconds_text(probes()[1].began) + ", and still " +
                    text_of(measure, last) + " at " + to_seconds_text(last.began) +
                    ", compared with " + text_of(measure, first) + " before the timeline",
            .evidence = evidence.lines(),
            .code = measure.code,
            .fields = details.take(),
            .excuse = excuse};
  }

  std::uint64_t factor_;
  Duration latency_floor_;
  std::uint64_t bytes_floor_;
  Duration within_;
  std::string why_vacuous_;
};

[[maybe_unused]] const bool registered = register_invariant<ReturnsToNormal>(
    "returns-to-normal", "after recovery, the system is about as fast and as cheap as before",
    "Checked with a probe of 48 operations, which runs before the timeline. It runs again after "
    "the recovery phase, if "
    "every fault has ended and the members are the same. It measures failed operations, the "
    "latency of reads and of writes, the traffic between nodes, and disk reads and writes. If one "
    "of these has grown by more than `factor` and by more than its floor, another probe follows "
    "after `within`, and the invariant is violated if that one is as bad. Bytes must also stay "
    "high in further probes, and are excused if they grow in the same run without faults. It works "
    "for every kind of system.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 30s }\n"
                "check: [returns-to-normal]",
     .blind_spot = "harm that has ceased at one of the later probes, that needs more load than the "
                   "probe, or that "
                   "affects less than a fifth of the operations",
     .rank = Rank::core},
    true,
    {param_spec("factor", ParamType::integer, "10",
                "how many times worse than the first probe the later ones may be"),
     param_spec("latency_floor", ParamType::duration, "50ms",
                "an increase of the latency by up to this much is always allowed"),
     param_spec("bytes_floor", ParamType::size, "100KiB",
                "an increase of the bytes of one probe by up to this much is always allowed"),
     param_spec("within", ParamType::duration, "1m", "the pause between the later probes")},
    {.is_main = true, .needs_probes = true});

}  // namespace

}  // namespace rejoin::sim::invariants::returns_to_normal
