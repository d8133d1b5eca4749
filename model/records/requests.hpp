// The things that a file or a flag asked to have tested, and whether each of them was.
//
// Invariants:
// 1. In each run, a request is either exercised or has exactly one Omission.
// 2. Ledgers add up: the sum for a range of seeds does not depend on where the range was split.
// 3. Requests never influence the course of a run.
// 4. Every Omission has a cause, and RequestOutcome::effect gives each cause its effect.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/diagnosis.hpp"
#include "model/fields.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// Campaign databases store these numbers, so new kinds go at the end.
enum class RequestKind : std::uint8_t {
  preset,       // `nemesis.preset`
  fault_class,  // `nemesis.tolerates`
  fault,        // a fault that the nemesis or an enumeration injects
  step,         // a fault or a command in the timeline
  invariant,
  audit,
  incident,
  regression,
};
[[nodiscard]] std::string_view to_name(RequestKind kind);

// After this many seeds, chance no longer explains why a fault never came.
inline constexpr std::uint64_t kSeedsBeyondChance = 20;

// The reason why a request was not exercised.
struct Omission {
  // The later a cause is in this list, the more it matters to the user.
  enum class Cause : std::uint8_t {
    inapplicable,  // A preset or the audit includes something that this cluster has no use for.
    swarm,         // The seed deliberately left it out.
    run,           // The run gave it no opportunity, but another seed may.
    settings,      // No seed can exercise it with these settings.
  };
  Cause cause = Cause::run;
  std::string code{};
  std::string why{};     // a clause that follows "because"
  std::string remedy{};  // an imperative clause that names the setting to change
  std::uint64_t runs = 1;
  friend bool operator==(const Omission&, const Omission&) = default;
  REJOIN_FIELDS(cause, code, why, remedy, runs)
};

// A request as it is known before a run.
struct TestRequest {
  RequestKind kind{};
  std::string name{};
  std::string fault{};  // the registered fault, if it asks for one
  // The faults of a preset or class, or the labels of the steps that inject a fault.
  std::vector<std::string> parts{};
  std::optional<Omission> omission{};
  bool is_optional = false;  // The file accepts that a run may have no opportunity for it.
  bool is_named = false;     // The file or a flag names it, and not only a preset that includes it.
};

struct RequestOutcome {
  RequestKind kind{};
  std::string name{};
  bool is_optional = false;
  bool is_outage = false;  // It is a fault that stops nodes or separates them.
  std::uint64_t runs = 0;  // the number of runs that asked for it
  std::uint64_t exercised = 0;
  TreeMap<std::string, Omission> omissions{};  // by code, in the words of the first such run
  bool is_named = false;

  // Returns the omission that best explains why no run exercised it, or null if one did.
  [[nodiscard]] const Omission* reason() const;
  // Returns whether the settings ruled it out in every run.
  [[nodiscard]] bool is_ruled_out() const;
  // Returns what it means for the verdict of these runs that none of them exercised it.
  [[nodiscard]] Effect effect() const;
  friend bool operator==(const RequestOutcome&, const RequestOutcome&) = default;
  REJOIN_FIELDS(kind, name, is_optional, is_outage, runs, exercised, omissions, is_named)
};

struct RequestLedger {
  std::vector<RequestOutcome> outcomes{};  // sorted by kind, and then by name

  // Counts one run, which exercised the request unless there is an omission.
  RequestOutcome& count(const TestRequest& request, const std::optional<Omission>& omission);
  void add(const RequestLedger& later);
  // Returns null if nothing asked for it.
  [[nodiscard]] const RequestOutcome* find(RequestKind kind, std::string_view name) const;
  // Returns the requests that make the result vacuous, as a clause. It is empty if there are none.
  [[nodiscard]] std::string gaps() const;
  // Returns whether the nemesis was asked for outages, and more than chance kept out all of them.
  [[nodiscard]] bool rules_out_outages() const;
  friend bool operator==(const RequestLedger&, const RequestLedger&) = default;
  REJOIN_FIELDS(outcomes)
};

}  // namespace rejoin
