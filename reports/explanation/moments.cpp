// The words for the moments at which the copies of a key changed.
#include <fmt/format.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/printable.hpp"
#include "reports/explanation/explanation.hpp"

namespace rejoin::reports {

namespace moment_words {
namespace {

using Answer = CopyAnswer::Kind;

std::string answer_text(const CopyAnswer& answer) {
  switch (answer.kind) {
    case Answer::value:
      return answer.write.is_none() ? "a value that no client wrote" : to_name(answer.write);
    case Answer::not_found:
      return "NOT FOUND";
    case Answer::not_owner:
      return "\"not mine\"";
    case Answer::no_answer:
      return answer.quote.empty() ? "no answer" : "a refusal (" + printable(answer.quote) + ")";
    case Answer::down:
      break;
  }
  return "no answer (down)";
}

std::string sentence_of(const Explanation::Moment& moment, const Key& key) {
  const std::string subject = to_name(moment.node) + "'s answer for " + key;
  if (!moment.is_change) {
    return fmt::format("{} is {}, and no read there since {} has shown the write", subject,
                       answer_text(moment.after), to_seconds_text(moment.from));
  }
  std::string out = fmt::format("{} changes from {} to {}", subject, answer_text(moment.before),
                                answer_text(moment.after));
  if (moment.until - moment.from > Explanation::Moments::kResolution)
    out += ", at some time after " + to_seconds_text(moment.from);
  if (moment.last_answer_at && moment.last_answer != moment.after) {
    out += fmt::format("; at {} it was {}", to_seconds_text(*moment.last_answer_at),
                       answer_text(moment.last_answer));
  }
  return out;
}

}  // namespace
}  // namespace moment_words

std::vector<Explanation::Link> links_with_moments(const Explanation& explanation) {
  std::vector<Explanation::Link> out = explanation.chain.links;
  if (!explanation.moments || out.empty()) return out;
  const Explanation::Moments& moments = *explanation.moments;
  const Explanation::Link violation = out.back();
  out.pop_back();
  const auto add = [&out](MonotonicTime at, const char* kind, std::string says) {
    const auto is_same = [&](const Explanation::Link& each) {
      return each.at == at && each.says == says;
    };
    if (algo::any_of(out, is_same)) return;
    const auto next = std::ranges::upper_bound(out, at, {}, &Explanation::Link::at);
    out.insert(next, {at, next == out.begin() ? 0 : std::prev(next)->event, kind, std::move(says)});
  };
  if (!moments.first_holders.empty()) {
    add(moments.first_at, "copy",
        fmt::format("direct reads of {} show {} on {}", moments.key, to_name(moments.write),
                    join_words(texts_of(moments.first_holders,
                                        [](NodeId node) { return to_name(node); }))));
  }
  for (const Explanation::Moment& each : moments.all) {
    add(each.until, each.is_main ? "moment" : "copy", moment_words::sentence_of(each, moments.key));
    for (const LogLine& line : each.lines)
      add(line.at, "log", to_name(line.node) + ": " + printable(line.text));
  }
  const auto next = std::ranges::upper_bound(out, violation.at, {}, &Explanation::Link::at);
  out.insert(next, violation);
  return out;
}

std::string moments_note(const Explanation::Moments& moments) {
  Duration widest{};
  for (const Explanation::Moment& each : moments.all) {
    if (each.is_main && each.is_change) widest = std::max(widest, each.until - each.from);
  }
  std::string out = fmt::format("The copies of {} were read in {}", moments.key,
                                count_text(moments.probes, "rerun"));
  if (moments.is_cut_short) out += ", until the time ran out (--max-time)";
  if (widest != Duration::zero()) {
    out += "; each moment is known to within " +
           to_rounded_text(std::max(widest, Explanation::Moments::kResolution));
  }
  out += ".";
  if (moments.may_be_forwarded) out += " Without `direct-read`, a node may have forwarded a read.";
  return out;
}

}  // namespace rejoin::reports
