#include "sim/app/check/checked_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include "model/algo.hpp"
#include "model/diagnosis_kinds.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/check/own_checker.hpp"
#include "sim/app/check/retelling.hpp"
#include "sim/app/cli/commands.hpp"
#include "sim/history/linearizability/registers.hpp"
#include "sim/scenario/parse/text.hpp"

namespace rejoin::app {

namespace checked_file {
namespace {

namespace history = sim::history;
namespace formats = history::formats;

tl::expected<std::string, std::string> text_of(const std::string& file) {
  std::error_code error;
  if (std::filesystem::is_directory(file, error)) {
    return tl::unexpected(error_text("`" + file + "` is a directory",
                                     "Jepsen writes its history to store/NAME/TIME/history.edn"));
  }
  errno = 0;
  std::ifstream in(file, std::ios::binary);
  if (!in) {
    return tl::unexpected(error_text("`" + file + "` cannot be read: " + std::strerror(errno)));
  }
  std::string bytes;
  if (const auto size = std::filesystem::file_size(file, error); !error) bytes.reserve(size);
  std::string block(std::size_t{1} << 16U, '\0');
  do {
    in.read(block.data(), static_cast<std::streamsize>(block.size()));
    bytes.append(block, 0, static_cast<std::size_t>(in.gcount()));
  } while (in);
  if (in.bad()) return tl::unexpected(error_text("`" + file + "` cannot be read"));
  if (const std::string_view kind = sim::other_kind_of(bytes); !kind.empty()) {
    return tl::unexpected(
        error_text("`" + file + "` is not a history, but " + std::string(kind),
                   "histories: Jepsen's history.edn, history.txt or jepsen.log, or JSON"));
  }
  auto text = sim::decoded(bytes);
  if (!text) {
    return tl::unexpected(error_text("`" + file + "` is not a text file", "save it as UTF-8"));
  }
  return *std::move(text);
}

std::string message_of(const std::string& file, const std::string& text,
                       const history::SyntaxError& error) {
  sim::Diagnostic out{.file = file, .message = error.what, .hint = error.hint, .source_line = {}};
  if (error.at == std::string::npos) return sim::to_text(out);
  const std::size_t at = std::min(error.at, text.size());
  const std::size_t begin = at == 0 ? 0 : text.rfind('\n', at - 1) + 1;  // npos + 1 is 0
  out.line = static_cast<int>(formats::line_at(text, at));
  out.column = static_cast<int>(at - begin + 1);
  out.source_line = text.substr(begin, text.find('\n', at) - begin);
  return sim::to_text(out);
}

bool is_of_a_model(const std::string& invariant) {
  return algo::count(history::Workloads::all(), invariant, &history::Workload::invariant) != 0;
}

bool has_only_failed_changes(const formats::PlannedCheck& check) {
  const auto changes = [&check](const history::MicroOp& each) {
    const history::Function* const function = check.model->find_function(each.function);
    return function != nullptr && function->changes;
  };
  bool has_change = false;
  for (const history::Op& op : check.history.operations) {
    if (algo::none_of(op.micro_ops, changes)) continue;
    if (op.outcome != history::Outcome::failed) return false;
    has_change = true;
  }
  return has_change;
}

class FileCheck {
 public:
  FileCheck(const std::string& file, const CheckOptions& options)
      : options_(options), out_{.file = file} {
    for (const std::string& name : options.invariants) {
      if (!is_of_a_model(name)) retold_invariants_.push_back(name);
    }
  }

  tl::expected<CheckedFile, std::string> run() {
    if (const std::string error = read(); !error.empty()) return tl::unexpected(error);
    if (const std::string error = unusable_flag(); !error.empty()) return tl::unexpected(error);
    for (std::string& note : plan_.notes) out_.add_note(std::move(note));
    for (const formats::PlannedCheck& check : plan_.checks) {
      out_.models.emplace_back(check.model->name);
      out_.is_inferred = out_.is_inferred || check.is_inferred;
      if (is_wanted(*check.model)) check_with_model(check);
    }
    const auto initial = options_.choices.settings.find("initial");
    for (const history::History& each : to_retell_) {
      if (each.operations.empty()) continue;
      retell(each, retold_invariants_,
             initial == options_.choices.settings.end() ? nullptr : &initial->second, out_);
    }
    for (const std::string& name : options_.invariants) {
      if (out_.checked.try_emplace(name, 0).second) out_.vacuous[name] = "no key is of its kind";
    }
    for (auto& [name, why] : out_.vacuous) {
      if (out_.operations == 0) why = "the history has no client operations";
      out_.diagnoses.push_back({"history-vacuous", name + ": " + why});
    }
    for (const auto& [name, why] : out_.undecided)
      out_.diagnoses.push_back({"history-undecided", name + ": " + why});
    for (const auto& [name, why] : out_.partial)
      out_.diagnoses.push_back({"checked-in-part", "checked only in part, because " + why});
    return std::move(out_);
  }

 private:
  // The text is freed before the checkers need the memory.
  std::string read() {
    const auto text = text_of(out_.file);
    if (!text) return text.error();
    const formats::ReadOptions reading{.model = options_.choices.model,
                                       .nil_is_unknown = options_.nil_is_unknown};
    const bool has_checker = !options_.checked_by.empty();
    const bool is_alone = has_checker && reading.model == nullptr && options_.invariants.empty();
    auto imported =
        is_alone ? read_for_own_checker(*text, reading) : formats::read_history(*text, reading);
    if (!imported) return message_of(out_.file, *text, imported.error());
    for (const formats::Part& part : imported->parts) {
      measure(part.history);
      has_times_ = has_times_ && part.history.has_times;
      is_of_keys_ = is_of_keys_ && part.has_invocations && !is_custom(part) &&
                    formats::has_only_key_operations(part.history);
      if (!retold_invariants_.empty()) to_retell_.push_back(part.history);
    }
    if (has_checker) {
      if (std::string error = run_own_checker(*imported, options_, out_); !error.empty())
        return error;
    }
    if (is_alone) {
      plan_.notes = std::move(imported->notes);
      return {};
    }
    auto plan = formats::plan_checks(*std::move(imported), options_.choices);
    if (!plan) return message_of(out_.file, *text, plan.error());
    plan_ = *std::move(plan);
    const auto is_open = [](const formats::PlannedCheck& each) { return each.model->is_open; };
    if (!has_checker && options_.invariants.empty() && algo::any_of(plan_.checks, is_open)) {
      return error_text("`" + out_.file + "` has custom operations, which need your own checker",
                        "--checked-by \"python3 check.py\"");
    }
    return {};
  }

  [[nodiscard]] bool is_custom(const formats::Part& part) const {
    const auto* const model =
        options_.choices.model != nullptr ? options_.choices.model : part.model;
    return model != nullptr && model->is_open;
  }

  void measure(const history::History& all) {
    TreeSet<history::Datum> keys;
    for (const history::Op& op : all.operations) {
      for (const history::MicroOp& each : op.micro_ops) keys.insert(each.key);
    }
    if (keys.size() > 1) keys.erase(history::Datum());
    out_.operations += all.operations.size();
    out_.keys += keys.size();
  }

  [[nodiscard]] bool is_wanted(const history::Workload& model) const {
    return options_.invariants.empty() || algo::count(options_.invariants, model.invariant) != 0;
  }

  // An error if a flag would have no effect on this history.
  [[nodiscard]] std::string unusable_flag() const {
    std::vector<std::string> names;
    std::vector<std::string> invariants;
    std::vector<std::string> params;
    bool has_single_reads = true;
    for (const formats::PlannedCheck& check : plan_.checks) {
      names.emplace_back(check.model->name);
      invariants.emplace_back(check.model->invariant);
      for (const ParamSpec& spec : check.model->checker_params) {
        params.push_back(replaced(std::string(spec.name), "_", "-"));
      }
      has_single_reads = has_single_reads && !check.params.has("consistency_models") &&
                         !check.model->is_open && check.model->find_function("read") != nullptr;
    }
    const auto reject = [&](const std::string& flag, const std::string& hint) {
      return error_text(
          flag + " does not apply to `" + out_.file + "`, whose model is " + join_words(names),
          hint);
    };
    if (options_.nil_is_unknown && !has_single_reads) {
      return reject("--nil-unknown",
                    "it is for reads outside transactions, and for multi-register");
    }
    for (const std::string& name : options_.invariants) {
      const bool fits_keys = !is_of_a_model(name) || name == "linearizable" ||
                             name == "counters-add-up" || name == "sets-keep-elements";
      if (algo::count(invariants, name) != 0 || (fits_keys && is_of_keys_)) continue;
      return reject("--check " + name, "its invariant: " + join(invariants));
    }
    if (!has_times_ && algo::count(options_.invariants, "bounded-staleness") != 0) {
      return error_text("`" + out_.file + "` has no times, and bounded-staleness is about time",
                        "no-stale-read needs none");
    }
    const auto initial = options_.choices.settings.find("initial");
    if (!to_retell_.empty() && initial != options_.choices.settings.end() &&
        initial->second == history::registers::kUnknownInitial) {
      return error_text(
          "--check " + retold_invariants_.front() + " needs to know the initial values",
          "give one value for all keys, or start the history with a write of each");
    }
    for (const auto& [name, flag] : options_.flag_of) {
      bool is_known = false;
      bool is_used = false;
      for (const formats::PlannedCheck& check : plan_.checks) {
        if (formats::find_checker_param(*check.model, name) == nullptr) continue;
        is_known = true;
        is_used = is_used || is_wanted(*check.model) || (name == "initial" && !to_retell_.empty());
      }
      if (is_used) continue;
      if (is_known) return error_text(flag + " does not apply to the invariants of --check");
      return reject(flag,
                    params.empty() ? "it has no parameters" : "its parameters: " + join(params));
    }
    return {};
  }

  void check_with_model(const formats::PlannedCheck& check) {
    history::Report report = history::check(*check.model, check.history, check.params);
    const std::string invariant(check.model->invariant);
    out_.checked[invariant] += report.checked;
    if (!report.partial.empty()) out_.partial[invariant] = report.partial;
    if (!report.undecided.empty()) {
      out_.undecided[invariant] = "the check is incomplete, because " + report.undecided;
    } else if (report.checked == 0 && report.violations.empty()) {
      out_.vacuous[invariant] = report.why_unchecked;
    } else if (report.violations.empty() && has_only_failed_changes(check)) {
      out_.checked[invariant] -= report.checked;
      out_.vacuous[invariant] = "every change failed";
    }
    if (check.params.has("reads") && check.params.get<std::string>("reads") == "auto" &&
        algo::none_of(check.history.operations, &history::Op::is_final)) {
      if (!report.violations.empty()) {
        out_.add_note("if the system is only eventually consistent, pass --final-reads");
      } else if (!report.undecided.empty()) {
        out_.add_note("to accept changes after the last read, pass --set reads=all");
      }
    }
    if (!report.violations.empty() && check.history.place == history::History::Place::request) {
      out_.add_note("client-1/17 means the operation that began on line 17");
    }
    for (Violation& each : report.violations) out_.violations.push_back(std::move(each));
    for (std::string& note : report.notes) out_.add_note(std::move(note));
    out_.metrics.merge(report.metrics);
  }

  const CheckOptions& options_;
  CheckedFile out_;
  formats::Plan plan_;
  std::vector<std::string> retold_invariants_;
  std::vector<history::History> to_retell_;
  bool has_times_ = true;
  bool is_of_keys_ = true;
};

}  // namespace
}  // namespace checked_file

void CheckedFile::add_note(std::string says) {
  diagnoses.push_back({"checker-note", std::move(says)});
}

std::vector<std::string> CheckedFile::notes() const {
  std::vector<DeclaredDiagnosis> ordered = diagnoses;
  algo::stable_sort(ordered, std::greater{},
                    [](const Diagnosis& each) { return effect_of(each.code); });
  std::vector<std::string> out;
  out.reserve(ordered.size());
  for (DeclaredDiagnosis& each : ordered) out.push_back(std::move(each.says));
  return out;
}

std::string_view CheckedFile::verdict() const {
  Effect strongest = violations.empty() ? Effect::none : Effect::failure;
  for (const Diagnosis& each : diagnoses) strongest = std::max(strongest, effect_of(each.code));
  if (strongest == Effect::none) return "pass";
  return is_gap(strongest) ? to_name(strongest) : "fail";
}

std::string CheckedFile::outcomes() const {
  std::string out;
  for (const auto& [name, count] : checked) {
    const auto broke = algo::count(violations, name, &Violation::invariant);
    append_item(out, name + (broke == 1  ? " was violated"
                             : broke > 1 ? " was violated " + std::to_string(broke) + " times"
                             : undecided.contains(name) ? " could not be decided"
                             : count == 0               ? " had nothing to check"
                             : partial.contains(name)
                                 ? " was checked only in part, and no violation was found"
                                 : " holds"));
  }
  return out;
}

std::string CheckedFile::headline() const {
  std::string out = reports::upper_case(verdict()) + " " + file + ": " + outcomes();
  if (models.empty()) return out;
  return out + (models.size() == 1 ? " (model " : " (models ") + join_words(models) +
         (is_inferred ? ", inferred)" : ")");
}

std::string CheckedFile::size_text() const {
  return reports::counted(operations, "operation") + " on " + reports::counted(keys, "key");
}

tl::expected<CheckedFile, std::string> check_file(const std::string& file,
                                                  const CheckOptions& options) {
  return checked_file::FileCheck(file, options).run();
}

}  // namespace rejoin::app
