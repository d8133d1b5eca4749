#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::bounded_staleness {

namespace {

class BoundedStaleness final : public Invariant {
 public:
  explicit BoundedStaleness(const Params& params)
      : Invariant(fact_set<fact::OperationReturned>()),
        versions_(static_cast<std::uint64_t>(params.get<std::int64_t>("versions"))),
        time_(params.get<Duration>("time")) {}

  void after(const FactEvent& event, const World& world) override {
    const Operation& read = std::get<fact::OperationReturned>(event.fact).operation;
    if (!is_answered_read(read)) return;
    if (world.newest_acknowledged_before(read).empty() &&
        world.preloaded_write(read.key) == nullptr)
      return;
    count_judgement();
    const Staleness behind = world.staleness(read);
    if (behind.versions <= versions_ && behind.time <= time_) return;
    const NodeId server = server_of(read);
    if (!is_new(server, read.key)) return;
    Evidence evidence;
    evidence.add_observed(read, world).add(*behind.oldest);
    for (const Operation* newest : world.newest_acknowledged_before(read)) {
      if (newest->id != behind.oldest->id) evidence.add(*newest);
    }
    evidence.add(read);
    std::string says = read_text(read) + " returned ";
    says += returned_text(read, world);
    says += ", " + count_text(behind.versions, "version") + " and " +
            world.time_text(MonotonicTime(behind.time)) + " behind: the " +
            version_text(behind.oldest->id, world) +
            ", the oldest that it missed, was acknowledged at " +
            world.time_text(*behind.oldest->returned) + " (at most " +
            count_text(versions_, "version") + " and " + to_text(time_) + " are allowed)";
    report(event, {.node = server,
                   .key = read.key,
                   .says = std::move(says),
                   .evidence = evidence.lines(world.time_digits()),
                   .code = stale_read_code(read),
                   .fields = Details()
                                 .read(read)
                                 .write("missed", *behind.oldest)
                                 .add("versions_behind", behind.versions)
                                 .add("behind", MonotonicTime(behind.time))
                                 .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no key was read after a write to it was acknowledged";
  }

 private:
  std::uint64_t versions_;
  Duration time_;
};

[[maybe_unused]] const bool registered = register_invariant<BoundedStaleness>(
    "bounded-staleness", "reads lag by at most a given number of versions and a given time",
    "Checked on every answered read of a key with a write that was acknowledged before the read "
    "began. `versions` limits the number of newer versions that were acknowledged by then, and "
    "`time` limits the age of the oldest of them. Every read must meet both limits. NOT FOUND "
    "without a tombstone is treated as the state after the latest delete, or before the first "
    "write. Versions are ordered by the client history.",
    {.example = "check:\n"
                "  - bounded-staleness: { versions: 2, time: 10s }",
     .blind_spot = "stale copies that no client reads, or reads that get no answer"},
    false,
    {{.name = "versions",
      .type = ParamType::integer,
      .unit = "versions",
      .fallback = "1",
      .help = "maximum number of newer acknowledged versions that a read may miss",
      .choices = {}},
     param_spec("time", ParamType::duration, "5s",
                "maximum time since the oldest missed version was acknowledged")});

}  // namespace

}  // namespace rejoin::sim::invariants::bounded_staleness
