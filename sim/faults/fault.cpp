#include "sim/faults/fault.hpp"

#include <memory>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "sim/kernel/network/network.hpp"

namespace rejoin::sim {

std::string_view to_name(FaultClass fault_class) {
  switch (fault_class) {
    case FaultClass::host:
      return "host";
    case FaultClass::network:
      return "network";
    case FaultClass::disk:
      return "disk";
    case FaultClass::clock:
      return "clock";
    case FaultClass::operation:
      return "operator";
    case FaultClass::member:
      return "member";
  }
  CHECK_THAT(false);
}

namespace {

std::string says_host(const Selector& selector) {
  using Kind = Selector::Kind;
  // Who that was, when it is known by now.
  const std::string found = selector.argument.empty() ? "" : ' ' + selector.argument;
  switch (selector.kind) {
    case Kind::node:
    case Kind::client:
      return to_text(selector);
    case Kind::leader:
      return "the leader" + found;
    case Kind::follower:
      return "a follower" + found;
    case Kind::followers:
      return "the followers" + found;
    case Kind::member:
      return "a member" + found;
    case Kind::members:
      return "the members" + found;
    case Kind::majority:
      return "a majority" + found;
    case Kind::minority:
      return "a minority" + found;
    case Kind::random:
      return (selector.count == 1 ? "a random node"
                                  : std::to_string(selector.count) + " random nodes") +
             found;
    case Kind::owner:
      return "the owner of " + selector.argument;
    case Kind::follower_of:
      return "a follower of " + selector.argument;
    case Kind::primary:
      return "the primary of " + selector.argument;
    case Kind::owners:
      return "the owners of " + selector.argument;
    case Kind::zone:
      return "zone " + selector.argument;
    case Kind::nodes:
      return "all nodes";
    case Kind::clients:
      return "all clients";
    case Kind::all:
      return "everyone";
    case Kind::others:
      return "the others" + found;
    case Kind::role:
      return "the nodes of " + selector.argument;
    case Kind::random_in_role:
      return "a node of " + selector.argument;
    case Kind::twin:
      return "the twin of " + to_name(selector.node);
  }
  CHECK_THAT(false);
  return {};  // not reached, but a compiler that does not optimise cannot tell
}

Injection ended_by(Kernel& kernel, std::vector<EffectId> effects, std::uint64_t touched) {
  auto open = std::make_shared<std::vector<EffectId>>(effects);
  return {.touched = touched,
          .end =
              [&kernel, open] {
                for (const EffectId effect : std::exchange(*open, {})) (void)kernel.end(effect);
              },
          .effects = std::move(effects)};
}

}  // namespace

FaultTraits traits_of(const action::Inject& inject) {
  const FaultSpec* const spec = Faults::find(inject.fault);
  return spec == nullptr ? FaultTraits{} : spec->traits.with(inject.params);
}

FaultTraits traits_of(const Step& step) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  return inject == nullptr ? FaultTraits{} : traits_of(*inject);
}

bool any_fault(const Schedule& schedule, bool FaultTraits::*trait) {
  return algo::any_of(schedule.timeline,
                      [trait](const Step& step) { return traits_of(step).*trait; });
}

std::uint64_t done_by(const Injection& injection, const Kernel& kernel) {
  if (injection.is_momentary()) return injection.touched;
  std::uint64_t done = injection.did ? injection.did() : 0;
  for (const EffectId effect : injection.effects) done += kernel.done_by(effect);
  return done;
}

std::string says_hosts(const Params& params, std::string_view name) {
  std::vector<std::string> hosts;
  for (const Selector& each : params.get<Selectors>(name)) hosts.push_back(says_host(each));
  return join_words(hosts);
}

std::string verb(const Params& params, std::string_view name, std::string_view of_one,
                 std::string_view of_many) {
  using Kind = Selector::Kind;
  const auto& selectors = params.get<Selectors>(name);
  bool many = selectors.size() > 1;
  for (const Selector& each : selectors) {
    many |= each.kind == Kind::followers || each.kind == Kind::members ||
            each.kind == Kind::owners || each.kind == Kind::nodes || each.kind == Kind::clients ||
            each.kind == Kind::others || (each.kind == Kind::random && each.count > 1);
  }
  return std::string(many ? of_many : of_one);
}

std::string says_sets(const Params& params, std::string_view name) {
  return join(params.get<std::vector<Selectors>>(name), " | ",
              [](const Selectors& set) { return "{" + join(set, ", ", says_host) + "}"; });
}

std::string says_value(const Params& params, std::string_view name) {
  return to_text(params.all().find(name)->second);
}

std::string says_percent(Rate rate) {
  const std::int64_t ppm = rate.ppm < 0 ? -rate.ppm : rate.ppm;
  std::string decimals = "." + std::to_string(10'000 + ppm % 10'000).substr(1);
  decimals.erase(decimals.find_last_not_of(".0") + 1);
  return std::to_string(ppm / 10'000) + decimals + "%";
}

ParamSpec crash_scope_param() {
  return param_spec("of", ParamType::choice, "machine",
                    "the scope of the crash; the page cache survives a process crash",
                    {"machine", "process"});
}

CrashScope crash_scope_of(const Params& params) {
  return params.get<std::string>("of") == "process" ? CrashScope::process : CrashScope::machine;
}

std::optional<ValueProblem> needs_known_name(const Params& params, const std::string& kind,
                                             const std::vector<std::string>& known) {
  const auto& name = params.get<std::string>(kind);
  if (algo::find(known, name) != known.end()) return std::nullopt;
  const std::string near = nearest_name(name, known);
  const std::string hint =
      near.empty() ? ", only " + join(known) : ": did you mean `" + near + "`?";
  return ValueProblem("there is no " + kind + " `" + name + "`" + hint, kind);
}

std::optional<ValueProblem> needs_a_share(const Params& params, const Schedule&) {
  if (params.get<Share>("share").ppm != 0) return std::nullopt;
  return ValueProblem("the share must be above 0 and at most 100%", "share");
}

Injection on_each(FaultSite& site, std::string_view hosts,
                  const std::function<EffectId(Kernel&, Address)>& effect) {
  std::vector<EffectId> effects;
  for (const Address host : site.hosts.find(hosts)->second) {
    const EffectId id = effect(site.kernel, host);
    if (!id.is_none()) effects.push_back(id);
  }
  const std::uint64_t touched = effects.size();
  Injection out = ended_by(site.kernel, std::move(effects), touched);
  out.hosts = site.hosts.find(hosts)->second;
  return out;
}

Injection sized(Injection injection, const Magnitude& magnitude) {
  injection.magnitude = magnitude;
  return injection;
}

Duration duration_of(const FaultSite& site) {
  return site.lasts.value_or(kNoCap);
}

Injection on_links(FaultSite& site, const std::vector<EffectId>& effects, std::uint64_t links) {
  return ended_by(site.kernel, effects, links);
}

}  // namespace rejoin::sim
