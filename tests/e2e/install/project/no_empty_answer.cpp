// An invariant: whoever asks for a key that was written, and never deleted, gets some value.
#include "model/facts.hpp"
#include "sim/invariants/evidence.hpp"

namespace {

using namespace rejoin;

class NoEmptyAnswer final : public sim::Invariant {
 public:
  NoEmptyAnswer() : Invariant(sim::fact_set<fact::OperationReturned>()) {}

  void after(const sim::FactEvent& event, const sim::World& world) override {
    const Operation& read = std::get<fact::OperationReturned>(event.fact).operation;
    if (read.kind != OperationKind::read) return;
    count_judgement();
    const Operation* missed = world.missed_write(read.key, read.observed, read.invoked);
    const NodeId server = sim::server_of(read);
    if (read.result != ResultKind::not_found || missed == nullptr || !is_new(server, read.key)) {
      return;
    }
    sim::Evidence evidence;
    evidence.add(*missed).add(read);
    report(event, {.node = server,
                   .key = read.key,
                   .says = sim::read_text(read) + " found nothing, and it was written",
                   .evidence = evidence.lines()});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "nobody read"; }
};

[[maybe_unused]] const bool registered = sim::register_invariant<NoEmptyAnswer>(
    "no-empty-answer", "a read of a key that was written finds a value",
    "Judged at each answer to a read, however old the value is.");

}  // namespace
