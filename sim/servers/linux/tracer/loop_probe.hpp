// Single-steps a stopped thread to find out whether it is in a loop that cannot end by itself.
//
// No other thread runs meanwhile. So if the registers and all memory that the thread has accessed
// return to an earlier state, it repeats that cycle until something else changes the memory.
//
// Statistics counters are exempt: words that the loop increments in place and never looks at, as
// MongoDB does for each lock. Their values tell how long the loop has run in real time. To hide
// that, `settle` skips iterations until the first counter reaches the next multiple of 2^32.
//
// Invariants:
// 1. The thread cannot tell that it was stepped, and no step enters the kernel.
// 2. `settle` and `footprint` depend on the cycle alone, not on where in it the probe began,
//    unless a counter has passed a multiple of 2^32 in the moments before the probe.
//
// Not here: when to probe (Preemption).
#pragma once

#include <sys/types.h>
#include <sys/user.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/linux/tracer/instruction.hpp"

namespace rejoin::sim::real {

// An aligned piece of a thread's memory.
struct MemoryLine {
  static constexpr std::uint64_t kBytes = 64;
  std::uint64_t address = 0;
  bool is_readable = false;
  std::array<std::uint8_t, kBytes> bytes{};

  [[nodiscard]] static MemoryLine read(::pid_t thread, std::uint64_t address);
  friend bool operator==(const MemoryLine&, const MemoryLine&) = default;
};

// The memory of a cycle. Its thread cannot leave the cycle until some of it changes.
struct Footprint {
  std::vector<MemoryLine> lines{};     // all that it accesses, by address
  std::vector<std::uint64_t> locks{};  // lines that it changes and uses atomically, ascending
};

class LoopProbe {
 public:
  enum class Finding : std::uint8_t {
    nothing,  // it computes, for all that the probe has seen
    waits,    // its state changes, but apparently not towards the end of its loop
    repeats,
    wanders,  // it waits, counts nothing, and only its random numbers keep it from repeating
  };

  // `thread` is in a ptrace stop, and stays in one.
  explicit LoopProbe(::pid_t thread);
  LoopProbe(const LoopProbe&) = delete;
  LoopProbe& operator=(const LoopProbe&) = delete;
  ~LoopProbe();

  [[nodiscard]] std::uint64_t instruction_pointer() const { return registers_.rip; }
  // `patient_steps_max` applies to a loop that touches little memory, and pauses or takes locks.
  [[nodiscard]] Finding examine(std::size_t steps_max, std::size_t patient_steps_max);
  // Runs instructions until the budget is used up, or the next one would enter the kernel.
  void advance(std::int64_t& budget);
  // If a step ended in another kind of stop, such as a fault: its status as waitpid has it.
  [[nodiscard]] std::optional<int> other_stop() const { return other_stop_; }

  // ---- After `repeats` ----
  // Advances to the state of the cycle that `variant` selects. False if that is not possible.
  // `guesses_locks`: prefer the states in which its locks look free.
  [[nodiscard]] bool settle(std::uint64_t variant, bool guesses_locks);
  [[nodiscard]] Footprint footprint() const;
  [[nodiscard]] std::vector<std::uint64_t> instruction_addresses() const;

 private:
  struct Line {
    MemoryLine first{};
    MemoryLine now{};
    bool has_changed = false;
    bool is_lock = false;  // the operand of an atomic instruction
  };
  // Before a step.
  struct State {
    std::uint64_t instruction = 0;
    std::uint64_t register_hash = 0;
    std::size_t step = 0;
    Instruction::Flags flags = Instruction::Flags::unknown;  // what the step does with them
    std::uint64_t incremented = 0;                           // address, or 0
    // Computed by `settle`, without the counters.
    std::uint64_t memory_hash = 0;
    std::int64_t lock_bytes = 0;  // that are not zero, compared with the first state
    bool has_counter_flags = false;
  };
  // Of an aligned word.
  struct Change {
    std::size_t step = 0;  // the first state that has it
    std::uint64_t address = 0;
    std::uint64_t before = 0;
    std::uint64_t after = 0;
  };
  using Words = TreeMap<std::uint64_t, std::uint64_t>;  // by address

  [[nodiscard]] bool prepare();
  [[nodiscard]] bool step();
  [[nodiscard]] bool step_and_record();
  [[nodiscard]] std::optional<Instruction> next_instruction();
  [[nodiscard]] bool has_counter() const;
  [[nodiscard]] bool stays_in_place() const;
  [[nodiscard]] bool has_only_counters_changed();
  [[nodiscard]] bool trace_counter_flags();
  [[nodiscard]] std::optional<std::size_t> choose_step(std::uint64_t variant,
                                                       bool guesses_locks) const;
  void skip_iterations() const;
  void note_progress(const Instruction& instruction);
  void note_access(std::uint64_t address, std::uint64_t bytes);
  Line& line_at(std::uint64_t address);
  [[nodiscard]] std::vector<std::uint8_t> vector_registers() const;
  [[nodiscard]] bool seems_to_wait() const;

  const ::pid_t thread_;
  ::user_regs_struct registers_{};
  std::optional<std::uint64_t> signal_mask_{};  // to restore
  std::optional<int> other_stop_{};
  TreeMap<std::uint64_t, Line> lines_;
  std::vector<State> states_;
  std::vector<Change> changes_;
  std::vector<::user_regs_struct> history_;  // before each step
  Words access_kinds_;                       // kIncremented, kOtherAccess
  Words counters_;                           // what one cycle adds
  Words branch_flags_;                       // at each conditional jump
  std::size_t last_new_line_ = 0;            // step
  bool has_progress_ = false;
  bool has_pause_ = false;
  bool has_atomic_ = false;
};

}  // namespace rejoin::sim::real
