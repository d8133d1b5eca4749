// Jepsen's histories (github.com/jepsen-io/history), whatever their syntax: each operation is an
// :invoke event, and later an :ok, :fail or :info event of the same process.
//
// Invariants:
// 1. The order of the events orders the operations. :time is only checked and displayed.
// 2. An operation that never completes has an unknown outcome, as in Knossos and Elle.
// 3. Only :ok events contribute values. Jepsen's clients put errors in the others, except for the
//    offsets of a Kafka transaction whose commit timed out.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/formats/draft.hpp"

namespace rejoin::sim::history::formats {

// An operation whose :value is not a list of micro-operations. Until `read_plain_values`, its input
// and output are the :value of its two events, and its key is their :key.
struct PlainOp {
  std::size_t part = 0;
  std::size_t index = 0;
  bool has_key_field = false;
  std::optional<Datum> output{};  // from kOutputField
};

class JepsenReader {
 public:
  explicit JepsenReader(Draft& draft) : draft_(draft) {}

  bool add(const Datum& record, std::size_t at);
  bool finish();

 private:
  struct Process {
    std::uint32_t session = 0;
    bool is_busy = false;
    // Of its last operation:
    Datum f{};
    std::size_t part = 0;
    std::size_t index = 0;
    std::optional<std::size_t> plain{};  // in plain_
  };

  bool read_process(const Datum* field, std::uint32_t& out);
  bool read_order(const Datum& record, bool invokes);
  bool invoke(const Datum& record, std::uint32_t number);
  bool invoke_plain(const Datum& record, Process& process, Op& op);
  bool complete(const Datum& record, std::string_view type, std::uint32_t number);
  bool add_completion(const Datum& record, std::string_view type, std::uint32_t number);
  bool fail_unopened(std::size_t at, std::uint32_t number);
  bool fail(std::string what, std::string hint = {});
  void add_notes();

  Draft& draft_;
  std::size_t at_ = 0;  // of the event that is being read
  std::uint64_t event_ = 0;
  TreeMap<std::uint32_t, Process> processes_;
  std::vector<PlainOp> plain_;
  std::vector<std::pair<std::size_t, std::size_t>> seeks_;  // a part, and an index in it
  std::optional<bool> has_processes_;
  std::int64_t last_index_ = -1;
  std::optional<std::int64_t> last_time_;
  bool has_times_ = true;
  // In a history without invocations: the offset and the process of its first event.
  std::optional<std::pair<std::size_t, std::uint32_t>> first_completion_;
  std::uint64_t direct_reads_ = 0;
};

// Reads the lines of history.txt or jepsen.log.
[[nodiscard]] bool read_text_log(Draft& draft, JepsenReader& reader);

// In jepsen_values.cpp: the meaning of :value.

// Whether it is a list such as [[:r 1 nil] [:append 2 3]].
[[nodiscard]] bool has_micro_ops(const Datum& value);
// Turns [k [[:r 1 nil]]], a transaction under jepsen.independent, into [[:r [k 1] nil]]. Any other
// value stays as it is.
[[nodiscard]] Datum without_tuple(const Datum& value);
// Keeps the offsets and records that an :info event of a Kafka transaction has, if any.
void read_uncertain_outputs(const Datum& value, Op& op);
[[nodiscard]] bool read_invoked_micro_ops(Draft& draft, std::size_t at, const Datum& value, Op& op,
                                          Part& part);
[[nodiscard]] bool read_completed_micro_ops(Draft& draft, std::size_t at, const Datum& value,
                                            Op& op);
// Only the whole history shows whether its values are tuples of jepsen.independent.
[[nodiscard]] bool read_plain_values(Draft& draft, const std::vector<PlainOp>& plain);
// Applies the conventions for nil, :absent and the :add of a counter.
void settle_values(Draft& draft);

}  // namespace rejoin::sim::history::formats
