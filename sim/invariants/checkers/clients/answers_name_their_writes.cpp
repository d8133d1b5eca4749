#include "model/algo.hpp"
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
      if (algo::count(read.observed, id) == 0) evidence.add(*world.find_write(id));
    }
    evidence.add(read);
    const std::string found =
        read.result == ResultKind::value ? quoted(read.value) : std::string("NOT FOUND");
    report(event, {.node = server,
                   .key = read.key,
                   .says = read_text(read) + " returned " + found + " and named " +
                           (read.observed.empty() ? "no write" : seen_text(read.observed, world)) +
                           " as its source" + ", but " + answer->wrong,
                   .evidence = evidence.lines(),
                   .code = answer->code,
                   .fields = Details().read(read).take()});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no read was answered"; }
};

[[maybe_unused]] const bool registered = register_invariant<AnswersNameTheirWrites>(
    "answers-name-their-writes", "a read returns what was written, and names the right write",
    "Checked on every answered read, in every run that checks any invariant. Values are unique, so "
    "a value identifies the write that produced it. The server must attribute the value to that "
    "write, and the write must be to the same key. A tombstone must be attributed to a delete of "
    "the key. For a set, the reported additions must match the elements. For a counter, the "
    "reported increments and all earlier increments by the same clients must add up to the value. "
    "All other invariants identify writes by value.",
    {.example = "check: [answers-name-their-writes]",
     .blind_spot = "stale answers: an old value passes if it names the write that produced it"});

}  // namespace

}  // namespace rejoin::sim::invariants::answers_name_their_writes
