#include "reports/requests.hpp"

#include <fmt/format.h>

#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/page.hpp"

namespace rejoin::reports {

namespace request_words {
namespace {

using Outcomes = std::vector<const RequestOutcome*>;

// Presets and outages come first, because a brief list may be cut.
std::vector<std::string> names_in_order(Outcomes requests) {
  algo::stable_sort(requests, {}, [](const RequestOutcome* each) {
    return std::pair(each->kind, !each->is_outage);
  });
  return texts_of(requests, [](const RequestOutcome* each) { return request_name(*each); });
}

std::string reason_text(const Omission& omission) {
  return fmt::format("because {}. To change that, {}.", omission.why, omission.remedy);
}

// The requests that no run exercised, by whether another seed may, and by their reason.
using Groups = TreeMap<std::pair<bool, std::string>, Outcomes>;

Groups groups_of(const RequestLedger& requests, const RequestFilter& is_selected) {
  Groups out;
  for (const RequestOutcome& each : requests.outcomes) {
    const Omission* const reason = each.reason();
    if (reason != nullptr && is_selected(each))
      out[{!each.is_ruled_out(), reason_text(*reason)}].push_back(&each);
  }
  return out;
}

std::string sentence(const std::string& names, const std::string& reason,
                     const std::string& where = {}) {
  return fmt::format("Not exercised{}: {}, {}", where, names, reason);
}

}  // namespace
}  // namespace request_words

bool is_missed(const RequestOutcome& request) {
  const Omission* const reason = request.reason();
  if (reason == nullptr || reason->cause == Omission::Cause::inapplicable) return false;
  return !request.is_optional || request.is_ruled_out();
}

std::string request_name(const RequestOutcome& request) {
  const bool is_plain = request.kind == RequestKind::fault ||
                        request.kind == RequestKind::invariant ||
                        request.kind == RequestKind::audit;
  return is_plain ? request.name : fmt::format("{} {}", to_name(request.kind), request.name);
}

std::vector<std::string> omission_sentences(const RequestLedger& requests,
                                            const RequestFilter& is_selected,
                                            const std::string& where) {
  namespace words = request_words;
  return texts_of(words::groups_of(requests, is_selected), [&where](const auto& group) {
    return words::sentence(join_words(words::names_in_order(group.second)), group.first.second,
                           where);
  });
}

std::vector<std::string> brief_omission_sentences(const VerdictScope& scope,
                                                  const RequestFilter& is_selected) {
  namespace words = request_words;
  constexpr std::size_t kNamesMax = 16;
  const auto names = [](const words::Outcomes& group) {
    return first_items(words::names_in_order(group), kNamesMax);
  };
  const auto is_shown = [&](const RequestOutcome& each) {
    return is_selected(each) && !scope.withdrawn.contains(each.name);
  };
  std::vector<std::string> out;
  words::Outcomes by_chance;
  std::string why;
  for (const auto& [key, group] : words::groups_of(scope.requests, is_shown)) {
    const auto& [is_by_chance, reason] = key;
    if (is_by_chance) {
      why = by_chance.empty() ? reason
                              : "for lack of an opportunity. Run more seeds, or see the full "
                                "report for the settings to change.";
      by_chance.insert(by_chance.end(), group.begin(), group.end());
    } else {
      out.push_back(words::sentence(names(group), reason));
    }
  }
  if (by_chance.empty()) return out;
  // More seeds are poor advice if a setting stands in the way.
  for (const auto& [code, omission] : by_chance.front()->omissions) {
    if (omission.cause == Omission::Cause::settings)
      why = "for lack of an opportunity, and in some runs " + words::reason_text(omission);
  }
  out.push_back(words::sentence(names(by_chance), why));
  return out;
}

std::vector<std::string> partial_omission_sentences(const RequestLedger& requests) {
  namespace words = request_words;
  TreeMap<std::string, words::Outcomes> partly;
  for (const RequestOutcome& each : requests.outcomes) {
    for (const auto& [code, omission] : each.omissions) {
      if (omission.cause == Omission::Cause::settings && &omission != each.reason())
        partly[words::reason_text(omission)].push_back(&each);
    }
  }
  return texts_of(partly, [](const auto& group) {
    return words::sentence(join_words(words::names_in_order(group.second)), group.first,
                           " in some runs");
  });
}

std::vector<std::string> all_omission_sentences(const RequestLedger& requests) {
  std::vector<std::string> out =
      omission_sentences(requests, [](const RequestOutcome&) { return true; });
  for (std::string& each : partial_omission_sentences(requests)) out.push_back(std::move(each));
  return out;
}

std::string omission_codes(const RequestLedger& requests) {
  std::string out;
  for (const RequestOutcome& each : requests.outcomes) {
    if (is_missed(each)) append_item(out, request_name(each) + "=" + each.reason()->code, "; ");
  }
  return out;
}

}  // namespace rejoin::reports
