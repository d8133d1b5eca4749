// Which reads of a set or counter must be complete: all of them, or only the final ones.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/history/objects.hpp"
#include "sim/history/workload.hpp"

namespace rejoin::sim::history::convergence {

[[nodiscard]] ParamSpec reads_param();

[[nodiscard]] inline bool is_read(const Op& op) {
  return op.micro_ops.front().function == "read";
}

// The operations on one set or counter.
struct Object {
  std::string key;
  std::string name;  // for messages: `the set`, `set 7`
  objects::Operations operations;
  bool is_strict = false;  // every read must be complete
  bool by_marks = false;   // the final reads are those with Op::is_final
  // Otherwise, each process's last read is final, if it began after the last change completed.
  const Op* last_change = nullptr;
  const Op* last_read = nullptr;   // that succeeded; if `is_strict`, no other read is final
  std::uint64_t others_ended = 0;  // a moment: the last change of any other process
  TreeMap<std::pair<std::uint32_t, NodeId>, const Op*> last_reads{};  // by process and node

  [[nodiscard]] bool is_final(const Op& read) const;
};

// Runs the checker of one object on each key, and applies the rules that sets and counters share:
// 1. An object with an acknowledged change needs a successful final read, unless `reads` is `all`.
//    Without one, or with changes that began after its last read, the history does not pass.
// 2. A node whose final reads all failed leaves the result of a run unknown. In a file it gets a
//    note, because Jepsen and Maelstrom ignore such reads.
class Checker {
 public:
  Checker(const History& history, std::string_view noun) : history_(history), noun_(noun) {}
  Checker(const Checker&) = delete;
  Checker& operator=(const Checker&) = delete;
  virtual ~Checker() = default;

  // Call it once.
  [[nodiscard]] Report run(const Params& params);

 protected:
  // Returns whether the reads could have shown a lost change.
  virtual bool check(const Object& object) = 0;

  // An object gets one violation for each node, and the report has a limit.
  [[nodiscard]] bool may_report(const Op& read) const;
  // `says` continues `a final read of the set by process 1 on line 7 returned `.
  Violation& report(const Object& object, const Op& read, std::string code,
                    const std::string& says);

  const History& history_;
  Report report_;

 private:
  void note_unread_nodes();

  std::string_view noun_;
  std::size_t first_of_object_ = 0;  // in report_.violations
};

// Its final operation is one read.
class FinalReadGenerator : public Generator {
 public:
  std::vector<MicroOp> next_final(Turn& /*turn*/, std::uint64_t done) final {
    if (done != 0) return {};
    return {{.function = "read"}};
  }
};

}  // namespace rejoin::sim::history::convergence
