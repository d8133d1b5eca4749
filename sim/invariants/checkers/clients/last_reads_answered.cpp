
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/codes.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::last_reads_answered {

namespace {

class LastReadsAnswered final : public Invariant {
 public:
  LastReadsAnswered()
      : Invariant(fact_set<fact::OperationReturned, fact::OperationAbandoned, fact::Logged>()) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    if (is_any<fact::Logged>(event.fact)) {
      if (const auto* const reply = logged_as<logged::ReplyRejected>(event.fact))
        rejected_[reply->request] = reply->why;
      return;
    }
    const auto* const returned = std::get_if<fact::OperationReturned>(&event.fact);
    const Operation& ended = returned != nullptr
                                 ? returned->operation
                                 : std::get<fact::OperationAbandoned>(event.fact).operation;
    if (ended.kind != OperationKind::read || is_probe(ended)) return;
    Operation& last = last_[ended.key];
    if (ended.invoked >= last.invoked) last = ended;
  }

  void at_end(const World& world, MonotonicTime at, std::uint64_t event) override {
    const Schedule* const schedule = aftermath().schedule;
    const std::string retries = schedule == nullptr || !aftermath().is_recovering
                                    ? ""
                                    : ", despite retries for " +
                                          rejoin::to_text(schedule->limits.settle) +
                                          " (limits.settle)";
    for (const auto& [key, read] : last_) {
      count_judgement();
      if (is_answered_read(read)) continue;
      const bool is_refused = read.result == ResultKind::unavailable;
      std::string outcome = is_refused ? " was refused" : " got no answer";
      auto fields = Details().read(read).take();
      if (const auto reason = rejected_.find(read.id); reason != rejected_.end()) {
        outcome = " got a response that the client rejected (" + reason->second + ")";
        fields[kFieldRejected] = reason->second;
      }
      report(at, event,
             {.key = key,
              .says =
                  "the last read of " + key + outcome + retries + ", so its final value is unknown",
              .evidence = Evidence().add(read).lines(world.time_digits()),
              .code = is_refused ? "refused" : "unanswered",
              .fields = std::move(fields)});
    }
  }

  [[nodiscard]] std::string why_vacuous() const override { return "nothing was read"; }

 private:
  TreeMap<Key, Operation> last_;
  TreeMap<RequestId, std::string> rejected_;  // the client's reasons
};

[[maybe_unused]] const bool registered = register_invariant<LastReadsAnswered>(
    "last-reads-answered", "the last read of each key is answered, with a value or with NOT FOUND",
    "Checked at the end of the run, for each key that was read. A system that never recovers "
    "returns no wrong answers, so it passes every other check on reads. End the timeline with "
    "reads. Those that get no answer are retried until `limits.settle` ends.",
    {.example = "timeline:\n"
                "  - { write: key-1 }\n"
                "  - { crash: node-3, for: 5s }\n"
                "  - { after: 2m, read: key-1 }\n"
                "check: [last-reads-answered]",
     .blind_spot = "wrong answers, failed writes, or earlier reads that failed"},
    true, {}, {.needs_final_reads = true});

}  // namespace

}  // namespace rejoin::sim::invariants::last_reads_answered
