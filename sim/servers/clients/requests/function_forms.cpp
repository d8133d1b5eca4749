#include "sim/servers/clients/requests/function_forms.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/history/json.hpp"
#include "sim/hosting/transactions.hpp"
#include "sim/servers/clients/requests/model_sample.hpp"

namespace rejoin::sim::real {

namespace function_forms {
namespace {

using history::Datum;
using history::MicroOp;
using hosting::kTransactionOp;

// A sentence. Empty: some model has that function.
std::string unknown_function(const std::string& name) {
  std::vector<std::string> known = {std::string(kTransactionOp)};
  for (const history::Workload& workload : history::Workloads::all()) {
    if (workload.is_open) continue;
    for (const history::Function& each : workload.functions) known.emplace_back(each.name);
  }
  if (algo::any_of(known, [&](const auto& each) { return same_name(each, name); })) return {};
  const std::string near = nearest_name(name, known);
  return "`functions` has " + excerpt(name, "`") + ", which is a function of no model; " +
         (near.empty() ? "`rejoin list workloads -v` shows them" : "did you mean `" + near + "`?");
}

// A change whose input is a pair compares with the first and sets the second.
bool is_comparison(const MicroOp& micro_op, bool changes) {
  return changes && micro_op.input.is_collection() && micro_op.input.items().size() == 2;
}

// `{key}`, `{value}` for the whole input, and then the parts of the input. A part that is itself
// named `value` takes the place of the whole.
Placeholders placeholders_of(const MicroOp& micro_op, bool changes) {
  Placeholders out = {{"key", micro_op.key}, {"value", micro_op.input}};
  const std::span<const Datum> items = micro_op.input.items();
  if (is_comparison(micro_op, changes))
    out.insert(out.end(), {{"old", items[0]}, {"new", items[1]}});
  for (std::size_t i = 0; micro_op.input.is_map() && i < items.size(); i += 2) {
    std::string name = history::to_plain(items[i]);
    if (name.empty() || placeholder_at('{' + name + '}').name != name) continue;
    if (name == "value") {
      out[1] = {std::move(name), items[i + 1]};
    } else {
      out.push_back({std::move(name), items[i + 1]});
    }
  }
  return out;
}

Placeholders placeholders_of(const std::string& model, const Datum& ops) {
  return {{"ops", ops}, {"model", Datum::text(model)}};
}

// A clause. Empty: the template has no other placeholders than these.
std::string unknown_placeholder(const RequestForm& form, const Placeholders& known) {
  std::vector<std::string> names;
  for (const Placeholder& each : known) names.push_back(each.name);
  const std::string name = form.unknown_placeholder(names);
  if (name.empty()) return {};
  return "has {" + name + "}, but its placeholders are " +
         join(names, ", ", [](const std::string& each) { return '{' + each + '}'; });
}

bool has_placeholder(const RequestForm& form, std::string_view name) {
  return algo::count(form.placeholders(), name) != 0;
}

bool changes(const history::Workload& workload, const MicroOp& micro_op) {
  return workload.find_function(micro_op.function)->changes;
}

Intent intent_of(const history::Workload& workload, const MicroOp& micro_op) {
  if (micro_op.function == "delete" && !workload.is_open) return Intent::remove;
  return changes(workload, micro_op) ? Intent::write : Intent::read;
}

// Whether the reply is the output unless the scenario says otherwise. The reply to a change with an
// input, such as the new length of a list, is only an acknowledgement, unless the model requires
// an output or expects a number, such as the offset of a record.
bool returns_something(const history::Workload& workload, const MicroOp& micro_op, Intent intent) {
  if (workload.is_open) return true;
  if (intent != Intent::write) return intent == Intent::read;
  // A reply of 1 is more often a confirmation than a token, so a token needs `output`.
  if (workload.find_function(micro_op.function)->returns_token) return false;
  if (micro_op.input.is_nil()) return true;
  const auto accepts = [&](const Datum& output) {
    MicroOp done = micro_op;
    done.output = output;
    return workload.form_problem == nullptr || workload.form_problem(done, true).empty();
  };
  return !accepts(Datum()) || (accepts(Datum::integer(1)) && !accepts(Datum::text("OK")));
}

}  // namespace
}  // namespace function_forms

tl::expected<FunctionForms, std::string> FunctionForms::parse(
    const TreeMap<std::string, RequestSpec>& functions, const FormOptions& options) {
  using namespace function_forms;
  FunctionForms out;
  for (const auto& [function, spec] : functions) {
    if (std::string unknown = unknown_function(function); !unknown.empty() && !spec.is_custom)
      return tl::unexpected(std::move(unknown));
    const std::string name = "functions." + function;
    auto form = RequestForm::parse(name, spec, options);
    if (!form) return tl::unexpected(form.error());
    std::string clause;
    if (function == kTransactionOp) {
      clause = !spec.null_if.empty() || !spec.false_if.empty()
                   ? "cannot have `null-if` or `false-if`: its output is an array"
               : has_placeholder(**form, "ops")
                   ? unknown_placeholder(**form, placeholders_of("", Datum()))
                   : "has no {ops}";
    }
    if (!clause.empty()) return tl::unexpected('`' + name + "` " + clause);
    out.entries_[normal_name(function)].form = *std::move(form);
  }
  return out;
}

void FunctionForms::add_fallback(const std::string& function,
                                 std::shared_ptr<const RequestForm> form) {
  if (find(function) == nullptr && find(hosting::kTransactionOp) == nullptr)
    entries_[function] = {std::move(form), /*is_fallback=*/true};
}

std::vector<const RequestForm*> FunctionForms::forms() const {
  std::vector<const RequestForm*> out;
  out.reserve(entries_.size());
  for (const auto& [function, entry] : entries_) out.push_back(entry.form.get());
  return out;
}

const FunctionForms::Entry* FunctionForms::find(std::string_view function) const {
  const auto at = entries_.find(normal_name(function));
  return at == entries_.end() ? nullptr : &at->second;
}

bool FunctionForms::can_send(const std::vector<history::MicroOp>& micro_ops, bool together) const {
  return algo::all_of(micro_ops, [&](const history::MicroOp& each) {
    const Entry* const entry = find(each.function);
    if (entry == nullptr || !together) return entry != nullptr;
    return entry->form->protocol() == Protocol::redis && entry->form->before() == nullptr &&
           entry->form->port() == find(micro_ops.front().function)->form->port();
  });
}

std::string FunctionForms::Entry::misfit(const history::Workload& workload,
                                         const history::MicroOp& example) const {
  using namespace function_forms;
  const auto because = [&](const std::string& clause) {
    return "for the model " + std::string(workload.name) + ", the request `" + example.function +
           "` " + clause;
  };
  const Placeholders known = placeholders_of(example, changes(workload, example));
  if (const std::string clause = unknown_placeholder(*form, known); !clause.empty()) {
    return because(clause);
  }
  if (!example.key.is_nil() && !workload.is_open && !has_placeholder(*form, "key")) {
    return because("has no {key}: all keys would be one");
  }
  const history::Function& function = *workload.find_function(example.function);
  const bool has_value = example.input.is_map() && example.input.find("value") != nullptr;
  const bool needs_input = function.may_ignore_input ? has_value : !example.input.is_nil();
  if (needs_input && !has_placeholder(*form, "value")) {
    if (known.size() == 2 || has_value) return because("has no {value} for its input");
    for (const Placeholder& part : std::span(known).subspan(2)) {
      if (has_placeholder(*form, part.name)) continue;
      return because("has neither {" + part.name + "} nor {value}");
    }
  }
  const Intent intent = intent_of(workload, example);
  const ReplyRules& rules = form->rules;
  const bool may_be_null = intent == Intent::remove || returns_something(workload, example, intent);
  const bool has_false = rules.has(Meaning::declined) && !function.may_decline;
  if (has_false || (rules.has(Meaning::missing) && !may_be_null)) {
    return because(std::string("cannot have `") + (has_false ? "false-if" : "null-if") +
                   "`, which would count as success; if that reply means that it had no effect, "
                   "write `refused-if`");
  }
  const bool has_condition = rules.has(Meaning::declined) || rules.has(Meaning::refused);
  const bool detects_mismatch = has_output() || has_condition;
  if (function.returns_token &&
      (!detects_mismatch || (form->protocol() == Protocol::redis && rules.conditions.empty()))) {
    return because("needs `false-if`: the reply if it is declined, such as 409 or `reply = null`");
  }
  if (!workload.is_open && is_comparison(example, changes(workload, example)) &&
      !detects_mismatch) {
    return because(
        "needs `false-if`: the reply if the value is not {old}, such as 412 or `reply = 0`");
  }
  return {};
}

std::string FunctionForms::problem(const history::Workload& workload, const Params& params,
                                   bool has_client) const {
  // That is reported elsewhere, and the generator may not run with such parameters.
  if (workload.params_problem != nullptr && !workload.params_problem(params).empty()) return {};
  const ModelSample sample = ModelSample::of(workload, params);
  const std::string model = "the model " + std::string(workload.name);
  std::vector<std::string> missing;
  for (const history::MicroOp& example : sample.examples) {
    const Entry* const entry = find(example.function);
    if (entry == nullptr) {
      missing.push_back('`' + example.function + '`');
      continue;
    }
    if (std::string misfit = entry->misfit(workload, example); !misfit.empty()) return misfit;
  }
  if (has_client || find(hosting::kTransactionOp) != nullptr) return {};
  if (!missing.empty()) {
    return model + " needs a request for " + join_words(missing) +
           " under `cluster.system.functions`, or for `txn`, or a `client` program";
  }
  if (can_send(sample.examples, sample.has_transactions)) return {};
  return model + " has transactions, which need Redis commands on one port, a request for `txn` " +
         "under `cluster.system.functions`, or a `client` program";
}

std::vector<Invocation> FunctionForms::invocations_of(const SystemRequest& request) {
  using namespace function_forms;
  const std::string model = hosting::model_of(request);
  const history::Workload& workload = *history::Workloads::find(model);
  const std::vector<MicroOp> micro_ops = hosting::micro_ops_of(request);
  const bool has_own = can_send(micro_ops, micro_ops.size() > 1);
  const Entry* const whole = find(kTransactionOp);
  if (!has_own && whole == nullptr) return {};
  const auto [texts, is_new] = has_texts_.try_emplace(model);
  if (is_new) {
    texts->second = ModelSample::of(workload, default_params(workload.params())).has_texts;
  }
  if (!has_own) {
    // As a write even if it only reads: a 404 does not mean that all of its keys are missing.
    return {{.form = whole->form.get(),
             .values = placeholders_of(model, history::parse_json(request.value).value()),
             .intent = Intent::write,
             .wanted = Invocation::Wanted::output,
             .is_function = true,
             .has_texts = texts->second}};
  }
  std::vector<Invocation> out;
  for (const MicroOp& each : micro_ops) {
    const Entry& entry = *find(each.function);
    // The sample of `problem` lacks functions that follow only certain outputs.
    if (const std::string misfit = entry.misfit(workload, each); !misfit.empty()) {
      throw InputError(misfit);
    }
    const Intent intent = function_forms::intent_of(workload, each);
    const bool has_output = entry.has_output() || returns_something(workload, each, intent);
    out.push_back({.form = entry.form.get(),
                   .values = placeholders_of(each, changes(workload, each)),
                   .intent = intent,
                   .wanted = has_output ? Invocation::Wanted::output : Invocation::Wanted::nothing,
                   .is_function = true,
                   .has_texts = texts->second,
                   .takes_any_output = workload.is_open,
                   .may_decline = !has_output && entry.form->protocol() != Protocol::redis &&
                                  workload.find_function(each.function)->may_decline});
  }
  return out;
}

std::string FunctionForms::answer_for(const std::vector<Invocation>& invocations,
                                      const std::vector<history::Datum>& outputs) {
  const bool is_whole =
      invocations.front().form->name() == "functions." + std::string(hosting::kTransactionOp);
  const history::Datum all = is_whole ? outputs.front() : history::Datum::list(outputs);
  // The checker reports outputs of the wrong form. No content means that all of them are null.
  return all.is_nil() || all == history::Datum::text("") ? "" : history::to_json(all);
}

}  // namespace rejoin::sim::real
