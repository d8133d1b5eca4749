#include <algorithm>
#include <set>

#include "sim/invariants/key_invariants.hpp"

namespace rejoin::sim::invariants::sets_keep_elements {

namespace {

std::set<Value> elements_of(const Value& text) {
  std::set<Value> out;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t end = std::min(text.find(", ", from), text.size());
    out.insert(text.substr(from, end - from));
    from = end + 2;
  }
  return out;
}

// Of a large set some elements, and how many there are.
std::string shown(const Value& elements, std::size_t count) {
  constexpr std::size_t kLong = 100;
  if (elements.size() <= kLong) return elements;
  return elements.substr(0, elements.rfind(", ", kLong)) + ", ...: " + count_text(count, "element");
}

class SetsKeepElements final : public MergedReads {
 public:
  explicit SetsKeepElements(const Params& params) : MergedReads(OperationKind::add, params) {}

  void check(const FactEvent& event, const Operation& read, const std::vector<Operation>& writes,
             const World& world) override {
    const std::set<Value> seen =
        read.result == ResultKind::value ? elements_of(read.value) : std::set<Value>{};
    std::string problem;
    const Value* element_at_fault = nullptr;
    const Operation* witness = nullptr;
    for (const Operation& add : writes) {
      if (!must_be_complete(read)) break;
      if (!must_be_seen(add, read, writes, world) || seen.contains(add.value)) continue;
      problem = "lacks \"" + add.value + "\", which was added and never discarded";
      witness = &add;
      element_at_fault = &add.value;
    }
    for (const Value& element : seen) {
      const bool added = std::any_of(writes.begin(), writes.end(), [&](const Operation& write) {
        return write.kind == OperationKind::add && write.value == element &&
               write.invoked <= *read.returned;
      });
      if (added) continue;
      problem = "has \"" + element + "\", which was never added";
      witness = nullptr;
      element_at_fault = &element;
    }
    const NodeId server = server_of(read);
    if (element_at_fault == nullptr || !is_new(server, read.key)) return;
    Evidence evidence;
    if (witness != nullptr) evidence.add(*witness);
    evidence.add(read);
    report(event, {.node = server,
                   .key = read.key,
                   .says = read_text(read) + " returned {" + shown(read.value, seen.size()) +
                           "}, which " + problem,
                   .evidence = evidence.lines(),
                   .code = witness != nullptr ? "element-lost" : "element-never-added",
                   .fields = Details()
                                 .add("read", to_name(read.id))
                                 .add("element", *element_at_fault)
                                 .add("elements", seen.size())
                                 .take()});
  }

  [[nodiscard]] std::string why_vacuous() const override {
    return "no set was read through a coordinator";
  }

 private:
  static bool must_be_seen(const Operation& add, const Operation& read,
                           const std::vector<Operation>& writes, const World& world) {
    if (add.kind != OperationKind::add) return false;
    const bool meets = world.levels_meet(add.level, read.level);
    if (!meets || !add.returned || *add.returned >= read.invoked) return false;
    return std::none_of(writes.begin(), writes.end(), [&](const Operation& other) {
      return other.kind == OperationKind::discard && other.value == add.value &&
             other.invoked <= *read.returned;
    });
  }
};

[[maybe_unused]] const bool registered = register_invariant<SetsKeepElements>(
    "sets-keep-elements", "a set holds what was added and not discarded, and nothing else",
    "Checked on every read of a set, except direct reads. An element must be present if its "
    "addition was acknowledged before the read began and the consistency levels overlap (W + R > "
    "N), unless a discard of it began before the read returned. An element that was never added "
    "must be absent. Jepsen's set checker uses the same rule. If `reads` names a step, reads in "
    "other steps may miss any element.",
    false, {MergedReads::reads_param()});

}  // namespace

}  // namespace rejoin::sim::invariants::sets_keep_elements
