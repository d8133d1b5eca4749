#include <algorithm>
#include "sim/invariants/answers.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::answers_name_their_writes {

namespace {

class AnswersNameTheirWrites final : public Invariant {
 public:
  AnswersNameTheirWrites() : Invariant(fact_set<fact::OperationReturned>()) {}

  void after(const FactEvent& event, const World& world) override {
    const Operation& read = std::get<fact::OperationReturned>(event.told).operation;
    if (!is_answered_read(read)) return;
    count_judgement();
    const NodeId server = server_of(read);
    if (&event.told == &event.fact || !is_new(server, read.key)) return;
    const std::optional<Answer> answer = belied(read, world);
    if (!answer) return;
    Evidence evidence;
    evidence.add_observed(read, world);
    for (const RequestId id : answer->observed) {
      if (std::ranges::count(read.observed, id) == 0) evidence.add(*world.find_write(id));
    }
    evidence.add(read);
    const std::string found =
        read.result == ResultKind::value ? quoted(read.value) : std::string("NOT FOUND");
    report(event, {.node = server,
                   .key = read.key,
                   .says = read_text(read) + " returned " + found + " and attributed it to " +
                           seen_text(read.observed, world) + ", but " + answer->wrong,
                   .evidence = evidence.lines(),
                   .code = answer->code,
                   .fields = Details().read(read).take()});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no read was answered"; }
};

[[maybe_unused]] const bool registered = register_invariant<AnswersNameTheirWrites>(
    "answers-name-their-writes", "a read returns what was written, and names the right write",
    "Checked at every answer of a read, in every run that checks anything. Each value is "
    "written only once, so it identifies its write. The server must name that write, and the "
    "write must have been to the same key. For a tombstone it must name a delete of the key. "
    "For a set, the additions that it names must be the elements; for a counter, the "
    "increments that it names, with earlier ones of the same clients, must add up to the "
    "value. All other invariants identify writes by their values.");

}  // namespace

}  // namespace rejoin::sim::invariants::answers_name_their_writes
