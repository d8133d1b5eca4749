#include "sim/invariants/answers.hpp"

#include <algorithm>
#include <span>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/invariants/evidence.hpp"

namespace rejoin::sim {

namespace {

bool shows(const Operation& read, const Value& value) {
  if (read.result != ResultKind::value) return false;
  return read.value == value || algo::find(read.others, value) != read.others.end();
}

// ---- Values that are written whole -----------------------------------------------------------

// Adds the write that the value names, unless it is there.
void add_writer(const Value& value, const Operation& read, const World& world, Answer& out) {
  const auto wrote_it = [&](const Operation& write) {
    return write.kind == OperationKind::write && write.value == value;
  };
  for (const RequestId id : out.observed) {
    if (wrote_it(*world.find_write(id))) return;
  }
  if (const KeyHistory* const history = world.history_of(read.key)) {
    const auto& writes = history->writes;
    const auto write = algo::find_if(writes, wrote_it);
    if (write != writes.end()) {
      out.observed.push_back(write->id);
      out.wrong = quoted(value) + " was written by " + to_name(write->id);
      out.code = "wrong-write";
      return;
    }
  }
  out.code = "unwritten-value";
  out.wrong = "no client wrote " + quoted(value) + " to " + read.key;
}

Answer of_values(const Operation& read, const World& world) {
  Answer out;
  for (const RequestId id : read.observed) {
    const Operation* const write = world.find_write(id);
    if (write == nullptr || write->key != read.key) {
      out.wrong = to_name(id) + " is not a write of " + read.key;
    } else if (write->kind == OperationKind::remove || shows(read, write->value)) {
      out.observed.push_back(id);
    } else {
      out.wrong = to_name(id) + " wrote " + quoted(write->value);
    }
  }
  if (read.result != ResultKind::value) return out;
  add_writer(read.value, read, world, out);
  for (const Value& other : read.others) add_writer(other, read, world, out);
  return out;
}

// ---- Values that are merged ------------------------------------------------------------------

// The elements that these changes added, as a set is read.
Value elements_of(std::span<const RequestId> changes, const World& world) {
  TreeSet<Value> elements;
  for (const RequestId id : changes) {
    const Operation& change = *world.find_write(id);
    if (change.kind == OperationKind::add) elements.insert(change.value);
  }
  return join(elements);
}

// The last change is named first, also when what it had added was discarded since.
bool comes_to_set(const Operation& read, const World& world) {
  const std::span<const RequestId> named(read.observed);
  return read.value == elements_of(named, world) ||
         (!named.empty() && read.value == elements_of(named.subspan(1), world));
}

// An increment is named with all that its client had counted before; of these, some without an
// acknowledgement may never have been sent.
bool comes_to_sum(const Operation& read, const KeyHistory& history) {
  TreeMap<ClientId, std::uint64_t> last;
  for (const RequestId id : read.observed) last[id.client] = std::max(last[id.client], id.n);
  std::int64_t least = 0;
  std::int64_t most = 0;
  for (const Operation& write : history.writes) {
    const auto named = last.find(write.id.client);
    if (named == last.end() || write.id.n > named->second) continue;
    const std::int64_t by = number_of(write.value).value_or(0);
    const bool counted = write.returned || write.id.n == named->second;
    if (counted || by < 0) least += by;
    if (counted || by > 0) most += by;
  }
  const std::optional<std::int64_t> sum = number_of(read.value);
  return sum && least <= *sum && *sum <= most;
}

Answer of_merged(const Operation& read, const KeyHistory& history, const World& world) {
  for (const RequestId id : read.observed) {
    const Operation* const change = world.find_write(id);
    if (change == nullptr || change->key != read.key) {
      return {.observed = {}, .wrong = to_name(id) + " is not an update of " + read.key};
    }
  }
  if (read.result != ResultKind::value) return {.observed = read.observed, .wrong = {}};
  const bool counts = history.writes.front().kind == OperationKind::increment;
  if (counts ? comes_to_sum(read, history) : comes_to_set(read, world)) {
    return {.observed = read.observed, .wrong = {}};
  }
  return {.observed = {},
          .wrong = "these updates do not add up to " + quoted(read.value),
          .code = "wrong-merge"};
}

bool is_merged(OperationKind kind) {
  return kind == OperationKind::increment || kind == OperationKind::add ||
         kind == OperationKind::discard;
}

}  // namespace

std::optional<Answer> belied(const Operation& read, const World& world) {
  if (!is_answered_read(read)) return std::nullopt;
  const KeyHistory* const history = world.history_of(read.key);
  const bool merged = history != nullptr && is_merged(history->writes.front().kind);
  // A system of somebody else names nobody: its sets and counters are judged by what they hold.
  if (merged && !world.system().names_writes && read.observed.empty()) return std::nullopt;
  Answer answer = merged ? of_merged(read, *history, world) : of_values(read, world);
  if (answer.wrong.empty()) return std::nullopt;
  return answer;
}

std::optional<std::int64_t> number_of(const Value& text) {
  return parse_number<std::int64_t>(text);
}

}  // namespace rejoin::sim
