#include "sim/scenario/merge/merge.hpp"

#include <optional>
#include <utility>

#include "model/algo.hpp"
#include "model/distribution.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/merge/request_value.hpp"
#include "sim/scenario/merge/short_forms.hpp"
#include "sim/scenario/merge/system_value.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::sim {

namespace {

bool is_one_of(std::string_view key, std::initializer_list<std::string_view> names) {
  return algo::any_of(names, [key](auto name) { return same_name(name, key); });
}

// A latency that names its distribution: nothing else has such keys alone.
bool has_shape(const Tree& latency) {
  bool named = false;
  for (const Entry& entry : latency.entries) {
    if (is_one_of(entry.key, {"floor", "cap"}) || is_ignored(entry.key)) continue;
    if (Distributions::find(entry.key) == nullptr) return false;
    named = true;
  }
  return named;
}

// `section` is the key under which both stand.
Tree merge_maps(Tree base, const Tree& over, std::string_view section = "?") {
  if (!base.is_map() || !over.is_map() || is_pick(base) || is_pick(over) || has_shape(over)) {
    return over;
  }
  Tree out = std::move(base);
  out.mark = over.mark;
  for (const Entry& entry : over.entries) {
    Tree* const old = out.find(entry.key);
    if (old != nullptr) {
      write_out_short_form(section, entry.key, *old, entry.value);
      *old = merge_maps(std::move(*old), entry.value, entry.key);
    } else {
      out.entries.push_back(entry);
    }
  }
  return out;
}

const Tree* label_of(const Tree& step) {
  const Tree* const label = step.find("label");
  return label != nullptr && label->is_scalar() ? label : nullptr;
}

bool has_label(const Tree& step, const std::string& normal_label) {
  const Tree* const label = label_of(step);
  return label != nullptr && same_name(label->text, normal_label);
}

std::vector<std::string> labels_of(const Tree& timeline) {
  std::vector<std::string> out;
  for (const Tree& step : timeline.items) {
    if (const Tree* const label = label_of(step)) out.push_back(label->text);
  }
  return out;
}

const Entry* action_of(const Tree& step) {
  const auto at = algo::find_if(step.entries, [](const Entry& entry) { return is_action(entry); });
  return at == step.entries.end() ? nullptr : &*at;
}

// `crash: node-3` as `crash: { target: node-3 }`, so that parameters can be added to it.
void spell_out(Tree& step, const Vocabulary& vocabulary) {
  for (Entry& entry : step.entries) {
    if (!is_action(entry) || (entry.value.is_map() && !is_pick(entry.value))) continue;
    const Vocabulary::Plugin* const fault = find_plugin(vocabulary.faults, entry.key);
    std::string first;
    if (fault != nullptr && !fault->params.empty()) first = fault->params.front().name;
    if (find_named(kOperationKeys, entry.key) != nullptr) first = "keys";
    if (first.empty() || entry.value.kind == Tree::Kind::null) continue;
    const Mark mark = entry.value.mark;
    entry.value = make_map(first, mark, std::move(entry.value));
  }
}

Tree merge_step(const Tree& base, const Tree& over, const Vocabulary& vocabulary) {
  Tree kept = base;
  const Entry* const was = action_of(base);
  const Entry* const is = action_of(over);
  if (is != nullptr && is->value.is_map() && !is_pick(is->value)) spell_out(kept, vocabulary);
  const bool other_action = was != nullptr && is != nullptr && !same_name(was->key, is->key);
  const bool new_trigger =
      algo::any_of(over.entries, [](const Entry& entry) { return is_trigger(entry.key); });
  algo::erase_if(kept.entries, [&](const Entry& entry) {
    if (new_trigger && is_trigger(entry.key)) return true;
    if (other_action && is_option(entry.key)) return true;
    // The same action goes on with its parameters.
    return is != nullptr && is_action(entry) && over.find(entry.key) == nullptr;
  });
  return merge_maps(std::move(kept), over);
}

Tree merge_timelines(Tree base, const Tree& over, const Vocabulary& vocabulary,
                     Problems& problems) {
  if (!base.is_list() || !over.is_list()) return over;
  const std::vector<std::string> labels = labels_of(base);
  Tree out = std::move(base);
  out.mark = over.mark;
  for (const Tree& step : over.items) {
    const Tree* const label = label_of(step);
    if (label == nullptr) {
      out.items.push_back(step);
      continue;
    }
    const std::string name = normal_name(label->text);
    const auto old =
        algo::find_if(out.items, [&](const Tree& other) { return has_label(other, name); });
    const Tree* const remove = step.find("remove");
    if (!removes_step(step)) {
      if (old == out.items.end()) {
        out.items.push_back(step);
      } else {
        *old = merge_step(*old, step, vocabulary);
      }
    } else if (!remove->is_scalar() || remove->text != "true") {
      problems.add(remove->mark, "`remove` takes true or nodes, not " + found(*remove));
    } else if (old == out.items.end()) {
      problems.add(label->mark, "there is no step `" + label->text + "` to remove",
                   known_hint(label->text, labels));
    } else {
      out.items.erase(old);
    }
  }
  return out;
}

// Parameters merge only with those of the same plugin.
Tree merge_plugins(const Tree& was, const Tree& is) {
  const bool is_same = !is.entries.empty() && was.find(is.entries.front().key) != nullptr;
  return is_same ? merge_maps(was, is) : is;
}

// A section in which `key` holds a plugin.
Tree merge_with_plugin(const Tree& base, const Tree& over, std::string_view key) {
  Tree out = merge_maps(base, over);
  const Tree* const was = base.find(key);
  const Tree* const is = over.find(key);
  if (was != nullptr && is != nullptr) out.set(key, merge_plugins(*was, *is));
  return out;
}

// `out` is what merge_maps made of the role. Its keys may also stand below `program`.
void merge_requests_of_role(const Tree& base, const Tree& over, Tree& out) {
  for (const Entry& entry : over.entries) {
    const Tree* const was = base.find(entry.key);
    Tree* const merged = out.find(entry.key);
    if (was == nullptr || merged == nullptr) continue;
    if (same_name(entry.key, "program")) merge_requests_of_role(*was, entry.value, *merged);
    if (!holds_requests(entry.key)) continue;
    *merged = merge_requests(entry.key, *was, entry.value);
    if (!same_name(entry.key, "functions")) continue;
    // In a role, a function with a new request keeps its other fields.
    for (const Entry& function : entry.value.entries) {
      if (const Tree* const old = was->find(function.key))
        merged->set(function.key, merge_request("", *old, function.value));
    }
  }
}

Tree merge_clusters(const Tree& base, const Tree& over, const Vocabulary& vocabulary) {
  Tree out = merge_with_plugin(base, over, "placement");
  const Tree* const was = base.find("system");
  const Tree* const is = over.find("system");
  if (was != nullptr && is != nullptr) out.set("system", merge_system(*was, *is, vocabulary));
  if (base.find("roles") == nullptr || over.find("roles") == nullptr) return out;
  for (const Entry& role : over.find("roles")->entries) {
    if (const Tree* const old = base.find("roles")->find(role.key))
      merge_requests_of_role(*old, role.value, *out.find("roles")->find(role.key));
  }
  return out;
}

// `NAME: false` removes an inherited fault. If NAME is no kind of fault, only the base explains it.
Tree merge_nemeses(Tree base, const Tree& over, const Vocabulary& vocabulary) {
  write_out_short_form("", "nemesis", base, over);
  Tree out = merge_maps(base, over);
  const Tree* const inherited = base.find("faults");
  Tree* const faults = out.find("faults");
  if (inherited == nullptr || faults == nullptr) return out;
  algo::erase_if(faults->entries, [&](const Entry& each) {
    const Tree* const was = inherited->find(each.key);
    return was != nullptr && was->find("fault") != nullptr &&
           is_one_of(each.value.text, {"false", "none"}) &&
           find_plugin(vocabulary.faults, each.key) == nullptr;
  });
  return out;
}

// Each merges like a file. `NAME: false` removes an inherited one.
Tree merge_incidents(Tree base, const Tree& over, const Vocabulary& vocabulary,
                     Problems& problems) {
  if (!base.is_map() || !over.is_map()) return over;
  for (const Entry& each : over.entries) {
    Tree* const old = base.find(each.key);
    if (old == nullptr) {
      base.entries.push_back(each);
    } else if (is_one_of(each.value.text, {"false"})) {
      base.erase(each.key);
    } else {
      *old = merge(std::move(*old), each.value, vocabulary, problems);
    }
  }
  return base;
}

// { a: { b: value } } from a.b and a value.
Tree nested(const std::vector<std::string>& path, std::size_t from, Tree value) {
  for (std::size_t i = path.size(); i > from; --i) {
    const Mark mark = value.mark;
    value = make_map(path[i - 1], mark, std::move(value));
  }
  return value;
}

// timeline.LABEL.rest
void override_step(Tree& file, const std::vector<std::string>& path, Tree value,
                   const Vocabulary& vocabulary, Problems& problems) {
  const Mark mark = value.mark;
  Tree* const timeline = file.find("timeline");
  const std::vector<std::string> known =
      timeline != nullptr ? labels_of(*timeline) : std::vector<std::string>{};
  for (std::size_t i = 0; i < known.size(); ++i) {
    if (!same_name(known[i], path[1])) continue;
    Tree step = nested(path, 2, std::move(value));
    if (!step.is_map()) {
      problems.add(mark, "a step is a map, not " + found(step));
      return;
    }
    step.set("label", make_scalar(known[i], mark));
    Tree steps = make_list({}, timeline->mark);
    steps.items.push_back(std::move(step));
    *timeline = merge_timelines(std::move(*timeline), steps, vocabulary, problems);
    return;
  }
  // Only a whole step is appended, so that a misspelled label does not become a new step.
  if (path.size() > 2 || !value.is_map() || algo::none_of(value.entries, is_action)) {
    problems.add(mark, "no step has the label `" + path[1] + "`", known_hint(path[1], known));
    return;
  }
  value.set("label", make_scalar(path[1], mark));
  file = merge(std::move(file), make_map("timeline", mark, make_list({std::move(value)}, mark)),
               vocabulary, problems);
}

// incidents.NAME.rest
void override_incident(Tree& file, const std::vector<std::string>& path, Tree value,
                       const Vocabulary& vocabulary, Problems& problems) {
  Tree* const all = file.find("incidents");
  Tree* const incident = all == nullptr ? nullptr : all->find(path[1]);
  if (incident == nullptr) {
    const auto known =
        all != nullptr ? texts_of(all->entries, &Entry::key) : std::vector<std::string>{};
    problems.add(value.mark, "there is no incident `" + path[1] + "`",
                 known.empty() ? "the scenario has no `incidents`" : known_hint(path[1], known));
  } else if (path.size() > 3 && is_one_of(path[2], {"timeline"})) {
    override_step(*incident, {path.begin() + 2, path.end()}, std::move(value), vocabulary,
                  problems);
  } else {
    *incident =
        merge(std::move(*incident), nested(path, 2, std::move(value)), vocabulary, problems);
  }
}

// Names and maps of one name each, as maps of one name each.
Tree normal_check(const Tree& check) {
  Tree out = make_list({}, check.mark);
  for (const Tree& item : one_or_many(check)) {
    if (item.is_scalar() && item.text == "none") continue;
    out.items.push_back(item.is_scalar() ? make_map(item.text, item.mark, make_map({}, item.mark))
                                         : item);
  }
  return out;
}

// Replaces the invariant with `none` among the alternatives, if the item of `check` is a pick.
void remove_from_pick(Tree& item, const std::string& invariant) {
  Tree* const alternatives = item.is_map() ? item.find("pick") : nullptr;
  if (alternatives == nullptr) return;
  for (Tree& each : alternatives->items) {
    const std::string& name = each.entries.empty() ? each.text : each.entries.front().key;
    if (same_name(name, invariant)) each = make_scalar("none", each.mark);
  }
}

void unset(Tree& file, const std::vector<std::string>& path, const Mark& mark, Problems& problems) {
  Tree* section = &file;
  for (std::size_t i = 0; i + 1 < path.size() && section != nullptr; ++i)
    section = section->find(path[i]);
  if (section != nullptr && section->find(path.back()) != nullptr)
    return (void)section->erase(path.back());
  problems.add(mark, "the scenario has no such setting to remove");
}

// A path leads into what the file has, so it must not drop what merging a whole map would.
void keep_implied_settings(const Tree& file, const std::vector<std::string>& path, Tree& changes) {
  const Tree* was = &file;
  Tree* is = &changes;
  for (std::size_t i = 0; i + 1 < path.size(); ++i) {
    was = was->find(path[i]);
    is = is->find(path[i]);
    if (was == nullptr || is_pick(*was)) return;
    const auto has = [was](std::string_view key) { return was->find(key) != nullptr; };
    // A nemesis that does not choose its faults has all of them.
    if (i == 0 && is_one_of(path[0], {"nemesis"}) && is_one_of(path[1], {"faults"}) &&
        path.size() > 2 && was->is_map() && !has("preset") && !has("tolerates") && !has("faults"))
      is->set("preset", make_scalar("all", was->mark));
    // One field of a function leaves the others alone.
    if (i > 1 && is_one_of(path[0], {"cluster"}) && is_one_of(path[1], {"system"}) &&
        is_one_of(path[i - 1], {"functions"})) {
      *is = merge_request("", *was, *is);
      return;
    }
    // A distribution replaces another one, but not its own `floor`, `cap` and other parameters.
    if (has_shape(*is) && has(path[i + 1])) {
      Tree kept = *was;
      kept.set(path[i + 1], merge_maps(*was->find(path[i + 1]), *is->find(path[i + 1])));
      *is = std::move(kept);
      return;
    }
  }
}

// sync.MECHANISM.rest, check.INVARIANT.rest, and those without a rest, which also add the plugin.
void override_plugin(Tree& file, const std::vector<std::string>& path, Tree value,
                     const Vocabulary& vocabulary, Problems& problems) {
  const bool is_sync = is_one_of(path[0], {"sync"});
  const std::string section = is_sync ? "sync" : "check";
  const Tree* const old = file.find(section);
  Tree all = old == nullptr ? make_list({}) : is_sync ? normal_sync(*old) : normal_check(*old);
  std::vector<std::string> known;
  for (Tree& plugin : all.items) {
    if (plugin.entries.empty()) continue;
    Entry& entry = plugin.entries[0];
    known.push_back(entry.key);
    if (!same_name(entry.key, path[1])) continue;
    // `handler: COMMAND` stands for `handler: { command: COMMAND }`.
    const auto* const spec =
        find_plugin(is_sync ? vocabulary.mechanisms : vocabulary.invariants, entry.key);
    if (entry.value.is_scalar() && spec != nullptr && !spec->params.empty() &&
        spec->params.front().fallback.empty())
      entry.value = make_map(std::string(spec->params.front().name), entry.mark, entry.value);
    entry.value = merge_maps(entry.value, nested(path, 2, std::move(value)));
    file.set(section, std::move(all));
    return;
  }
  if (path.size() == 2) {
    for (Tree& item : all.items) remove_from_pick(item, path[1]);
    all.items.push_back(nested(path, 1, std::move(value)));
    file.set(section, std::move(all));
    return;
  }
  const std::string none = is_sync ? "it has sync: none" : "it has an empty `check`";
  problems.add(value.mark,
               is_sync ? "the scenario does not use the mechanism `" + path[1] + "`"
                       : "the scenario does not check the invariant `" + path[1] + "`",
               known.empty() ? none : known_hint(path[1], known));
}

}  // namespace

const std::vector<OperationKey> kOperationKeys = {
    {"write", OperationKind::write, "Write a new value"},
    {"delete", OperationKind::remove, "Delete a key"},
    {"read", OperationKind::read, "Read a key"},
    {"increment", OperationKind::increment, "Increment a counter"},
    {"add", OperationKind::add, "Add an element to a set"},
    {"discard", OperationKind::discard, "Remove an element from a set"},
    {"overwrite", OperationKind::write, "Same as `write`"},
};

// All but the last, which is a synonym.
const std::vector<OperationKey> kMixKeys(kOperationKeys.begin(), kOperationKeys.end() - 1);

bool is_trigger(std::string_view key) {
  return is_one_of(key, {"at", "after", "when"});
}

bool is_action(const Entry& entry) {
  return !is_trigger(entry.key) && !is_option(entry.key) && !is_ignored(entry.key) &&
         !is_one_of(entry.key, {"label", "origin"}) && !is_step_removal(entry);
}

bool is_step_removal(const Entry& entry) {
  const Tree& value = entry.value;
  return same_name(entry.key, "remove") &&
         (value.kind == Tree::Kind::null ||
          (value.is_scalar() && is_one_of(value.text, {"true", "false", "yes", "no"})));
}

bool removes_step(const Tree& step) {
  return algo::any_of(step.entries, is_step_removal);
}

bool is_option(std::string_view key) {
  return is_one_of(key, {"client", "background", "expect", "for", "may-miss", "if-tolerated", "on",
                         "output", "retries", "timeout"});
}

Tree merge(Tree base, const Tree& over, const Vocabulary& vocabulary, Problems& problems) {
  if (!base.is_map() || !over.is_map()) return over;
  Tree out = std::move(base);
  out.mark = over.mark;
  for (const Entry& entry : over.entries) {
    Tree* const old = out.find(entry.key);
    if (old == nullptr) {
      out.entries.push_back(entry);
    } else if (is_one_of(entry.key, {"timeline"})) {
      *old = merge_timelines(std::move(*old), entry.value, vocabulary, problems);
    } else if (is_one_of(entry.key, {"sync"})) {
      *old = entry.value;
    } else if (is_one_of(entry.key, {"cluster"})) {
      *old = merge_clusters(*old, entry.value, vocabulary);
    } else if (is_one_of(entry.key, {"incidents"})) {
      *old = merge_incidents(std::move(*old), entry.value, vocabulary, problems);
    } else if (is_one_of(entry.key, {"nemesis"})) {
      *old = merge_nemeses(*old, entry.value, vocabulary);
    } else if (is_one_of(entry.key, {"replicate"})) {
      *old = merge_plugins(*old, entry.value);
    } else if (is_one_of(entry.key, {"membership"})) {
      *old = merge_with_plugin(*old, entry.value, "detector");
    } else {
      *old = merge_maps(std::move(*old), entry.value, entry.key);
    }
  }
  return out;
}

void settle_labels(Tree& file, bool may_number, Problems& problems) {
  Tree* const timeline = file.find("timeline");
  if (timeline == nullptr || !timeline->is_list()) return;
  TreeSet<std::string> seen;
  std::size_t number = 0;
  for (Tree& step : timeline->items) {
    ++number;
    // A removal may stand beside a new step of the same label: the way to move a step to the end.
    if (!step.is_map() || removes_step(step)) continue;
    if (step.find("label") == nullptr) {
      if (!may_number) {
        problems.add(step.mark, "this step needs a label",
                     "with `extends`, steps are merged by label");
        continue;
      }
      step.set("label", make_scalar("step-" + std::to_string(number), step.mark));
    }
    const Tree& label = *step.find("label");
    if (!label.is_scalar() || !is_label(label.text)) {
      problems.add(label.mark,
                   "a label must consist of letters, digits and `-`, not " + found(label));
    } else if (!seen.insert(normal_name(label.text)).second) {
      problems.add(label.mark, "duplicate step label `" + label.text + "`",
                   "labels must be unique; case is ignored, and `-` equals `_`");
    }
  }
}

Tree normal_sync(const Tree& sync) {
  Tree out = make_list({}, sync.mark);
  const auto mechanism = [&](std::string name, const Mark& mark, Tree params) {
    out.items.push_back(make_map(std::move(name), mark, std::move(params)));
  };
  if (sync.kind == Tree::Kind::null || (sync.is_scalar() && sync.text == "none")) return out;
  for (const Tree& item : one_or_many(sync)) {
    if (item.is_scalar()) {
      for (const std::string& name : split_at(item.text, "+")) {  // `A + B`
        mechanism(std::string(trimmed(name, " ")), item.mark, make_map({}, item.mark));
      }
    } else if (item.is_map()) {
      for (const Entry& entry : item.entries) mechanism(entry.key, entry.mark, entry.value);
    } else {
      out.items.push_back(item);  // the reader complains
    }
  }
  return out;
}

std::vector<std::string> params_left(const Tree& was, const Tree& is) {
  std::vector<std::string> out;
  const Tree now = normal_sync(is);
  for (const Tree& old : normal_sync(was).items) {
    if (old.entries.empty()) continue;
    const Entry& mechanism = old.entries.front();
    const auto same = algo::find_if(now.items, [&](const Tree& each) {
      return !each.entries.empty() && same_name(each.entries.front().key, mechanism.key);
    });
    if (same == now.items.end()) continue;
    for (const Entry& param : mechanism.value.entries) {
      if (is_ignored(param.key) || same->entries.front().value.find(param.key) != nullptr) continue;
      out.push_back("sync." + mechanism.key + "." + param.key + "=" +
                    (param.value.is_scalar() ? param.value.text : "..."));
    }
  }
  return out;
}

void apply_override(Tree& file, const Override& change, const Vocabulary& vocabulary,
                    Problems& problems) {
  std::optional<Tree> value = parse_known_override(change, vocabulary, problems);
  if (!value) return;
  std::vector<std::string> path = split_at(change.path, ".");
  if (algo::find(path, "") != path.end() || path.size() > kDepthMax) {
    problems.add(value->mark, "`" + change.path + "` is not a valid path",
                 "a path is keys joined by dots, such as timeline.T4.after");
    return;
  }
  use_current_names(path, *value, problems);
  const bool names_mechanism =
      path.size() > 1 && find_plugin(vocabulary.mechanisms, path[1]) != nullptr;
  if (change.value == kUnset) {
    unset(file, path, value->mark, problems);
  } else if (path.size() >= 2 && is_one_of(path[0], {"timeline"})) {
    override_step(file, path, *std::move(value), vocabulary, problems);
  } else if (path.size() >= 3 && is_one_of(path[0], {"incidents"})) {
    override_incident(file, path, *std::move(value), vocabulary, problems);
  } else if ((path.size() >= (names_mechanism ? 2U : 3U) && is_one_of(path[0], {"sync"})) ||
             (path.size() >= 2 && is_one_of(path[0], {"check"}))) {
    override_plugin(file, path, *std::move(value), vocabulary, problems);
  } else if (is_one_of(path[0], {"extends", "format"})) {
    problems.add(value->mark, "`" + path[0] + "` cannot be set");
  } else {
    Tree changes = nested(path, 0, *std::move(value));
    keep_implied_settings(file, path, changes);
    const Tree* const steps = changes.find("timeline");
    const auto lacks_label = [](const Tree& step) {
      return step.is_map() && step.find("label") == nullptr;
    };
    if (steps != nullptr && algo::count_if(steps->items, lacks_label) > 1) {
      problems.add(steps->mark, "these steps need labels",
                   "they are merged with those of the file by label");
      return;
    }
    file = merge(std::move(file), changes, vocabulary, problems);
  }
}

}  // namespace rejoin::sim
