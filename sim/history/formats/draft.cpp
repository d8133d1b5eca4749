#include "sim/history/formats/draft.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/history/numbers.hpp"

namespace rejoin::sim::history::formats {

bool is_listed(std::string_view list, std::string_view name) {
  if (name.empty() || name.find(' ') != std::string_view::npos) return false;
  for (auto at = list.find(name); at != std::string_view::npos; at = list.find(name, at + 1)) {
    if (list[at - 1] == ' ' && list[at + name.size()] == ' ') return true;
  }
  return false;
}

namespace {

std::vector<std::string> listed_names(std::string_view list) {
  return split_at(trimmed(list), " ");
}

std::string suggestion(const std::string& nearest) {
  return nearest.empty() ? "" : "did you mean `" + nearest + "`? ";
}

template <class Visit>
void for_each_value(History& history, const Visit& visit) {
  for (Op& op : history.operations) {
    for (MicroOp& each : op.micro_ops) {
      for (Datum* const value : {&each.key, &each.input, &each.output}) visit(*value);
    }
  }
}

template <class Visit>
void for_each_text(const Datum& value, const Visit& visit) {
  if (value.is_text()) visit(value.as_text());
  for (const Datum& item : value.items()) for_each_text(item, visit);
}

using Texts = TreeSet<std::string>;

// Returns the texts such as "1.0" that can stand for an integer, because the history lacks "1".
// Different texts must stay different.
Texts whole_decimals_in(History& history) {
  Texts out;
  const auto for_all = [&history](const auto& visit) {
    for_each_value(history, [&visit](const Datum& value) { for_each_text(value, visit); });
  };
  for_all([&out](std::string_view text) {
    if (text.ends_with(".0")) out.emplace(text);
  });
  if (!out.empty()) for_all([&out](std::string_view text) { out.erase(std::string(text) + ".0"); });
  return out;
}

// Clients in different languages record the same value as 1 or "1".
Datum unified(const Datum& value, const Texts& whole_decimals) {
  if (value.is_text()) {
    const std::string_view text = value.as_text();
    const bool is_number = !text.empty() && text.find_first_not_of("-0123456789.") > text.size();
    if (!is_number && text != "true" && text != "false") return value;
    const bool is_padded = text.ends_with('0') && text.find('.') != std::string_view::npos;
    if (is_padded && !whole_decimals.contains(text)) return value;
    const auto parsed = parse_json(text);
    return parsed && to_json(*parsed) == text ? with_canonical_numbers(*parsed) : value;
  }
  if (!value.is_collection() || algo::all_of(value.items(), &Datum::is_integer)) return value;
  std::vector<Datum> items;
  items.reserve(value.items().size());
  for (const Datum& item : value.items()) items.push_back(unified(item, whole_decimals));
  return value.kind() == Datum::Kind::set ? Datum::set(std::move(items))
                                          : Datum::list(std::move(items));
}

// An unknown field that seems to carry a key, a value or an outcome.
bool could_change_verdict(std::string_view name, const Datum& value) {
  if (name.ends_with('?')) name.remove_suffix(1);
  return is_listed(
             " k keys register table val value values input output result return ok success "
             "succeeded status outcome type failed aborted committed applied swapped ",
             name) ||
         (value.is_text() && is_listed(" fail failed aborted ", bare_name(value)));
}

// Milliseconds, unless more than a tenth of the operations would seem to take no time.
int time_digits_of(const History& history) {
  int digits = 3;
  for (Duration unit = std::chrono::milliseconds(1); digits < 9; unit /= 1'000, digits += 3) {
    const auto shorter = algo::count_if(history.operations, [unit](const Op& op) {
      return op.ended > op.called && op.ended - unit < op.called;
    });
    if (shorter * 10 <= std::ssize(history.operations)) break;
  }
  return digits;
}

// Counters and sets both have `add`. A counter is read as a number.
void find_counters(History& history, const Workload* model) {
  if (model != nullptr && model->is_open) return;
  TreeMap<Datum, bool> is_counter;  // of the keys that were read
  for (const Op& op : history.operations) {
    if (model != nullptr || op.micro_ops.size() != 1) continue;
    const MicroOp& only = op.micro_ops.front();
    if (only.function != "read" || only.output.is_nil()) continue;
    is_counter[only.key] |= only.output.is_integer();
  }
  bool by_default =
      model != nullptr ? model->find_function("increment") != nullptr : !is_counter.empty();
  for (const auto& [key, counts] : is_counter) by_default = by_default && counts;
  for (Op& op : history.operations) {
    for (MicroOp& each : op.micro_ops) {
      if (each.function != "add") continue;
      const auto found = is_counter.find(each.key);
      if (found == is_counter.end() ? by_default : found->second) each.function = "increment";
    }
  }
}

// A read of a set may name its only element without a list around it.
void wrap_lone_elements(History& history) {
  TreeMap<Datum, bool> is_set;
  for (const Op& op : history.operations) {
    if (op.micro_ops.size() != 1) return;
    if (op.micro_ops.front().function == "add") is_set[op.micro_ops.front().key] = true;
  }
  for (Op& op : history.operations) {
    MicroOp& only = op.micro_ops.front();
    if (only.function != "read" || !only.output.is_text() || !is_set.contains(only.key)) continue;
    only.output = Datum::list({only.output});
  }
}

}  // namespace

std::string_view bare_name(const Datum& name) {
  const std::string_view text = name.is_text() ? name.as_text() : std::string_view();
  return text.starts_with(':') ? text.substr(1) : text;
}

std::string_view function_named(std::string_view name) {
  if (name == "r" || name == "get") return "read";
  if (name == "w" || name == "put") return "write";
  return name == "broadcast" ? "add" : name;
}

bool takes_input(std::string_view function) {
  return !is_listed(" read dequeue drain generate poll delete crash ", function);
}

bool gives_output(std::string_view function) {
  return is_listed(" read dequeue drain generate poll send echo list-committed ", function);
}

bool is_about_logs(std::string_view function) {
  return is_listed(" poll assign subscribe crash commit list-committed ", function);
}

bool is_about_locks(std::string_view function) {
  return function == "acquire" || function == "release" || function == "renew";
}

bool is_pair(const Datum& value) {
  return value.kind() == Datum::Kind::list && value.items().size() == 2;
}

bool has_only_key_operations(const History& history) {
  return algo::all_of(history.operations, [](const Op& op) {
    return op.micro_ops.size() == 1 &&
           is_listed(" read write cas delete increment add discard ", op.micro_ops[0].function);
  });
}

std::size_t line_at(std::string_view text, std::size_t at) {
  return 1 + static_cast<std::size_t>(algo::count(text.substr(0, at), '\n'));
}

Draft::Draft(std::string_view whole_text, const ReadOptions& read_options)
    : text(whole_text), options(read_options) {
  out.offsets.push_back(0);
  for (const Workload& workload : Workloads::all()) {
    if (workload.is_open) continue;
    for (const Function& function : workload.functions) {
      const auto at = std::lower_bound(functions_.begin(), functions_.end(), function.name);
      if (at == functions_.end() || *at != function.name) functions_.emplace(at, function.name);
    }
  }
}

bool Draft::fail(std::size_t at, std::string what, std::string hint) {
  error = {.at = at, .what = std::move(what), .hint = std::move(hint)};
  return false;
}

bool Draft::fail_at(std::size_t at, std::string_view field, std::string what, std::string hint) {
  // Parsed records have no positions, so this searches the first line of the record.
  const std::string_view line = text.substr(at, text.find('\n', at) - at);
  const std::string name(field);
  std::size_t found = line.find('"' + name + '"');
  if (found == std::string_view::npos) {
    found = line.find(':' + name + ' ');
    found = found == std::string_view::npos ? 0 : found + name.size() + 2;
  }
  return fail(at + found, std::move(what), std::move(hint));
}

std::uint64_t Draft::add_event(std::size_t at) {
  out.offsets.push_back(at);
  return out.offsets.size() - 1;
}

std::size_t Draft::offset_of(std::uint64_t event) const {
  return out.offsets[static_cast<std::size_t>(event)];
}

std::string Draft::line_text(std::uint64_t event) const {
  return "line " + std::to_string(line_at(text, offset_of(event)));
}

bool Draft::check_fields(const Datum& record, std::size_t at, const FieldRules& rules) {
  for (std::size_t i = 0; i < record.items().size(); i += 2) {
    const Datum& field = record.items()[i];
    const std::string_view name = bare_name(field);
    if (is_listed(rules.understood, name) || is_listed(rules.harmless, name)) continue;
    if (is_any_of(name, {kModelField, kParamsField, kInputField, kOutputField})) continue;
    const auto [entry, is_new] = other_fields_.try_emplace(to_plain(field));
    std::string& nearest = entry->second;
    // Every name of one letter resembles every other.
    if (is_new && name.size() > 1) nearest = nearest_name(name, listed_names(rules.understood));
    const bool is_misspelled = !nearest.empty() && record.find(nearest) == nullptr;
    if (!is_misspelled && !could_change_verdict(name, record.items()[i + 1])) continue;
    const std::string noun(rules.noun);
    return fail_at(at, name, "unknown " + noun + " `" + entry->first + "`",
                   (is_misspelled ? suggestion(nearest) : "it could change the verdict; ") + noun +
                       "s: " + join(listed_names(rules.understood)));
  }
  return true;
}

bool Draft::read_function(const Datum& name, std::size_t at, std::string_view field, MicroOp& into,
                          Part& part) {
  const std::string_view bare = bare_name(name);
  if (is_open(part) && !bare.empty()) {
    into.function = bare;
    return true;
  }
  into.function = function_named(bare);
  if (is_about_locks(into.function)) part.likely = "lock";
  // Porcupine's and Maelstrom's names have their own rules.
  if (bare == "get" || bare == "put") part.likely = "kv";
  if (bare == "broadcast") part.is_eventual = true;
  if (std::binary_search(functions_.begin(), functions_.end(), into.function)) return true;
  return fail_at(at, field, "unknown operation `" + to_plain(name) + "`",
                 suggestion(nearest_name(bare, functions_)) + "operations of all models: " +
                     join(functions_) + "; --checked-by accepts any operation");
}

bool Draft::read_final(const Datum& record, std::size_t at, Op& op) {
  for (const std::string_view field : {"final?", "final"}) {
    const Datum* const flag = record.find(field);
    if (flag == nullptr || flag->is_nil()) continue;
    if (flag->kind() != Datum::Kind::boolean) {
      return fail_at(
          at, field,
          "`" + std::string(field) + "` must be true or false, but is " + to_brief(*flag));
    }
    op.is_final = op.is_final || flag->as_integer() != 0;
  }
  return true;
}

std::optional<std::size_t> Draft::part_of(const Datum& record, std::size_t at) {
  const Datum* const name = record.find(kModelField);
  const Workload* const model = name == nullptr ? nullptr : Workloads::find(bare_name(*name));
  if (name != nullptr && model == nullptr) {
    fail_at(at, kModelField, "unknown model `" + to_plain(*name) + "`",
            "models: " + join(Workloads::names()));
    return std::nullopt;
  }
  std::size_t index = 0;
  while (index < out.parts.size() && out.parts[index].model != model) ++index;
  if (index == out.parts.size()) out.parts.push_back({.model = model});
  if (const Datum* const params = record.find(kParamsField)) {
    if (model == nullptr || !params->is_map()) {
      fail_at(at, kParamsField, "`rejoin/params` must be a map, and needs `rejoin/model`");
      return std::nullopt;
    }
    for (std::size_t i = 0; i < params->items().size(); i += 2) {
      out.parts[index].settings[normal_name(bare_name(params->items()[i]))] =
          to_plain(params->items()[i + 1]);
    }
  }
  return index;
}

const Workload* Draft::model_of(const Part& part) const {
  return options.model != nullptr ? options.model : part.model;
}

bool Draft::is_open(const Part& part) const {
  return model_of(part) != nullptr && model_of(part)->is_open;
}

bool Draft::is_export(const Part& part) const {
  return part.model != nullptr && model_of(part) == part.model;
}

void Draft::normalize() {
  for (Part& part : out.parts) {
    if (options.nil_is_unknown && model_of(part) != nullptr && model_of(part)->has_transactions) {
      for (Op& op : part.history.operations) {
        algo::erase_if(op.micro_ops, [](const MicroOp& each) {
          return each.function == "read" && each.output.is_nil();
        });
      }
    }
    if (part.model != nullptr) continue;  // an export has the values that its checker saw
    if (is_open(part)) continue;
    const Workload* const model = options.model;
    for_each_value(part.history, [](Datum& value) { value = with_canonical_numbers(value); });
    const Texts whole_decimals = whole_decimals_in(part.history);
    for (Op& op : part.history.operations) {
      for (MicroOp& each : op.micro_ops) {
        if (each.key.is_text() && each.function != "send")
          each.key = unified(each.key, whole_decimals);
      }
    }
    if (model != nullptr && model->has_transactions) continue;
    if (part.likely == "lock") continue;
    const bool has_texts = model != nullptr ? model->name == "kv" : part.likely == "kv";
    const bool unifies = !has_texts && has_only_key_operations(part.history);
    if (unifies) wrap_lone_elements(part.history);
    for (Op& op : part.history.operations) {
      if (op.micro_ops.size() != 1) continue;
      MicroOp& only = op.micro_ops.front();
      if (only.function == "write" && only.input.is_nil()) only.function = "delete";
      if (!unifies) continue;
      for (Datum* const value : {&only.key, &only.input, &only.output})
        *value = unified(*value, whole_decimals);
    }
  }
  for (Part& part : out.parts) find_counters(part.history, model_of(part));
}

Imported Draft::finish() {
  constexpr std::size_t kNamedMax = 8;
  if (out.parts.empty()) out.parts.emplace_back();
  if (!other_fields_.empty()) {
    std::vector<std::string> names;
    for (const auto& [name, nearest] : other_fields_) names.push_back(name);
    out.notes.push_back("these fields were ignored: " + name_ranges(names, kNamedMax));
  }
  std::vector<std::size_t> lines(out.offsets.size(), 1);
  bool shares_lines = false;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::size_t from = out.offsets[i - 1];
    lines[i] = lines[i - 1] + line_at(text.substr(from), out.offsets[i] - from) - 1;
    shares_lines = shares_lines || (i > 1 && lines[i] == lines[i - 1]);
  }
  for (Part& part : out.parts) {
    part.history.place = shares_lines ? History::Place::event : History::Place::line;
    part.history.time_digits = time_digits_of(part.history);
    // Checkers know more about a run, such as the opening balances of a bank.
    if (is_export(part)) part.history.place = History::Place::request;
    if (shares_lines) continue;
    for (Op& op : part.history.operations) {
      op.call_line = lines[static_cast<std::size_t>(op.call_line)];
      if (op.end_line != 0) op.end_line = lines[static_cast<std::size_t>(op.end_line)];
    }
  }
  if (!shares_lines) {
    std::vector<std::size_t> by_line(lines.back() + 1);
    for (std::size_t i = 1; i < lines.size(); ++i) by_line[lines[i]] = out.offsets[i];
    out.offsets = std::move(by_line);
  }
  return std::move(out);
}

}  // namespace rejoin::sim::history::formats
