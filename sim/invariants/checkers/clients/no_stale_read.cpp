#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::no_stale_read {

namespace {

class NoStaleRead final : public Invariant {
 public:
  NoStaleRead() : Invariant(fact_set<fact::OperationReturned>()) {}

  void after(const FactEvent& event, const World& world) override {
    const Operation& read = std::get<fact::OperationReturned>(event.fact).operation;
    if (!is_answered_read(read)) return;
    // No strategy guarantees that a single replica is current.
    if (read.direct && !aftermath().is_requested("no-stale-read")) return;
    has_answer_ = true;
    if (!world.promises_freshness(read)) return;
    count_judgement();
    const Operation* missed = world.promise_broken_by(read);
    const NodeId server = server_of(read);
    if (missed == nullptr || !is_new(server, read.key)) return;
    Evidence evidence;
    evidence.add_observed(read, world).add(*missed).add(read);
    std::string says = read_text(read) + " returned ";
    says += returned_text(read, world);
    says += ", but should have seen the " + version_text(missed->id, world) +
            ", which was acknowledged to " + to_name(missed->id.client) + " at " +
            world.time_text(*missed->returned) + ", before the read was invoked at " +
            world.time_text(read.invoked);
    report(event,
           {.node = server,
            .key = read.key,
            .says = std::move(says),
            .evidence = evidence.lines(world.time_digits()),
            .code = stale_read_code(read),
            .fields =
                Details().read(read).add("invoked", read.invoked).write("missed", *missed).take(),
            .subject = {.write = missed->id}});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    if (!has_answer_) return "no read was answered";
    return "no read that guarantees fresh data followed an acknowledged write to its key; that "
           "takes R + W > N or `direct: true`";
  }

 private:
  bool has_answer_ = false;
};

[[maybe_unused]] const bool registered = register_invariant<NoStaleRead>(
    "no-stale-read",
    "a read returns nothing older than a write acknowledged before the read was invoked",
    "Checked on every direct read that returns a value or NOT FOUND. A read through a coordinator "
    "is checked if the consistency levels guarantee fresh data: the write was acknowledged by W "
    "replicas, the read uses R, and W + R exceeds the number of owners in the newest map; or "
    "both used `local-quorum` in the same site. Reads "
    "that follow no such write are not checked. Versions are ordered by the client history.",
    {.example = "versions: hlc\n"
                "client: { write: quorum, read: quorum }\n"
                "check: [no-stale-read]",
     .blind_spot = "stale reads through a coordinator at levels that do not overlap, such as one "
                   "and one; bounded-staleness checks those",
     .rank = Rank::core},
    false, {}, {.is_main = true});

}  // namespace

}  // namespace rejoin::sim::invariants::no_stale_read
