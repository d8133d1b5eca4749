#include "model/text/cause_text.hpp"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/records/link_kind.hpp"
#include "model/text/link_phrases.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

namespace cause_rendering {
namespace {

using Labels = std::vector<std::string>;
using Hosts = std::vector<Address>;

constexpr std::string_view kFullStop = ". ";

// A link with those below it. After merging, it may stand for several replicas.
struct Clause {
  CauseLink link;
  std::vector<Clause> below;
  bool has_several_times = false;  // `link.at` is the latest of them.
  bool has_same_reason = false;    // as the previous sentence, so nothing is left below it

  [[nodiscard]] std::string_view pattern() const { return phrase_of(link.kind).pattern; }
  [[nodiscard]] bool prints(std::string_view placeholder) const {
    return pattern().find(placeholder) != std::string_view::npos;
  }
};

std::vector<Clause> forest_of(std::span<const CauseLink> links) {
  std::vector<Clause> out;
  while (!links.empty()) {
    std::size_t size = 1;
    while (size < links.size() && links[size].depth > links.front().depth) ++size;
    out.push_back({links.front(), forest_of(links.subspan(1, size - 1))});
    links = links.subspan(size);
    // A clause that continues a sentence has to come before any further sentence.
    if (auto place = out.end() - 1; place->pattern().starts_with(", ")) {
      for (; place != out.begin() && (place - 1)->pattern().starts_with(kFullStop); --place)
        std::iter_swap(place, place - 1);
    }
  }
  return out;
}

// Whether the link's phrase is one of those from `first` to `last`.
bool is_within(const CauseLink& link, LinkKind first, LinkKind last) {
  return &phrase_of(link.kind) >= &phrase_of(first) && &phrase_of(link.kind) <= &phrase_of(last);
}

// ---- The deciding facts come first ----

void take_deciding(std::vector<Clause>& clauses, std::vector<Clause>& taken) {
  for (auto each = clauses.begin(); each != clauses.end();) {
    if (is_within(each->link, PlainKind::disk_filled_by_repair, PlainKind::short_timeout)) {
      taken.push_back(std::move(*each));
      each = clauses.erase(each);
    } else {
      take_deciding((each++)->below, taken);
    }
  }
}

std::vector<Clause> with_deciding_first(std::vector<Clause> clauses) {
  std::vector<Clause> out;
  take_deciding(clauses, out);
  algo::stable_sort(out, {}, [](const Clause& each) { return &phrase_of(each.link.kind); });
  std::ranges::move(clauses, std::back_inserter(out));
  return out;
}

// ---- Saying a thing once ----

// Returns the link without the differences that its sentence would not show.
CauseLink as_printed(const Clause& clause) {
  CauseLink out = clause.link;
  const auto round = [&](std::optional<MonotonicTime>& time, std::string_view placeholder) {
    if (!clause.prints(placeholder) && !clause.prints("{down}")) time.reset();
    if (time) time = std::chrono::floor<std::chrono::milliseconds>(*time);
  };
  round(out.at, clause.prints("{since}") ? "{since}" : "{at}");
  round(out.until, "{until}");
  if (clause.prints("{longest}")) out.duration.reset();
  out.depth = 0;
  return out;
}

bool is_same(const Clause& a, const Clause& b) {
  return as_printed(a) == as_printed(b) && std::ranges::equal(a.below, b.below, is_same);
}

// Two clauses can merge if they say the same of different hosts.
struct Merger {
  Hosts CauseLink::*side;
  Hosts ours;
  Hosts theirs;

  [[nodiscard]] bool fits(const Clause& a, const Clause& b) const {
    CauseLink other = as_printed(b);
    if (a.link.*side == ours && other.*side == theirs) other.*side = ours;
    const bool is_far = a.prints("{when}") && a.link.at && b.link.at &&
                        std::chrono::abs(*a.link.at - *b.link.at) > 1s;
    const auto both_fit = [this](const Clause& x, const Clause& y) { return fits(x, y); };
    return !is_far && as_printed(a) == other && std::ranges::equal(a.below, b.below, both_fit);
  }

  void add(Clause& into, const Clause& from) const {
    std::vector<Address>& all = into.link.*side;
    all.insert(all.end(), (from.link.*side).begin(), (from.link.*side).end());
    algo::stable_sort(all);
    all.erase(std::unique(all.begin(), all.end()), all.end());
    if (into.link.at && from.link.at)
      into.has_several_times |= to_seconds_text(*into.link.at) != to_seconds_text(*from.link.at);
    into.link.at = std::max(into.link.at, from.link.at);
    into.link.duration = std::max(into.link.duration, from.link.duration);
    for (std::size_t i = 0; i < into.below.size(); ++i) add(into.below[i], from.below[i]);
  }
};

bool try_merge(Clause& into, const Clause& from) {
  for (const auto side : {&CauseLink::hosts, &CauseLink::peers}) {
    const Merger merger{side, into.link.*side, from.link.*side};
    if (!merger.fits(into, from)) continue;
    merger.add(into, from);
    return true;
  }
  return false;
}

void merge_replicas(std::vector<Clause>& clauses) {
  std::vector<Clause> merged;
  for (Clause& each : clauses) {
    if (algo::none_of(merged, [&](Clause& known) { return try_merge(known, each); }))
      merged.push_back(std::move(each));
  }
  clauses = std::move(merged);
  for (Clause& each : clauses) merge_replicas(each.below);
}

// Replicas that differ in other ways can still share a reason.
void drop_repeats(std::vector<Clause>& clauses, std::vector<Clause>& said) {
  for (auto each = clauses.begin(); each != clauses.end();) {
    const bool is_reason = each->pattern().starts_with(kFullStop) ||
                           std::holds_alternative<how::Order>(each->link.kind);
    if (algo::any_of(said, [&](const Clause& known) { return is_same(known, *each); })) {
      each = clauses.erase(each);
      continue;
    }
    if (is_reason) said.push_back(*each);
    drop_repeats(each->below, said);
    ++each;
  }
}

// An election often waits for the same nodes as the request that waits for it.
void refer_to_reasons(std::vector<Clause>& clauses) {
  for (auto each = clauses.begin(); each != clauses.end(); ++each) {
    refer_to_reasons(each->below);
    const std::span<const Clause> before(clauses.begin(), each);
    if (!each->pattern().starts_with(kFullStop) || before.empty() ||
        !std::ranges::equal(before, each->below, is_same))
      continue;
    each->below.clear();
    each->has_same_reason = true;
  }
}

// ---- Words ----

std::string with_initial(std::string_view words, bool is_capital) {
  std::string out(words);
  const int letter = out.front() - (is_capital ? 'a' : 'A');
  if (letter >= 0 && letter <= 'z' - 'a')
    out.front() = static_cast<char>((is_capital ? 'A' : 'a') + letter);
  return out;
}

std::string hosts_text(const Hosts& hosts) {
  constexpr std::size_t kNamesMax = 6;
  std::vector<std::string> names = texts_of(hosts, [](Address host) { return to_name(host); });
  if (names.size() > kNamesMax + 1) {
    names.resize(kNamesMax);
    names.push_back(count_text(hosts.size() - kNamesMax, "other"));
  }
  return join_words(names);
}

std::string settings_text(const std::vector<CitedSetting>& settings) {
  std::vector<std::string> out;
  for (const CitedSetting& each : settings) {
    if (!each.value.empty()) out.push_back('`' + each.path + "` is " + each.value);
  }
  return join_words(out);
}

std::string time_text(const std::optional<MonotonicTime>& time) {
  return time ? to_seconds_text(*time) : "";
}

std::string size_text(std::uint64_t bytes) {
  const std::uint64_t kib = (bytes + 512) / 1024;
  return kib < 10'000 ? grouped(kib) + " KiB" : grouped((kib + 512) / 1024) + " MiB";
}

std::string downtime_text(const CauseLink& link) {
  if (link.at == MonotonicTime{})
    return "not running" + (link.until ? " until " + time_text(link.until) : "");
  return "down from " + time_text(link.at) + (link.until ? " to " + time_text(link.until) : " on");
}

std::string noun_of(const CitedRequest& write) {
  return write.kind == OperationKind::remove ? "delete" : "write";
}

std::string request_word(const CitedRequest& request, std::string_view name) {
  const bool is_delete = request.kind == OperationKind::remove;
  if (name == "client") return to_name(request.id.client);
  if (name == "request") return to_name(request.id);
  if (name == "key") return request.key;
  if (name == "label") return request.step;
  if (name == "noun") return noun_of(request);
  if (name == "wrote") return is_delete ? "deleted" : "wrote";
  if (name == "replaced") return is_delete ? "deleted" : "replaced";
  if (name == "operation") return std::string(to_name(request.kind)) + " of " + request.key;
  CHECK_THAT(name == "version");
  if (request.id.is_none()) return "a value that no client wrote";
  if (request.id.client.is_none()) return "the preloaded value";
  return (is_delete ? "the delete of " : "the value of ") + to_seconds_text(request.invoked) +
         " (step " + request.step + ")";
}

bool introduces_write(const CauseLink& link) {
  return std::holds_alternative<how::Write>(link.kind);
}

class SentenceWriter {
 public:
  // `parent` is null for the roots.
  void add(std::span<const Clause> clauses, const Clause* parent) {
    const std::string_view first =
        parent == nullptr ? kFullStop : phrase_of(parent->link.kind).before_reason;
    const bool is_list = first != kFullStop && first != "; ";
    const std::size_t sentence = sentences_;
    for (const Clause& each : clauses) {
      const std::string_view next = is_list && sentence == sentences_ ? ", and " : kFullStop;
      add(each, &each == &clauses.front() ? first : next);
      if (each.has_same_reason) parts_.push_back({", for the same reason"});
      add(each.below, &each);
    }
  }

  [[nodiscard]] std::vector<CausePart> take() { return std::move(parts_); }

 private:
  void add(const Clause& clause, std::string_view connective) {
    std::string_view pattern = clause.pattern();
    if (const std::size_t own = pattern.find_first_not_of(".,:; "); own != 0) {
      connective = pattern.substr(0, own);
      pattern.remove_prefix(own);
    }
    const bool is_first = parts_.empty();
    if (!is_first) parts_.push_back({std::string(connective)});
    starts_sentence_ = !is_first && connective == kFullStop;
    if (starts_sentence_) ++sentences_;
    if (introduces_write(clause.link)) {
      write_ = clause.link.request;
      write_sentence_ = sentences_;
    }
    // Names and users' text keep their case, so only the pattern's own first letter changes.
    parts_.push_back({filled(clause, with_initial(pattern, /*is_capital=*/starts_sentence_),
                             /*is_optional=*/false),
                      clause.link});
  }

  [[nodiscard]] std::string filled(const Clause& clause, std::string_view pattern,
                                   bool is_optional) const {
    std::string out;
    for (std::size_t open = 0; (open = pattern.find_first_of("{[")) != std::string_view::npos;) {
      const bool is_part = pattern[open] == '[';
      const std::size_t close = pattern.find(is_part ? ']' : '}', open);
      const std::string_view inner = pattern.substr(open + 1, close - open - 1);
      const std::string value = is_part ? filled(clause, inner, true) : word(clause, inner);
      if (is_optional && value.empty()) return {};
      out.append(pattern.substr(0, open)).append(value);
      pattern.remove_prefix(close + 1);
    }
    return out.append(pattern);
  }

  [[nodiscard]] std::string word(const Clause& clause, std::string_view name) const {
    const CauseLink& link = clause.link;
    if (const std::size_t bar = name.find_first_of("/%"); bar != std::string_view::npos) {
      const bool is_plural = name[bar] == '/' ? link.hosts.size() > 1 : link.count != 1;
      return std::string(is_plural ? name.substr(bar + 1) : name.substr(0, bar));
    }
    if (name == "hosts") return hosts_text(link.hosts);
    if (name == "peers") return hosts_text(link.peers);
    if (name == "do") return link.peers.size() == 1 ? "does" : "do";
    if (name == "at") return time_text(link.at);
    if (name == "since") return time_text(link.at) + (link.at && !link.until ? " on" : "");
    if (name == "until") return time_text(link.until);
    if (name == "when")
      return link.at ? (clause.has_several_times ? "by " : "at ") + time_text(link.at) : "";
    if (name == "down") return downtime_text(link);
    if (name == "duration" || name == "longest")
      return to_rounded_text(link.duration.value_or(0ns));
    if (name == "gap") return link.duration ? to_rounded_text(*link.duration) : "";
    if (name == "partition" || name == "group")
      return link.partition ? to_name(*link.partition) : "the cluster";
    if (name == "count") return link.count == 0 ? "" : grouped(link.count);
    if (name == "size") return size_text(link.count);
    if (name == "name") return link.name;
    if (name == "quote") return link.quote;
    if (name == "setting") return link.settings.empty() ? "" : link.settings.front().path;
    if (name == "settings") return settings_text(link.settings);
    if (name == "value") return link.settings.empty() ? "" : link.settings.front().value;
    if (name == "step")
      return link.steps.empty() ? "" : " (step " + join(link.steps, ", step ") + ")";
    if (name == "repair")
      return link.peers.empty() ? "a repair" : "a hint from " + hosts_text(link.peers);
    if (name == "write") return write_text(clause);
    return request_word(link.request.value_or(CitedRequest{}), name);
  }

  [[nodiscard]] std::string write_text(const Clause& clause) const {
    const CitedRequest request = clause.link.request.value_or(CitedRequest{});
    if (!write_) return noun_of(request) + " " + to_name(request.id);
    if (request.id != write_->id)
      return "the newer " + noun_of(request) + " " + to_name(request.id);
    if (sentences_ == write_sentence_) return "it";
    const bool is_capital = starts_sentence_ && (clause.pattern().starts_with("{write}") ||
                                                 clause.pattern().starts_with(". {write}"));
    return (is_capital ? "The " : "the ") + noun_of(request);
  }

  std::vector<CausePart> parts_;
  std::size_t sentences_ = 0;
  bool starts_sentence_ = false;
  std::optional<CitedRequest> write_;  // The write that the cause follows.
  std::size_t write_sentence_ = 0;     // Within this sentence, that write is "it".
};

// ---- The result of the reruns ----

bool is_linked(const FailureCause& cause, const std::string& step) {
  return algo::any_of(
      cause.links, [&step](const CauseLink& link) { return algo::count(link.steps, step) != 0; });
}

// Each step that is named takes a row of the timeline, so large sets are left to `explain`.
std::vector<Labels> listed_sets(const FailureCause& cause) {
  if (cause.reruns != FailureCause::Reruns::done) return {};
  std::size_t most = 8;
  for (const Labels& set : cause.minimal_sets) most = std::clamp<std::size_t>(set.size(), 4, most);
  std::vector<Labels> out = cause.minimal_sets;
  algo::erase_if(out, [most](const Labels& set) { return set.size() > most; });
  return out;
}

std::string steps_text(const Labels& steps) {
  return "step " + join(steps, " with step ");
}

// A step that no link explains is described here, unless there are many.
std::string unlinked_text(const FailureCause& cause, const Labels& steps) {
  if (steps.size() > 2) return steps_text(steps);
  return join(steps, " with ", [&cause](const std::string& step) {
    const auto quote = cause.step_quotes.find(step);
    return "step " + step + (quote == cause.step_quotes.end() ? "" : " (" + quote->second + ")");
  });
}

// Returns a sentence that begins in lower case, or nothing.
std::string reruns_text(const FailureCause& cause) {
  using enum FailureCause::Reruns;
  if (cause.reruns != done) {
    if (!cause.links.empty())
      return cause.reruns == skipped ? "this is an observation, which no rerun has confirmed" : "";
    return cause.reruns == no_faults ? "the timeline has no fault until then, so this follows from "
                                       "the settings and the workload"
                                     : "the cause is unknown; `explain` looks for it with reruns";
  }
  if (cause.minimal_sets.front().empty())
    return "the same check also fails without any fault, though possibly in another way";
  const std::string confirm = "reruns confirm the cause: ";
  const std::string large = "a large set of faults, which `explain` lists";
  const std::vector<Labels> sets = listed_sets(cause);
  if (sets.empty()) return confirm + large;
  if (cause.minimal_sets.size() > 1) {
    return "in reruns, the check as a whole fails with any one of these: " +
           join(sets, ", or ", steps_text) +
           (sets.size() < cause.minimal_sets.size() ? ", or " + large : "") +
           (cause.minimal_sets.size() < kMinimalSetsMax ? "" : ", and possibly with others");
  }
  Labels linked;
  Labels others;
  for (const std::string& step : sets.front())
    (is_linked(cause, step) ? linked : others).push_back(step);
  if (linked.empty() && algo::count(cause.links, LinkState::not_needed, &CauseLink::state) != 0)
    return "in reruns, the same check fails with only " + unlinked_text(cause, others) +
           ", though possibly in another way";
  if (linked.empty()) return confirm + unlinked_text(cause, others);
  return confirm + steps_text(linked) +
         (others.empty() ? "" : ". They also need " + unlinked_text(cause, others));
}

// `acknowledged` is the end of the write, which is when a node that was away has missed it.
void add_losses(const std::vector<Clause>& clauses, MonotonicTime acknowledged,
                std::vector<WriteLoss>& out) {
  for (Clause each : clauses) {
    using enum PlainKind;
    const bool is_of_replica = is_within(each.link, down_during_write, how::Received::by_repair) ||
                               each.link.is(lossy_failover, lossy_resume, deposed_writer, stranded);
    if (!is_of_replica) {
      add_losses(
          each.below,
          introduces_write(each.link) ? each.link.until.value_or(MonotonicTime{}) : acknowledged,
          out);
      continue;
    }
    // Repairs and other background have their own events.
    algo::erase_if(each.below, [](const Clause& next) {
      return !is_within(next.link, how::Write::acknowledged, hint_delayed);
    });
    WriteLoss& loss = out.emplace_back();
    loss.at = std::max(each.link.at.value_or(MonotonicTime{}),
                       each.link.request.value_or(CitedRequest{}).invoked);
    for (const Clause& next : each.below)
      loss.at = std::max(loss.at, next.link.at.value_or(loss.at));
    if (is_within(each.link, down_during_write, not_member))
      loss.at = std::max(loss.at, acknowledged);
    if (each.link.is(sent)) {
      loss.senders = each.link.peers;
      loss.receivers = each.link.hosts;
    }
    SentenceWriter writer;
    writer.add({&each, 1}, nullptr);
    loss.text = join(writer.take(), "", &CausePart::text);
  }
}

}  // namespace
}  // namespace cause_rendering

std::vector<CausePart> cause_parts(const FailureCause& cause) {
  std::vector<cause_rendering::Clause> clauses =
      cause_rendering::with_deciding_first(cause_rendering::forest_of(cause.links));
  cause_rendering::merge_replicas(clauses);
  std::vector<cause_rendering::Clause> said;
  cause_rendering::drop_repeats(clauses, said);
  cause_rendering::refer_to_reasons(clauses);
  cause_rendering::SentenceWriter writer;
  writer.add(clauses, nullptr);
  std::vector<CausePart> parts = writer.take();
  const std::string reruns = cause_rendering::reruns_text(cause);
  if (reruns.empty()) return parts;
  parts.push_back(
      {parts.empty() ? reruns : ". " + cause_rendering::with_initial(reruns, /*is_capital=*/true)});
  return parts;
}

std::string cause_text(const FailureCause& cause) {
  return join(cause_parts(cause), "", &CausePart::text);
}

std::vector<std::string> named_steps(const FailureCause& cause) {
  TreeSet<std::string> out;
  for (const CauseLink& link : cause.links) {
    out.insert(link.steps.begin(), link.steps.end());
    const cause_rendering::Clause clause{link, {}};
    if (link.request && (clause.prints("{label}") || clause.prints("{version}")))
      out.insert(link.request->step);
    if (link.is(PlainKind::old_disk)) out.insert(link.name);
  }
  for (const auto& set : cause_rendering::listed_sets(cause)) out.insert(set.begin(), set.end());
  out.erase("");
  return {out.begin(), out.end()};
}

std::vector<WriteLoss> write_losses(const FailureCause& cause) {
  std::vector<WriteLoss> out;
  cause_rendering::add_losses(cause_rendering::forest_of(cause.links), {}, out);
  return out;
}

std::string_view link_name(LinkKind kind) {
  return phrase_of(kind).name;
}

}  // namespace rejoin
