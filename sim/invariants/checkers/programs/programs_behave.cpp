
#include "model/records/citations.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"
#include "model/value_name.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim::invariants::programs_behave {

namespace {

// Decides whether a mistake that a node suspects in the scenario is real.
class InputCheck {
 public:
  // False: the fact is not one of those that it watches.
  bool watch(const Fact& fact) {
    if (is_any<fact::Logged>(fact)) {
      // The latest one is the most likely to concern a key that exists.
      const auto* const suspect = logged_as<logged::InputSuspected>(fact);
      if (suspect != nullptr && !is_missed_) suspect_ = *suspect;
    } else if (const auto* const invoked = std::get_if<fact::OperationInvoked>(&fact)) {
      if (!is_cleared_ && invoked->operation.kind == OperationKind::remove) {
        removed_.insert(invoked->operation.key);
      }
    } else if (const auto* const returned = std::get_if<fact::OperationReturned>(&fact)) {
      if (!is_cleared_) on_returned(returned->operation);
    } else if (std::holds_alternative<fact::FaultInjected>(fact)) {
      has_faults_ = true;
    } else {
      return false;
    }
    return true;
  }
  // Empty: there is none.
  [[nodiscard]] std::string error() const {
    return is_missed_ && !is_cleared_ ? suspect_.says : "";
  }

 private:
  void on_returned(const Operation& operation) {
    if (operation.kind == OperationKind::write && operation.result == ResultKind::ok) {
      acknowledged_.emplace(operation.key, *operation.returned);
    }
    if (operation.kind != OperationKind::read || operation.result == ResultKind::unavailable)
      return;
    is_cleared_ = writer_of(operation.value).has_value();
    if (has_faults_ && suspect_.may_be_missing_key) return;
    const auto write = acknowledged_.find(operation.key);
    if (!suspect_.says.empty() && write != acknowledged_.end() &&
        write->second <= operation.invoked && !removed_.contains(operation.key)) {
      is_missed_ = true;
    }
  }

  logged::InputSuspected suspect_;
  bool has_faults_ = false;
  bool is_cleared_ = false;                   // a read has returned a written value
  bool is_missed_ = false;                    // a read should have
  TreeMap<Key, MonotonicTime> acknowledged_;  // the first write of each key
  TreeSet<Key> removed_;
};

std::string shortened(const std::string& error) {
  constexpr std::size_t kBytesMax = 300;
  return as_utf8(error.substr(0, kBytesMax), "?") + (error.size() > kBytesMax ? "..." : "");
}

// The words of a message that are the same in every run: none that is quoted, or has a digit or
// a slash. A structured log quotes its message, so its words stay.
std::string gist_of(const std::string& message) {
  constexpr std::size_t kBytesMax = 120;
  const bool is_structured = message.starts_with('{') || message.find("msg=") != std::string::npos;
  std::string out;
  std::string word;
  char quote = 0;
  for (const char c : message + ' ') {
    if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (!is_structured && (c == '"' || c == '\'') && (word.empty() || word == "b")) {
      quote = c;
    } else if (c != ' ' && c != ',' && c != '"') {
      word += c;
    } else {
      if (!word.empty() && word.find_first_of("0123456789/") == std::string::npos)
        out += (out.empty() ? "" : " ") + word;
      word.clear();
    }
  }
  return as_utf8(out.substr(0, kBytesMax), "?");
}

// Without the line, which any edit of the program would change.
std::string function_in(const std::string& frame) {
  const std::string name = frame.substr(0, frame.find(' '));
  return name.substr(name.rfind('/') + 1);
}

// It distinguishes the crashes of one program, and is part of their signatures.
std::string symptom_of(const ProgramCrash& crash) {
  const std::string separator = crash.error.empty() || crash.last_line.empty() ? "" : " ";
  std::string out = gist_of(crash.error + separator + crash.last_line);
  if (crash.frames.empty()) return out;
  return out + (out.empty() ? "in " : " in ") + function_in(crash.frames.front());
}

// The address of a function without a symbol tells a reader nothing, so it is left out.
std::string sentence_of(const fact::ProgramFailed& failed) {
  const ProgramCrash& crash = failed.crash;
  std::string out = failed.how;
  if (const std::size_t at = out.find(" in ?? (");
      at != std::string::npos && !failed.code.empty()) {
    const std::size_t begin = at - (at != 0 && out[at - 1] == ',' ? 1 : 0);
    out.erase(begin, std::min(out.find(')', at), out.size() - 1) + 1 - begin);
  }
  return crash.is_error_doubtful || crash.error.empty() ? out : out + ": " + shortened(crash.error);
}

Evidence evidence_of(const FactEvent& event, const std::string& host,
                     const fact::ProgramFailed& failed) {
  using Kind = EvidenceItem::Kind;
  Evidence out;
  const auto item = [&event](Kind kind) {
    return EvidenceItem{.kind = kind, .at = event.at, .node = event.source.node};
  };
  const auto quote = [&](const OutputLine& line) {
    if (line.text.empty()) return;
    EvidenceItem quoted = item(line.is_frame ? Kind::stack_frame : Kind::program_output);
    // A program often prints the value that it failed on, and values are named after their writes.
    quoted.requests = requests_named_in(line.text);
    out.add_item(std::move(quoted), host, "wrote: " + line.text);
  };
  const ProgramCrash& crash = failed.crash;
  if (crash.is_error_doubtful) quote({crash.error});
  for (std::size_t n = 0; n < crash.frames.size(); ++n)
    out.add_item(item(Kind::stack_frame), host, '#' + std::to_string(n) + ' ' + crash.frames[n]);
  for (const OutputLine& line : failed.output) quote(line);
  return out;
}

class ProgramsBehave final : public Invariant {
 public:
  ProgramsBehave()
      : Invariant(
            fact_set<fact::ProcessStarted, fact::ProgramFailed, fact::MessageRejected, fact::Logged,
                     fact::FaultInjected, fact::OperationInvoked, fact::OperationReturned>(),
            true) {}

  void after(const FactEvent& event, const World& /*world*/) override {
    if (input_.watch(event.fact)) return;
    if (const auto* const rejected = std::get_if<fact::MessageRejected>(&event.fact)) {
      return on_rejected(event, *rejected);
    }
    const bool is_of_node = !event.source.node.is_none();
    const auto* const failed = std::get_if<fact::ProgramFailed>(&event.fact);
    if (failed == nullptr) return count_judgement(is_of_node ? 1 : 0);
    const std::string node = is_of_node ? to_name(event.source.node) : to_name(event.source.client);
    Evidence evidence = evidence_of(event, node, *failed);
    const std::string error = failed->crash.is_error_doubtful ? "" : failed->crash.error;
    const std::string symptom = symptom_of(failed->crash);
    // Without a code, `how` is the program's own message.
    evidence.add_summary(event.at, event.source.node)
        .citing(requests_named_in(failed->code.empty() ? failed->how : error));
    Diagnosis failure{.code = failed->code, .fields = failed->details};
    if (failure.code.empty())
      failure = {.code = kCodeReported, .fields = {{kFieldCause, failed->how}}};
    if (!symptom.empty()) failure.fields[kFieldSymptom] = symptom;
    if (!error.empty()) failure.fields["error"] = error;
    report(event, {.node = event.source.node,
                   .says = node + ": " + sentence_of(*failed),
                   .evidence = evidence.lines(),
                   .code = std::move(failure.code),
                   .fields = std::move(failure.fields)});
  }

  void at_end(const World& /*world*/, MonotonicTime at, std::uint64_t event) override {
    const std::string error = input_.error();
    if (error.empty()) return;
    report(at, event,
           {.says = error,
            .evidence = Evidence().add_summary(at, {}).lines(),
            .code = std::string(kInputError)});
  }

  [[nodiscard]] std::string why_vacuous() const override { return "no process was started"; }

 private:
  // An answer that is no answer to what was asked. What the network has corrupted is nobody's.
  void on_rejected(const FactEvent& event, const fact::MessageRejected& rejected) {
    if (!rejected.is_reply || !is_new({}, {})) return;
    report(event, {.says = to_name(event.source.client) +
                           " received a reply that does not match its request, such as a value for "
                           "a write or `ok` for a read: " +
                           rejected.reason,
                   .evidence = Evidence()
                                   .add_summary(event.at, {})
                                   .citing(requests_named_in(rejected.reason))
                                   .lines(),
                   .code = "mismatched-reply",
                   .fields = Details()
                                 .add("client", to_name(event.source.client))
                                 .add("reply", rejected.reason)
                                 .take()});
  }

  InputCheck input_;
};

[[maybe_unused]] const bool registered = register_invariant<ProgramsBehave>(
    "programs-behave", "no process exits, hangs, breaks the protocol or reports a failure",
    "Checked for each process, in every run of an external system or sync handler. A program must "
    "not exit, stop "
    "answering, send invalid output, keep virtual time from advancing, respond differently to the "
    "same events, call `fail`, or print a sanitizer's report. The evidence is the stack of a "
    "crash, and the last lines that it wrote to standard error.",
    {.example = "cluster: { system: { handler: python3 node.py } }\n"
                "check: [programs-behave]",
     .blind_spot = "wrong answers that are well formed"});

}  // namespace

}  // namespace rejoin::sim::invariants::programs_behave
