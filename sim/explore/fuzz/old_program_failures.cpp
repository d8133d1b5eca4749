#include "sim/explore/fuzz/old_program_failures.hpp"

#include <utility>

#include "sim/invariants/codes.hpp"

namespace rejoin::sim {

namespace {

constexpr Phrase kProgramFailures[] = {
    {"exited", "it ended (exit status {status}){}"},
    {"killed", "it ended (signal {signal}, {cause}){}"},
    {"process-ended", "its process `{cause}` ended ({ending}){}"},
    {"client-ended", "the client program ended ({ending}){}"},
    {"closed-output", "it closed its standard output{}"},
    {kCodeNoAnswer, "it did not answer within {seconds} s of real time{}"},
    {"not-listening", "nobody listens on port {port} after {}"},
    {"not-initialised", "it has not answered `init`{}"},
    {"not-started", "no process can be made for it{}"},
    {"not-started", "it cannot be loaded: {}"},
    {"not-started", "the client program: {}"},
    {"livelock", "it never lets time pass: {}"},
    {"busy-loop", "a thread has computed for {}"},
    {"nondeterministic", "it does not always do the same: {}"},
    {"unknown-system-call", "it made the system call {cause}, which the simulated machine{}"},
    {"system-call-hangs", "system call {cause} does not return"},
    {"too-many-threads", "it has more than {limit} threads and processes"},
    {"out-of-memory", "it has written more to files than its `memory`{}"},
    {"unknown-destination", "it sent a message to `{to}`, and there are {}"},
    {"unknown-destination", "it sent `{message}` to node {to}, and there is none"},
    {"unknown-redirect", "it told {client} to ask node {to}, and there is none"},
    {"invalid-call", "it armed timer 2^64 - 1{}"},
    {"invalid-call", "it called `{call}` with{}"},
    {"invalid-call", "it answered a request with {}"},
    {"invalid-call", "it asked for `{}"},
    {"invalid-output", "it answered `{}`, which is no list of actions{}"},
    {"invalid-output", "it wrote more than one line for one event{}"},
    {"invalid-output", "it wrote a line to standard output that is no message{}"},
    {"invalid-output", "its answer is longer than {}"},
    {"invalid-client-output", "the client program wrote {}"},
    {"unsupported-operation", "clients of the workload {workload} know no {operation}"},
    {"invalid-reply", "an answer to a client lacks `in_reply_to`{}"},
    {"invalid-reply", "it answered with {}, and not with the type {}"},
    {"invalid-reply", "an error needs a `code`{}"},
    {"invalid-reply", "the answer to `{}"},
    {"invalid-reply", "`{}` lacks `{}`"},
    {"invalid-reply", "`{}` of `{}` is {}"},
    {"invalid-reply", "the transaction came back as {}"},
    {"invalid-reply", "a transaction read {}, and no list"},
    {"invalid-reply", "its reply to `{request}` does not fit Maelstrom's schema: {}"},
    {"message-storm", "message storm: `{type}` messages {}"},
    {"wrong-echo", "the echo of {} is {}"},
};

}  // namespace

ProgramFailure program_failure_of(std::string_view how) {
  for (const Phrase& phrase : kProgramFailures) {
    if (auto fields = phrase.match(how)) {
      return {.code = std::string(phrase.code), .fields = *std::move(fields)};
    }
  }
  return {.code = kCodeReported, .fields = {{kFieldCause, std::string(how)}}};
}

}  // namespace rejoin::sim
