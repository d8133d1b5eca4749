#include "sim/scenario/read/checkup/story.hpp"

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/read/form_rows.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"
#include "sim/scenario/read/read.hpp"

namespace rejoin::sim {

namespace story_fit {
namespace {

// The needs that are not classes of `tolerates`.
struct Condition {
  std::string_view name;
  bool (*holds)(const Schedule& schedule, const Nemesis& nemesis);
  const char* why;
  const char* remedy;
};

bool is_checked(const Schedule& schedule, std::string_view invariant) {
  return algo::count(schedule.check, invariant) != 0;
}

bool checks_late_writes(const Schedule& schedule) {
  return is_checked(schedule, "writes-resume") || is_checked(schedule, "redundancy-returns");
}

bool is_builtin_store(const Schedule& schedule) {
  return capabilities_of(schedule).has_node_options;
}

bool can_read_replicas(const Schedule& schedule) {
  return !is_builtin_store(schedule) &&
         (capabilities_of(schedule).is_checked_by_reads ||
          !has_trait(schedule.cluster.system, &SystemSpec::is_program));
}

bool knows_leader(const Schedule& schedule) {
  return is_builtin_store(schedule) || has_leader_probe(schedule.cluster);
}

// The nodes that run from the start, and are no replicas.
std::vector<NodeId> other_nodes(const ClusterOptions& cluster) {
  std::vector<NodeId> out = lasting_nodes(cluster);
  algo::erase_if(out, [&cluster](NodeId node) {
    const Role* const role = role_of(cluster, node);
    return role == nullptr || role->holds_data || !is_initial_member(cluster, node);
  });
  return out;
}

const std::vector<Condition> kConditions = {
    {"leader", [](const Schedule& schedule, const Nemesis&) { return knows_leader(schedule); },
     "the system does not say which node leads", "set `cluster.system.leader` if it has one"},
    {"no-leader", [](const Schedule& schedule, const Nemesis&) { return !knows_leader(schedule); },
     "the system says which node leads", "rely on the incident that is aimed at the leader"},
    {"leave",
     [](const Schedule& schedule, const Nemesis&) {
       return schedule.cluster.system.sharding.leave != RequestSpec{};
     },
     "the system has no request for a drain", "set `cluster.system.leave`"},
    {"other-roles",
     [](const Schedule& schedule, const Nemesis&) {
       return !other_nodes(schedule.cluster).empty();
     },
     "all nodes hold data", "describe a proxy or a coordinator in `cluster.roles`"},
    {"writes-resume",
     [](const Schedule& schedule, const Nemesis&) { return checks_late_writes(schedule); },
     "the file does not check that writes resume", "add `writes-resume` to `check`"},
    {"redundancy-returns",
     [](const Schedule& schedule, const Nemesis&) {
       return is_checked(schedule, "redundancy-returns");
     },
     "the file does not check that redundancy returns", "add `redundancy-returns` to `check`"},
    {"large-values",
     [](const Schedule&, const Nemesis& nemesis) { return nemesis.value_bytes != 0; },
     "all values are short", "set `nemesis.value-size`"}};

void read_needs(ReadContext& in, const Tree& needs, Story& out) {
  const std::vector<std::string> known = known_keys(kConditions, names_of(tolerances()));
  for (const Tree& each : one_or_many(needs)) {
    if (find_named(kConditions, each.text) == nullptr &&
        find_named(tolerances(), each.text) == nullptr)
      wrong(in, each, "needs", "classes of `tolerates`, or conditions",
            known_hint(each.text, known));
    out.needs.push_back(written_name(normal_name(each.text)));
  }
}

Tree names_tree(const std::vector<NodeId>& nodes, const Mark& mark) {
  Tree out = make_list({}, mark);
  for (const NodeId node : nodes) out.items.push_back(make_scalar(to_name(node), mark));
  return out;
}

// NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
void replace_in_text(Tree& tree, const std::string& word, const std::string& with) {
  for (auto at = tree.text.find(word); at != std::string::npos;
       at = tree.text.find(word, at + with.size()))
    tree.text.replace(at, word.size(), with);
  for (Tree& item : tree.items) replace_in_text(item, word, with);
  for (Entry& entry : tree.entries) replace_in_text(entry.value, word, with);
}

// The number of steps that change keys through `via`.
// NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
std::size_t changes_through(const Tree& tree, std::string_view via) {
  const Tree* const own = tree.find("via");
  std::size_t out = own != nullptr && own->text == via ? 1 : 0;
  for (const Tree& item : tree.items) out += changes_through(item, via);
  for (const Entry& entry : tree.entries)
    out += entry.key == "read" ? 0 : changes_through(entry.value, via);
  return out;
}

class Fitter {
 public:
  Fitter(ReadContext& in, const Nemesis& nemesis, const Tree& timeline, Story& story)
      : in_(in), schedule_(in.schedule), nemesis_(nemesis), story_(story) {
    const ClusterOptions& cluster = schedule_.cluster;
    const auto holders = nodes_that(cluster, &Role::holds_data);
    const auto servers = nodes_that(cluster, &Role::serves);
    for (const NodeId node : lasting_nodes(cluster)) {
      if (!is_initial_member(cluster, node)) {
        if (algo::count(holders, node) != 0) groups_["spare-node"] = {node};
      } else if (algo::count(holders, node) != 0) {
        members_.push_back(node);
      }
    }
    const auto serves = [&](NodeId node) {
      return story_.via.starts_with("node-") ? to_name(node) == story_.via
                                             : algo::count(servers, node) != 0;
    };
    has_other_servers_ = algo::none_of(members_, serves);
    if (members_.empty()) return;
    // The last node is the one that stories cut off and write to, so it has to take requests.
    std::ranges::stable_partition(members_, std::not_fn(serves));
    if (!nemesis_.primary.is_none()) place_primary(timeline);
    const auto half = static_cast<std::ptrdiff_t>(std::max<std::size_t>(members_.size() / 2, 1));
    const auto first = std::find_if(members_.begin(), members_.end() - 1, serves);
    groups_["first-node"] = {first == members_.end() - 1 ? members_.front() : *first};
    groups_["last-node"] = {members_.back()};
    groups_["last-half"] = {members_.end() - half, members_.end()};
    groups_["all-but-last"] = {members_.begin(), members_.end() - 1};
    const auto minority = static_cast<std::ptrdiff_t>((members_.size() - 1) / 2);
    groups_["middle-minority"] = {members_.end() - 2 * minority, members_.end() - minority};
    groups_["last-minority"] = {members_.end() - minority, members_.end()};
    groups_["all-nodes"] = members_;
    groups_["other-nodes"] = other_nodes(cluster);
    std::ranges::copy_if(servers, std::back_inserter(groups_["all-servers"]),
                         [&cluster](NodeId node) { return is_initial_member(cluster, node); });
    for (const NodeId node : members_) {
      if (!serves(node)) non_servers_.insert(to_name(node));
    }
  }

  std::optional<Omission> omission() {
    if (members_.size() < story_.nodes)
      return omitted("does-not-apply", "it needs " + count_text(story_.nodes, "node"),
                     "raise `cluster.nodes`");
    return unmet(story_.needs);
  }

  std::optional<Omission> unmet(const std::vector<std::string>& needs) {
    for (const std::string& need : needs) {
      const Condition* const condition = find_named(kConditions, need);
      if (condition == nullptr) {
        if (auto out = omission_of_class(need)) return out;
      } else if (!condition->holds(schedule_, nemesis_)) {
        return omitted("does-not-apply", condition->why, condition->remedy);
      }
    }
    return std::nullopt;
  }

  Tree fitted(const Tree& timeline) {
    if (!timeline.is_list()) return timeline;  // The reader rejects it.
    Tree out = make_list({}, timeline.mark);
    for (const Tree& step : timeline.items) {
      for (Tree& each : repeated(step)) {
        if (fit_step(each)) out.items.push_back(std::move(each));
      }
    }
    const auto has_trigger = [](const Tree& step) {
      return algo::any_of(step.entries, is_trigger, &Entry::key);
    };
    // By the time at which faults may begin, the cluster has formed.
    if (!out.items.empty() && out.items.front().is_map() && !has_trigger(out.items.front()))
      out.items.front().set("at", scalar(rejoin::to_text(nemesis_.from.time_since_epoch())));
    return out;
  }

 private:
  static Omission omitted(std::string code, std::string why, std::string remedy) {
    return {Omission::Cause::inapplicable, std::move(code), std::move(why), std::move(remedy)};
  }
  [[nodiscard]] Tree scalar(std::string text) const {
    return make_scalar(std::move(text), mark_of(in_.file, "checkup", {}));
  }

  // The primary plays the part through which the story mostly writes.
  void place_primary(const Tree& timeline) {
    const auto primary = algo::find(members_, nemesis_.primary);
    if (changes_through(timeline, "last-node") > changes_through(timeline, "first-node")) {
      std::rotate(primary, primary + 1, members_.end());
    } else {
      std::rotate(members_.begin(), primary, primary + 1);
    }
  }

  std::optional<Omission> omission_of_class(const std::string& name) {
    const TestRequest* const tolerated = find_named(nemesis_.requests, name);
    if (tolerated == nullptr || tolerated->kind != RequestKind::fault_class)
      return omitted("not-tolerated", "`" + name + "` is not in `nemesis.tolerates`",
                     "add it if the system claims to survive it");
    const Tree* const changes = in_.file.find("nemesis")->find("faults");
    for (const std::string& fault : tolerated->parts) {
      // Stories leave the clients alone.
      if (fault == "client-pause" || fault == "lost-replies") continue;
      const Tree* const change = changes == nullptr ? nullptr : changes->find(fault);
      const auto is_rate = [](const Entry& each) { return same_name(each.key, "every"); };
      if (change != nullptr && (!change->is_map() || !algo::all_of(change->entries, is_rate)))
        return omitted("not-tolerated", "`nemesis.faults` changes `" + fault + "`",
                       "remove that entry");
      if (find_named(nemesis_.faults, fault) == nullptr) {
        const TestRequest* const request = find_named(nemesis_.requests, fault);
        if (request != nullptr && request->omission)
          return omitted(request->omission->code, request->omission->why,
                         request->omission->remedy);
        return omitted("does-not-apply", "this system cannot get `" + fault + "`",
                       "remove `" + name + "` from `nemesis.tolerates`");
      }
      story_.faults.push_back(fault);
    }
    return std::nullopt;
  }

  // The items of `for-each`: a list, the nodes of a group, or the numbers up to a count.
  std::vector<Tree> items_of(const Tree& over) {
    constexpr std::int64_t kTimesMax = 100;
    if (groups_.contains(over.text)) return names_tree(groups_.at(over.text), over.mark).items;
    const bool is_list = over.is_list() && algo::all_of(over.items, &Tree::is_scalar);
    const std::int64_t times =
        is_list ? std::ssize(over.items) : parse_integer(over.text).value_or(0);
    if (times < 1 || times > kTimesMax) {
      wrong(in_, over, "for-each",
            "a group such as all-nodes, a number up to 100, or a list of as many values");
      return {};
    }
    std::vector<Tree> out = over.items;
    while (std::ssize(out) < times) out.push_back(scalar(std::to_string(out.size() + 1)));
    return out;
  }

  std::vector<Tree> repeated(const Tree& step) {
    if (step.find("for-each") == nullptr) return {step};
    const std::vector<Tree> items = items_of(*step.find("for-each"));
    const bool is_over_nodes = groups_.contains(step.find("for-each")->text);
    const Tree* const steps = step.find("steps");
    const Tree* const label = step.find("label");
    if (steps == nullptr || !steps->is_list() ||
        step.entries.size() != (label != nullptr ? 3U : 2U)) {
      in_.problems.add(step.mark,
                       "`for-each` needs a list of `steps`, and takes nothing else but a label");
      return {};
    }
    std::vector<Tree> out;
    for (std::size_t turn = 0; turn < items.size(); ++turn) {
      const std::string number = std::to_string(turn + 1);
      Tree copy = *steps;
      replace_in_text(copy, "each-turn", "turn" + number);
      replace_in_text(copy, "each-value", items[turn].text);
      const auto node =
          algo::find(members_, items[turn].text, [](NodeId id) { return to_name(id); });
      if (node != members_.end() || is_over_nodes)
        replace_in_text(copy, "each-node", items[turn].text);
      if (node != members_.end()) {
        replace_in_text(copy, "next-node",
                        to_name(node + 1 != members_.end() ? node[1] : members_.front()));
      }
      for (std::size_t n = 0; n < copy.items.size(); ++n) {
        Tree& each = out.emplace_back(copy.items[n]);
        if (each.is_map() && each.find("label") == nullptr)
          each.set("label", scalar(join(std::vector{label != nullptr ? label->text : "each", number,
                                                    std::to_string(n + 1)},
                                        "-")));
      }
    }
    return out;
  }

  // Returns false if this cluster has no use for the step.
  bool fit_step(Tree& step) {
    const Tree* const ended = step.find("end");
    Story own;
    if (const Tree* const needs = step.find("needs")) read_needs(in_, *needs, own);
    const bool needs_minority = algo::count(own.needs, "redundancy-returns") != 0;
    if (unmet(own.needs) || (needs_minority && members_.size() < 3) ||
        (step.find("delete") != nullptr && !can_delete()) ||
        (step.find("partition") != nullptr && lasting_nodes(schedule_.cluster).size() == 1) ||
        (ended != nullptr && dropped_.contains(ended->text))) {
      if (const Tree* const label = step.find("label")) dropped_.insert(label->text);
      return false;
    }
    if (needs_minority) story_.is_about_repair = true;
    step.erase("needs");
    for (Entry& entry : step.entries) {
      name_nodes(entry.value);
      if (same_name(entry.key, "workload") || find_named(kOperationKeys, entry.key) != nullptr)
        fit_load(entry, step.find("client") != nullptr,
                 needs_minority || algo::count(own.needs, "writes-resume") != 0);
      if (entry.key == "after" || entry.key == "wait" || entry.key == "for") fit_wait(entry);
    }
    return true;
  }

  // NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
  void name_nodes(Tree& tree) const {
    if (const auto group = groups_.find(tree.text); group != groups_.end() && !tree.quoted) {
      const Tree names = names_tree(group->second, tree.mark);
      tree = names.items.size() == 1 ? names.items.front() : names;
      return;
    }
    std::vector<Tree> items;
    for (Tree& item : tree.items) {
      const bool is_word = item.is_scalar();
      name_nodes(item);
      const std::span<const Tree> names =
          is_word ? one_or_many(item) : std::span<const Tree>(&item, 1);
      items.insert(items.end(), names.begin(), names.end());
    }
    tree.items = std::move(items);
    for (Entry& entry : tree.entries) name_nodes(entry.value);
  }

  [[nodiscard]] bool can_delete() const {
    const SystemOptions& system = schedule_.cluster.system;
    const SystemSpec* const spec = spec_of(system);
    return nemesis_.deletes &&
           (spec == nullptr ||
            (algo::count(spec->operations, OperationKind::remove) != 0 &&
             (spec->lacks == nullptr || spec->lacks(system, OperationKind::remove).empty())));
  }

  // `keeps_via`: the step is there to try that very node.
  void fit_load(Entry& entry, bool has_client, bool keeps_via) const {
    Tree& load = entry.value;
    if (!load.is_map()) load = make_map("keys", load.mark, load);
    if (const Tree* const via = load.find("via");
        via != nullptr && !keeps_via && (has_other_servers_ || non_servers_.contains(via->text)))
      load.erase("via");
    if (!story_.via.empty() && !keeps_via && load.find("direct") == nullptr)
      load.set("via", scalar(story_.via));
    const Tree* const mix = load.find("mix");
    const bool only_changes = entry.key == "write" || entry.key == "delete" ||
                              (mix != nullptr && mix->find("read") == nullptr);
    if (only_changes && !nemesis_.primary.is_none() && load.find("via") == nullptr)
      load.set("via", scalar(to_name(nemesis_.primary)));
    // A request may wait for its timeout, so they go out side by side.
    const Tree* const clients = load.find("clients");
    const std::int64_t most = schedule_.cluster.clients;
    if (!has_client)
      load.set(
          "clients",
          scalar(std::to_string(std::min(
              clients == nullptr ? most : parse_integer(clients->text).value_or(most), most))));
    const Tree* const size = load.find("value-size");
    const auto bytes =
        size == nullptr ? std::nullopt : read_as<Size>(in_, *size, "value-size", ParamType::size);
    if (!bytes || bytes->bytes <= nemesis_.value_bytes) return;
    if (nemesis_.value_bytes == 0) return load.erase("value-size");
    load.set("value-size", scalar(to_text(ParamValue(Size{nemesis_.value_bytes}))));
    // A later story is about the total, so it gets more keys instead.
    constexpr std::uint64_t kFactorMax = 20;
    Tree* const keys = load.find("keys");
    const std::size_t digits = keys == nullptr ? 0 : keys->text.find_last_not_of("0123456789") + 1;
    if (!story_.is_later || digits == 0 || keys->text.find("..") == std::string::npos) return;
    const auto count =
        static_cast<std::uint64_t>(parse_integer(keys->text.substr(digits)).value_or(1));
    keys->text = keys->text.substr(0, digits) +
                 std::to_string(count * std::min(bytes->bytes / nemesis_.value_bytes, kFactorMax));
  }

  void fit_wait(Entry& entry) const {
    std::string& text = entry.value.text;
    const Duration notice = schedule_.cluster.system.sharding.notices_after.value_or(
        is_builtin_store(schedule_) ? 17s : 8s);
    if (text == "noticed") text = rejoin::to_text(notice * 5 / 4);
    // Many gossip libraries have forgotten a node by then.
    if (text == "forgotten") text = rejoin::to_text(std::max<Duration>(70s, 3 * notice));
    if (text != "converged" || entry.key != "wait" || can_read_replicas(schedule_)) return;
    text = "5s";
    if (is_builtin_store(schedule_))
      entry = {"when", entry.mark, make_map("quiet", entry.mark, entry.value)};
  }

  ReadContext& in_;
  const Schedule& schedule_;
  const Nemesis& nemesis_;
  Story& story_;
  std::vector<NodeId> members_;  // They start with the run, and hold data.
  TreeMap<std::string, std::vector<NodeId>> groups_;
  TreeSet<std::string> non_servers_;
  bool has_other_servers_ = false;  // Clients go through nodes that hold no data, such as proxies.
  TreeSet<std::string> dropped_;    // labels
};

}  // namespace
}  // namespace story_fit

const Form<Story> kCheckupForm = {
    {"needs", "needs",
     "The classes of `nemesis.tolerates` that the incident needs, and any of `leader`, "
     "`no-leader`, `leave`, `large-values`, `other-roles`, `writes-resume` and "
     "`redundancy-returns`",
     by<story_fit::read_needs>},
    {"nodes", "count", "The fewest nodes with which it runs (default: 1)", counted<&Story::nodes>},
    member<&Story::is_later>("later", "flag",
                             "It is too costly for the checkup, so only the seeds have it"),
    member<&Story::is_about_repair>(
        "repair", "flag", "It is vacuous without `replicas-converge` or `redundancy-returns`"),
    {"via", "string",
     "All requests go through this node (default: the one that the file's own timeline always "
     "uses, if any)",
     [](ReadContext& in, const Entry& entry, Story& out) {
       out.via = read_as<std::string>(in, entry.value, "via", ParamType::text).value_or("");
     }},
};

Story fit_story(Tree& file, const Vocabulary& vocabulary, Problems& problems) {
  const Tree* const own = file.find("timeline");
  const Tree timeline = own != nullptr ? *own : Tree();
  file.set("timeline", make_list({}, timeline.mark));
  ReadContext in{file, vocabulary, problems};
  Story story;
  const Tree& section = *file.find("checkup");
  if (section.is_map()) {
    read_form(in, section, "`checkup`", kCheckupForm, story);
  } else if (section.text != "true") {
    wrong(in, section, "checkup", "true, or a map such as { needs: [kills] }");
  }
  if (own == nullptr) problems.add(section.mark, "an incident of the checkup needs a `timeline`");
  // The caller reads the file again, and reports the problems of its other sections.
  Problems again;
  ReadContext rest{file, vocabulary, again};
  const Nemesis nemesis = read_schedule(rest).value_or(Nemesis{.from = {}});
  if (!again.empty() || !problems.empty()) return story;
  in.schedule = std::move(rest.schedule);
  story_fit::Fitter fitter(in, nemesis, timeline, story);
  story.omission = fitter.omission();
  if (!story.omission) file.set("timeline", fitter.fitted(timeline));
  return story;
}

void complete_story(Schedule& schedule, const Story& story, NodeId primary) {
  const auto is_checked = [&schedule](const char* name) {
    return story_fit::is_checked(schedule, name);
  };
  for (const char* const name : {"no-stale-read-after-repair", "resources-are-bounded",
                                 "returns-to-normal", "writes-resume", "redundancy-returns"}) {
    if (is_checked(name) && algo::count(schedule.expect.vacuous, name) == 0)
      schedule.expect.vacuous.emplace_back(name);
  }
  algo::stable_sort(schedule.expect.vacuous);
  if (is_checked("acknowledged-writes-survive") && !is_checked("linearizable") &&
      !is_checked("last-reads-answered"))
    return;
  TreeSet<Key> keys;
  action::Operate read;
  read.kind = OperationKind::read;
  read.clients = schedule.cluster.clients;
  TreeSet<NodeId> vias;
  const auto add = [&](const auto& load) {
    for (const Key& key : load.keys) {
      if (keys.insert(key).second) read.keys.push_back(key);
    }
    vias.insert(load.via);
  };
  for (const Step& step : schedule.timeline) {
    if (const auto* const operate = std::get_if<action::Operate>(&step.action)) add(*operate);
    if (const auto* const workload = std::get_if<action::Workload>(&step.action)) add(*workload);
  }
  if (keys.empty()) return;
  // The replicas of a primary take no writes, but they answer reads.
  if (vias.size() == 1 && (primary.is_none() || !story.via.empty())) read.via = *vias.begin();
  const bool reads_replicas = story_fit::can_read_replicas(schedule);
  schedule.timeline.push_back({"checkup-recovery",
                               trigger::After{reads_replicas ? 2s : 20s},
                               action::Wait{reads_replicas},
                               {}});
  schedule.timeline.push_back({"checkup-reads", trigger::Next{}, std::move(read), {}});
}

}  // namespace rejoin::sim
