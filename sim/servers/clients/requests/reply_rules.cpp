#include "sim/servers/clients/requests/reply_rules.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <utility>

#include "model/algo.hpp"
#include "model/excerpt.hpp"
#include "model/input_error.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "model/value_name.hpp"
#include "sim/history/json.hpp"
#include "sim/servers/clients/requests/reported_errors.hpp"
#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

namespace reply_rules {
namespace {

using history::Datum;
using Wanted = Invocation::Wanted;

std::string field_for(Meaning meaning) {
  if (meaning == Meaning::not_owner) return "`not-owner`";
  return meaning == Meaning::missing    ? "`null-if`"
         : meaning == Meaning::declined ? "`false-if`"
         : meaning == Meaning::refused  ? "`refused-if`"
                                        : "`unknown-if`";
}

// See Invocation::has_texts. The keys of maps stay texts, as they do in JSON.
Datum typed(const Datum& given) {
  const Datum datum = unpacked(given);
  if (datum.is_text()) {
    // `007` and `+7` are not what a client wrote.
    const Datum number = Datum::number(datum.as_text());
    const bool is_integer =
        number.is_integer() && std::to_string(number.as_integer()) == datum.as_text();
    return is_integer ? number : datum;
  }
  if (!datum.is_collection() && !datum.is_map()) return datum;
  std::vector<Datum> items;
  for (const Datum& item : datum.items()) {
    items.push_back(datum.is_map() && items.size() % 2 == 0 ? item : typed(item));
  }
  return datum.is_map() ? Datum::map(std::move(items)) : Datum::list(std::move(items));
}

// The encoding in which `text` is a value that a client has written. Automatic: there is none.
ValueEncoding encoding_of_written(const std::string& text) {
  if (writer_of(text)) return ValueEncoding::plain;
  for (const ValueEncoding each :
       {ValueEncoding::base64, ValueEncoding::hex, ValueEncoding::json}) {
    if (writer_of(decoded(text, each).value_or(""))) return each;
  }
  return ValueEncoding::automatic;
}

// The JSON pointer to a value that a client has written. None: `datum` holds no such value.
// NOLINTNEXTLINE(misc-no-recursion): the JSON reader limits the depth.
std::optional<std::string> pointer_to_written(const Datum& datum) {
  if (datum.is_text() &&
      encoding_of_written(std::string(datum.as_text())) != ValueEncoding::automatic)
    return "";
  const auto items = datum.items();
  for (std::size_t i = datum.is_map() ? 1 : 0; i < items.size(); i += datum.is_map() ? 2U : 1U) {
    const auto rest = pointer_to_written(items[i]);
    if (!rest) continue;
    const Datum name = datum.is_map() ? items[i - 1] : Datum::text(std::to_string(i));
    return fill_template("/{name}", Syntax::pointer, {{"name", name}}) + *rest;
  }
  return std::nullopt;
}

// One application of the rules to a complete response.
class Reading {
 public:
  Reading(const ReplyRules& rules, const Invocation& invocation, const Response& response,
          ValueEncoding& seen)
      : rules_(rules),
        invocation_(invocation),
        response_(response),
        seen_(seen),
        reader_(response, invocation.values, rules.name),
        output_(rules.output) {
    const bool has_value_field =
        response.method != nullptr && !output_ && invocation.wanted != Wanted::nothing &&
        (invocation.wanted == Wanted::value || response.method->response_field("/value"));
    if (has_value_field) output_ = {ReplyPart::Kind::member, "/value"};
  }

  Reply reply() {
    if (const Condition* const match = best_match()) {
      return meaning(match->meaning, response_.why + ", for which `" + rules_.name + "` has " +
                                         field_for(match->meaning) + ' ' +
                                         excerpt(match->text, "`"));
    }
    if (response_.redirect) return {.redirect = response_.redirect, .why = response_.why};
    if (response_.meaning != Meaning::success)
      return meaning(response_.meaning, response_.why).rejected(response_.is_rejected);
    if (has_no_content() && output_.value_or(ReplyPart()).kind != ReplyPart::Kind::header) {
      if (invocation_.wanted == Wanted::nothing && output_)
        return Reply::inconclusive(invocation_.intent, no_match());
      return meaning(invocation_.wanted == Wanted::value ? Meaning::missing : Meaning::success);
    }
    if (!response_.is_result && needs_result()) return unusable(response_.why + " has no output");
    if (needs_document() && !reader_.document()) return not_json();
    if (is_whole() && invocation_.intent != Intent::probe && protocol() != Protocol::redis &&
        !invocation_.takes_any_output && reader_.is_cut_short())
      return not_json();
    if (invocation_.is_function) reject_omitted_flags();
    if (invocation_.wanted == Wanted::nothing) return acknowledgement();
    return invocation_.wanted == Wanted::value ? value() : output();
  }

 private:
  [[nodiscard]] Protocol protocol() const { return invocation_.form->protocol(); }
  [[nodiscard]] bool has_no_content() const {
    return response_.content.is_nil() && protocol() != Protocol::redis;
  }
  [[nodiscard]] bool wants_member() const {
    return output_ && output_->kind == ReplyPart::Kind::member;
  }
  [[nodiscard]] static bool is_on_result(const Condition& each) {
    return each.test != Condition::Test::status && each.meaning < Meaning::not_owner;
  }
  [[nodiscard]] bool needs_result() const {
    return invocation_.wanted != Wanted::nothing || invocation_.may_decline ||
           algo::any_of(rules_.conditions, is_on_result);
  }
  [[nodiscard]] bool is_whole() const {
    return !rules_.expression && (!output_ || output_->kind == ReplyPart::Kind::whole);
  }
  // Many servers describe only their errors in JSON.
  [[nodiscard]] bool is_plain_success() const {
    static const re2::RE2 kWords(
        R"((?i)\W*(?:ok|done|success(?:ful)?|stored|saved|set|created|updated|deleted|accepted)?\W*)");
    const std::string text = reader_.text();
    if (invocation_.wanted == Wanted::value)
      return rules_.expression || encoding_of_written(text) != ValueEncoding::automatic;
    return !needs_result() && text.find_first_of("{[<") == text.npos &&
           re2::RE2::FullMatch(text, kWords);
  }
  [[nodiscard]] bool needs_document() const {
    return wants_member() ||
           (algo::any_of(rules_.conditions, &Condition::is_on_member) && !is_plain_success());
  }
  [[nodiscard]] std::string shown(std::string_view text) const {
    return printable(excerpt(response_.masked(text), "`"));
  }
  [[nodiscard]] std::string shown() const { return shown(reader_.text()); }
  [[nodiscard]] bool is_about_missing_key(std::string_view text) const {
    const auto key = algo::find(invocation_.values, "key", &Placeholder::name);
    return says_missing(text, key == invocation_.values.end() ? "" : text_of(key->value));
  }

  const Condition* best_match() {
    const Condition* out = nullptr;
    const auto rank = [](const Condition& each) {
      return std::pair(std::min(each.test, Condition::Test::equals), each.meaning);
    };
    for (const Condition& each : rules_.conditions) {
      const bool is_on_content =
          each.test != Condition::Test::status && each.part.kind != ReplyPart::Kind::header;
      if ((is_on_content && has_no_content()) || (!response_.is_result && is_on_result(each)))
        continue;
      if ((out == nullptr || rank(each) > rank(*out)) && each.matches(reader_, invocation_.intent))
        out = &each;
    }
    return out;
  }

  [[nodiscard]] static Reply with_output(Datum output) {
    Reply out = Reply::of(ResultKind::ok);
    out.outputs.push_back(std::move(output));
    return out;
  }

  [[nodiscard]] Reply meaning(Meaning meaning, std::string why = {}) const {
    switch (meaning) {
      case Meaning::success:
        return with_output({});
      case Meaning::missing:
        if (invocation_.intent == Intent::probe) break;
        return invocation_.wanted == Wanted::value ? Reply::of(ResultKind::not_found)
                                                   : with_output({});
      case Meaning::declined:
        return with_output(Datum::boolean(false));
      case Meaning::not_owner:
        return {.answer = SystemAnswer{.result = ResultKind::unavailable, .is_not_owner = true},
                .why = response_.why};
      case Meaning::refused:
        return Reply::of(ResultKind::unavailable, std::move(why));
      case Meaning::unknown:
        break;
    }
    return Reply::inconclusive(invocation_.intent, std::move(why));
  }

  [[nodiscard]] Reply unusable(std::string why) const {
    return Reply::inconclusive(invocation_.intent, std::move(why)).rejected();
  }

  [[nodiscard]] std::string no_match() const {
    const std::string text = rules_.expression ? rules_.expression->pattern().substr(4)
                             : output_->kind == ReplyPart::Kind::header ? "header " + output_->name
                                                                        : output_->name;
    return '`' + rules_.output_field + ": " + excerpt(text) + '`' +
           (rules_.output_field == "output" ? " of `" + rules_.name + '`' : "") +
           " matches no value in the reply " + shown();
  }

  Reply not_json() {
    const std::string text = reader_.text();
    if (invocation_.wanted == Wanted::value && wants_member() && writer_of(text) &&
        seen_ == ValueEncoding::automatic) {
      throw InputError(no_match() + ". The whole reply is the value: drop `" + rules_.output_field +
                       '`');
    }
    if (invocation_.intent != Intent::read)
      return unusable("the reply " + shown() + " is not JSON");
    const bool is_missing = text.empty() || is_about_missing_key(text);
    if (is_missing && rules_.has_plain_missing) return meaning(Meaning::missing);
    const std::string condition =
        text.empty() ? "reply ~ \\A\\z" : "reply ~ " + printable(excerpt(response_.masked(text)));
    return unusable(
        "the reply " + shown() + " is not JSON" +
        (is_missing ? "; if the key is then missing, add `null-if: " + condition + '`' : ""));
  }

  // Protocol Buffers omit these in JSON, while other servers omit a member that does not apply.
  void reject_omitted_flags() {
    for (const Condition& each : rules_.conditions) {
      const std::string value = text_of(each.value);
      if (each.test != Condition::Test::equals || each.meaning == Meaning::unknown ||
          !each.is_on_member() || (value != "false" && value != "0") ||
          response_.method != nullptr || reader_.find(each.part) || !error().empty())
        continue;
      const std::string pointer = excerpt(each.part.name);
      throw InputError('`' + pointer + "` of `" + rules_.name + "` matches nothing in the reply " +
                       shown() + ". Say what that means, with the condition `" + pointer +
                       " = null`");
    }
  }

  // None: the reply does not have it.
  std::optional<Datum> found() {
    if (!rules_.expression) {
      const bool is_raw =
          invocation_.wanted == Wanted::value || rules_.encoding > ValueEncoding::plain;
      if (is_whole() && is_raw) return response_.content;
      return reader_.find(output_.value_or(ReplyPart()));
    }
    const std::string text = reader_.text();
    std::array<re2::StringPiece, 2> groups;
    const int count = rules_.expression->NumberOfCapturingGroups() == 0 ? 1 : 2;
    if (!rules_.expression->Match(text, 0, text.size(), re2::RE2::UNANCHORED, groups.data(), count))
      return std::nullopt;
    std::string value(groups.at(static_cast<std::size_t>(count - 1)));
    if (value.ends_with('\r')) value.pop_back();  // of a line that ends with CRLF
    return Datum::text(std::move(value));
  }

  // The error that the reply has in place of the output, in any object on the way to that.
  std::string error() {
    if (!wants_member() && !reader_.is_object()) return {};
    std::string out = error_in(reader_.document().value_or(Datum()));
    const std::string pointer = wants_member() ? output_->name : "";
    for (std::size_t at = 0; out.empty() && (at = pointer.find('/', at + 1)) != pointer.npos;)
      out = error_in(
          reader_.find({ReplyPart::Kind::member, pointer.substr(0, at)}).value_or(Datum()));
    return out;
  }

  // For a reply without a value. None: it gives no reason for that.
  std::optional<Reply> reason_for_nothing() {
    const bool reads = invocation_.intent == Intent::read;
    std::string reason = error();
    if (reason.empty() && reader_.text().empty()) reason = response_.errors;
    if (reads && (reason.empty() ? rules_.has_plain_missing : is_about_missing_key(reason)))
      return meaning(Meaning::missing);
    if (reason.empty()) return std::nullopt;
    return Reply::inconclusive(invocation_.intent,
                               response_.why + ", with the error " + shown(reason) +
                                   (reads ? ", which no `null-if` matches" : ""));
  }

  Reply without_match() {
    const std::string text = reader_.text();
    const bool is_missing = text.empty() || is_about_missing_key(text);
    return is_missing && invocation_.intent == Intent::read ? meaning(Meaning::missing)
                                                            : unusable(no_match());
  }

  // Interactive clients report a failed statement, and still exit with 0.
  [[nodiscard]] std::string printed_error() const {
    static const re2::RE2 kLine(R"((?im)^([^\w\n]*(?:error|err|fatal)\b.*))");
    std::string out;
    if (protocol() == Protocol::command && has_effect(invocation_.intent) && !reader_.is_object())
      re2::RE2::PartialMatch(response_.errors + '\n' + reader_.text(), kLine, &out);
    return out;
  }

  Reply acknowledgement() {
    if (output_) {
      const Datum part = found().value_or(Datum());
      if (is_any_of(text_of(part), {"null", "false", "0", ""}))
        return Reply::inconclusive(invocation_.intent, no_match());
    } else if (invocation_.may_decline && reader_.find({}) == Datum::boolean(false)) {
      return meaning(Meaning::declined);
    } else if (has_effect(invocation_.intent) && protocol() != Protocol::redis &&
               reader_.is_object() && reports_failure(reader_.document().value_or(Datum()))) {
      return Reply::inconclusive(invocation_.intent,
                                 response_.why + ", with an error in the reply");
    } else if (const std::string line = printed_error(); !line.empty()) {
      return Reply::inconclusive(invocation_.intent, response_.why + ", after " + shown(line));
    }
    Reply out = meaning(Meaning::success);
    if (invocation_.intent == Intent::probe) out.answer->value = reader_.text();
    return out;
  }

  // None: it is not in the encoding of the request.
  [[nodiscard]] std::optional<std::string> decode(const std::string& text) const {
    const bool is_decoded =
        output_ && rules_.encoding == ValueEncoding::base64 && reader_.is_bytes(*output_);
    return is_decoded ? text : decoded(text, rules_.encoding);
  }

  Reply value() {
    const std::optional<Datum> part = found();
    const bool is_structured = part && (part->is_map() || part->is_collection());
    std::string text = !part || part->is_nil() || is_structured ? "" : text_of(*part);
    if (text.empty() || (is_whole() && !error().empty())) {
      if (auto reason = reason_for_nothing()) return *std::move(reason);
      if (!part && !wants_member()) return without_match();
      // A file server that has lost the content of a key answers like this.
      if (is_whole() && protocol() != Protocol::command) return found_value("");
      Reply out = meaning(Meaning::missing);
      // Many servers omit the member for a missing key. Whether the pointer is wrong instead shows
      // only in the run as a whole: see logged::InputSuspected.
      if (is_structured || (!part && response_.method == nullptr)) out.mismatch = mismatch();
      return out;
    }
    if (rules_.encoding != ValueEncoding::automatic) {
      if (auto plain = decode(text)) return found_value(*std::move(plain));
      if (seen_ != ValueEncoding::automatic) return found_value(text + " (not encoded)");
      throw InputError("the value " + shown(text) + " is not in the `encoding` of `" + rules_.name +
                       '`');
    }
    // A server that encodes only some of its values has a bug, so the first value decides.
    if (seen_ == ValueEncoding::automatic) seen_ = encoding_of_written(text);
    if (seen_ <= ValueEncoding::plain) return found_value(std::move(text));
    return found_value(decoded(text, seen_).value_or(text + " (not encoded)"));
  }

  Reply found_value(std::string text) {
    if (seen_ == ValueEncoding::automatic && writer_of(text)) seen_ = rules_.encoding;
    return {.answer = SystemAnswer{.result = ResultKind::value, .value = std::move(text)}};
  }

  logged::InputSuspected mismatch() {
    const auto place = pointer_to_written(reader_.document().value_or(Datum()));
    if (place && place->empty())
      return {no_match() + ". The whole reply is the value: drop `" + rules_.output_field + '`'};
    if (place) return {no_match() + ". The value is at `" + printable(excerpt(*place)) + "`"};
    return {.says = no_match() + ". If the server reports a missing key this way, add `null-if: " +
                    excerpt(output_.value_or(ReplyPart()).name) + " = null` to the request",
            .may_be_missing_key = true};
  }

  Reply output() {
    if (response_.content.is_nil() && protocol() == Protocol::redis) return with_output({});
    std::optional<Datum> part = found();
    if (is_whole() && !invocation_.takes_any_output && !error().empty()) part = Datum::text("");
    const bool is_unset =
        part == Datum::text("") &&
        (response_.method != nullptr || protocol() == Protocol::command || !error().empty() ||
         (rules_.has_plain_missing && invocation_.intent == Intent::read));
    if (!part || is_unset || (part->is_nil() && wants_member())) {
      if (auto reason = reason_for_nothing()) return *std::move(reason);
      if (part || response_.method != nullptr) return with_output({});
      if (rules_.expression) return without_match();
      throw InputError(no_match() + ". If that reply means that there is no value, add `null-if: " +
                       (wants_member() ? "" : "header ") + excerpt(output_->name) + " = null`");
    }
    if (part->is_text()) {
      const auto plain = decode(std::string(part->as_text()));
      if (!plain)
        return unusable("the output in " + shown() + " is not in the request's `encoding`");
      part = Datum::text(*plain);
    }
    return with_output(invocation_.has_texts ? *part : typed(*part));
  }

  const ReplyRules& rules_;
  const Invocation& invocation_;
  const Response& response_;
  ValueEncoding& seen_;
  ReplyReader reader_;
  std::optional<ReplyPart> output_;
};

bool has_value(const Reply& reply) {
  return reply.answer && reply.answer->result == ResultKind::value;
}

// Adds the other items of the list to the reply for the first. A tombstone may have no value.
Reply with_siblings(Reply out, const ReplyRules& rules, std::size_t index_at,
                    const Invocation& invocation, const Response& response, ValueEncoding& seen) {
  if (!out.answer || out.answer->result == ResultKind::unavailable) return out;
  const std::string pointer = rules.output.value_or(ReplyPart()).name;
  const ReplyPart list = {index_at == 1 ? ReplyPart::Kind::whole : ReplyPart::Kind::member,
                          pointer.substr(0, index_at - 1)};
  const Datum items =
      ReplyReader(response, invocation.values, rules.name).find(list).value_or(Datum());
  ReplyRules own = rules;
  for (std::size_t n = 1; items.is_collection() && n < items.items().size(); ++n) {
    own.output = {ReplyPart::Kind::member,
                  std::string(pointer).replace(index_at, 1, std::to_string(n))};
    Reply item = Reading(own, invocation, response, seen).reply();
    if (!has_value(item)) continue;
    if (has_value(out)) {
      out.siblings.push_back(item.answer.value_or(SystemAnswer{}).value);
    } else {
      out = std::move(item);
    }
  }
  return out;
}

}  // namespace
}  // namespace reply_rules

tl::expected<ReplyRules, std::string> ReplyRules::parse(const RequestSpec& spec, std::string name,
                                                        Protocol protocol) {
  ReplyRules out{.name = std::move(name), .encoding = spec.encoding};
  for (const auto& [meaning, texts] :
       {std::pair(Meaning::missing, &spec.null_if), std::pair(Meaning::declined, &spec.false_if),
        std::pair(Meaning::refused, &spec.refused_if),
        std::pair(Meaning::unknown, &spec.unknown_if)}) {
    for (const std::string& text : *texts) {
      if (std::string wrong = out.add(meaning, text, protocol); !wrong.empty())
        return tl::unexpected(std::move(wrong));
    }
  }
  if (spec.output.empty()) return out;
  const bool has_group = spec.output.find('(') != std::string::npos;
  if (!has_group) out.output = ReplyPart::parse(spec.output, protocol);
  if (out.output && out.output->kind == ReplyPart::Kind::member) {
    if (const std::size_t at = (out.output->name + '/').find("/*/"); at != std::string::npos) {
      out.item_index_at = at + 1;
      out.output->name[at + 1] = '0';
    }
  }
  if (out.output) return out;
  // Otherwise a pointer that lacks its first slash would be taken for an expression.
  if (!has_group && protocol != Protocol::command) {
    return tl::unexpected("has the output " + excerpt(spec.output, "`") +
                          "; expected `reply`, a JSON pointer such as /node/value, `header NAME`, "
                          "or a regular expression with a group");
  }
  auto expression = parse_expression(spec.output);
  if (!expression) return tl::unexpected(expression.error());
  out.expression = *std::move(expression);
  out.output.emplace();
  return out;
}

std::string ReplyRules::add(Meaning meaning, std::string_view text, Protocol protocol) {
  auto condition = Condition::parse(meaning, text, protocol);
  if (!condition) return condition.error();
  for (const Condition& other : conditions) {
    if (other.meaning != meaning && other.overlaps(*condition))
      return "gives two meanings to the reply " + excerpt(text, "`");
  }
  conditions.push_back(*std::move(condition));
  return {};
}

bool ReplyRules::has(Meaning meaning) const {
  return algo::count(conditions, meaning, &Condition::meaning) != 0;
}

bool ReplyRules::names(ReplyPart::Kind kind) const {
  return (output && output->kind == kind) ||
         algo::any_of(conditions, [kind](const Condition& each) { return each.part.kind == kind; });
}

bool ReplyRules::needs_content() const {
  return output || algo::any_of(conditions, [](const Condition& each) {
           return each.test != Condition::Test::status;
         });
}

Reply ReplyRules::apply(const Invocation& invocation, const Response& response,
                        ValueEncoding& seen) const {
  if (item_index_at && invocation.wanted != Invocation::Wanted::value)
    throw InputError("the `output` of `" + name + "` has `*`, which is only for plain reads");
  if (response.is_complete) {
    Reply out = reply_rules::Reading(*this, invocation, response, seen).reply();
    if (!item_index_at) return out;
    return reply_rules::with_siblings(std::move(out), *this, *item_index_at, invocation, response,
                                      seen);
  }
  if (response.redirect) return {.redirect = response.redirect, .why = response.why};
  if (response.meaning == Meaning::refused) return Reply::of(ResultKind::unavailable, response.why);
  return Reply::inconclusive(invocation.intent, response.why).rejected(response.is_rejected);
}

}  // namespace rejoin::sim::real
