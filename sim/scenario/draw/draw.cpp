// Drawing the steps of a seed: which faults are in, when each strikes, and whom.
#include <algorithm>
#include <tuple>
#include <utility>

#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/roles.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/draw/aimed_crashes.hpp"
#include "sim/scenario/draw/dice.hpp"
#include "sim/scenario/draw/draw.hpp"
#include "sim/scenario/draw/steps.hpp"
#include "sim/scenario/read/nemesis/held.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"
#include "sim/scenario/read/nemesis/lengths.hpp"
#include "sim/scenario/read/nemesis/omissions.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"

namespace rejoin::sim {

namespace {

// Of one fault, whether or not a step comes of it; and of epochs.
constexpr std::uint64_t kStrikesMax = 2 * kDrawnMax;
constexpr Duration kShortestEpoch = 4s;
// At once: a disk that lied has had no time to make up for it.
constexpr Duration kUntilRestart = 1ms;
constexpr Duration kUntilWipe = 1500ms;  // after that restart: it has read its disk by then
constexpr Duration kUntilJoin = 5s;

struct Epoch {
  enum class Kind : std::uint8_t {
    victims,  // any of them, by any fault
    roving,   // one fault hits whom it finds at run time
    loss,     // one fault destroys what the one victim of the run has on disk
  };
  std::uint64_t number = 0;
  MonotonicTime from{};
  MonotonicTime until{};
  Kind kind{};
  std::vector<NodeId> victims{};
};

// ---- Draws ----

class Drawer {
 public:
  Drawer(const Nemesis& nemesis, const Vocabulary& vocabulary, const Schedule& schedule,
         const Variation& variation, std::vector<StrikeWindow>* windows)
      : nemesis_(nemesis),
        vocabulary_(vocabulary),
        schedule_(schedule),
        dice_(variation),
        windows_(windows) {
    nodes_ = lasting_nodes(schedule.cluster);
  }

  std::optional<NemesisDraw> run() {
    faults_ = dice_.swarm(nemesis_);
    if (algo::any_of(faults_, &NemesisFault::is_of_minority)) choose_minority();
    if (nemesis_.mode == Nemesis::Mode::bounded) make_epochs();
    std::ranges::stable_partition(faults_, &NemesisFault::is_long);  // Others give way to them.
    for (const NemesisFault* fault : faults_) strike_again_and_again(*fault);
    for (const Epoch& epoch : epochs_) strike_alone(epoch);
    if (nemesis_.mode != Nemesis::Mode::bounded && nemesis_.aims_at_end &&
        chance(random("last-aim"), nemesis_.aim))
      add_last_aimed();
    if (below(random("lasting"), 1'000'000) < nemesis_.lasting.ppm) make_one_last();
    if (too_many_) return std::nullopt;
    algo::stable_sort(out_, [](const auto& a, const auto& b) {
      return std::tie(a.at, a.label) < std::tie(b.at, b.label);
    });
    NemesisDraw out{.requests = nemesis_.requests};
    for (const NemesisFault& fault : nemesis_.faults) out.requests.push_back(request_of(fault));
    for (Drawn& each : out_) out.steps.push_back(std::move(each.step));
    return out;
  }

 private:
  using Drawn = DrawnStep;
  struct Strike {
    const NemesisFault& fault;
    std::string number;  // of the instance, for labels
    std::uint64_t instance = 0;
    MonotonicTime at{};
    Duration lasts{};
    NodeId aimed_at{};  // none: at nobody
  };
  using Values = DrawnValues;

  [[nodiscard]] std::uint64_t random(const std::string& path, std::uint64_t instance = 0) const {
    return draw(dice_.key(path, instance));
  }

  [[nodiscard]] TestRequest request_of(const NemesisFault& fault) const {
    TestRequest out{.kind = RequestKind::fault, .name = fault.name, .fault = fault.plugin->name};
    out.is_named = fault.is_named;
    for (const Drawn& each : out_) {
      if (each.fault == fault.name) out.parts.push_back(each.label);
    }
    if (!out.parts.empty()) return out;
    const auto is_idle = [](const Epoch& each) {
      return each.kind == Epoch::Kind::victims && each.victims.empty();
    };
    const bool has_epochs = !epochs_.empty() && nemesis_.until - nemesis_.from >= kShortestEpoch;
    out.omission = omission_from_draw(
        fault, nemesis_,
        {.is_in_swarm = algo::count(faults_, &fault) != 0,
         .may_get_window = has_epochs && (can_be_alone(fault, Epoch::Kind::loss) ||
                                          can_be_alone(fault, Epoch::Kind::roving)),
         .lacks_victims = !epochs_.empty() && algo::all_of(epochs_, is_idle)});
    return out;
  }

  void choose_minority() {
    TreeSet<NodeId> chosen = named_minority(nemesis_.faults, schedule_);
    std::vector<NodeId> rest = nodes_that(schedule_.cluster, &Role::holds_data);
    algo::erase_if(rest, [&](NodeId node) {
      return chosen.contains(node) ||
             (hides_spares(schedule_.cluster) && !is_initial_member(schedule_.cluster, node));
    });
    const std::size_t missing = std::max(expendable(schedule_), 1U) - chosen.size();
    for (const NodeId node : draw_nodes(rest, missing, dice_.key("minority", 0)))
      chosen.insert(node);
    minority_.assign(chosen.begin(), chosen.end());
  }

  // ---- Epochs ----

  void make_epochs() {
    const std::vector<Held> held = held_by_timeline(schedule_, vocabulary_);
    const std::optional<NodeId> loser = who_loses_a_disk();
    MonotonicTime from = nemesis_.from;
    for (std::uint64_t number = 1; from < nemesis_.until && !is_full(number); ++number) {
      dice_.turn_to(from, nullptr);
      const Duration length = rounded_draw(uniform(random("epoch", number), nemesis_.epoch));
      const TimeSlot slot = fault_window(from, length, held, nemesis_);
      Epoch epoch{.number = number, .from = slot.from, .until = slot.until};
      const std::uint64_t kind = below(random("epoch.kind", number), 8);
      const Epoch::Kind wanted = kind < 2   ? Epoch::Kind::roving
                                 : kind < 4 ? Epoch::Kind::loss
                                            : Epoch::Kind::victims;
      settle_victims(epoch, wanted, held, loser);
      // Whether or not a disk is lost: which faults are in moves no epoch.
      const bool lost = wanted == Epoch::Kind::loss;
      from = epoch.until + (lost ? nemesis_.repair
                                 : rounded_draw(uniform(random("rest", number), nemesis_.rest)));
      epochs_.push_back(std::move(epoch));
    }
  }

  // The one node of the run; none when the timeline itself wipes others.
  [[nodiscard]] std::optional<NodeId> who_loses_a_disk() const {
    TreeSet<NodeId> losers;
    for (const Step& step : schedule_.timeline) {
      const auto* inject = std::get_if<action::Inject>(&step.action);
      if (inject == nullptr) continue;
      const Vocabulary::Plugin* const plugin = find_plugin(vocabulary_.faults, inject->fault);
      if (plugin == nullptr) continue;
      const bool destroys = plugin->nemesis.destroys != nullptr
                                ? plugin->nemesis.destroys(inject->params)
                                : plugin->destroys;
      if (!destroys || !inject->params.has(plugin->params.front().name)) continue;
      const auto& first = inject->params.all().find(plugin->params.front().name)->second;
      const NodesHit hit = nodes_hit(first, schedule_);
      if (hit.roving != 0) return std::nullopt;
      losers.insert(hit.nodes.begin(), hit.nodes.end());
    }
    if (losers.size() > 1) return std::nullopt;
    if (!losers.empty()) return *losers.begin();
    return draw_nodes(founders(), 1, dice_.key("loser", 0)).front();
  }

  [[nodiscard]] std::vector<NodeId> founders() const {
    std::vector<NodeId> out = nodes_;
    algo::erase_if(out,
                   [this](NodeId node) { return !is_initial_member(schedule_.cluster, node); });
    return out;
  }

  void settle_victims(Epoch& epoch, Epoch::Kind wanted, const std::vector<Held>& held,
                      std::optional<NodeId> loser) const {
    TreeSet<NodeId> taken;
    std::uint32_t roving = 0;
    for (const Held& each : held) {
      // Time to come back counts as being away.
      const MonotonicTime back = each.until == kForever ? kForever : each.until + nemesis_.rest.min;
      if (each.from >= epoch.until || back <= epoch.from) continue;
      taken.insert(each.nodes.begin(), each.nodes.end());
      roving += each.roving;
    }
    const std::uint32_t most = expendable(schedule_);
    const auto away = static_cast<std::uint32_t>(taken.size()) + roving;
    if (roving != 0 || away >= most) return;  // nobody can be spared
    std::vector<NodeId> left = founders();
    algo::erase_if(left, [&taken](NodeId node) { return taken.contains(node); });
    const bool alone = away == 0 && wants_alone(wanted);
    if (alone && wanted == Epoch::Kind::roving) {
      epoch.kind = Epoch::Kind::roving;
    } else if (alone && wanted == Epoch::Kind::loss && loser) {
      epoch.kind = Epoch::Kind::loss;
      epoch.victims = {*loser};
    } else {
      const std::size_t count =
          1 + below(random("epoch.count", epoch.number), std::uint64_t{most - away});
      epoch.victims = draw_nodes(left, count, dice_.key("epoch.victims", epoch.number));
    }
  }

  // ---- Aims ----

  // Moves the strike if it is aimed, and returns where it could still be moved. Only to an earlier
  // time: taking it out of the past would change the run before the moment that it is aimed at.
  StrikeWindow aim(Strike& strike, MonotonicTime soonest) const {
    StrikeWindow window{.strike = mix(hash64(strike.fault.name), strike.instance),
                        .from = soonest,
                        .until = strike.at};
    if (const StrikeAim* const found = dice_.aim_in(window)) {
      window.until = strike.at = found->at;
      strike.aimed_at = found->node;
    }
    return window;
  }

  // The parts of the window in which a step would come of the strike. Only advice for the search:
  // an aimed strike passes the same checks as any other.
  void offer(const StrikeWindow& window, const NemesisFault& fault, const Values& values) {
    const NemesisSpec& spec = fault.plugin->nemesis;
    const auto whom = algo::find_if(values, [&](const auto& value) {
      return value.first == (spec.out.empty() ? "target" : spec.out);
    });
    if (fault.when || whom == values.end()) return;
    if (nemesis_.mode != Nemesis::Mode::unbounded && destroys(fault, values)) return;
    const bool harmless = spec.out.empty() && spec.after == NemesisSpec::After::nothing;
    if (nemesis_.mode != Nemesis::Mode::bounded || harmless) return windows_->push_back(window);
    if (spec.alone || !draws_hosts(whom->second)) return;
    for (const Epoch& epoch : epochs_) {
      const MonotonicTime from = std::max(window.from, epoch.from);
      const MonotonicTime until = std::min(window.until, epoch.until - kShortestStrike);
      if (epoch.kind != Epoch::Kind::victims || epoch.victims.empty() || from >= until) continue;
      windows_->push_back({window.strike, from, until, epoch.victims});
    }
  }

  // ---- Who strikes alone ----

  // The alternatives of its victims that are known at run time only, few enough.
  [[nodiscard]] std::vector<Tree> roving(const NemesisFault& fault) const {
    std::vector<Tree> out;
    if (may_destroy(*fault.plugin) || fault.plugin->nemesis.after != NemesisSpec::After::nothing)
      return out;
    for (const NemesisFault::Value& value : fault.values) {
      if (value.param != fault.plugin->nemesis.out || !value.draw.is_list) continue;
      for (std::uint64_t i = 0; i < value.draw.count; ++i) {
        const Tree alternative = value.draw.at(i);
        const NodesHit hit = nodes_hit(name_hosts(alternative, nodes_, schedule_, {}), schedule_);
        // A whole zone is more than the victims of any epoch, so it needs an epoch of its own too.
        const bool is_zone = nodes_hit(alternative, schedule_).least > expendable(schedule_) &&
                             is_expendable(alternative, schedule_, vocabulary_);
        if (is_zone ||
            (hit.roving != 0 && hit.nodes.empty() && hit.least <= expendable(schedule_))) {
          out.push_back(alternative);
        }
      }
    }
    return out;
  }
  [[nodiscard]] bool can_be_alone(const NemesisFault& fault, Epoch::Kind kind) const {
    if (kind == Epoch::Kind::victims) return false;
    if (kind == Epoch::Kind::loss) return may_destroy(*fault.plugin);
    return fault.plugin->nemesis.alone || !roving(fault).empty();
  }
  [[nodiscard]] bool wants_alone(Epoch::Kind kind) const {
    return algo::any_of(faults_,
                        [&](const NemesisFault* fault) { return can_be_alone(*fault, kind); });
  }

  // Each fault bids, and the highest bid has the epoch: a fault that leaves the section frees only
  // the epochs that it had (Thaler and Ravishankar's rendezvous hashing).
  void strike_alone(const Epoch& epoch) {
    // What `until` has cut short leaves no room for what follows a strike.
    if (is_full(0) || epoch.kind == Epoch::Kind::victims ||
        epoch.until - epoch.from < kShortestEpoch)
      return;
    dice_.turn_to(epoch.from, nullptr);
    const NemesisFault* winner = nullptr;
    std::uint64_t highest = 0;
    for (const NemesisFault* fault : faults_) {
      if (!can_be_alone(*fault, epoch.kind)) continue;
      const std::uint64_t bid = random(fault->name + ".bid", epoch.number);
      if (winner == nullptr || bid > highest) {
        winner = fault;
        highest = bid;
      }
    }
    if (winner == nullptr) return;
    Strike strike{.fault = *winner,
                  .number = "epoch-" + std::to_string(epoch.number),
                  .instance = mix(epoch.number, hash64("epoch")),
                  .at = {},
                  .lasts = lasts_of(*winner, mix(epoch.number, hash64("epoch")))};
    strike.at = epoch.from + rounded_draw(uniform(random(winner->name + ".at", strike.instance),
                                                  {0ns, (epoch.until - epoch.from) / 3}));
    const Duration needed = winner->is_long ? strike.lasts : shortest_length(*winner);
    if (winner->has_own_length) {
      strike.at = start_with_room(strike.at, needed + follow_up_time(*winner),
                                  {{epoch.from, epoch.until}}, /*may_advance=*/true);
    }
    StrikeWindow window = aim(strike, epoch.from);
    window.victims = epoch.victims;
    if (windows_ != nullptr && !winner->when) windows_->push_back(std::move(window));
    Values values = values_of(*winner, strike.instance);
    if (epoch.kind == Epoch::Kind::roving && !winner->plugin->nemesis.alone) {
      const std::vector<Tree> whom = roving(*winner);
      const std::uint64_t which =
          below(random(winner->name + ".roving", strike.instance), whom.size());
      for (auto& [param, value] : values) {
        if (param == winner->plugin->nemesis.out) value = whom[static_cast<std::size_t>(which)];
      }
    }
    emit(strike, values, epoch.victims, epoch.until, epoch.kind == Epoch::Kind::roving);
  }

  // ---- Who strikes beside others ----

  [[nodiscard]] Duration lasts_of(const NemesisFault& fault, std::uint64_t instance) const {
    if (!fault.lasts) return {};
    return rounded_draw(uniform(dice_.biased(fault.name + ".for", instance), *fault.lasts));
  }

  [[nodiscard]] std::vector<TimeSlot> slots_of(const NemesisFault& fault) const {
    if (nemesis_.mode != Nemesis::Mode::bounded || !needs_window(fault))
      return {{nemesis_.from, nemesis_.until}};
    std::vector<TimeSlot> out;
    for (const Epoch& each : epochs_) {
      if (each.kind == Epoch::Kind::victims && !each.victims.empty())
        out.push_back({each.from, each.until});
    }
    return out;
  }

  void strike_again_and_again(const NemesisFault& fault) {
    MonotonicTime at = nemesis_.from;
    for (std::uint64_t n = 1; !is_full(n); ++n) {
      Strike strike{.fault = fault,
                    .number = std::to_string(n),
                    .instance = n,
                    .at = std::min(dice_.next_strike(fault, n, at), nemesis_.until)};
      const StrikeWindow window = aim(strike, at + std::max<Duration>(fault.every.min, 1ms));
      if (strike.at >= nemesis_.until) return;
      dice_.turn_to(strike.at, &fault);
      strike.lasts = lasts_of(fault, n);
      if (fault.is_long && nemesis_.mode != Nemesis::Mode::unbounded) {
        strike.at = start_with_room(strike.at, strike.lasts + follow_up_time(fault),
                                    slots_of(fault), /*may_advance=*/n == 1);
      }
      at = strike.at + strike.lasts;
      const Values values = values_of(fault, n);
      if (windows_ != nullptr) offer(window, fault, values);
      if (fault.is_of_minority) {
        emit(strike, values, minority_,
             nemesis_.mode == Nemesis::Mode::unbounded ? kForever : nemesis_.until, false);
        continue;
      }
      if (nemesis_.mode == Nemesis::Mode::unbounded) {
        emit(strike, values, nodes_, kForever, true);
        continue;
      }
      const NemesisSpec& spec = fault.plugin->nemesis;
      if (destroys(fault, values) && !fault.is_guarded) continue;  // in an epoch of its own
      const bool bounded = nemesis_.mode == Nemesis::Mode::bounded;
      if (bounded && spec.alone) continue;
      if (!bounded || (spec.out.empty() && spec.after == NemesisSpec::After::nothing)) {
        emit(strike, values, nodes_, nemesis_.until, true);
        continue;
      }
      const auto epoch = algo::find_if(epochs_, [&](const Epoch& each) {
        return each.kind == Epoch::Kind::victims && each.from <= strike.at &&
               strike.at < each.until;
      });
      if (epoch == epochs_.end() || epoch->victims.empty()) continue;
      emit(strike, values, epoch->victims, epoch->until, false);
    }
  }

  [[nodiscard]] Values values_of(const NemesisFault& fault, std::uint64_t instance) const {
    Values out;
    for (const NemesisFault::Value& value : fault.values) {
      const std::uint64_t which =
          below(dice_.biased(fault.name + "." + value.param, instance), value.draw.count);
      out.emplace_back(value.param, value.draw.at(which));
    }
    return out;
  }

  [[nodiscard]] static bool destroys(const NemesisFault& fault, const Values& values) {
    const Vocabulary::Plugin& plugin = *fault.plugin;
    if (plugin.nemesis.after == NemesisSpec::After::wipe) return true;
    if (plugin.nemesis.destroys == nullptr) return plugin.destroys;
    return plugin.nemesis.destroys(params_of(plugin, values));
  }

  // Invariant 7. The last outage stays, or a new one hits the cluster while it recovers.
  void make_one_last() {
    constexpr std::uint64_t kTriesMax = 64;
    for (Drawn& each : out_) {
      if (each.may_stay && each.at == last_outage_ && below(random("lasting.old"), 2) == 0)
        return each.step.erase("for");
    }
    std::vector<const NemesisFault*> faults;
    for (const NemesisFault& each : nemesis_.faults) {
      if (may_last(each, schedule_)) faults.push_back(&each);
    }
    const std::vector<NodeId> outsiders =
        draw_nodes(founders(), expendable(schedule_), dice_.key("lasting.who", 0));
    const std::size_t steps = out_.size();
    for (std::uint64_t n = kStrikesMax; n < kStrikesMax + kTriesMax && out_.size() == steps; ++n) {
      const NemesisFault& fault =
          *faults[static_cast<std::size_t>(below(random("lasting.fault", n), faults.size()))];
      const Duration delay = rounded_draw(uniform(random("lasting.at"), {1ms, 500ms}));
      emit({fault, "lasting", n, nemesis_.until + delay, kShortestStrike}, values_of(fault, n),
           minority_.empty() ? outsiders : minority_, kForever, true);
      if (out_.size() != steps && !out_.back().may_stay) out_.resize(steps);
    }
    if (out_.size() != steps) out_.back().step.erase("for");
  }

  // The step, and those that follow from it. `pool`: from whom it draws whom it takes out of
  // action; nothing comes of it when it would hit anyone else (unless `anyone`).
  void emit(const Strike& strike, const Values& values, const std::vector<NodeId>& pool,
            MonotonicTime until, bool anyone) {
    const NemesisFault& fault = strike.fault;
    const NemesisSpec& spec = fault.plugin->nemesis;
    const bool followed = spec.after != NemesisSpec::After::nothing && !fault.is_guarded;
    Tree params = make_map({}, fault.mark);
    Tree victims;
    for (const auto& [name, value] : values) {
      const ParamSpec* const declared = find_named(fault.plugin->params, name);
      Tree concrete = value;
      const bool hosts = declared != nullptr && (declared->type == ParamType::hosts ||
                                                 declared->type == ParamType::host_sets);
      const bool out = name == spec.out || (spec.out.empty() && followed);
      if (hosts) {
        concrete = name_hosts_with(strike.aimed_at, value, out ? pool : nodes_, schedule_,
                                   dice_.key(fault.name + "." + name + ".who", strike.instance));
      }
      if (hosts && out && victims.kind == Tree::Kind::null) victims = concrete;
      params.entries.push_back({name, fault.mark, std::move(concrete)});
    }
    const NodesHit hit = nodes_hit(victims, schedule_);
    if (!anyone && (hit.roving != 0 || !std::ranges::includes(pool, hit.nodes))) return;
    std::optional<Duration> lasts;
    if (fault.lasts) {
      lasts = strike.lasts;
      if (until != kForever) lasts = std::min(*lasts, until - strike.at - follow_up_time(fault));
      if (*lasts < (until == kForever ? kShortestStrike : shortest_length(fault))) return;
    }
    const MonotonicTime end = strike.at + lasts.value_or(0s) + follow_up_time(fault);
    if (!long_outages_.admit(fault, hit, {strike.at, end})) return;
    if (!spec.out.empty() || spec.alone || followed)
      last_outage_ = std::max(last_outage_, strike.at);
    const std::string label = "nemesis-" + fault.name + "-" + strike.number;
    if (spec.can_be_aimed && lasts && !fault.when &&
        (hit.roving == 0 || nemesis_.mode != Nemesis::Mode::bounded))
      add_aimed({label, params, strike.at, strike.at + *lasts}, strike);
    Tree step = step_of(label, fault.mark, strike.at, fault.plugin->name, std::move(params), lasts);
    // Epochs count the founding voters; only the run knows whether one was removed since.
    if (fault.is_guarded ||
        (nemesis_.mode == Nemesis::Mode::bounded && capabilities_of(schedule_).reports_members &&
         destroys(fault, values))) {
      step.set("if-tolerated", make_scalar("true", fault.mark));
    }
    if (!fault.when) {
      put(label, strike.at, std::move(step), fault.name);
      out_.back().may_stay = nemesis_.lasting != Share{} && may_last(fault, schedule_) &&
                             hit.least != 0 && hit.least <= expendable(schedule_);
    } else {
      // It waits from its time on: a step follows the one before it.
      put(label, strike.at, plain_step(label, fault.mark, strike.at));
      step = waiting(std::move(step), label + "-strike", *fault.when);
      put(label + "-strike", strike.at, std::move(step), fault.name);
      // Whatever it waits for may come when all is to be over.
      if (lasts && until != kForever) {
        // It gives up while there is still room for the length that the file asks for.
        const MonotonicTime last =
            fault.has_own_length ? std::max<MonotonicTime>(until - *lasts, strike.at + 1ms) : until;
        const Tree which = make_scalar(label + "-strike", fault.mark);
        Tree over = plain_step(label + "-over", fault.mark, last);
        over.set("end", fault.has_own_length ? make_map("waiting", fault.mark, which) : which);
        put(label + "-over", last, std::move(over));
      }
    }
    if (hit.roving != 0) return;
    if (spec.restarts && lasts) {
      put_fault("restart", label + "-halfway", fault.mark, strike.at + rounded_draw(*lasts / 2),
                victims);
    }
    if (followed) follow(label, strike, values, victims, lasts.value_or(0ns));
  }

  // `crash` is the drawn one. The aimed one gets the time before or after it.
  void add_aimed(AimedCrash crash, const Strike& strike) {
    const std::uint64_t key = random(strike.fault.name + ".aim", strike.instance);
    if (strike.at >= nemesis_.until || !chance(key, nemesis_.aim)) return;
    MonotonicTime from = nemesis_.from;
    MonotonicTime until = nemesis_.until;
    for (const Epoch& epoch : epochs_) {
      if (epoch.from <= strike.at) std::tie(from, until) = std::tie(epoch.from, epoch.until);
    }
    const bool is_before = below(mix(key, 1), 2) == 0;
    from = is_before ? std::max<MonotonicTime>(from, crash.from - 1s) : crash.until;
    crash.until = is_before ? crash.from : std::min<MonotonicTime>(until, crash.until + 5s);
    crash.from = from;
    crash.slows_syncs = may_slow_syncs(nemesis_);
    if (crash.until - crash.from <= kShortestStrike) return;
    for (Drawn& each :
         is_before ? crash_after_acknowledgement(crash) : crash_during_catch_up(crash, mix(key, 2)))
      out_.push_back(std::move(each));
  }

  // Only a crash of all nodes loses a replicated write, and later writes would hide an early loss.
  void add_last_aimed() {
    const MonotonicTime from = std::max<MonotonicTime>(nemesis_.from, nemesis_.until - 600ms);
    if (nemesis_.until - from <= kShortestStrike) return;
    for (Drawn& each : last_crash_of_all(faults_, schedule_, from, nemesis_))
      out_.push_back(std::move(each));
  }

  void follow(const std::string& label, const Strike& strike, const Values& values,
              const Tree& victims, Duration lasts) {
    using After = NemesisSpec::After;
    const Mark& mark = strike.fault.mark;
    const MonotonicTime over = strike.at + lasts;
    const After after = strike.fault.plugin->nemesis.after;
    if (after == After::replace) {
      if (!destroys(strike.fault, values)) return;
      if (strike.fault.plugin->traits.removes_member) {
        // A running node exits only once its removal is committed, which may take an election.
        put_fault("join", label + "-join", mark, over + kUntilJoin, victims);
      }
      return put_fault("restart", label + "-replace", mark, over + kUntilWipe, victims,
                       {"wipe", "if-down"});
    }
    put_fault("restart", label + "-restart", mark, over + kUntilRestart, victims);
    if (after != After::wipe || strike.fault.keeps_damage) return;
    put_fault("isolate", label + "-apart", mark, over, victims, {}, kUntilWipe + kUntilRestart);
    put_fault("restart", label + "-wipe", mark, over + kUntilWipe, victims, {"wipe"});
  }

  // `flags`: the parameters of the fault that are true.
  void put_fault(const std::string& fault, const std::string& label, const Mark& mark,
                 MonotonicTime at, const Tree& victims,
                 std::initializer_list<std::string_view> flags = {},
                 std::optional<Duration> lasts = {}) {
    Tree params = make_map({{"target", mark, victims}}, mark);
    for (const std::string_view flag : flags) params.set(flag, make_scalar("true", mark));
    put(label, at, step_of(label, mark, at, fault, std::move(params), lasts));
  }

  // Notes that it is so.
  bool is_full(std::uint64_t strikes) {
    too_many_ |= strikes > kStrikesMax || out_.size() > kDrawnMax;
    return too_many_;
  }

  void put(const std::string& label, MonotonicTime at, Tree step, std::string fault = {}) {
    out_.push_back({.at = at, .label = label, .step = std::move(step), .fault = std::move(fault)});
  }

  const Nemesis& nemesis_;
  const Vocabulary& vocabulary_;
  const Schedule& schedule_;
  NemesisDice dice_;
  std::vector<StrikeWindow>* windows_;  // null: nobody asks
  std::vector<NodeId> nodes_;
  std::vector<NodeId> minority_;
  std::vector<const NemesisFault*> faults_;
  std::vector<Epoch> epochs_;
  std::vector<Drawn> out_;
  LongOutages long_outages_;
  MonotonicTime last_outage_{};  // its beginning
  bool too_many_ = false;
};

}  // namespace

std::optional<NemesisDraw> draw_steps(const Nemesis& nemesis, const Vocabulary& vocabulary,
                                      const Schedule& schedule, const Variation& variation,
                                      std::vector<StrikeWindow>* windows) {
  return Drawer(nemesis, vocabulary, schedule, variation, windows).run();
}

}  // namespace rejoin::sim
