#include "sim/run/timeline/step_words.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "sim/faults/fault.hpp"

namespace rejoin::sim {

namespace {

// Each once.
std::vector<Key> distinct(std::vector<Key> keys) {
  // As numbered keys come: key-9 before key-10.
  const auto is_before = [](const Key& a, const Key& b) {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  };
  if (!std::ranges::is_sorted(keys, is_before)) algo::stable_sort(keys, is_before);
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

std::string list_keys(const std::vector<Key>& keys) {
  return keys.empty() ? "nothing" : name_ranges(distinct(keys));
}

// ` (8 keys, 16 operations)`; nothing of one.
std::string says_how_many(const std::vector<Key>& keys) {
  if (keys.size() < 2) return {};
  const std::size_t different = distinct(keys).size();
  std::string out = " (" + std::to_string(different) + (different == 1 ? " key" : " keys");
  if (different != keys.size()) out += ", " + std::to_string(keys.size()) + " operations";
  return out + ")";
}

bool is_one(const Selectors& who) {
  using Kind = Selector::Kind;
  constexpr Kind kOnes[] = {Kind::node,  Kind::leader, Kind::follower,       Kind::member,
                            Kind::owner, Kind::twin,   Kind::random_in_role, Kind::follower_of};
  if (who.size() != 1) return false;
  const Selector& only = who.front();
  return std::find(std::begin(kOnes), std::end(kOnes), only.kind) != std::end(kOnes) ||
         (only.kind == Kind::random && only.count == 1);
}

// `node-3`, `the leader`, `one of node-1 and node-2`, `some node`.
std::string says_whom(const trigger::When& when) {
  if (!when.node.is_none()) return to_name(when.node);
  if (when.who.empty()) return "some node";
  Params params;
  params.set("who", when.who);
  return (is_one(when.who) ? "" : "one of ") + says_hosts(params, "who");
}

// What a step that does nothing waited for.
std::string says(const Trigger& trigger) {
  using What = trigger::When::What;
  if (const auto* quiet = std::get_if<trigger::Quiet>(&trigger)) {
    return "nothing has changed for " + to_text(quiet->length);
  }
  const auto* when = std::get_if<trigger::When>(&trigger);
  if (when == nullptr) return "wait";
  const std::string node = says_whom(*when);
  const std::string count = std::to_string(when->count);
  const bool is_anyone = when->node.is_none() && when->who.empty();
  const std::pair<What, std::string> texts[] = {
      {What::removed, node + " is removed"},
      {What::joined, node + " has joined"},
      {What::leader, is_anyone ? "there is a leader" : node + " leads"},
      {What::rebalanced, "partitions are rebalanced"},
      {What::repair_started, node + " starts a repair"},
      {What::repair_completed, node + " has repaired a partition"},
      {What::started, when->text + " has started"},
      {What::ended, when->text + " has ended"},
      {What::acknowledged, node + " has acknowledged a change"},
      {What::crashed, node + " has crashed"},
      {What::halted, node + " has halted"},
      {What::storage_corrupt, node + " detects disk corruption"},
      {What::gate_opened, node + " lifts a read fence"},
      {What::hook_fired, "a hook has run on " + node},
      {What::suspected, node + " is suspected"},
      {What::declared_down, node + " is declared down"},
      {What::upgraded, node + " runs a different version"},
      {What::logged, "a program logs `" + when->text + "`"},
      {What::committed_index, "entry " + count + " is committed"},
      {What::committed_count, count + " more entries are committed"},
      {What::sync_requested, node + " starts disk sync " + count},
      {What::sync_completed, node + " completes disk sync " + count},
  };
  const auto* const found =
      std::ranges::find(texts, when->what, &std::pair<What, std::string>::first);
  return found == std::end(texts) ? "wait" : found->second;
}

std::string says(const action::Workload& workload) {
  if (workload.is_final) return "final operations of the " + workload.model + " workload";
  std::string out = workload.model + (workload.model.empty() ? "" : " ") + "workload of ";
  out += workload.operations ? std::to_string(*workload.operations) + " operations"
                             : to_text(workload.lasts.value_or(Duration{}));
  if (workload.model.empty())
    out += " on " + (workload.keys.empty() ? workload.preloaded.text() : list_keys(workload.keys));
  if (workload.keep) out += ", selected operations only";
  return out;
}

}  // namespace

std::string words_of(const Step& step) {
  if (const auto* workload = std::get_if<action::Workload>(&step.action)) return says(*workload);
  if (const auto* inject = std::get_if<action::Inject>(&step.action)) {
    return describe_fault(*Faults::find(inject->fault), inject->params);
  }
  if (const auto* end = std::get_if<action::End>(&step.action))
    return (end->only_if_waiting ? "last chance for " : "end of ") + end->label;
  const auto* operate = std::get_if<action::Operate>(&step.action);
  if (awaits_replicas(step)) return "wait until the replicas agree";
  if (operate == nullptr) return says(step.trigger);
  std::string out;
  switch (operate->kind) {
    case OperationKind::write:
      out = "write ";
      break;
    case OperationKind::remove:
      out = "delete ";
      break;
    case OperationKind::read:
      out = "read ";
      break;
    case OperationKind::transaction:  // only workloads have them
    case OperationKind::configure:
      out = "set ";
      break;
    case OperationKind::increment:
      out = "add " + (operate->value.empty() ? std::string("1") : operate->value) + " to counter ";
      break;
    case OperationKind::add:
      out = "add " + (operate->value.empty() ? "an element" : excerpt(operate->value)) + " to ";
      break;
    case OperationKind::discard:
      out = "discard " + excerpt(operate->value) + " from ";
      break;
  }
  if (operate->kind == OperationKind::configure) {
    for (const auto& [name, value] : operate->settings) out += name + "=" + excerpt(value) + " ";
    out.pop_back();
  } else {
    out += list_keys(operate->keys);
    out += says_how_many(operate->keys);
  }
  if (!operate->via.is_none()) out += (operate->direct ? " at " : " via ") + to_name(operate->via);
  if (!operate->client.is_none()) out += " by " + to_name(operate->client);
  return out;
}

// ---- Answers -------------------------------------------------------------------------------

namespace {

constexpr std::array<std::string_view, 5> kAnswers = {"no answer", "acknowledged", "found",
                                                      "NOT FOUND", "refused"};

constexpr std::size_t place(ResultKind result) {
  return static_cast<std::size_t>(result);
}

}  // namespace

void Answers::count(const Operation& operation) {
  ++by_result_[place(operation.result)];
}

std::string Answers::words() const {
  const auto of = [this](ResultKind result) { return by_result_[place(result)]; };
  std::uint64_t all = 0;
  for (const std::uint64_t count : by_result_) all += count;
  const std::uint64_t writes = of(ResultKind::ok);
  if (writes == all) return {};
  const bool reads = of(ResultKind::value) + of(ResultKind::not_found) != 0;
  const bool mixed = writes != 0 && reads;
  std::string out;
  for (const ResultKind result : {ResultKind::ok, ResultKind::value, ResultKind::not_found,
                                  ResultKind::unavailable, ResultKind::none}) {
    const std::uint64_t count = of(result);
    const std::string name(kAnswers[place(result)]);
    if (count == all) return name;
    const bool failed = result == ResultKind::unavailable || result == ResultKind::none;
    if (count == 0 || (mixed && !failed)) continue;
    const bool is_first = out.empty();
    append_item(out, std::to_string(count) + " ");
    if (mixed && is_first) out += "of " + std::to_string(all) + " ";
    out += name;
  }
  return out;
}

}  // namespace rejoin::sim
