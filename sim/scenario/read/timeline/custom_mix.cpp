// Reads and writes a `mix` of the user's own operations. sim/history/custom_mix.hpp has the form
// in which a schedule holds it.
#include <nlohmann/json.hpp>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/parse/yaml.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/timeline/timeline.hpp"
#include "sim/scenario/read/values.hpp"
#include "sim/scenario/read/write.hpp"

namespace rejoin::sim {
namespace custom_input {
namespace {

constexpr int kDepthMax = 16;

std::string json_string(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

bool is_decimal(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  const std::string_view whole = text.substr(0, text.find('.'));
  return is_digits(whole) && (whole == "0" || !whole.starts_with('0')) &&
         (whole == text || is_digits(text.substr(whole.size() + 1)));
}

bool is_name(std::string_view text) {
  return !text.empty() && is_letter(text.front()) && algo::all_of(text, is_name_char);
}

std::string scalar_json(const Tree& value, Problems& problems) {
  const std::string_view text = value.text;
  if (!value.quoted && (text == "true" || text == "false" || is_decimal(text))) {
    if (!nlohmann::json::accept(text)) problems.add(value.mark, "this number is too large");
    return value.text;
  }
  const std::size_t open = text.find('{');
  const std::size_t close = text.find('}', open);
  if (close != std::string_view::npos && is_name(text.substr(open + 1, close - open - 1)) &&
      text != "{unique}" && text != "{client}") {
    problems.add(value.mark, "`" + value.text + "` is not a placeholder of an input",
                 R"("{unique}" and "{client}" each stand for a whole value)");
  }
  const std::size_t dots = text.find("..");
  if (dots != std::string_view::npos && is_decimal(text.substr(0, dots))) {
    const auto first = parse_number<std::int64_t>(text.substr(0, dots));
    if (!first || parse_number<std::int64_t>(text.substr(dots + 2)) < first) {
      problems.add(value.mark, "`" + value.text + "` is not a range of integers",
                   "write the smaller one first, as in 1..5");
    }
  }
  return json_string(text);
}

std::string json_of(const Tree& value, Problems& problems, int depth = 0) {
  if (depth == kDepthMax) problems.add(value.mark, "this `input` is nested too deeply");
  if (depth == kDepthMax || value.kind == Tree::Kind::null) return "null";
  if (value.is_scalar()) return scalar_json(value, problems);
  std::string out;
  for (const Tree& item : value.items) append_item(out, json_of(item, problems, depth + 1));
  for (const Entry& entry : value.entries) {
    const bool is_alone = value.entries.size() == 1;
    const bool is_choice = same_name(entry.key, "one-of");
    if (is_choice && (!is_alone || entry.value.items.empty())) {
      problems.add(entry.mark, "`one-of` needs a list of values, and no other key next to it");
    }
    if (is_alone && entry.value.kind == Tree::Kind::null &&
        (entry.key == "unique" || entry.key == "client")) {
      problems.add(value.mark, "YAML reads {" + entry.key + "} as a map", "put it in quotes");
    }
    append_item(out, json_string(is_choice ? "one-of" : entry.key) + ": " +
                         json_of(entry.value, problems, depth + 1));
  }
  return value.is_list() ? '[' + out + ']' : '{' + out + '}';
}

bool names_checker(const Tree& check) {
  return check.find("checked-by") != nullptr;
}

}  // namespace
}  // namespace custom_input

std::vector<std::string> custom_operations(const Tree& file) {
  std::vector<std::string> out;
  const Tree* const timeline = file.find("timeline");
  if (timeline == nullptr) return out;
  for (const Tree& step : timeline->items) {
    const Tree* const workload = step.find("workload");
    if (workload == nullptr || !is_custom(file, *workload) || workload->find("mix") == nullptr)
      continue;
    for (const Entry& each : workload->find("mix")->entries) {
      out.push_back(normal_name(each.key));
    }
  }
  return out;
}

// A name that resembles a built-in one is more likely a typing error, and needs `model: custom`.
bool is_custom(const Tree& file, const Tree& workload) {
  if (const Tree* const model = workload.find("model")) {
    return same_name(model->text, kCustomModel) || model->find(kCustomModel) != nullptr;
  }
  const Tree* const mix = workload.find("mix");
  const Tree* const check = file.find("check");
  if (mix == nullptr || check == nullptr ||
      algo::none_of(one_or_many(*check), custom_input::names_checker))
    return false;
  const std::vector<std::string> known = names_of(kMixKeys);
  return algo::any_of(mix->entries, [&known](const Entry& each) {
    return find_named(kMixKeys, each.key) == nullptr && nearest_name(each.key, known).empty();
  });
}

void read_custom_mix(ReadContext& in, const Tree& mix, action::Workload& out) {
  if (!want_map(in, mix, "mix")) return;
  std::string json;
  std::uint64_t sum = 0;
  for (const Entry& each : mix.entries) {
    if (!custom_input::is_name(each.key) || each.key == "txn" || each.key == "direct-read") {
      in.problems.add(
          each.mark, "`" + each.key + "` cannot be the name of an operation",
          "a letter, then letters, digits, `-` or `_`; `txn` and `direct-read` are taken");
    }
    const Tree* share = &each.value;
    std::string input = each.key == "read" ? "null" : R"("{unique}")";
    if (each.value.is_map() && !is_pick(each.value)) {
      share = each.value.find("share");
      for (const Entry& field : each.value.entries) {
        if (same_name(field.key, "input")) {
          input = custom_input::json_of(field.value, in.problems);
        } else if (!same_name(field.key, "share") && !is_ignored(field.key)) {
          unknown_key(in, field, "`" + each.key + "`", {"input", "share"});
        }
      }
    }
    if (share == nullptr) in.problems.add(each.mark, "`" + each.key + "` needs a `share`");
    const auto given =
        share == nullptr ? std::nullopt : read_as<Share>(in, *share, each.key, ParamType::share);
    if (!given) return;
    sum += given->ppm;
    append_item(json, '[' + custom_input::json_string(each.key) + ", " +
                          std::to_string(given->ppm) + ", " + input + ']');
  }
  check_shares(in, mix, sum);
  out.model_params.set("mix", '[' + json + ']');
}

Tree custom_mix_tree(const action::Workload& workload) {
  Problems problems;
  const Tree entries =
      parse_yaml("mix", workload.model_params.get<std::string>("mix"), problems).value();
  Tree out = make_map({});
  for (const Tree& entry : entries.items) {
    const auto ppm = static_cast<std::uint32_t>(parse_integer(entry.items[1].text).value());
    Tree fields = make_map("share", {}, tree_of(Share{.ppm = ppm}));
    fields.entries.push_back({"input", {}, entry.items[2]});
    out.entries.push_back({entry.items[0].text, {}, std::move(fields)});
  }
  return out;
}

}  // namespace rejoin::sim
