#include "sim/history/formats/models.hpp"

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "sim/history/transactions/plugin.hpp"

namespace rejoin::sim::history::formats {

namespace {

using Models = std::vector<const Workload*>;

std::string names_of(const Models& models) {
  return join(models, ", ", [](const Workload* each) { return each->name; });
}

bool needs_real_time(const Params& params) {
  if (!params.has("consistency_models")) return true;
  if (params.has("linearizable_keys") && params.get<std::string>("linearizable_keys") == "true") {
    return true;
  }
  return any_includes(transactions::models_of(params), {.order = transactions::Order::realtime});
}

class Planner {
 public:
  Planner(const Imported& imported, const Choices& choices)
      : offsets_(imported.offsets), choices_(choices) {
    for (const Workload& each : Workloads::all()) {
      by_rank_.insert(std::ranges::upper_bound(by_rank_, each.rank, {}, &Workload::rank), &each);
    }
  }

  bool add(Part part) {
    algo::erase_if(part.history.operations, [](const Op& op) { return op.direct; });
    const Workload* const named = choices_.model != nullptr ? choices_.model : part.model;
    if (named == nullptr) return infer(std::move(part), true);
    std::optional<Misfit> misfit = problem_of(*named, part.history);
    if (!misfit) return accept(*named, std::move(part), false);
    if (const Models others = accepting(part); !others.empty()) {
      append_item(misfit->hint, "models that fit this history: " + names_of(others), "; ");
    }
    return fail(part.history, *misfit);
  }

  Plan plan;
  SyntaxError error;

 private:
  bool fail(std::string what, std::string hint = {}) {
    error = {.at = std::string_view::npos, .what = std::move(what), .hint = std::move(hint)};
    return false;
  }
  bool fail(const History& history, const Misfit& misfit) {
    const Op& op = history.operations[misfit.operation];
    fail(misfit.what, misfit.hint);
    error.at = offsets_[static_cast<std::size_t>(misfit.of_output ? op.end_line : op.call_line)];
    return false;
  }

  // A transaction of one read or write is an operation on a register. Its append is never kv's.
  [[nodiscard]] bool is_candidate(const Workload& model, const Part& part) const {
    if (model.rank == kRankOnRequest) return model.name == part.likely;
    if (!part.has_invocations) return model.has_transactions;
    return !part.has_txn || model.has_transactions || &model == by_rank_.front();
  }

  [[nodiscard]] Models accepting(const Part& part) const {
    Models out;
    for (const Workload* const each : by_rank_) {
      if (is_candidate(*each, part) && !problem_of(*each, part.history)) out.push_back(each);
    }
    return out;
  }

  [[nodiscard]] bool takes_settings(const Workload& model) const {
    return algo::all_of(choices_.settings, [&model](const auto& setting) {
      return find_checker_param(model, setting.first) != nullptr;
    });
  }

  bool infer(Part part, bool may_split) {
    const Models fitting = accepting(part);
    if (fitting.empty()) {
      const bool splits = may_split && has_only_key_operations(part.history);
      return splits ? infer_by_key(std::move(part)) : explain_misfit(part);
    }
    const bool reads_structures = only_reads_structures(part.history);
    // With keys, these are more likely documents in registers than a bank or a set.
    const bool is_no_register = reads_structures && !part.has_txn &&
                                part.history.operations.front().micro_ops.front().key.is_nil();
    if (reads_structures && part.has_txn) part.likely = "list-append";
    const auto merit = [&](const Workload* model) {
      const bool is_likely =
          is_no_register ? model->invariant != "linearizable" : model->name == part.likely;
      return (may_split && takes_settings(*model) ? 2 : 0) + (is_likely ? 1 : 0);
    };
    return accept(**std::ranges::max_element(fitting, {}, merit), std::move(part), true);
  }

  // Such as the balances of a bank, which a register would report as values that nobody wrote.
  static bool only_reads_structures(const History& history) {
    bool has_structure = false;
    for (const Op& op : history.operations) {
      if (op.micro_ops.size() != 1 || op.micro_ops.front().function != "read") return false;
      const Datum& output = op.micro_ops.front().output;
      has_structure = has_structure || output.is_map() || output.is_collection();
    }
    return has_structure;
  }

  bool infer_by_key(Part part) {
    enum Kind : std::uint8_t { registers, counters, sets, kinds };
    TreeMap<Datum, std::uint64_t> kind_of;
    for (const Op& op : part.history.operations) {
      const MicroOp& only = op.micro_ops.front();
      if (only.function == "increment") kind_of.emplace(only.key, counters);
      if (only.function == "add" || only.function == "discard") kind_of.emplace(only.key, sets);
    }
    std::vector<Op> operations = std::exchange(part.history.operations, {});
    std::vector<Part> parts(kinds, part);
    for (Op& op : operations) {
      const auto kind = static_cast<std::size_t>(kind_of[op.micro_ops.front().key]);
      parts[kind].history.operations.push_back(std::move(op));
    }
    for (Part& each : parts) {
      if (!each.history.operations.empty() && !infer(std::move(each), false)) return false;
    }
    return true;
  }

  // Reports the objection of the model that accepts the most of the history.
  bool explain_misfit(const Part& part) {
    const Workload* best = nullptr;
    Misfit reason;
    std::size_t most = 0;
    for (const Workload* const each : by_rank_) {
      if (!is_candidate(*each, part)) continue;
      Workload forms_only = *each;
      forms_only.history_problem = nullptr;
      const std::optional<Misfit> misfit = problem_of(forms_only, part.history);
      // A wrong value comes closer than a wrong operation.
      const std::size_t reach =
          misfit ? 2 * misfit->operation + (has_operation(*each, part, *misfit) ? 1 : 0)
                 : 2 * part.history.operations.size();
      if (best != nullptr && reach <= most) continue;
      best = each;
      most = reach;
      reason = misfit ? *misfit : problem_of(*each, part.history).value_or(Misfit{});
    }
    if (best == nullptr) return fail("no model is registered");
    if (!has_operation(*best, part, reason) && reason.operation != 0) {
      reason.what = "this history mixes models: the operations before this one fit " +
                    std::string(best->name) + ", but " + reason.what;
    } else {
      append_item(reason.hint, "no model fits, and " + std::string(best->name) + " comes closest",
                  "; ");
    }
    for (const Workload* const each : by_rank_) {
      if (is_candidate(*each, part) || !each->has_transactions) continue;
      if (problem_of(*each, part.history)) continue;
      append_item(reason.hint, "--model " + std::string(each->name) + " accepts it", "; ");
    }
    return fail(part.history, reason);
  }

  static bool has_operation(const Workload& model, const Part& part, const Misfit& misfit) {
    const std::vector<MicroOp>& all = part.history.operations[misfit.operation].micro_ops;
    return (model.has_transactions || all.size() == 1) &&
           algo::all_of(all, [&model](const MicroOp& each) {
             return model.find_function(each.function) != nullptr;
           });
  }

  bool accept(const Workload& model, Part part, bool is_inferred) {
    Settings settings = &model == part.model ? part.settings : Settings();
    for (const auto& [name, value] : choices_.settings) {
      if (find_checker_param(model, name) != nullptr) settings[name] = value;
    }
    if (find_checker_param(model, "reads") != nullptr) choose_reads(part, settings);
    Params params = default_params(model.params());
    for (const auto& [name, text] : settings) {
      const ParamSpec* const spec = find_checker_param(model, name);
      if (spec == nullptr) {
        return fail("the model " + std::string(model.name) + " has no parameter `" + name + "`");
      }
      auto value = parse_param(*spec, {text});
      if (!value) return fail("`" + text + "` is not valid for `" + name + "`", value.error());
      if (spec->type == ParamType::duration && !part.history.has_times) {
        return fail("`" + name + "` is a duration, but this history has no times");
      }
      params.set(spec->name, *std::move(value));
    }
    if (model.params_problem != nullptr) {
      if (std::string problem = model.params_problem(params); !problem.empty()) {
        return fail(std::move(problem));
      }
    }
    if (!part.has_invocations && needs_real_time(params)) {
      return fail("this history has no invocations, so its real-time order cannot be checked",
                  "record :invoke events, or choose a model without real time, such as "
                  "--consistency-models serializable");
    }
    plan.checks.push_back({.model = &model,
                           .params = std::move(params),
                           .history = std::move(part.history),
                           .is_inferred = is_inferred});
    return true;
  }

  // The checkers require less of a history with final reads. The user should know that.
  void choose_reads(const Part& part, Settings& settings) {
    if (settings.contains("reads")) return;
    if (part.is_eventual) settings["reads"] = "final";
    if (!part.is_eventual && algo::none_of(part.history.operations, &Op::is_final)) return;
    plan.notes.push_back(std::string("only final reads must be complete, because ") +
                         (part.is_eventual ? "a broadcast is eventually consistent"
                                           : "the history marks some as final") +
                         "; `--set reads=all` requires it of every read");
  }

  const std::vector<std::size_t>& offsets_;
  const Choices& choices_;
  Models by_rank_;
};

}  // namespace

const ParamSpec* find_checker_param(const Workload& model, std::string_view name) {
  for (const ParamSpec& spec : model.checker_params) {
    if (same_name(spec.name, name)) return &spec;
  }
  return nullptr;
}

tl::expected<Plan, SyntaxError> plan_checks(Imported imported, const Choices& choices) {
  Planner planner(imported, choices);
  planner.plan.notes = std::move(imported.notes);
  for (Part& part : imported.parts) {
    if (!planner.add(std::move(part))) return tl::unexpected(std::move(planner.error));
  }
  return std::move(planner.plan);
}

}  // namespace rejoin::sim::history::formats
