// Jepsen's histories: https://github.com/jepsen-io/jepsen/tree/main/history. Events are in the
// order in which they happened; an :invoke has the time at which it was planned, which may be a
// little earlier than that of the event before it.
#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "sim/app/edn.hpp"
#include "sim/app/history_file.hpp"

namespace rejoin::app {

namespace {

struct EdnEvent {
  enum class Type : std::uint8_t { invoke, ok, fail, info } type{};
  std::uint32_t process = 0;
  std::string f{};
  EdnForm value{};
  std::optional<std::int64_t> time{};
  std::optional<std::int64_t> index{};
  std::size_t at = 0;
};

constexpr std::string_view kTypes = ":invoke, :ok, :fail and :info";
constexpr std::string_view kFunctions =
    ":read, :write and :cas of a register, :delete, :increment of a counter, :add and :discard of "
    "a set";

struct EdnFunction {
  std::string_view name;
  OperationKind kind;
  bool exchanges = false;
};
constexpr EdnFunction kEdnFunctions[] = {
    {":read", OperationKind::read},           {":write", OperationKind::write},
    {":cas", OperationKind::write, true},     {":delete", OperationKind::remove},
    {":increment", OperationKind::increment}, {":add", OperationKind::add},
    {":discard", OperationKind::discard}};

bool is_pair(const EdnForm& form) {
  return (form.kind == EdnKind::vector || form.kind == EdnKind::list) && form.items.size() == 2;
}

bool is_collection(const EdnForm& form) {
  return form.kind == EdnKind::vector || form.kind == EdnKind::list || form.kind == EdnKind::set;
}

std::optional<std::int64_t> edn_number(const EdnForm* form) {
  if (form == nullptr || form->kind != EdnKind::number) return std::nullopt;
  std::int64_t out = 0;
  const char* const end = form->text.data() + form->text.size();
  const auto [at, error] = std::from_chars(form->text.data(), end, out);
  if (error != std::errc{} || at != end) return std::nullopt;
  return out;
}

// `:absent` is what `--out edn` writes for it.
Content edn_content(const EdnForm& form) {
  if (form.kind == EdnKind::nil || form.is_keyword(":absent")) return std::nullopt;
  return to_text(form);
}

class EdnHistory {
 public:
  EdnHistory(const std::string& file, const std::string& text, const HistoryOptions& options)
      : file_(file), text_(text), options_(options), reader_(text) {}

  tl::expected<PastHistory, sim::Diagnostic> read() {
    if (!read_events() || !find_keys()) return tl::unexpected(problem_);
    out_.who = "process";
    out_.has_times = std::all_of(events_.begin(), events_.end(),
                                 [](const EdnEvent& event) { return event.time.has_value(); });
    for (std::size_t i = 0; i < events_.size(); ++i) {
      if (!take(events_[i], i + 1)) return tl::unexpected(problem_);
    }
    if (shares_lines_) {
      out_.place = "event";
      for (PastOperation& operation : out_.operations) {
        operation.call_line = operation.call;
        operation.end_line = operation.end;
      }
    }
    count_additions();
    return std::move(out_);
  }

 private:
  bool fail(std::size_t at, std::string what, std::string hint = {}) {
    problem_ = diagnostic_at(file_, text_, at, std::move(what), std::move(hint));
    return false;
  }

  // ---- Events ----

  bool read_events() {
    for (;;) {
      auto form = reader_.next();
      if (!form) return fail(form.error().at, form.error().what, form.error().hint);
      if (!*form) break;
      if (!read_event(**form)) return false;
    }
    if (!events_.empty()) return true;
    return fail(0, "this file contains no client operations",
                "a history has maps like {:process 0, :type :invoke, :f :read, :value nil}");
  }

  bool read_event(EdnForm& form) {
    const EdnForm* const type = form.find(":type");
    if (type == nullptr) {
      const std::string what = form.kind == EdnKind::map ? "this map has no :type"
                                                         : "`" + to_text(form) + "` is not a map";
      return fail(form.at, what + ", so it is not an operation",
                  "a history has maps like {:process 0, :type :invoke, :f :read, :value nil}");
    }
    EdnEvent event{.at = form.at};
    const EdnForm* const process = form.find(":process");
    const auto number = edn_number(process);
    if (process == nullptr || !number) {  // `:nemesis`
      if (process != nullptr && process->kind != EdnKind::number) return true;
      return fail(process == nullptr ? form.at : process->at, "an operation needs a :process",
                  "an integer, 0 or greater");
    }
    if (*number < 0 || *number >= std::int64_t{1} << 31U) {
      return fail(process->at, "`" + process->text + "` is not a valid :process",
                  "an integer from 0 to 2147483647");
    }
    event.process = static_cast<std::uint32_t>(*number);
    constexpr std::string_view kNames[] = {":invoke", ":ok", ":fail", ":info"};
    const auto* const name = std::find_if(std::begin(kNames), std::end(kNames),
                                          [type](auto each) { return type->is_keyword(each); });
    if (name == std::end(kNames)) {
      return fail(type->at, "unknown :type `" + to_text(*type) + "`",
                  "types: " + std::string(kTypes));
    }
    event.type = static_cast<EdnEvent::Type>(name - std::begin(kNames));
    if (const EdnForm* const f = form.find(":f")) event.f = to_text(*f);
    if (event.f == ":direct-read") {  // what one node holds is not what all of them serve
      if (event.type == EdnEvent::Type::invoke) ++out_.direct_reads;
      return true;
    }
    event.time = edn_number(form.find(":time"));
    event.index = edn_number(form.find(":index"));
    for (std::size_t i = 0; i + 1 < form.items.size(); i += 2) {
      if (form.items[i].is_keyword(":value")) event.value = std::move(form.items[i + 1]);
    }
    if (event.f == ":txn" && !take_apart(event)) return false;
    if (!is_in_order(event)) return false;
    events_.push_back(std::move(event));
    return true;
  }

  // A transaction of one operation is that operation: [[:r key nil]].
  bool take_apart(EdnEvent& event) {
    const bool is_one = is_collection(event.value) && event.value.items.size() == 1 &&
                        is_collection(event.value.items.front()) &&
                        event.value.items.front().items.size() == 3;
    if (!is_one) {
      return fail(event.at, "transactions with several operations are not supported",
                  "check them with Elle: https://github.com/jepsen-io/elle");
    }
    EdnForm operation = std::move(event.value.items.front());
    const std::string name = to_text(operation.items.front());
    if (name != ":r" && name != ":w") {
      return fail(operation.at, "unknown operation `" + name + "` on a register",
                  "operations of a transaction: :r and :w");
    }
    event.f = name == ":r" ? ":read" : ":write";
    operation.items.erase(operation.items.begin());
    event.value = std::move(operation);
    return true;
  }

  // An end is stamped when it is logged; older versions of Jepsen log it a moment later.
  bool is_in_order(const EdnEvent& event) {
    constexpr std::int64_t kLagMax = 10'000'000;
    constexpr std::string_view kHint =
        "events must be in chronological order: sort them by :time, and check concatenated files "
        "separately";
    if (event.index && *event.index >= 0) {  // -1 is none
      if (last_index_ && *event.index <= *last_index_) {
        return fail(event.at,
                    ":index " + std::to_string(*event.index) + " comes after :index " +
                        std::to_string(*last_index_),
                    std::string(kHint));
      }
      last_index_ = event.index;
    }
    if (!event.time) return true;
    if (last_time_ && event.type != EdnEvent::Type::invoke && *event.time < *last_time_ - kLagMax) {
      return fail(event.at,
                  "time runs backwards: this ended at :time " + std::to_string(*event.time) +
                      ", after an event at " + std::to_string(*last_time_),
                  std::string(kHint));
    }
    last_time_ = std::max(last_time_.value_or(*event.time), *event.time);
    return true;
  }

  // ---- Keys ----

  // jepsen.independent writes [key value] for every value, and EDN cannot tell that from a vector.
  // A read is invoked without a value: as nil, or as [key nil].
  bool find_keys() {
    const auto has_key = [](const EdnEvent& event) {
      return is_pair(event.value) && (event.f != ":cas" || is_pair(event.value.items[1]));
    };
    has_keys_ = std::all_of(events_.begin(), events_.end(), [&](const EdnEvent& event) {
      const bool invokes = event.type == EdnEvent::Type::invoke;
      return has_key(event) || (event.value.kind == EdnKind::nil && !invokes);
    });
    if (has_keys_) return true;
    const auto keyed = std::find_if(events_.begin(), events_.end(), [&](const EdnEvent& event) {
      return event.type == EdnEvent::Type::invoke && event.f == ":read" && has_key(event);
    });
    if (keyed == events_.end()) return true;
    const auto bare = std::find_if(events_.begin(), events_.end(), [&](const EdnEvent& event) {
      return event.type == EdnEvent::Type::invoke && !has_key(event);
    });
    if (bare == events_.end()) return true;
    return fail(bare->at,
                "this operation has no key, but others have one: `" + to_text(keyed->value) + "`",
                "either every :value is [key value], or none is");
  }

  // ---- Operations ----

  bool take(EdnEvent& event, std::uint64_t moment) {
    const bool invokes = event.type == EdnEvent::Type::invoke;
    // What is planned for a moment that has passed is invoked now.
    if (event.time) now_ = std::max(now_, MonotonicTime(Duration(*event.time)));
    if (!out_.has_times) now_ = MonotonicTime(std::chrono::seconds(moment));
    const auto open = open_.find(event.process);
    if (invokes) {
      if (open != open_.end()) {
        const PastOperation& other = out_.operations[open->second];
        return fail(
            event.at,
            "process " + std::to_string(event.process) +
                " begins an operation, but the one that it began on line " +
                std::to_string(other.call_line) + " has not ended",
            "a process has one operation at a time; end it with :info if its outcome is unknown");
      }
      return begin(event, moment);
    }
    if (open == open_.end()) {
      return fail(event.at,
                  "process " + std::to_string(event.process) + " has no open operation to complete",
                  "each :ok, :fail and :info follows the :invoke of its process");
    }
    const std::size_t place = open->second;
    open_.erase(open);
    return end(event, moment, out_.operations[place]);
  }

  bool begin(EdnEvent& event, std::uint64_t moment) {
    const auto* const function =
        std::find_if(std::begin(kEdnFunctions), std::end(kEdnFunctions),
                     [&event](const EdnFunction& each) { return each.name == event.f; });
    if (function == std::end(kEdnFunctions)) {
      const std::string what = event.f.empty()
                                   ? "this operation has no :f"
                                   : "`" + event.f + "` is not a supported operation on a key";
      return fail(event.at, what, "operations: " + std::string(kFunctions));
    }
    PastOperation& operation = out_.operations.emplace_back();
    open_[event.process] = out_.operations.size() - 1;
    operation.client = event.process;
    operation.session = sessions_[event.process];
    operation.kind = function->kind;
    operation.exchanges = function->exchanges;
    operation.call = moment;
    operation.called = now_;
    operation.call_line = line_of(event.at);
    EdnForm value = std::move(event.value);
    if (has_keys_) {
      operation.key = to_text(value.items[0]);
      value = EdnForm(std::move(value.items[1]));
    } else {
      operation.key = "register";
    }
    if (operation.exchanges) {
      if (!is_pair(value)) {
        return fail(event.at,
                    "the :value of a :cas must be [old new], but is `" + to_text(value) + "`");
      }
      operation.expected = edn_content(value.items[0]);
      operation.content = edn_content(value.items[1]);
    } else if (operation.kind != OperationKind::read && operation.kind != OperationKind::remove) {
      operation.content = edn_content(value);
      if (operation.kind == OperationKind::write && !operation.content) {
        operation.kind = OperationKind::remove;
      }
    }
    functions_[event.process] = event.f;
    return true;
  }

  bool end(EdnEvent& event, std::uint64_t moment, PastOperation& operation) {
    const std::string& began = functions_[event.process];
    if (event.f != began) {
      return fail(event.at, "process " + std::to_string(event.process) + " ends `" + event.f +
                                "`, but began `" + began + "` on line " +
                                std::to_string(operation.call_line));
    }
    operation.end = moment;
    operation.ended = now_;
    operation.end_line = line_of(event.at);
    if (event.type == EdnEvent::Type::info) {
      ++sessions_[event.process];
      return true;
    }
    if (event.type == EdnEvent::Type::fail) {
      operation.outcome = PastOutcome::refused;
      return true;
    }
    operation.outcome = PastOutcome::happened;
    EdnForm value = std::move(event.value);
    if (has_keys_ && value.kind != EdnKind::nil) {
      if (to_text(value.items[0]) != operation.key) {
        return fail(event.at, "this is an answer for key `" + to_text(value.items[0]) +
                                  "`, but line " + std::to_string(operation.call_line) +
                                  " asked for `" + operation.key + "`");
      }
      value = EdnForm(std::move(value.items[1]));
    }
    if (operation.kind != OperationKind::read) return is_what_began(event, value, operation);
    if (value.kind == EdnKind::nil && options_.nil_is_unknown) {
      operation.outcome = PastOutcome::unknown;
      return true;
    }
    operation.content = edn_content(value);
    operation.several = is_collection(value);
    if (operation.several) {
      for (const EdnForm& item : value.items) operation.items.push_back(to_text(item));
    }
    return true;
  }

  // Jepsen's counters have an :add, too: they are read as a number.
  void count_additions() {
    std::set<Key> counters;
    for (const PastOperation& read : out_.operations) {
      const bool counts = read.kind == OperationKind::read && read.content && !read.several &&
                          read.content->find_first_not_of("-0123456789") == Value::npos;
      if (counts) counters.insert(read.key);
    }
    for (PastOperation& operation : out_.operations) {
      if (operation.kind == OperationKind::add && counters.contains(operation.key)) {
        operation.kind = OperationKind::increment;
      }
    }
  }

  // What a write wrote stands in its :invoke, and may stand in its :ok.
  bool is_what_began(const EdnEvent& event, const EdnForm& value, const PastOperation& operation) {
    if (value.kind == EdnKind::nil) return true;
    if (operation.exchanges) {
      if (is_pair(value) && edn_content(value.items[0]) == operation.expected &&
          edn_content(value.items[1]) == operation.content) {
        return true;
      }
    } else if (edn_content(value) == operation.content) {
      return true;
    }
    return fail(event.at, "this ends with the :value `" + to_text(value) +
                              "`, but began with a different one on line " +
                              std::to_string(operation.call_line));
  }

  // Events are in the order of the file.
  std::uint64_t line_of(std::size_t at) {
    const std::uint64_t before = line_;
    line_ += static_cast<std::uint64_t>(
        std::count(text_.begin() + static_cast<std::ptrdiff_t>(line_end_),
                   text_.begin() + static_cast<std::ptrdiff_t>(at), '\n'));
    shares_lines_ = shares_lines_ || (line_ == before && line_end_ != 0);
    line_end_ = at + 1;
    return line_;
  }

  const std::string& file_;
  const std::string& text_;
  HistoryOptions options_;
  EdnReader reader_;
  sim::Diagnostic problem_;
  std::vector<EdnEvent> events_;
  std::optional<std::int64_t> last_index_;
  std::optional<std::int64_t> last_time_;
  bool has_keys_ = false;
  PastHistory out_;
  std::map<std::uint32_t, std::size_t> open_;        // by process, in out_.operations
  std::map<std::uint32_t, std::string> functions_;   // that a process began last
  std::map<std::uint32_t, std::uint32_t> sessions_;  // by process
  MonotonicTime now_{};
  std::uint64_t line_ = 1;
  std::size_t line_end_ = 0;  // behind the event that was placed last
  bool shares_lines_ = false;
};

}  // namespace

tl::expected<PastHistory, sim::Diagnostic> read_edn_history(const std::string& file,
                                                            const std::string& text,
                                                            const HistoryOptions& options) {
  return EdnHistory(file, text, options).read();
}

}  // namespace rejoin::app
