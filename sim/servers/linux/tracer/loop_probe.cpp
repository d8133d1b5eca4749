#include "sim/servers/linux/tracer/loop_probe.hpp"

#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <string>
#include <tuple>

#include "model/algo.hpp"
#include "model/random.hpp"
#include "model/tree_map.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/linux/tracer/guest.hpp"

namespace rejoin::sim::real {

namespace loop_probing {
namespace {

constexpr std::uint64_t kTrapBit = std::uint64_t{1} << (SIGTRAP - 1);
constexpr std::uint64_t kArithmeticFlags = 0x8d5;
constexpr std::uint64_t kDebugFlags = 0x10100;  // resume and trap
constexpr std::uint64_t kWordBytes = 8;
constexpr std::uint64_t kIncremented = 1;
constexpr std::uint64_t kOtherAccess = 2;

::user_regs_struct read_registers(::pid_t thread) {
  ::user_regs_struct out{};
  ::ptrace(PTRACE_GETREGS, thread, nullptr, &out);
  out.eflags &= ~kDebugFlags;
  return out;
}

std::uint64_t hash_words(std::uint64_t hash, const void* data, std::size_t size) {
  for (std::size_t at = 0; at < size; at += sizeof hash) {
    std::uint64_t word = 0;
    std::memcpy(&word, static_cast<const char*>(data) + at, sizeof word);
    hash = mix(hash, word);
  }
  return hash;
}

std::uint64_t word_of(const MemoryLine& line, std::uint64_t offset) {
  std::uint64_t word = 0;
  std::memcpy(&word, &line.bytes[offset], sizeof word);
  return word;
}

std::int64_t nonzero_bytes(std::uint64_t word) {
  std::int64_t count = 0;
  for (; word != 0; word >>= 8U) count += (word & 0xffU) != 0 ? 1 : 0;
  return count;
}

// Whether SIGTRAP is pending or ignored. A step would swallow it, or reset its action.
bool is_trap_in_use(::pid_t thread) {
  const std::string text = os::read_or_empty("/proc/" + std::to_string(thread) + "/status");
  for (const char* const name : {"SigPnd:", "ShdPnd:", "SigIgn:"}) {
    const char* const field = std::strstr(text.c_str(), name);
    if (field == nullptr) return true;
    if ((std::strtoull(field + std::strlen(name), nullptr, 16) & kTrapBit) != 0) return true;
  }
  return false;
}

}  // namespace
}  // namespace loop_probing

MemoryLine MemoryLine::read(::pid_t thread, std::uint64_t address) {
  MemoryLine out{.address = address};
  out.is_readable = GuestMemory(thread).read(address, out.bytes.data(), kBytes);
  return out;
}

LoopProbe::LoopProbe(::pid_t thread)
    : thread_(thread), registers_(loop_probing::read_registers(thread)) {}

LoopProbe::~LoopProbe() {
  if (signal_mask_) ::ptrace(PTRACE_SETSIGMASK, thread_, sizeof *signal_mask_, &*signal_mask_);
}

bool LoopProbe::prepare() {
  if (loop_probing::is_trap_in_use(thread_)) return false;
  // A trap that finds SIGTRAP blocked unblocks it and resets its action (force_sig_info_to_task in
  // kernel/signal.c).
  std::uint64_t mask = 0;
  if (::ptrace(PTRACE_GETSIGMASK, thread_, sizeof mask, &mask) != 0) return false;
  if ((mask & loop_probing::kTrapBit) == 0) return true;
  signal_mask_ = mask;
  mask &= ~loop_probing::kTrapBit;
  return ::ptrace(PTRACE_SETSIGMASK, thread_, sizeof mask, &mask) == 0;
}

LoopProbe::Finding LoopProbe::examine(std::size_t steps_max, std::size_t patient_steps_max) {
  constexpr std::size_t kSmallLoopLines = 256;
  const bool is_in_system_call = registers_.orig_rax != ~0ULL;
  if (is_in_system_call || !prepare()) return Finding::nothing;
  const ::user_regs_struct first = registers_;
  const std::vector<std::uint8_t> first_vectors = vector_registers();
  const auto may_wander = [this] {
    return (has_pause_ || has_atomic_ || !has_progress_) && lines_.size() < kSmallLoopLines;
  };
  while (states_.size() < (may_wander() ? std::max(steps_max, patient_steps_max) : steps_max)) {
    if (!step_and_record()) return Finding::nothing;
    ::user_regs_struct now = registers_;
    now.eflags ^= (now.eflags ^ first.eflags) & loop_probing::kArithmeticFlags;
    if (std::memcmp(&now, &first, sizeof first) != 0 || !has_only_counters_changed()) continue;
    if (first_vectors.empty() || vector_registers() != first_vectors) continue;
    if (!trace_counter_flags()) return Finding::nothing;
    if (registers_.eflags == first.eflags || states_.front().has_counter_flags) {
      return Finding::repeats;
    }
  }
  if (patient_steps_max != 0 && may_wander() && stays_in_place() && !has_counter())
    return Finding::wanders;
  return seems_to_wait() ? Finding::waits : Finding::nothing;
}

// A loop that ends by itself has some register or word that moves in small steps in one direction.
// Halves are looked at apart, because two 32-bit variables may share a word.
bool LoopProbe::has_counter() const {
  constexpr unsigned kRises = 1;
  constexpr unsigned kFalls = 2;
  constexpr std::uint32_t kSmallStep = 1U << 16U;
  TreeMap<std::array<std::uint64_t, 3>, unsigned> moves;
  const auto note = [&moves](std::uint64_t instruction, std::uint64_t place, std::uint64_t before,
                             std::uint64_t after) {
    for (const unsigned shift : {0U, 32U}) {
      const auto up = static_cast<std::uint32_t>((after >> shift) - (before >> shift));
      if (up != 0)
        moves[{instruction, place, shift}] |= up < kSmallStep        ? kRises
                                              : 0U - up < kSmallStep ? kFalls
                                                                     : kRises | kFalls;
    }
  };
  for (const Change& change : changes_) note(0, change.address, change.before, change.after);
  using General = std::array<std::uint64_t, 15>;  // r15 to rdi
  TreeMap<std::uint64_t, General> last;           // by instruction
  for (const ::user_regs_struct& registers : history_) {
    General now{};
    std::memcpy(now.data(), &registers, sizeof now);
    const General before = std::exchange(last.try_emplace(registers.rip, now).first->second, now);
    for (std::size_t n = 0; n < now.size(); ++n) note(registers.rip, n, before[n], now[n]);
  }
  return algo::any_of(moves, [](const auto& each) { return each.second != (kRises | kFalls); });
}

void LoopProbe::advance(std::int64_t& budget) {
  // Our vDSO advances the clock in two steps. Only it has code in the page of its ELF header.
  constexpr std::int64_t kVdsoStepsMax = 200;
  const auto is_in_vdso = [this] {
    return std::memcmp(line_at(registers_.rip & ~(kPageSize - 1)).now.bytes.data(), ELFMAG,
                       SELFMAG) == 0;
  };
  if (!prepare()) return;
  while (budget > 0 || (budget > -kVdsoStepsMax && is_in_vdso())) {
    const std::optional<Instruction> instruction = next_instruction();
    // Processors differ in how many steps a repeated string instruction takes.
    if (!instruction || instruction->is_string || !step()) return;
    const std::uint64_t before =
        std::exchange(registers_, loop_probing::read_registers(thread_)).orig_rax;
    if (before == ~0ULL || registers_.orig_rax == ~0ULL) --budget;  // not for leaving the kernel
  }
}

bool LoopProbe::has_only_counters_changed() {
  counters_.clear();
  for (const auto& [address, line] : lines_) {
    if (!line.has_changed) continue;
    if (line.first.is_readable != line.now.is_readable) return false;
    for (std::uint64_t at = 0; at < MemoryLine::kBytes; at += loop_probing::kWordBytes) {
      const std::uint64_t added =
          loop_probing::word_of(line.now, at) - loop_probing::word_of(line.first, at);
      if (added == 0) continue;
      if (access_kinds_[address + at] != loop_probing::kIncremented) return false;
      counters_[address + at] = added;
    }
  }
  return true;
}

// An increment leaks the counter into the flags. Marks the states in which it is there, and returns
// false if the loop may read it. The second round covers the end of the cycle.
bool LoopProbe::trace_counter_flags() {
  bool is_leaked = false;
  for (int round = 0; round < 2; ++round) {
    for (State& state : states_) {
      state.has_counter_flags = is_leaked;
      if (counters_.contains(state.incremented)) {
        is_leaked = true;
      } else if (state.flags == Instruction::Flags::overwritten) {
        is_leaked = false;
      } else if (is_leaked && state.flags == Instruction::Flags::unknown) {
        return false;
      }
    }
  }
  return true;
}

bool LoopProbe::step() {
  if (::ptrace(PTRACE_SINGLESTEP, thread_, nullptr, nullptr) != 0) return false;
  int status = 0;
  while (::waitpid(thread_, &status, __WALL) < 0) {
    if (errno != EINTR) return false;
  }
  if (WIFSTOPPED(status) && status >> 8 == SIGTRAP) return true;
  other_stop_ = status;
  return false;
}

LoopProbe::Line& LoopProbe::line_at(std::uint64_t address) {
  address -= address % MemoryLine::kBytes;
  const auto [at, is_new] = lines_.try_emplace(address);
  if (is_new) {
    at->second.first = at->second.now = MemoryLine::read(thread_, address);
    last_new_line_ = states_.size();
  }
  return at->second;
}

// Nothing if it cannot be stepped.
std::optional<Instruction> LoopProbe::next_instruction() {
  Instruction::Code code{};
  for (std::size_t at = 0; at < code.size();) {
    const std::size_t offset = (registers_.rip + at) % MemoryLine::kBytes;
    const std::size_t size = std::min(code.size() - at, MemoryLine::kBytes - offset);
    const MemoryLine& line = line_at(registers_.rip + at).now;
    if (at == 0 && !line.is_readable) return std::nullopt;
    std::memcpy(&code[at], &line.bytes[offset], size);
    at += size;
  }
  const Instruction instruction = decode_instruction(code, registers_);
  return instruction.is_opaque ? std::nullopt : std::optional(instruction);
}

bool LoopProbe::step_and_record() {
  const std::optional<Instruction> next = next_instruction();
  if (!next) return false;
  const Instruction& instruction = *next;
  history_.push_back(registers_);
  note_progress(instruction);

  std::vector<Line*> accessed = {&line_at(registers_.rsp - 8), &line_at(registers_.rsp - 1)};
  (void)line_at(registers_.rsp + 7);  // pop and ret only read
  note_access(registers_.rsp - 8, 16);
  const bool increments =
      instruction.increments && instruction.addresses[0] % loop_probing::kWordBytes == 0;
  for (std::size_t n = 0; n < instruction.address_count; ++n) {
    const std::uint64_t address = instruction.addresses[n];
    accessed.push_back(&line_at(address));
    if (increments) {
      access_kinds_[address] |= loop_probing::kIncremented;
      continue;
    }
    if (instruction.is_atomic) accessed.back()->is_lock = true;
    accessed.push_back(&line_at(address + instruction.access_bytes - 1));
    note_access(address, instruction.access_bytes);
  }
  accessed.erase(std::unique(accessed.begin(), accessed.end()), accessed.end());
  states_.push_back({.instruction = registers_.rip,
                     .register_hash = loop_probing::hash_words(0, &registers_, sizeof registers_),
                     .step = states_.size(),
                     .flags = instruction.flags,
                     .incremented = increments ? instruction.addresses[0] : 0});
  if (!step()) return false;
  registers_ = loop_probing::read_registers(thread_);
  for (Line* const line : accessed) {
    const MemoryLine now = MemoryLine::read(thread_, line->now.address);
    if (now == line->now) continue;
    for (std::uint64_t at = 0; at < MemoryLine::kBytes; at += loop_probing::kWordBytes) {
      const Change change{states_.size(), now.address + at, loop_probing::word_of(line->now, at),
                          loop_probing::word_of(now, at)};
      if (change.before != change.after) changes_.push_back(change);
    }
    line->now = now;
    line->has_changed = true;
  }
  return true;
}

void LoopProbe::note_access(std::uint64_t address, std::uint64_t bytes) {
  const std::uint64_t offset = address % loop_probing::kWordBytes;
  for (std::uint64_t at = 0; at < offset + bytes; at += loop_probing::kWordBytes) {
    access_kinds_[address - offset + at] |= loop_probing::kOtherAccess;
  }
}

// A comparison of a counter with its bound sets other flags from one iteration to the next, at
// least the parity. A test of memory that nobody changes sets the same ones.
void LoopProbe::note_progress(const Instruction& instruction) {
  has_atomic_ = has_atomic_ || instruction.is_atomic;
  has_pause_ = has_pause_ || instruction.is_pause;
  has_progress_ = has_progress_ || instruction.hides_progress;
  if (!instruction.is_branch) return;
  const std::uint64_t flags = registers_.eflags & loop_probing::kArithmeticFlags;
  if (branch_flags_.try_emplace(registers_.rip, flags).first->second != flags) has_progress_ = true;
}

bool LoopProbe::stays_in_place() const {
  constexpr std::size_t kIterationsMin = 8;
  return last_new_line_ * kIterationsMin < states_.size();
}

bool LoopProbe::seems_to_wait() const {
  return stays_in_place() && (has_pause_ || !has_progress_);
}

std::vector<std::uint8_t> LoopProbe::vector_registers() const {
  constexpr std::size_t kStateBytesMax = 16'384;
  std::vector<std::uint8_t> out(kStateBytesMax);
  ::iovec buffer{out.data(), out.size()};
  const bool is_read = ::ptrace(PTRACE_GETREGSET, thread_, long{NT_X86_XSTATE}, &buffer) == 0;
  out.resize(is_read ? buffer.iov_len : 0);
  return out;
}

bool LoopProbe::settle(std::uint64_t variant, bool guesses_locks) {
  const std::optional<std::size_t> steps = choose_step(variant, guesses_locks);
  if (!steps) return false;
  for (std::size_t n = 0; n < *steps; ++n) {
    if (!step()) return false;
  }
  skip_iterations();
  return true;
}

void LoopProbe::skip_iterations() const {
  if (counters_.empty()) return;
  constexpr std::uint64_t kBlock = std::uint64_t{1} << 32U;
  const GuestMemory memory(thread_);
  const auto [lead, lead_step] = *counters_.begin();
  const std::uint64_t distance = kBlock - memory.get<std::uint64_t>(lead) % kBlock;
  const std::uint64_t iterations = (distance + lead_step - 1) / lead_step;
  for (const auto& [address, added] : counters_) {
    memory.put(address, memory.get<std::uint64_t>(address) + iterations * added);
  }
}

std::optional<std::size_t> LoopProbe::choose_step(std::uint64_t variant, bool guesses_locks) const {
  // The hash covers the contents of all words that change, wherever the probe began.
  std::uint64_t memory_hash = 0;
  Words seen = counters_;
  for (const Change& change : changes_) {
    if (seen.try_emplace(change.address).second) memory_hash += mix(change.address, change.before);
  }
  std::vector<State> order;
  std::int64_t lock_bytes = 0;
  auto change = changes_.begin();
  for (State state : states_) {
    for (; change != changes_.end() && change->step <= state.step; ++change) {
      if (counters_.contains(change->address)) continue;
      memory_hash += mix(change->address, change->after) - mix(change->address, change->before);
      if (!lines_.at(change->address - change->address % MemoryLine::kBytes).is_lock) continue;
      lock_bytes +=
          loop_probing::nonzero_bytes(change->after) - loop_probing::nonzero_bytes(change->before);
    }
    state.lock_bytes = lock_bytes;
    state.memory_hash = memory_hash;
    if (!state.has_counter_flags) order.push_back(state);
  }
  if (order.empty()) return std::nullopt;
  const auto key = [](const State& s) {
    return std::tie(s.lock_bytes, s.instruction, s.register_hash, s.memory_hash);
  };
  algo::stable_sort(order, [&](const State& a, const State& b) { return key(a) < key(b); });
  // A free lock is usually zero, so the first states are those in which others can take it. Some
  // variants select among all states, for the locks that work differently.
  constexpr std::uint64_t kAnyStateEvery = 8;
  std::size_t choices = order.size();
  if (guesses_locks && variant % kAnyStateEvery != 0) {
    while (order[choices - 1].lock_bytes != order.front().lock_bytes) --choices;
  }
  const State& chosen = order[variant / kAnyStateEvery % choices];
  // States that differ in vector registers alone have no order.
  const auto is_alike = [&](const State& each) { return key(each) == key(chosen); };
  if (algo::count_if(order, is_alike) != 1) return std::nullopt;
  return chosen.step;
}

Footprint LoopProbe::footprint() const {
  Footprint out;
  for (const auto& [address, line] : lines_) {
    out.lines.push_back(line.has_changed ? MemoryLine::read(thread_, address) : line.now);
    if (line.has_changed && line.is_lock) out.locks.push_back(address);
  }
  return out;
}

std::vector<std::uint64_t> LoopProbe::instruction_addresses() const {
  std::vector<std::uint64_t> out;
  out.reserve(states_.size());
  for (const State& state : states_) out.push_back(state.instruction);
  return out;
}

}  // namespace rejoin::sim::real
