#include "model/facts.hpp"

#include <array>
#include <optional>
#include <utility>

#include "model/diagnosis_kinds.hpp"
#include "model/hash.hpp"
#include "model/printable.hpp"
#include "model/random.hpp"

namespace rejoin {

namespace {

// In the order of the variant; a static_assert below keeps the two in step.
constexpr std::array<std::string_view, std::variant_size_v<Fact>> kFactNames = {
    "ProcessStarted",
    "ProcessCrashed",
    "ProcessHalted",
    "DiskWiped",
    "FaultInjected",
    "FaultEnded",
    "StorageCorrupt",
    "SyncRequested",
    "SyncCompleted",
    "MessageRejected",
    "BecameLeader",
    "LostLeadership",
    "VoteGranted",
    "EntryAppended",
    "LogTruncated",
    "Committed",
    "EntryApplied",
    "SnapshotInstalled",
    "LogCompacted",
    "LogRecovered",
    "MemberAdded",
    "MemberUpdated",
    "MemberRemoved",
    "MembersApplied",
    "MapApplied",
    "RebalanceRefused",
    "SettingApplied",
    "CommandApplied",
    "HealthChecked",
    "JoinRequested",
    "NodeReady",
    "HookFired",
    "RepairStarted",
    "RepairCompleted",
    "RepairFailed",
    "GateOpened",
    "GateClosed",
    "RecordWritten",
    "PartitionDropped",
    "StoreDurable",
    "StoreRecovered",
    "OperationInvoked",
    "OperationReturned",
    "OperationAbandoned",
    "ConflictLost",
    "HintStored",
    "HintsDurable",
    "HintEnded",
    "Claimed",
    "LeadingShown",
    "Logged",
    "ProgramFailed",
    "ReplayMayDiffer",
    "HealthChanged",
    "ClusterFounded",
    "DiskBackedUp",
    "DiskRestored",
    "BecamePrimary",
    "RecordRemoved",
    "Asserted",
    "InSyncChanged",
    "StateReached",
    "LeaseHeld",
    "HintsRecovered",
    "FullCopyBegun",
    "PassScheduled",
    "DiskHarmed",
    "ClockChanged",
    "HybridClockSet",
    "EvictionProposed",
    "Waiting",
    "ContextRequested",
    "CatchUpTargetSet",
    "PreVoteStarted",
    "RequestExpired",
    "RepairSent",
    "Warned",
    "ReplicasRead",
    "RepairClaimTested"};
static_assert(!kFactNames.back().empty());

// Whole, where a Describer shows the beginning of a text: it says whom a fault hit, and half a list
// of hosts is another list.
std::string whole(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') out += '\\';
    out += byte >= 0x20 && byte < 0x7f ? c : '?';
  }
  return out;
}

// What a system of others says of itself is what its author looks for.
std::optional<std::string> said_by_system(const Fact& fact) {
  if (const auto* const logged = std::get_if<fact::Logged>(&fact)) {
    return "Logged{" + printable(logged->text) + "}";
  }
  if (const auto* const claimed = std::get_if<fact::Claimed>(&fact)) {
    return "Claimed{" + printable(claimed->what) + ": " + printable(claimed->value) + "}";
  }
  if (const auto* const differs = std::get_if<fact::ReplayMayDiffer>(&fact)) {
    return "ReplayMayDiffer{" + printable(differs->why) + "}";
  }
  if (const auto* const failed = std::get_if<fact::ProgramFailed>(&fact)) {
    return "ProgramFailed{" + printable(failed->how) + "}";
  }
  return std::nullopt;
}

constexpr FactSet kOnlyWording = fact_set<fact::ProcessHalted, fact::MessageRejected,
                                          fact::RebalanceRefused, fact::ReplayMayDiffer>();

template <class T>
void put_without_wording(Writer& writer, const T& fact) {
  [[maybe_unused]] const auto put = [&writer](const auto&... values) { (writer.put(values), ...); };
  if constexpr (std::is_same_v<T, fact::FaultInjected>) {
    put(fact.fault, fact.params_hash, fact.is_withheld);
  } else if constexpr (std::is_same_v<T, fact::Logged>) {
    put(fact.meaning);
    if (fact.template is<logged::Output>()) put(fact.text);
  } else if constexpr (std::is_same_v<T, fact::ProgramFailed>) {
    put(fact.code.empty() ? fact.how : fact.code, fact.signal);
  } else if constexpr (std::is_same_v<T, fact::StorageCorrupt>) {
    put(fact.file, fact.offset);
  } else if constexpr (std::is_same_v<T, fact::NodeReady>) {
    put(fact.ready);
  } else if constexpr (std::is_same_v<T, fact::RepairFailed>) {
    put(fact.partition, fact.rounds);
  } else if constexpr (std::is_same_v<T, fact::HintEnded>) {
    put(fact.owner, fact.key, fact.origin);
  } else if constexpr (!kOnlyWording.contains(fact_index<T>())) {
    writer.put(fact);
  }
}

}  // namespace

std::string_view name_of(const Fact& fact) {
  return kFactNames[fact.index()];
}

namespace fact {

std::uint64_t content_hash(const Key& key, RequestId origin) {
  return mix(hash64(key), mix(origin.client.value, origin.n));
}

std::string_view to_name(ChangeReason reason) {
  switch (reason) {
    case ChangeReason::added:
      return "added";
    case ChangeReason::removed:
      return "removed";
    case ChangeReason::rebalance:
      return "rebalance";
    case ChangeReason::rejoin:
      return "rejoin";
  }
  return "?";
}

std::string_view to_name(Health health) {
  constexpr std::array<std::string_view, 3> kNames = {"alive", "suspect", "down"};
  const auto at = static_cast<std::size_t>(health);
  return at < kNames.size() ? kNames[at] : "?";
}

std::string_view to_name(FullCopyBegun::Reason reason) {
  switch (reason) {
    case FullCopyBegun::Reason::other_history:
      return "other-history";
    case FullCopyBegun::Reason::log_too_short:
      return "log-too-short";
    case FullCopyBegun::Reason::buffer_overflow:
      return "buffer-overflow";
  }
  return "?";
}

std::string_view to_name(WriteCause cause) {
  switch (cause) {
    case WriteCause::foreground:
      return "foreground";
    case WriteCause::repair:
      return "repair";
    case WriteCause::collection:
      return "collection";
  }
  return "?";
}

}  // namespace fact

Fact::Fact(const Fact& other) = default;
Fact::Fact(Fact&& other) noexcept = default;
Fact& Fact::operator=(const Fact& other) = default;
Fact& Fact::operator=(Fact&& other) noexcept = default;
Fact::~Fact() = default;

std::array<Fact, 2> warning_facts(const DeclaredDiagnosis& warning, logged::Meaning meaning) {
  return {fact::Logged{std::string(kWarningLine) + warning.says, std::move(meaning)},
          fact::Warned{warning.code, warning.says, warning.fields}};
}

std::string describe(const Fact& fact) {
  if (const auto* injected = std::get_if<fact::FaultInjected>(&fact)) {
    return "FaultInjected{fault: \"" + whole(injected->fault) + "\", target: \"" +
           whole(injected->target) + "\"}";
  }
  if (std::optional<std::string> said = said_by_system(fact)) return *std::move(said);
  Describer describer;
  describer.put(fact);
  return std::string(name_of(fact)) + describer.take();
}

void encode_fact(Writer& writer, const Fact& fact) {
  writer.varint(fact.index());
  std::visit([&writer](const auto& each) { put_without_wording(writer, each); }, fact);
}

Bytes encode_fact(const Fact& fact) {
  Writer writer;
  encode_fact(writer, fact);
  return writer.take();
}

}  // namespace rejoin
