// Chooses the write whose path explains a failure of an external system.

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/run/causes/subjects.hpp"
#include "sim/run/causes/values/write_path.hpp"

namespace rejoin::sim::why {

namespace following {
namespace {

const Operation* find_operation(const RunRecord& record, RequestId id) {
  const auto found = algo::find(record.history, id, &Operation::id);
  return found == record.history.end() ? nullptr : &*found;
}

bool is_plain_change(const Operation& operation) {
  return operation.kind == OperationKind::write || operation.kind == OperationKind::remove;
}

bool precedes(const Operation& first, const Operation& second) {
  return first.result == ResultKind::ok && first.returned && *first.returned < second.invoked;
}

const Operation* last_change(const RunRecord& record, const Key& key, MonotonicTime before) {
  const Operation* out = nullptr;
  for (const Operation& each : record.history) {
    if (each.key == key && is_plain_change(each) && each.result == ResultKind::ok &&
        each.returned < before)
      out = &each;
  }
  return out;
}

const Operation* value_read_by(const RunRecord& record, const Operation& read) {
  return read.observed.empty() ? nullptr : find_operation(record, read.observed.front());
}

// Returns a write that had taken effect before the read began, and that its answer is older than.
const Operation* missed_by(const RunRecord& record, const Operation& read, const Subjects& about) {
  const Operation* const seen = value_read_by(record, read);
  const auto is_missed = [&](const Operation* write) {
    if (write == nullptr || write->key != read.key || !is_plain_change(*write)) return false;
    return seen == nullptr
               ? read.result == ResultKind::not_found && write->kind == OperationKind::write
               : precedes(*seen, *write);
  };
  for (const Operation* const each : about.operations) {
    if (precedes(*each, read) && is_missed(each)) return each;
  }
  // An earlier read may have shown a write that was never acknowledged.
  for (const Operation* const each : about.operations) {
    if (each->kind != OperationKind::read || !(each->returned < read.invoked)) continue;
    if (const Operation* const shown = value_read_by(record, *each); is_missed(shown)) return shown;
  }
  const Operation* const last = last_change(record, read.key, read.invoked);
  return is_missed(last) ? last : nullptr;
}

// Returns the write whose value that node, or else the first one that was behind, returned last.
const Operation* returned_instead(const RunRecord& record, const FollowedWrite& followed,
                                  MonotonicTime symptom) {
  const auto copies = record.values->copies.find(followed.write->key);
  if (copies == record.values->copies.end()) return nullptr;
  TreeMap<NodeId, const ObservedCopy*> last;
  for (const ObservedCopy& each : copies->second) {
    if (each.from <= symptom && (followed.node.is_none() || each.node == followed.node))
      last[each.node] = &each;
  }
  for (const auto& [node, copy] : last) {
    if (copy->answer.kind == CopyAnswer::Kind::value &&
        !is_current(copy->answer, copy->from, *followed.write, record))
      return find_operation(record, copy->answer.write);
  }
  return nullptr;
}

}  // namespace
}  // namespace following

bool is_current(const CopyAnswer& answer, MonotonicTime at, const Operation& write,
                const RunRecord& record) {
  const auto replaces_it = [&write](const Operation& other) {
    return other.id == write.id || (other.key == write.key && following::precedes(write, other));
  };
  if (answer.kind == CopyAnswer::Kind::value) {
    const Operation* const seen = following::find_operation(record, answer.write);
    return seen != nullptr && replaces_it(*seen);
  }
  return answer.kind == CopyAnswer::Kind::not_found &&
         algo::any_of(record.history, [&](const Operation& each) {
           return each.kind == OperationKind::remove && each.invoked <= at && replaces_it(each);
         });
}

std::optional<FollowedWrite> followed_write(const Case& run, const Explanation::Failure& failure,
                                            const Violation* violation, MonotonicTime symptom) {
  const RunRecord& record = run.record;
  const Subjects about = subjects_of(run, failure, violation);
  if (about.topic == Topic::waiting) return std::nullopt;
  const Operation* read = about.operation("read");
  if (about.is_of_step && !about.operations.empty()) read = about.operations.front();
  if (read != nullptr && read->kind != OperationKind::read) return std::nullopt;

  FollowedWrite out{.node = violation == nullptr ? NodeId() : violation->node};
  for (const char* const field : {"write", "delete", "missed"}) {
    if (const Operation* const named = about.operation(field)) out.write = named;
  }
  if (out.write == nullptr && read != nullptr)
    out.write = following::missed_by(record, *read, about);
  if (out.write == nullptr && read == nullptr && violation != nullptr) {
    out.write = following::last_change(record, violation->key, symptom);
    out.was_answered = false;
  }
  if (out.write == nullptr || !following::is_plain_change(*out.write)) return std::nullopt;

  if (read == nullptr) {
    out.instead = following::returned_instead(record, out, symptom);
  } else {
    out.instead = following::value_read_by(record, *read);
    if (!read->served_by.is_none()) out.node = read->served_by;
  }
  return out;
}

}  // namespace rejoin::sim::why
