#include "sim/app/verify/replay.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <memory>

#include "model/hash.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/app/cli/trace.hpp"
#include "sim/app/guard.hpp"
#include "sim/app/memory.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/subprocess.hpp"
#include "sim/run/verify/canonical.hpp"

namespace rejoin::app {

namespace {

std::string text_of(const sim::EventStep& step) {
  return line_text(line_of(sim::TraceEvent{.at = step.at,
                                           .event = step.event,
                                           .kind = step.kind,
                                           .host = step.host,
                                           .from = step.from,
                                           .id = step.id,
                                           .message = step.message,
                                           .payload = step.payload,
                                           .chain = step.chain})) +
         "  chain " + to_hex(step.chain);
}
std::string text_of(const sim::FactStep& step) {
  return line_text(line_of(step.at, step.event, step.source, step.fact));
}
std::string text_of(const sim::EndStep& step) {
  return "end of run: " + step.verdict + ", digest " + to_hex(step.digest);
}

// The events are alike but for their chains: what was done before them differs.
bool differ_in_chain_only(const sim::RunStep& a, const sim::RunStep& b) {
  const auto* here = std::get_if<sim::EventStep>(&a);
  const auto* there = std::get_if<sim::EventStep>(&b);
  return here != nullptr && there != nullptr && here->chain != there->chain &&
         here->at == there->at && here->event == there->event && here->kind == there->kind &&
         here->host == there->host && here->from == there->from && here->id == there->id &&
         here->message == there->message && here->payload == there->payload;
}

std::string told(ByteView here_bytes, const std::optional<sim::RunStep>& there) {
  const std::optional<sim::RunStep> here = sim::decode_step(here_bytes);
  if (!here) return "cannot decode a step of this run\n";
  std::string out = "the two runs diverge here:\n";
  if (there && differ_in_chain_only(*here, *there)) {
    out =
        "the two runs diverge before this event: an earlier disk write or published fact differs\n";
  }
  const std::string theirs = there ? to_text(*there) : "(already ended)";
  out += "  here:    " + to_text(*here) + "\n  replay:  " + theirs + "\n";
  if (to_text(*here) == theirs) out += "  they differ in bytes that are not shown\n";
  return out;
}

// None of this may affect a run: the content of fresh memory, the time zone, the locale and the
// address of the stack.
std::vector<std::string> perturbed_environment() {
  return {"MALLOC_PERTURB_=165", "TZ=Pacific/Chatham", "LC_ALL=tr_TR.UTF-8",
          "REJOIN_PADDING=" + std::string(12'345, 'x')};
}

}  // namespace

std::string to_text(const sim::RunStep& step) {
  return std::visit([](const auto& known) { return text_of(known); }, step);
}

void Comparer::on_step(ByteView step) {
  if (difference_) return;
  const bool is_there = sim::read_step(other_, there_);
  took_ = took_ || (is_there && sim::decode_step(there_));
  if (is_there && std::equal(step.begin(), step.end(), there_.begin(), there_.end())) return;
  difference_ = told(step, is_there ? sim::decode_step(there_) : std::nullopt);
}

void Comparer::on_event(const sim::TraceEvent& event) {
  if (next_ != nullptr) next_->on_event(event);
  StepSink::on_event(event);
}
void Comparer::on_fact(MonotonicTime at, std::uint64_t event, const FactSource& source,
                       const Fact& fact) {
  if (next_ != nullptr) next_->on_fact(at, event, source, fact);
  StepSink::on_fact(at, event, source, fact);
}
void Comparer::on_send(MonotonicTime at, std::uint64_t event, Address from, Address to,
                       ByteView frame, const Tag& tag) {
  if (next_ != nullptr) next_->on_send(at, event, from, to, frame, tag);
}
void Comparer::on_drop(MonotonicTime at, std::uint64_t event, Address from, Address to,
                       const Tag& tag, sim::DropReason reason) {
  if (next_ != nullptr) next_->on_drop(at, event, from, to, tag, reason);
}

// The second process: what it does goes to standard output, which is the pipe.
Verification run_verified(const Schedule& schedule, const sim::RunOptions& options,
                          const std::string& program) {
  constexpr int kPipeBytes = 1 << 20;
  constexpr std::size_t kBufferBytes = 64 * 1024;
  std::vector<std::string> arguments = {program.empty() ? "rejoin" : program, "replay-steps"};
  if (!options.expectations) arguments.emplace_back("--no-expect");
  const std::string name = program.empty() ? "the second process" : "`" + program + "`";
  // A file, because a pipe would block if the program did not read it.
  os::Descriptor input = os::Descriptor::in_memory();
  if (!input.write_all(sim::encode_schedule(schedule))) input.close();
  ::lseek(input.get(), 0, SEEK_SET);
  auto [reader, writer] = os::Descriptor::pipe();
  (void)::fcntl(writer.get(), F_SETPIPE_SZ, kPipeBytes);  // if allowed, lets one side run ahead
  os::Subprocess second(arguments, {.executable = program.empty() ? "/proc/self/exe" : program,
                                    .environment = perturbed_environment(),
                                    .input = input.get(),
                                    .output = writer.get()});
  writer.close();
  Verification out;
  if (const auto error = second.start_error()) {
    out.record = sim::run(schedule, options);
    out.failure = "cannot start " + name + ": " + error.message();
    return out;
  }
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> steps(::fdopen(reader.release(), "rb"),
                                                        std::fclose);
  std::setvbuf(steps.get(), nullptr, _IOFBF, kBufferBytes);
  Comparer comparer(steps.get(), options.trace);
  sim::RunOptions compared = options;
  compared.trace = &comparer;
  out.record = sim::run(schedule, compared);
  comparer.on_end(out.record);
  steps.reset();  // if the second process is still writing, SIGPIPE ends it
  const os::WaitStatus status = second.wait();
  const bool failed = !status.is_success() && status.signal != SIGPIPE;
  const std::string ended = failed ? "ended with " + status.text() : "ended";
  if (status.code == kReplayOutOfMemory) {
    out.failure = "out of memory in the second process: " + to_clause(memory_limit());
  } else if (!comparer.took()) {
    out.failure = fmt::format(
        "{} did not replay the schedule: it {} and wrote no valid step\n  hint: --verify-with "
        "needs a `rejoin` or `rejoin_digests` built from the same source (schedule format {}, "
        "shape {:016x}); `./dev digests` builds the latter",
        name, ended, sim::kCanonicalFormat, hash64(sim::schedule_shape()));
  } else {
    out.difference = comparer.difference();
    if (failed) out.difference = out.difference.value_or("") + "  " + name + " " + ended + "\n";
  }
  return out;
}

}  // namespace rejoin::app
