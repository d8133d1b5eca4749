// The cause of a failure, as data. sim/run/causes finds it, and model/text/cause_text.hpp writes
// its sentences.
//
// Invariants:
// 1. The links form a forest in preorder. The links below one give its reasons or its outcome.
// 2. No link, and no step of a minimal set, begins after the symptom.
// 3. After reruns, a link names the step of a fault only if that belongs to a minimal set.
// 4. Members that are called `quote` are only ever printed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "model/fields.hpp"
#include "model/history.hpp"
#include "model/ids.hpp"
#include "model/records/link_families.hpp"
#include "model/time.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// A client's request that a link refers to.
struct CitedRequest {
  RequestId id{};
  OperationKind kind{};
  Key key{};
  std::string step{};
  MonotonicTime invoked{};
  friend bool operator==(const CitedRequest&, const CitedRequest&) = default;
  REJOIN_FIELDS(id, kind, key, step, invoked)
};

// A setting that played a part, in the form that `--set` takes.
struct CitedSetting {
  std::string path{};
  std::string value{};
  std::vector<std::string> alternatives{};  // These might avoid the failure. None has been tried.
  friend bool operator==(const CitedSetting&, const CitedSetting&) = default;
  REJOIN_FIELDS(path, value, alternatives)
};

enum class LinkState : std::uint8_t {
  observed,    // The run recorded it, and no rerun has tested it.
  confirmed,   // Reruns need the fault behind it.
  not_needed,  // A fault brought it about, but the check also fails without that fault.
};

// One statement of a cause. Its kind decides which of the other members it uses.
struct CauseLink {
  LinkKind kind{};
  std::vector<Address> hosts{};  // The subjects of the statement, at their first addresses.
  std::vector<Address> peers{};
  std::optional<MonotonicTime> at{};
  std::optional<MonotonicTime> until{};
  std::optional<PartitionId> partition{};
  std::optional<CitedRequest> request{};
  std::optional<Duration> duration{};
  std::uint64_t count = 0;
  std::string name{};  // The name of a mechanism, a role, a metric or a key.
  std::vector<CitedSetting> settings{};
  std::vector<std::string> steps{};  // The labels of the steps that brought it about.
  std::string quote{};
  LinkState state = LinkState::observed;
  std::uint32_t depth = 0;

  // Whether its kind is one of these.
  template <class... Kinds>
  [[nodiscard]] bool is(Kinds... any) const {
    return ((std::holds_alternative<Kinds>(kind) && std::get<Kinds>(kind) == any) || ...);
  }
  friend bool operator==(const CauseLink&, const CauseLink&) = default;
  REJOIN_FIELDS(kind, hosts, peers, at, until, partition, request, duration, count, name, settings,
                steps, quote, state, depth)
};

struct FailureCause {
  // The moment at which the failure became visible. A checker may have noticed it only later.
  struct Symptom {
    MonotonicTime at{};
    std::optional<CitedRequest> request{};
    friend bool operator==(const Symptom&, const Symptom&) = default;
    REJOIN_FIELDS(at, request)
  };
  enum class Reruns : std::uint8_t {
    unnecessary,  // The failure is expected, or the links leave nothing to confirm.
    no_faults,    // No fault preceded the symptom.
    skipped,
    done,
  };

  std::string failure{};  // As in Explanation::Failure::name.
  Symptom symptom{};
  std::vector<CauseLink> links{};
  Reruns reruns = Reruns::unnecessary;
  // The check fails with the faults of one set alone, and no longer if any of them is removed.
  // The sets are part of the cause only if `reruns` is `done`.
  std::vector<std::vector<std::string>> minimal_sets{};
  TreeMap<std::string, std::string> step_quotes{};  // The timeline's words for those steps.
  friend bool operator==(const FailureCause&, const FailureCause&) = default;
  REJOIN_FIELDS(failure, symptom, links, reruns, minimal_sets, step_quotes)
};

// Whether a link admits that the reason for something is not known.
[[nodiscard]] bool has_unknown_reason(const std::vector<CauseLink>& links);

// Returns the kinds of links that tell one bug from another, in a fixed order. It leaves out
// circumstances, such as whether a crash or a cut kept a write from a node.
[[nodiscard]] std::vector<LinkKind> defining_kinds(const FailureCause& cause);

}  // namespace rejoin
