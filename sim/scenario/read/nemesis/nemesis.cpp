// Reading the section: what was asked for, what the faults say of themselves, and what cannot be.
#include "sim/scenario/read/nemesis/nemesis.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/algo.hpp"
#include "model/distribution.hpp"
#include "model/params.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/nemesis/hosts.hpp"
#include "sim/scenario/read/nemesis/lengths.hpp"
#include "sim/scenario/read/nemesis/omissions.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/nemesis/window.hpp"
#include "sim/scenario/read/values.hpp"

namespace rejoin::sim {

const std::vector<std::string> kNemesisPresets = {"all",     "clocks", "disks",   "hosts",
                                                  "members", "mild",   "network", "operators"};

namespace {

using Mode = Nemesis::Mode;
constexpr Duration kShortestPause = 10ms;

// How bad a value is, of the types that have an order.
std::int64_t badness(const ParamValue& value) {
  if (const auto* share = std::get_if<Share>(&value)) return share->ppm;
  if (const auto* range = std::get_if<DurationRange>(&value)) return range->max.count();
  if (const auto* number = std::get_if<std::int64_t>(&value)) return *number;
  if (const auto* delay = std::get_if<Delay>(&value)) {
    // Of a range the longest; of a distribution what it takes in the long run, which may have no
    // end.
    const LatencyOptions& options = delay->options();
    if (options.params.has("range")) return options.params.get<DurationRange>("range").max.count();
    const auto mean = make_distribution(options)->mean();
    return mean ? mean->count() : std::numeric_limits<std::int64_t>::max();
  }
  return 0;
}

bool is_no(const Tree& value) {
  return value.is_scalar() && (value.text == "false" || value.text == "none");
}

void remark(Tree& tree, const Mark& mark) {
  tree.mark = mark;
  for (Tree& item : tree.items) remark(item, mark);
  for (Entry& entry : tree.entries) remark(entry.value, mark);
}

bool names_leader(const Tree& tree) {
  return tree.text == "leader" || algo::any_of(tree.items, names_leader);
}

// What a preset means: a class of faults, or a property.
bool preset_has(const std::string& preset, const Vocabulary::Plugin& fault) {
  // An operator's changes of the members are no failures, and have to be asked for.
  if (fault.fault_class == "member") return preset == "members";
  if (fault.fault_class == "operator") return preset == "operators";
  if (preset == "all") return true;
  if (preset == "mild")
    return !takes_out(fault) && fault.nemesis.after == NemesisSpec::After::nothing;
  return preset == fault.fault_class || preset == fault.fault_class + "s";
}

class Reader {
 public:
  Reader(const Vocabulary& vocabulary, const Schedule& schedule, Problems& problems)
      : vocabulary_(vocabulary), schedule_(schedule), problems_(problems) {}

  std::optional<Nemesis> read(const Tree& section, Nemesis scalars) {
    out_ = std::move(scalars);
    failed_ = !problems_.empty();
    if (section.is_map() && !is_pick(section)) {
      const Tree* const presets = section.find("preset");
      const Tree* const faults = section.find("faults");
      own_faults_ = faults;
      if (const Tree* const classes = section.find("tolerates")) {
        if (presets != nullptr)
          complain(presets->mark, "`tolerates` and `preset` both choose the faults", "remove one");
        if (out_.mode == Mode::bounded) {
          complain(mark_of(section, "mode", section.mark),
                   "the faults of `tolerates` overlap, which mode bounded does not allow",
                   "remove `mode`");
        } else {
          read_faults(
              tolerated_faults(*classes, faults, vocabulary_, schedule_, out_.requests, problems_));
        }
      } else if (presets != nullptr) {
        read_presets(*presets);
      } else if (faults == nullptr) {
        add_preset("all", section.mark);
      }
      if (faults != nullptr && section.find("tolerates") == nullptr) read_faults(*faults);
      failed_ |= !problems_.empty();
    } else {
      read_presets(section);
    }
    if (!failed_ && out_.rounds == 0 && section.find("from") == nullptr &&
        section.find("until") == nullptr)
      fit_window_to_workload(out_, schedule_);
    if (!failed_ && out_.from < out_.until) make_room_for_lengths(out_, section, problems_);
    failed_ |= !problems_.empty();
    check(section);
    if (failed_) return std::nullopt;
    algo::stable_sort(out_.faults, {}, &NemesisFault::name);
    return std::move(out_);
  }

 private:
  void complain(const Mark& mark, std::string message, std::string hint = {}) {
    failed_ = true;
    problems_.add(mark, std::move(message), std::move(hint));
  }
  void wrong(const Tree& value, std::string_view name, const std::string& wanted) {
    complain(value.mark, "`" + std::string(name) + "` takes " + wanted + ", not " + found(value));
  }

  std::optional<DurationRange> read_range(const Tree& value, std::string_view name) {
    const auto range = parse_duration_range(value.is_scalar() ? value.text : "");
    if (range) return *range;
    wrong(value, name, range.error());
    return std::nullopt;
  }

  // ---- Faults ----

  void read_presets(const Tree& presets) {
    for (const Tree& item : one_or_many(presets)) {
      const std::string name = item.is_scalar() ? normal_name(item.text) : "";
      if (algo::find(kNemesisPresets, name) != kNemesisPresets.end()) {
        add_preset(name, item.mark);
      } else if (item.is_scalar()) {
        complain(item.mark, "unknown preset `" + item.text + "`",
                 known_hint(item.text, kNemesisPresets));
      } else {
        wrong(item, "preset", "names of presets");
      }
    }
  }

  // A fault that does not fit this cluster is no error, because the file did not name it.
  void add_preset(const std::string& preset, const Mark& mark) {
    if (find_named(out_.requests, preset) != nullptr) return;
    TestRequest request{.kind = RequestKind::preset, .name = preset};
    for (const Vocabulary::Plugin& plugin : vocabulary_.faults) {
      if (!plugin.nemesis.exempt.empty() || !preset_has(preset, plugin)) continue;
      NemesisFault fault{.name = plugin.name, .mark = mark, .plugin = &plugin};
      if (!declared(fault)) continue;
      request.parts.push_back(fault.name);
      if (auto omission = omission_from_preset(fault, out_.mode, schedule_)) {
        forget(fault.name);
        out_.requests.push_back({.kind = RequestKind::fault,
                                 .name = fault.name,
                                 .fault = plugin.name,
                                 .omission = std::move(omission)});
      } else {
        put(std::move(fault));
      }
    }
    out_.requests.push_back(std::move(request));
  }

  [[nodiscard]] bool is_own() const { return !capabilities_of(schedule_).has_node_options; }
  [[nodiscard]] bool hides_leader() const {
    const SystemSpec* const spec = spec_of(schedule_.cluster.system);
    return spec != nullptr && spec->is_program && !has_leader_probe(schedule_.cluster);
  }

  [[nodiscard]] bool has_class_of(const std::string& fault) const {
    return algo::any_of(out_.requests, [&fault](const TestRequest& each) {
      return each.kind == RequestKind::fault_class && algo::count(each.parts, fault) != 0;
    });
  }

  void forget(const std::string& name) {
    algo::erase_if(out_.faults, [&](const NemesisFault& each) { return each.name == name; });
    algo::erase_if(out_.requests, [&](const TestRequest& each) {
      return each.kind == RequestKind::fault && each.name == name;
    });
  }

  void put(NemesisFault fault) {
    forget(fault.name);
    out_.faults.push_back(std::move(fault));
  }

  // Fills in what the fault says of itself; false when it says nothing.
  bool declared(NemesisFault& fault) {
    const NemesisSpec& spec = fault.plugin->nemesis;
    if (spec.every.empty()) return false;
    fault.keeps_damage =
        spec.after == NemesisSpec::After::wipe && is_own() && out_.mode == Mode::unbounded;
    fault.every = parse_duration_range(spec.every).value_or(DurationRange{});
    if (!spec.lasts.empty()) {
      fault.lasts = parse_duration_range(spec.lasts).value_or(DurationRange{});
    }
    for (const NemesisSpec::Value& value : spec.values) {
      const std::string_view draw =
          is_own() && !value.of_others.empty() ? value.of_others : value.draw;
      auto tree = parse_known_override({std::string(value.param), std::string(draw)}, vocabulary_,
                                       problems_);
      if (!tree) return false;
      if (is_pick(*tree) && hides_leader())
        algo::erase_if(tree->entries[0].value.items, names_leader);
      remark(*tree, fault.mark);
      set_value(fault, std::string(value.param), *tree);
    }
    return true;
  }

  void read_faults(const Tree& faults) {
    if (!faults.is_map() || is_pick(faults)) {
      return wrong(faults, "faults", "a map of faults, such as { crash: { every: 5s..20s } }");
    }
    for (const Entry& entry : faults.entries) {
      read_fault(entry);
    }
  }

  void read_fault(const Entry& entry) {
    const Tree* const other = entry.value.find("fault");
    std::string wanted = other != nullptr && other->is_scalar() ? other->text : entry.key;
    if (wanted == "crash" && (entry.value.find("process") || entry.value.find("signal"))) {
      wanted = "signal";
    }
    const Vocabulary::Plugin* const plugin = find_plugin(vocabulary_.faults, wanted);
    if (plugin == nullptr) {
      return complain(other != nullptr ? other->mark : entry.mark, "unknown fault `" + wanted + "`",
                      known_hint(wanted, names_of(vocabulary_.faults), "faults"));
    }
    const std::string name = other != nullptr ? entry.key : plugin->name;
    if (is_no(entry.value)) return forget(name);
    // Its steps are `nemesis-NAME-N`, and may be written to a file.
    constexpr std::size_t kNameMax = 48;
    if (!is_label(name) || name.size() > kNameMax) {
      return complain(
          entry.mark,
          "a custom fault name must be at most 48 letters, digits or `-`, not `" + name + "`");
    }
    NemesisFault fault{.name = name, .mark = entry.mark, .plugin = plugin};
    const bool known = declared(fault);
    const Tree* const own = own_faults_ == nullptr ? nullptr : own_faults_->find(entry.key);
    fault.is_guarded = is_own() && needs_other_copies(name) && has_class_of(name);
    fault.is_named = own != nullptr;
    fault.has_own_every = own != nullptr && own->find("every") != nullptr;
    if (fault.has_own_every && out_.rounds != 0) {
      complain(own->find("every")->mark,
               "with `nemesis.rounds`, the rounds decide how often a fault comes",
               "remove `every`");
    }
    fault.has_own_length = own != nullptr && own->find("for") != nullptr;
    if (wanted == "signal" && (other != nullptr ? other->text : entry.key) == "crash") {
      set_value(fault, "signal", make_scalar("KILL", entry.mark));
    }
    // A whole rollout would outlast its fault window, so each injection upgrades one node.
    if (plugin->traits.is_rolling && !plugin->traits.command.empty() &&
        out_.mode != Mode::unbounded) {
      set_value(fault, "target",
                make_scalar(schedule_.cluster.roles.empty() ? "random" : "member", entry.mark));
    }
    const bool plain = entry.value.kind == Tree::Kind::null ||
                       (entry.value.is_scalar() && entry.value.text == "true");
    if (!plain && (!entry.value.is_map() || is_pick(entry.value))) {
      return wrong(entry.value, entry.key, "a map such as { every: 5s..20s, for: 1s..10s }");
    }
    for (const Entry& each : entry.value.entries) read_fault_key(each, fault);
    if (!known && entry.value.find("every") == nullptr) {
      complain(entry.mark, "`" + name + "` needs `every`: the time between two injections",
               std::string(plugin->nemesis.exempt));
    }
    settle_victims(fault, entry);
    check_fault(fault, entry);
    put(std::move(fault));
  }

  void read_fault_key(const Entry& entry, NemesisFault& fault) {
    const std::string key = normal_name(entry.key);
    if (key == "fault" || is_ignored(entry.key)) return;
    if (key == "every") {
      if (const auto range = read_range(entry.value, "every")) fault.every = *range;
    } else if (key == "when") {
      fault.when = entry.value;
    } else if (key == "then" && fault.plugin->nemesis.after == NemesisSpec::After::wipe) {
      fault.keeps_damage = entry.value.text == "restart";
      if (!fault.keeps_damage && entry.value.text != "wipe")
        wrong(entry.value, "then", "restart or wipe");
    } else if (key == "minority" && fault.plugin->nemesis.out == "target") {
      const auto flag = parse_flag(entry.value.text);
      if (!flag) wrong(entry.value, "minority", flag.error());
      fault.is_of_minority = flag.value_or(false);
    } else if (key == "for") {
      fault.lasts.reset();
      if (!is_no(entry.value)) fault.lasts = read_range(entry.value, "for");
      if (!fault.plugin->ends) {
        complain(entry.mark, "`" + fault.name + "` is instantaneous, so it takes no `for`");
      }
    } else {
      const auto& specs = fault.plugin->params;
      const ParamSpec* const spec = find_named(specs, key);
      if (spec != nullptr) return set_value(fault, std::string(spec->name), entry.value);
      std::vector<std::string> known = {"every", "fault", "for"};
      for (const ParamSpec& each : specs) known.push_back(written_name(each.name));
      complain(entry.mark, "unknown key `" + entry.key + "` in `" + fault.name + "`",
               known_hint(entry.key, known));
    }
  }

  void settle_victims(NemesisFault& fault, const Entry& entry) {
    // The default names files of the built-in node.
    if (fault.keeps_damage && is_own() && entry.value.find("file") == nullptr)
      set_value(fault, "file", make_scalar("any", entry.mark));
    if (fault.keeps_damage && out_.mode == Mode::outages && entry.value.find("minority") == nullptr)
      fault.is_of_minority = true;
    if (fault.is_of_minority && entry.value.find("target") == nullptr)
      set_value(fault, "target", make_scalar("random", entry.mark));
    const std::string problem = problem_of_minority(fault, out_, schedule_);
    if (!problem.empty()) complain(entry.mark, "`" + fault.name + "` " + problem);
  }

  // A literal, a range or a pick.
  void set_value(NemesisFault& fault, const std::string& param, const Tree& value) {
    const ParamSpec* const spec = find_named(fault.plugin->params, param);
    const bool literal = spec == nullptr || spec->type == ParamType::duration_range ||
                         spec->type == ParamType::latency || spec->type == ParamType::text;
    algo::erase_if(fault.values, [&](const auto& each) { return each.param == param; });
    std::optional<Alternatives> draw;
    if (value.is_scalar() && (value.text == "any-site" || value.text == "any-link")) {
      draw = places(value);
    } else if (is_pick(value)) {
      draw = alternatives_of(value.entries[0].value, true, problems_);
    } else if (value.is_scalar() && !literal && is_range(value.text)) {
      draw = alternatives_of(value, false, problems_);
    } else {
      draw = Alternatives{1, true, [value](std::uint64_t) { return value; }};
    }
    failed_ |= !draw.has_value();
    if (draw) fault.values.push_back({param, *std::move(draw)});
  }

  [[nodiscard]] Alternatives places(const Tree& value) const {
    std::vector<Tree> names;
    if (value.text == "any-site") {
      for (const auto& site : schedule_.topology.sites) {
        const Tree inside = make_scalar("zone(" + site.name + ")", value.mark);
        const bool spared = is_expendable(inside, schedule_, vocabulary_);
        if (out_.mode == Mode::bounded && !spared) continue;
        names.push_back(make_scalar(site.name, value.mark));
      }
    } else {
      for (const auto& link : schedule_.topology.links) {
        names.push_back(make_scalar(link.name, value.mark));
      }
    }
    return {names.size(), true,
            [names](std::uint64_t i) { return names[static_cast<std::size_t>(i)]; }};
  }

  // ---- What cannot be ----

  void check_fault(const NemesisFault& fault, const Entry& entry) {
    for (const ParamSpec& spec : fault.plugin->params) {
      if (!spec.fallback.empty()) continue;
      if (algo::count(fault.values, spec.name, &NemesisFault::Value::param) != 0) continue;
      complain(entry.mark, "`" + fault.name + "` needs `" + std::string(spec.name) +
                               "`: " + std::string(spec.help));
    }
    const bool placed = algo::all_of(
        fault.values, [](const NemesisFault::Value& value) { return value.draw.count != 0; });
    if (!placed) {
      complain(
          entry.mark,
          "`" + fault.name +
              "` needs a `topology` and, in mode bounded, a site whose loss leaves a majority");
    }
    if (fault.every.max < kShortestPause &&
        (entry.value.find("every") != nullptr || !fault.plugin->nemesis.every.empty())) {
      complain(mark_of(entry.value, "every", entry.mark), "`every` must be at least 10ms");
    }
    if (fault.lasts && fault.lasts->max < kShortestStrike) {
      complain(mark_of(entry.value, "for", entry.mark), "`for` must be at least " +
                                                            rejoin::to_text(kShortestStrike) +
                                                            ": shorter faults are skipped");
    }
    if (out_.mode == Mode::unbounded) return;
    if (fault.plugin->ends && !fault.lasts) {
      const std::string mode = out_.mode == Mode::bounded ? "bounded" : "outages";
      complain(entry.mark, "in mode " + mode + " every fault has to end: `" + fault.name +
                               "` needs a `for`, such as 2s..10s");
    }
    if (out_.mode == Mode::outages) return check_disks(fault, entry);
    if (fault.when) {
      complain(mark_of(entry.value, "when", entry.mark),
               "a bounded nemesis needs a fixed time for `" + fault.name + "`",
               "`when` requires mode: outages or mode: unbounded");
    }
    check_bearable(fault);
    check_keeps_replicas(fault);
    check_victims(fault, entry);
  }

  // Who comes back has what it had synced.
  void check_disks(const NemesisFault& fault, const Entry& entry) {
    if (!may_destroy(*fault.plugin) || fault.keeps_damage || fault.is_guarded) return;
    bool destroys = fault.plugin->nemesis.destroys == nullptr;
    DrawnValues first;
    for (const NemesisFault::Value& value : fault.values) {
      if (value.draw.count != 0) first.emplace_back(value.param, value.draw.at(0));
    }
    for (std::size_t v = 0; v < first.size() && !destroys; ++v) {
      const Alternatives& draw = fault.values[v].draw;
      DrawnValues values = first;
      for (std::uint64_t i = 0; i < (draw.is_list ? draw.count : 1) && !destroys; ++i) {
        values[v].second = draw.at(i);
        destroys = fault.plugin->nemesis.destroys(params_of(*fault.plugin, values));
      }
    }
    if (!destroys) return;
    complain(entry.mark,
             "mode outages never loses synced data, but `" + fault.name + "` destroys some",
             "use mode: bounded, which allows disk loss and leaves time for repair, or `then: "
             "restart` for damage to the files of a minority");
  }

  // What is worse for everyone at once must leave everyone in action.
  void check_bearable(const NemesisFault& fault) {
    for (const NemesisSpec::Most& most : fault.plugin->nemesis.bearable) {
      const ParamSpec* const spec = find_named(fault.plugin->params, most.param);
      const auto limit = parse_param(*spec, {std::string(most.value)});
      for (const NemesisFault::Value& value : fault.values) {
        if (value.param != most.param || !limit) continue;
        // The last of a range is its worst.
        const std::uint64_t last = std::max<std::uint64_t>(value.draw.count, 1) - 1;
        for (std::uint64_t i = value.draw.is_list ? 0 : last; i < value.draw.count; ++i) {
          const Tree drawn = value.draw.at(i);
          const auto text = as_param_text(drawn);
          const auto read = text ? parse_param(*spec, *text) : limit;
          if (!read || badness(*read) <= badness(*limit)) continue;
          complain(drawn.mark,
                   "a bounded nemesis allows `" + written_name(most.param) + "` of `" +
                       fault.plugin->name + "` up to " + std::string(most.value) + ", not " +
                       to_text(*read) + ": more could make every node unavailable",
                   "use `isolate` or `partition` to cut off a minority; mode: unbounded "
                   "has no such limit");
        }
      }
    }
  }

  // Epochs count on as many members as a partition has replicas.
  void check_keeps_replicas(const NemesisFault& fault) {
    for (const NemesisFault::Value& value : fault.values) {
      for (std::uint64_t i = 0; value.param == "keep_replicas" && i < value.draw.count; ++i) {
        if (!is_no(value.draw.at(i))) continue;
        complain(value.draw.at(i).mark, "a bounded nemesis needs `keep-replicas: true`",
                 "mode: outages and mode: unbounded have no such limit");
      }
    }
  }

  void check_victims(const NemesisFault& fault, const Entry& entry) {
    const std::uint32_t most = expendable(schedule_);
    const std::string_view out = fault.plugin->nemesis.out;
    if (takes_out(*fault.plugin) && most == 0) {
      return complain(
          entry.mark,
          "`" + fault.name +
              "` makes nodes unavailable, but this cluster cannot lose any under a bounded nemesis",
          "a majority of each partition's owners must stay available; replication 3 on 3 or more "
          "nodes tolerates one failure, and mode: outages has no such limit");
    }
    for (const auto& value : fault.values) {
      if (value.param != out || !value.draw.is_list) continue;
      for (std::uint64_t i = 0; i < value.draw.count; ++i) {
        const Tree alternative = value.draw.at(i);
        if (is_expendable(alternative, schedule_, vocabulary_) &&
            (nodes_hit(alternative, schedule_).least <= most || !may_destroy(*fault.plugin)))
          continue;
        complain(alternative.mark,
                 "a bounded nemesis can make at most " + std::to_string(most) +
                     (most == 1 ? " node" : " nodes") + " unavailable at once, but `" +
                     value.param + "` names more",
                 "a majority of the voters and of each partition's owners must stay available; "
                 "mode: unbounded has no such limit");
      }
    }
  }

  void check(const Tree& section) {
    if (out_.from >= out_.until) {
      complain(mark_of(section, "until", mark_of(section, "from", section.mark)),
               "`from` is " + rejoin::to_text(out_.from.time_since_epoch()) +
                   ", not before `until`, which is " +
                   rejoin::to_text(out_.until.time_since_epoch()));
    }
    if (out_.until > MonotonicTime(schedule_.limits.virtual_time)) {
      complain(mark_of(section, "until", section.mark),
               "`until` is " + rejoin::to_text(out_.until.time_since_epoch()) +
                   ", and the run ends after " + rejoin::to_text(schedule_.limits.virtual_time) +
                   " (limits.virtual-time)",
               "reduce `until`, or increase limits.virtual-time");
    }
    if (out_.epoch.min < 4s) {
      complain(mark_of(section, "fault-window", section.mark),
               "`fault-window` must be at least 4s");
    }
    if (out_.faults.empty() && !failed_) {
      Omission reason{.cause = Omission::Cause::inapplicable};
      for (const TestRequest& each : out_.requests) {
        if (each.kind == RequestKind::step) continue;
        if (each.omission && each.omission->cause > reason.cause) reason = *each.omission;
      }
      complain(section.mark, "the nemesis has no faults",
               reason.code.empty() ? "name a preset, or faults that apply to this cluster"
                                   : reason.why + "; " + reason.remedy);
    }
  }

  const Vocabulary& vocabulary_;
  const Schedule& schedule_;
  Problems& problems_;
  Nemesis out_;
  const Tree* own_faults_ = nullptr;  // `faults`, as the file has it
  bool failed_ = false;
};

}  // namespace

bool may_destroy(const Vocabulary::Plugin& fault) {
  return fault.destroys || fault.nemesis.destroys != nullptr ||
         fault.nemesis.after == NemesisSpec::After::wipe;
}

Params params_of(const Vocabulary::Plugin& fault, const DrawnValues& values) {
  Params out = default_params(fault.params);
  for (const auto& [name, value] : values) {
    const ParamSpec* const spec = find_named(fault.params, name);
    const auto text = as_param_text(value);
    if (spec == nullptr || !text) continue;
    if (auto read = parse_param(*spec, *text)) out.set(name, *std::move(read));
  }
  return out;
}

std::uint32_t expendable(const Schedule& schedule) {
  const std::uint32_t nodes = schedule.cluster.nodes;
  const std::uint32_t founders =
      schedule.cluster.founders == 0 ? nodes : std::min(schedule.cluster.founders, nodes);
  const std::uint32_t copies = schedule.cluster.copies;
  const std::uint32_t owners =
      std::min(founders, copies != 0 ? copies : schedule.node.partitioning.replication);
  const std::uint32_t voters = std::min(founders, schedule.node.raft.voters_max);
  std::uint32_t least = std::min(owners, voters);
  // Smaller roles have no majority to keep.
  for (const Role& role : schedule.cluster.roles) {
    const std::uint32_t members = role.founders == 0 ? role.nodes : role.founders;
    if (members >= 3) least = std::min(least, members);
  }
  return least == 0 ? 0 : (least - 1) / 2;
}

bool is_expendable(const Tree& hosts, const Schedule& schedule, const Vocabulary& vocabulary) {
  const NodesHit hit = nodes_hit(hosts, schedule);
  if (hit.least <= expendable(schedule)) return true;
  return hit.least == hit.nodes.size() && vocabulary.keeps_majorities != nullptr &&
         vocabulary.keeps_majorities(schedule, hit.nodes);
}

std::optional<Nemesis> read_nemesis(const Tree& section, Nemesis scalars,
                                    const Vocabulary& vocabulary, const Schedule& schedule,
                                    Problems& problems) {
  return Reader(vocabulary, schedule, problems).read(section, std::move(scalars));
}

}  // namespace rejoin::sim
