// A fault: something that a world does to the machines in it. One .cpp each in sim/faults/, with
// one registration. Faults act on the kernel, behind Env; protocol code has no hooks for them.
//
// Invariants:
// 1. A fault is given hosts, not selectors: who they are was decided when it struck.
// 2. What a fault draws is keyed by its step (FaultSite::key): another step moves nothing.
// 3. `end` of an injection takes back what it did and nothing else; ending twice does nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/fault_traits.hpp"
#include "model/nemesis.hpp"
#include "model/params.hpp"
#include "model/random.hpp"
#include "model/registry.hpp"
#include "model/schedule.hpp"
#include "model/tree_map.hpp"
#include "model/value_problem.hpp"
#include "sim/kernel/kernel.hpp"

namespace rejoin::sim {

// What swarms switch on and off as one.
enum class FaultClass : std::uint8_t { host, network, disk, clock, member, operation };
[[nodiscard]] std::string_view to_name(FaultClass fault_class);

// For what a fault does later (a crash loop): in control events of its own. What a fault that does
// not end plans, the timeline waits for; so it comes to an end by itself.
class Agenda {
 public:
  virtual ~Agenda() = default;
  virtual void after(Duration delay, std::function<void()> act) = 0;
  // Shows the watcher what processes report to an operator from now on: fact::Logged,
  // fact::ProcessStarted, fact::ProcessHalted and fact::ClusterFounded. The watcher must not act on
  // the kernel.
  using Watcher = std::function<void(const FactSource& source, const Fact& fact)>;
  virtual void watch_reports(const Watcher& /*watcher*/) {}
  // The step does not complete until it is released. `unmet` completes "expected ...", or is empty.
  virtual void hold_step() {}
  virtual void release_step(const std::string& /*unmet*/) {}
  // How long it is until the next step with `at` starts.
  [[nodiscard]] virtual Duration time_to_next_step() const { return kNoLimit; }
  // Whether a fault is in force that will end by itself.
  [[nodiscard]] virtual bool awaits_end_of_fault() const { return false; }
};

// Where and with what a fault strikes. Kernel and agenda outlive the injection; the site does not.
struct FaultSite {
  Kernel& kernel;
  const Params& params;
  // Of the step; vary `what` and `attempt`. `who` is the step alone: what the kernel keys the draws
  // of an effect by, as it mixes the seed in itself.
  DrawKey key;
  Agenda& agenda;
  // By parameter of type hosts and host_sets: who that is now, in order of address (of node ids for
  // one kind of host), without doubles.
  TreeMap<std::string, std::vector<Address>> hosts{};
  TreeMap<std::string, std::vector<std::vector<Address>>> sets{};
  std::string_view label{};  // of the step
  // Resolves selectors at the time of the call. May be empty. A copy may outlive the site.
  std::function<std::vector<Address>(const Selectors&)> resolve{};
  std::optional<Duration> lasts{};     // the `for` of the step
  const Schedule* schedule = nullptr;  // null outside a timeline
};

// How much a fault slows down or misleads the hosts that it affects, at most. A time bound starts
// again only after a fault that is large enough for the system's timeouts.
struct Magnitude {
  Duration stall{};        // It holds events or messages back once, for this long.
  Duration cut{};          // It drops all messages for this long.
  Duration delay{};        // It adds this to each message, or to each disk sync.
  Duration service{};      // It adds this to each event, so that others queue behind it.
  Duration clock_error{};  // of wall clocks, in either direction, as are the next two
  std::int64_t drift_ppm = 0;
  std::int64_t timer_error_ppm = 0;
  std::uint64_t loss_ppm = 0;  // of messages
};

struct Injection {
  std::uint64_t touched = 0;        // FaultSpec::touches; 0: it touched nothing, and is no more
  std::function<void()> end{};      // takes it back; empty: there is nothing to take back
  std::vector<EffectId> effects{};  // what it is in the kernel, which counts what they do
  std::function<std::uint64_t()> did{};  // what it has done so far besides; empty: nothing
  std::string places{};                  // the files and offsets that it has damaged
  // Of an order that the cluster carries out later: the nodes for which it is still open.
  std::function<std::vector<NodeId>()> open_orders{};
  // The timeline sets these to the nodes that the fault may impair, and to its `describe_end`.
  std::vector<NodeId> nodes{};
  std::string ending{};
  // Set it only if it describes all that the fault does.
  std::optional<Magnitude> magnitude{};
  // Either of these says that the fault affects nothing else: the hosts, or the links for which the
  // function is true, in either direction.
  std::vector<Address> hosts{};
  std::function<bool(Address, Address)> affects_link{};

  // Done in a moment: what it touched is all that it did.
  [[nodiscard]] bool is_momentary() const { return effects.empty() && !did; }
};
// FaultSpec::does, so far; of one that is done in a moment what it touched.
[[nodiscard]] std::uint64_t done_by(const Injection& injection, const Kernel& kernel);

// How a fault holds a thing of its hosts. Which of these contradict each other, and which compose,
// is a table (sim/run/validate/contradictions.cpp).
enum class Hold : std::uint8_t {
  kills,    // the process is dead while it lasts; without a duration, until something starts it
  cycles,   // the process dies and starts, again and again
  stills,   // the process stands still
  renews,   // the process starts anew, at one moment
  doubles,  // a second process takes part
  sets,     // the thing has one value, the fault's own
};

// What a fault holds of its hosts while it lasts. What it does not claim, others may do as well.
struct Claim {
  std::string_view thing;  // `process`, `wall clock`, ...: of one host, one thing by that name
  Hold hold{};
  // The parameter that names the hosts: of type hosts, or a text, the name of a site.
  std::string_view of = "target";
  // It holds nothing where this parameter has this value.
  std::string_view unless{};
  std::string_view is{};
};

struct FaultSpec {
  std::string_view name;
  std::string_view help;
  FaultClass kind{};
  // The first is the one that a file may give alone: `crash: node-3`.
  std::vector<ParamSpec> params;
  // It may be given a duration (`for: 5s`), after which it is taken back.
  bool ends = false;
  // The last phase of a run takes back all that ends, but not this, unless it was given a duration:
  // the dead stay dead.
  bool stays = false;
  // It destroys what disks held: a bounded nemesis lets it strike one victim only.
  bool destroys = false;
  // It stops processes for good or for a while: nodes only. A client that is stopped would forget
  // what it was asked to do.
  bool of_nodes = false;
  // It takes what the built-in node alone has: versions of software, addresses that change, a
  // configuration of its own.
  bool of_builtin_node = false;
  // Its hosts must have disks.
  bool needs_disk = false;
  // Two faults that hold one thing of one host at one time may contradict each other.
  std::vector<Claim> claims{};
  // What its counts are of, one of them: what it touches as it strikes, and what it does from then
  // on (`message lost`; the first word is counted). Empty: it is done in a moment.
  std::string_view touches = "host";
  std::string_view does = {};
  // What is wrong with these parameters in this schedule, and with which; none: nothing.
  std::optional<ValueProblem> (*problem)(const Params& params, const Schedule& schedule) = nullptr;
  Injection (*inject)(FaultSite& site) = nullptr;
  // `node-3 crashes`, from parameters whose drawn values are rounded. No sentence is in a digest.
  std::string (*says)(const Params& params) = nullptr;
  // How a nemesis draws it.
  NemesisSpec nemesis{};
  FaultTraits traits{};
  std::string_view example{};  // YAML: the top-level keys of a scenario that uses it
  // In place of `says`, if the sentence needs the exact parameters: see readable_value.
  std::string (*describe)(const Params& params) = nullptr;
  // `node-3 restarts`, when its duration is over. Without a sentence, reports say that it ends.
  std::string (*describe_end)(const Params& params) = nullptr;
};

using Faults = Registry<FaultSpec>;

// Returns the sentence that reports show for a fault.
[[nodiscard]] std::string describe_fault(const FaultSpec& fault, const Params& params);
// Stands for the parameters in the digest, with the hosts of the site in place of selectors. It
// leaves out directories, and values that equal their defaults, so a new parameter changes no run.
[[nodiscard]] std::uint64_t params_hash(const FaultSpec& fault, const FaultSite& site);

// All false unless it injects a registered fault.
[[nodiscard]] FaultTraits traits_of(const action::Inject& inject);
[[nodiscard]] FaultTraits traits_of(const Step& step);
// Whether some step of the timeline has the trait.
[[nodiscard]] bool any_fault(const Schedule& schedule, bool FaultTraits::*trait);

// ---- For the plugins -----------------------------------------------------------------------

// `node-3`, `node-1 and node-2`, `the leader`, `the owner of key-7`; once it is known who that was,
// `the leader (node-2)`.
[[nodiscard]] std::string says_hosts(const Params& params, std::string_view name);
// The verb for these hosts: `crashes` of one, `crash` of several.
[[nodiscard]] std::string verb(const Params& params, std::string_view name, std::string_view of_one,
                               std::string_view of_many);
// `{node-1, node-2} | {the others}`, of a parameter of type host_sets.
[[nodiscard]] std::string says_sets(const Params& params, std::string_view name);
// `10%`, of a parameter of any type.
[[nodiscard]] std::string says_value(const Params& params, std::string_view name);
// `99.9%`, without a sign.
[[nodiscard]] std::string says_percent(Rate rate);
// Writes a value for FaultSpec::describe. It rounds one with more than four significant digits,
// such as `646091us`, which a nemesis has probably drawn.
[[nodiscard]] std::string readable_value(const ParamValue& value);
// The parameter `of` of a fault that crashes hosts, and its value.
[[nodiscard]] ParamSpec crash_scope_param();
[[nodiscard]] CrashScope crash_scope_of(const Params& params);
// The problem with the parameter `kind` (`site`, `link`) if its value is not one of `known`.
[[nodiscard]] std::optional<ValueProblem> needs_known_name(const Params& params,
                                                           const std::string& kind,
                                                           const std::vector<std::string>& known);
// What is wrong with a `share` that is nothing.
[[nodiscard]] std::optional<ValueProblem> needs_a_share(const Params& params, const Schedule&);
// For WebAssembly clang gives a function the wrong signature if a file takes its address before the
// type of its result is complete.
static_assert(sizeof(std::optional<ValueProblem>) > sizeof(ValueProblem));
// One effect on each of the site's hosts of that parameter; ends them all.
[[nodiscard]] Injection on_each(FaultSite& site, std::string_view hosts,
                                const std::function<EffectId(Kernel&, Address)>& effect);
// Returns the injection with that magnitude.
[[nodiscard]] Injection sized(Injection injection, const Magnitude& magnitude);
// The `for` of the step, or else a time that is longer than any timeout.
[[nodiscard]] Duration duration_of(const FaultSite& site);
// An effect of the network on these links; touched is how many they are.
[[nodiscard]] Injection on_links(FaultSite& site, const std::vector<EffectId>& effects,
                                 std::uint64_t links);

}  // namespace rejoin::sim
