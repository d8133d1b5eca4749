#include "sim/rerun/signature.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

#include "model/algo.hpp"
#include "model/campaign_record.hpp"
#include "model/hash.hpp"
#include "model/text/strings.hpp"
#include "model/unmet.hpp"
#include "sim/invariants/codes.hpp"

namespace rejoin::sim {

namespace {

// `"x"` is left of whatever is quoted, `#` of whatever begins with a digit: `client-#/#`, `#`.
std::string without_names(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const char c = text[at];
    const std::size_t closing = c == '"' ? text.find('"', at + 1) : std::string_view::npos;
    if (closing != std::string_view::npos) {
      out += "\"x\"";
      at = closing + 1;
    } else if (is_digit(c) && (at == 0 || !is_alnum(text[at - 1]))) {
      out += '#';
      const auto in_number = [&](std::size_t i) {
        const bool point = text[i] == '.' && i + 1 < text.size() && is_digit(text[i + 1]);
        return is_alnum(text[i]) || point;
      };
      while (at < text.size() && in_number(at)) ++at;
    } else {
      out += c;
      ++at;
    }
  }
  return out;
}

// `a, a and a` is as much of a list as `a`.
std::string without_repeats(std::string text) {
  for (const std::string_view between : {std::string_view(" and "), std::string_view(", ")}) {
    for (std::size_t at = text.find(between); at != std::string::npos;
         at = text.find(between, at + 1)) {
      const std::size_t next = at + between.size();
      std::size_t length = 0;  // of the word behind, if it is a name
      while (next + length < text.size() && text[next + length] != ' ' &&
             text[next + length] != ',') {
        ++length;
      }
      const std::string_view word = std::string_view(text).substr(next, length);
      const bool is_name = word.find('#') != std::string_view::npos;
      if (!is_name || at < length || text.compare(at - length, length, word) != 0) continue;
      text.erase(at, between.size() + length);
      at = at < 2 ? 0 : at - 2;
    }
  }
  return text;
}

// `# keys` and `# key` are the same.
std::string without_plurals(std::string text) {
  for (std::size_t at = text.find("# "); at != std::string::npos; at = text.find("# ", at + 1)) {
    std::size_t end = at + 2;
    while (end < text.size() && is_alnum(text[end])) ++end;
    if (end - at > 3 && text[end - 1] == 's') text.erase(end - 1, 1);
  }
  return text;
}

void replace_word(std::string& text, std::string_view word, std::string_view by) {
  if (word.empty()) return;
  for (std::size_t at = text.find(word); at != std::string::npos;
       at = text.find(word, at + by.size())) {
    const bool begins = at == 0 || !is_alnum(text[at - 1]);
    const bool ends = at + word.size() == text.size() || !is_alnum(text[at + word.size()]);
    if (begins && ends) text.replace(at, word.size(), by);
  }
}

void add_once(std::vector<Signature>& all, Signature one) {
  if (algo::find(all, one) == all.end()) all.push_back(std::move(one));
}

}  // namespace

bool is_unknown(const Signature& signature) {
  return signature.what == kUnknownFinding;
}

const std::string& check_name(const Signature& signature) {
  return is_unknown(signature) ? signature.shape : signature.what;
}

Signature signature_of_unmet(const Diagnosis& missed) {
  if (missed.code == unmet::kNeverFired.code) return {.what = missed.code, .role = {}, .shape = {}};
  return {.what = "unmet",
          .role = {},
          .shape = shape_of(missed.field(kFieldCause)),
          .code = missed.code};
}

const Violation* violation_of(const Signature& signature, const RunRecord& record) {
  for (const Violation& each : record.violations) {
    if (!each.expected && signature_of(each) == signature) return &each;
  }
  return nullptr;
}

std::string sentence_of(const Signature& signature, const RunRecord& record) {
  if (const Violation* const violation = violation_of(signature, record)) return violation->says;
  for (const Diagnosis& missed : record.unmet()) {
    if (signature_of_unmet(missed) == signature) return missed.says;
  }
  return record.reason.says;
}

void put_first(const Signature& signature, RunRecord& record) {
  const Violation* const own = violation_of(signature, record);
  record.saved_for = own != nullptr ? own->invariant : sentence_of(signature, record);
  if (own == nullptr) return;
  const auto place = record.violations.begin() + (own - record.violations.data());
  std::rotate(record.violations.begin(), place, place + 1);
}

Signature signature_of(const Violation& violation) {
  const auto given = violation.fields.find(kFieldCause);
  std::string cause = given == violation.fields.end() ? "" : given->second;
  if (const auto symptom = violation.fields.find(kFieldSymptom); symptom != violation.fields.end())
    cause += (cause.empty() ? "<" : " <") + symptom->second + '>';
  replace_word(cause, violation.key, "KEY");
  return {.what = violation.invariant,
          .role = violation.role,
          .shape = shape_of(cause),
          .code = violation.code};
}

bool is_of_cut_end(const Violation& violation, const RunRecord& record) {
  return record.verdict == Verdict::unbounded && violation.at >= record.virtual_end &&
         violation.event >= record.events;
}

std::string shape_of(std::string_view sentence) {
  return without_plurals(without_repeats(without_names(sentence)));
}

std::string to_text(const Signature& signature) {
  std::string out = signature.what;
  if (!signature.role.empty()) out += ", " + signature.role + " node";
  // The user's own words say enough, and stored slugs of `checked-by` depend on this form.
  if (!signature.code.empty() && signature.code != kCodeReported) out += ": " + signature.code;
  if (!signature.shape.empty()) out += ": " + signature.shape;
  return out;
}

std::string to_slug(Signature signature) {
  // A slug identifies a failure in directories, histories and CI services, so it never changes.
  for (std::string* name : {&signature.what, &signature.shape}) {
    if (*name == "checked-by") *name = "judged-by";
  }
  std::string out = signature.what;
  if (!signature.role.empty()) out += "-" + signature.role;
  return out + '-' + lower_hex(hash64(to_text(signature)) >> 32U, 8);
}

bool is_slug(std::string_view name) {
  constexpr std::size_t kHashLength = 9;  // a hyphen and 8 digits
  if (name.size() <= kHashLength) return false;
  const std::size_t hyphen = name.size() - kHashLength;
  return name[hyphen] == '-' && name.find_last_not_of("0123456789abcdef") == hyphen;
}

bool is_saved_as(Signature signature, std::string_view slug) {
  while (to_slug(signature) != slug) {
    const std::size_t symptom = signature.shape.rfind('<');
    if (symptom == std::string::npos) return false;
    signature.shape.resize(symptom == 0 ? 0 : symptom - 1);
  }
  return true;
}

bool waits_for_program(const Signature& signature) {
  if (is_unknown(signature)) return signature.shape == "checked-by";
  return signature.what == "programs-behave" && signature.code == kCodeNoAnswer;
}

std::vector<Signature> signatures_of(const RunRecord& record) {
  std::vector<Signature> out;
  if (record.verdict != Verdict::fail && record.verdict != Verdict::unbounded) return out;
  for (const Violation& violation : record.violations) {
    const bool counts_others = violation.code == kCodeMore && violation.fields.contains("count");
    if (violation.expected || counts_others || is_of_cut_end(violation, record)) continue;
    add_once(out, signature_of(violation));
  }
  for (const Diagnosis& missed : record.unmet()) add_once(out, signature_of_unmet(missed));
  if (record.verdict == Verdict::unbounded) {
    add_once(out, {.what = "unbounded", .role = {}, .shape = {}});
  }
  // What else went wrong followed from it, and takes as long to show again.
  if (algo::any_of(out, waits_for_program)) {
    algo::erase_if(out, [](const Signature& each) { return !waits_for_program(each); });
  }
  return out;
}

Signature crash_signature(std::string_view last_words, std::string_view ending) {
  // The line that says why, wherever a log or a backtrace leaves it; else the last one.
  constexpr std::string_view kReasons[] = {"CHECK failed",
                                           "rejoin: ", "SUMMARY: ", "what():", "Assertion"};
  std::string_view last;
  std::string_view reason;
  bool is_next = false;  // Rust names the place first, and then says why
  while (!last_words.empty()) {
    const std::string_view line = last_words.substr(0, last_words.find('\n'));
    last_words.remove_prefix(std::min(last_words.size(), line.size() + 1));
    if (line.empty()) continue;
    last = line;
    if (std::exchange(is_next, line.find(" panicked at ") != std::string_view::npos)) reason = line;
    const bool says_why = algo::any_of(kReasons, [line](std::string_view word) {
      return line.find(word) != std::string_view::npos;
    });
    if (says_why && reason.empty()) reason = line;
  }
  if (reason.empty()) reason = last.empty() ? ending : last;
  return {.what = "crash", .role = {}, .shape = shape_of(reason)};
}

}  // namespace rejoin::sim
