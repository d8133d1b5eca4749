#include "sim/init/requests/api_operation.hpp"

#include <algorithm>
#include <array>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/json_depth.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/errors.hpp"
#include "sim/init/requests/request_text.hpp"
#include "sim/servers/clients/wire/encodings.hpp"

namespace rejoin::app {

namespace api_operation {
namespace {

using reports::replaced;
using Json = nlohmann::ordered_json;
using Place = ApiSlot::Place;
using Names = std::vector<std::string_view>;

constexpr std::size_t kChoicesMax = 4;
// The search for the key and the value is quadratic in this.
constexpr std::size_t kSlotsMax = 64;
// A delete often names what it deletes with a verb of the others, as in `DeleteRange`.
constexpr std::array kPurposes = {Purpose::remove, Purpose::write, Purpose::read};

const Names& verbs_of(Purpose purpose) {
  static const std::array<Names, 3> all = {
      Names{"put", "set", "write", "upsert", "save", "insert", "update", "create", "add", "store"},
      Names{"get", "range", "read", "load", "fetch", "lookup", "find", "query", "retrieve"},
      Names{"delete", "del", "remove", "deleterange", "drop", "rm", "erase", "unset"}};
  return all.at(static_cast<std::size_t>(purpose));
}

std::optional<int> rank_in(const Names& names, std::string_view word) {
  const auto found = algo::find(names, word);
  return found == names.end() ? std::nullopt
                              : std::optional(static_cast<int>(found - names.begin()));
}

// From 0 to 10. Of a nested member, the last name counts.
int fit_of_name(const ApiSlot& slot, const Names& names) {
  const auto words = words_of_name(slot.name.substr(slot.name.rfind('/') + 1));
  int out = 0;
  for (const std::string& word : words) {
    if (const auto rank = rank_in(names, word))
      out = std::max(out, 10 - std::min(*rank, 4) - (words.size() > 1 ? 2 : 0));
  }
  return out;
}

std::string word_of(const ApiSlot& slot) {
  if (slot.place != Place::member) return slot.example;
  const Json json = json_or_discarded(slot.example);
  return json.is_string() ? json.get<std::string>() : slot.example;
}

bool is_base64_of_text(std::string word) {
  word = replaced(word, "%3D", "=");
  const auto bytes = sim::wire::from_base64(word);
  return bytes && !word.empty() && sim::wire::to_base64(*bytes) == word &&
         algo::all_of(*bytes, [](char c) {
           return is_name_char(c) || std::string_view(" ./:!").find(c) != std::string_view::npos;
         });
}

void fill(ApiSlot& slot, const std::string& text) {
  slot.example = slot.place == Place::member ? Json(text).dump() : text;
}

// NOLINTNEXTLINE(misc-no-recursion): json_or_discarded limits the depth.
std::string spaced(const Json& json) {
  if (!json.is_structured()) return json.dump();
  std::string out;
  for (const auto& item : json.items())
    append_item(out,
                (json.is_object() ? Json(item.key()).dump() + ": " : "") + spaced(item.value()));
  return json.is_object() ? '{' + out + '}' : '[' + out + ']';
}

std::string line_of(const ApiOperation& operation) {
  std::string path;
  std::string query;
  std::string body;
  Json json;
  const std::string boundary = "--" + std::string(kFormBoundary);
  for (const ApiSlot& slot : operation.slots) {
    if (slot.place == Place::segment) path += '/' + slot.example;
    if (slot.example.empty() && !slot.is_fixed) continue;
    if (slot.place == Place::form && operation.is_multipart) {
      // RFC 7578.
      body += boundary + "\r\nContent-Disposition: form-data; name=\"" + slot.name +
              (slot.is_file ? "\"; filename=\"value" : "") + "\"\r\n\r\n" + slot.example + "\r\n";
    } else if (slot.place == Place::query || slot.place == Place::form) {
      append_item(slot.place == Place::query ? query : body,
                  slot.name + (slot.example.empty() ? "" : '=' + slot.example), "&");
    }
    if (slot.place == Place::body) body = slot.example;
    if (slot.place == Place::member) {
      // The names of a document may contradict each other, as `/a/0` and `/a/b` do.
      try {
        json[Json::json_pointer(slot.name)] = json_or_discarded(slot.example);
      } catch (const Json::exception&) {
        return {};
      }
    }
    // It follows the only member.
    if (slot.place == Place::member_name && json.is_object())
      json = Json{{slot.example, json.front()}};
  }
  if (operation.is_multipart) body += boundary + "--";
  if (!json.is_null()) body = spaced(json);
  const std::string start = operation.method + " :" + std::to_string(operation.port);
  if (operation.method == "grpc") return start + ' ' + operation.title + ' ' + body;
  return start + (path.empty() ? "/" : path) + (query.empty() ? "" : '?' + query) +
         (body.empty() ? "" : ' ' + body);
}

std::string text_of(const ApiOperation& operation) {
  std::string out = line_of(operation);
  for (const auto& [name, value] : operation.headers) {
    if (!out.empty()) out = with_header(out, name, value);
  }
  return out;
}

ApiOperation operation_of(const std::string& line) {
  const std::size_t target = std::min(line.find('/'), line.size());
  const std::size_t end = std::min(line.find(' ', target), line.size());
  std::string body(trimmed(line.substr(end)));
  if (body.starts_with("{\"") || body.starts_with("{ ")) {
    for (const std::string name : {"{key}", "{value}", "{key:base64}", "{value:base64}"}) {
      for (const char* const before : {"\":", "\": "})
        body = replaced(body, before + name, "\": \"" + name + '"');
    }
  }
  return ApiOperation::of_http(line.substr(0, line.find(' ')), request_port(line),
                               line.substr(target, end - target), body);
}

void add_pairs(std::string_view text, Place place, ApiOperation& out) {
  for (const std::string& pair : split_at(text, "&")) {
    if (pair.empty()) continue;
    const std::size_t equals = std::min(pair.find('='), pair.size());
    const std::string example = pair.substr(std::min(equals + 1, pair.size()));
    out.slots.push_back({place, example.empty() ? pair : pair.substr(0, equals), example,
                         /*is_fixed=*/example.empty()});
  }
}

std::optional<Purpose> purpose_of_verb(std::string_view word) {
  for (const Purpose each : kPurposes) {
    if (rank_of_verb(word, each)) return each;
  }
  return std::nullopt;
}

// The words of its name. Those of a gRPC service or package are no verbs.
std::vector<std::string> name_of(const ApiOperation& operation) {
  std::string name = operation.title.substr(operation.title.rfind('/') + 1);
  for (const ApiSlot& slot : operation.slots) {
    if (slot.place == Place::segment && slot.name.empty()) name += ' ' + slot.example;
  }
  return words_of_name(name);
}

int fit_of_operation(const ApiOperation& operation, Purpose purpose) {
  const std::vector<std::string> words = name_of(operation);
  int out = is_any_of(operation.method, {"PUT", "GET", "DELETE"}) ? 6 : 0;
  for (const std::string& word : words) {
    if (const auto rank = rank_of_verb(word, purpose)) out = std::max(out, 6 - std::min(*rank, 3));
  }
  const auto is_of_store = [](const std::string& word) {
    return is_any_of(word, {"kv", "key", "keys", "value", "store"});
  };
  if (algo::any_of(words, is_of_store) || algo::any_of(words_of_name(operation.title), is_of_store))
    out += 3;
  return out - (operation.method == "grpc" ? static_cast<int>(words.size()) : 0);
}

// The number of segments that follow.
int depth_of(const ApiOperation& operation, std::size_t index) {
  return static_cast<int>(std::count_if(
      operation.slots.begin() + static_cast<std::ptrdiff_t>(index) + 1, operation.slots.end(),
      [](const ApiSlot& each) { return each.place == Place::segment; }));
}

int fit_as_key(const ApiOperation& operation, std::size_t index,
               const TreeSet<std::string>& shared) {
  const ApiSlot& slot = operation.slots[index];
  int out = fit_of_name(slot, {"key", "k", "id", "name", "path", "docid"});
  // A document is often posted to its collection.
  const bool is_posted = operation.method == "POST" &&
                         operation.slots.back().place > Place::query &&
                         operation.slots.back().place != Place::body;
  if (slot.place == Place::segment) out += (is_posted ? 3 : 6) - 3 * depth_of(operation, index);
  if (slot.place == Place::member_name)
    out += fit_of_name(operation.slots[index - 1], {"value", "val", "data"}) > 0 ? -5 : 5;
  if (slot.place == Place::body || slot.is_file) out -= 20;
  if (shared.contains(word_of(slot))) out += 8;
  return out;
}

int fit_as_value(const ApiOperation& operation, std::size_t index,
                 const TreeSet<std::string>& shared) {
  const ApiSlot& slot = operation.slots[index];
  int out = fit_of_name(slot, {"value", "val", "data", "v", "content", "body", "text", "payload"});
  if (slot.place == Place::body || slot.is_file) out += 10;
  if (slot.place == Place::member) out += slot.example.starts_with('"') ? 3 : 1;
  if (slot.place == Place::form) out += 3;
  if (slot.place == Place::segment) out -= 3 + 6 * depth_of(operation, index);
  if (slot.place == Place::member_name) out -= 20;
  if (shared.contains(word_of(slot))) out -= 8;
  return out;
}

using Ranked = std::vector<std::pair<int, std::string>>;

void add_readings(const ApiOperation& operation, Purpose purpose,
                  const TreeSet<std::string>& shared, Ranked& out) {
  const bool has_value = purpose == Purpose::write;
  const std::size_t size = std::min(operation.slots.size(), kSlotsMax);
  std::vector<std::tuple<int, std::size_t, std::size_t>> pairs;
  for (std::size_t key = 0; key < size; ++key) {
    for (std::size_t value = 0; value < size; ++value) {
      if (operation.slots[key].is_fixed || operation.slots[value].is_fixed ||
          has_value == (key == value))
        continue;
      pairs.emplace_back(-fit_as_key(operation, key, shared) -
                             (has_value ? fit_as_value(operation, value, shared) : 0),
                         key, value);
    }
  }
  std::ranges::sort(pairs);
  pairs.resize(std::min(pairs.size(), kChoicesMax));
  for (const auto& [misfit, key, value] : pairs) {
    const bool may_be_base64 = is_base64_of_text(word_of(operation.slots[key])) ||
                               is_base64_of_text(word_of(operation.slots[value]));
    for (const bool decodes : {true, false}) {
      if (decodes && !may_be_base64) continue;
      ApiOperation filled = operation;
      const auto place = [&](std::size_t index, const std::string& name) {
        const bool is_encoded = decodes && is_base64_of_text(word_of(operation.slots[index]));
        fill(filled.slots[index], '{' + name + (is_encoded ? ":base64}" : "}"));
      };
      if (has_value) place(value, "value");
      place(key, "key");
      out.emplace_back(misfit - fit_of_operation(operation, purpose), text_of(filled));
    }
  }
}

void add_new(std::vector<std::string>& all, const std::string& text) {
  if (!text.empty() && algo::count(all, text) == 0) all.push_back(text);
}

// The operation without its value: with the key where it is, in the query, and in the path.
std::vector<ApiOperation> without_value(ApiOperation operation) {
  const auto is_key = [](const ApiSlot& slot) {
    return slot.example.find("{key") != std::string::npos;
  };
  const auto is_in_body = [](const ApiSlot& slot) { return slot.place > Place::query; };
  algo::erase_if(operation.slots, [](const ApiSlot& slot) {
    return slot.example.find("{value") != std::string::npos;
  });
  const auto found = algo::find_if(operation.slots, is_key);
  if (found == operation.slots.end()) return {};
  const ApiSlot key = *found;
  ApiOperation bare = operation;
  algo::erase_if(bare.slots, is_in_body);
  if (!is_in_body(key)) {
    ApiOperation plain = bare;
    algo::erase_if(plain.slots, [&](const ApiSlot& slot) {
      return slot.place == Place::query && !is_key(slot);
    });
    return {plain, bare};
  }
  const std::string name = key.name.substr(key.name.rfind('/') + 1);
  std::vector<ApiOperation> out = {bare, bare};
  out[0].slots.push_back({Place::query, name.empty() ? "key" : name, word_of(key)});
  algo::erase_if(out[1].slots, [](const ApiSlot& slot) { return slot.example.empty(); });
  out[1].slots.push_back({Place::segment, "key", word_of(key)});
  if (key.place != Place::member_name) out.insert(out.begin(), operation);
  return out;
}

std::vector<std::string> related_lines(const std::string& line, Purpose purpose) {
  constexpr std::size_t kVerbsMax = 5;
  const std::string usual = purpose == Purpose::read ? "GET" : "DELETE";
  std::vector<std::string> out;
  const auto add = [&out](ApiOperation operation, const std::string& method) {
    operation.method = method;
    const bool has_body = algo::any_of(
        operation.slots, [](const ApiSlot& slot) { return slot.place > Place::query; });
    if (!has_body || method != "GET") add_new(out, line_of(operation));
  };
  const std::vector<ApiOperation> shapes = without_value(operation_of(line));
  for (std::size_t n = 0; n < kVerbsMax; ++n) {
    for (ApiOperation shape : shapes) {
      const auto verb = algo::find_if(shape.slots, [](const ApiSlot& slot) {
        return slot.place == Place::segment && slot.is_fixed &&
               purpose_of_verb(ascii_lower(slot.example));
      });
      if (purpose == Purpose::remove || verb == shape.slots.end()) add(shape, usual);
      if (verb == shape.slots.end()) continue;
      const bool is_capital = verb->example != ascii_lower(verb->example);
      verb->example = verbs_of(purpose)[n];
      if (is_capital) verb->example[0] = static_cast<char>(verb->example[0] - 'a' + 'A');
      add(shape, shape.method == "GET" || purpose == Purpose::remove ? shape.method : usual);
      add(shape, "POST");
      add(shape, usual);
    }
  }
  return out;
}

// `./client get {key}` for `./client put {key} {value}`, and the same for Redis.
std::vector<std::string> related_commands(const std::string& command, Purpose purpose) {
  std::vector<std::string> words = split_words(command).value_or(std::vector<std::string>());
  algo::erase_if(words, [](const std::string& word) { return word.find("{value") != word.npos; });
  const auto verb = algo::find_if(words, [](const std::string& word) {
    return purpose_of_verb(ascii_lower(word)).has_value();
  });
  if (verb == words.end()) return {};
  const bool is_upper = *verb != ascii_lower(*verb);
  std::vector<std::string> out;
  for (const std::string_view each : verbs_of(purpose)) {
    *verb = each;
    for (char& c : *verb) c = is_upper ? static_cast<char>(c - 'a' + 'A') : c;
    out.push_back(quoted_words(words));
  }
  // Each try starts a program on every node.
  out.resize(purpose == Purpose::read ? 3 : 6);
  return out;
}

}  // namespace
}  // namespace api_operation

std::vector<std::string> words_of_name(std::string_view name) {
  std::string text;
  const auto is_upper = [](char c) { return c >= 'A' && c <= 'Z'; };
  for (std::size_t at = 0; at < name.size(); ++at) {
    const bool is_after_lower = at > 0 && !is_upper(name[at - 1]);
    const bool is_before_lower = at + 1 < name.size() && name[at + 1] >= 'a';
    if (is_upper(name[at]) && (is_after_lower || is_before_lower)) text += ' ';
    text += is_alnum(name[at]) ? name[at] : ' ';
  }
  std::vector<std::string> out = split_at(ascii_lower(text), " ");
  std::erase(out, "");
  return out;
}

std::optional<int> rank_of_verb(std::string_view word, Purpose purpose) {
  return api_operation::rank_in(api_operation::verbs_of(purpose), word);
}

nlohmann::ordered_json json_or_discarded(std::string_view text) {
  return nlohmann::ordered_json::parse(find_deep_json(text) ? "" : text, nullptr, false);
}

std::vector<std::pair<std::string, nlohmann::ordered_json>> json_leaves(
    const nlohmann::ordered_json& json) {
  using api_operation::Json;
  std::vector<std::pair<std::string, Json>> out;
  // NOLINTNEXTLINE(misc-no-recursion): json_or_discarded limits the depth.
  const auto walk = [&out](const auto& self, const Json& at, const Json::json_pointer& to) -> void {
    if (!at.is_structured() || at.empty()) return out.push_back({to.to_string(), at});
    for (const auto& item : at.items()) self(self, item.value(), to / item.key());
  };
  if (json.is_structured()) walk(walk, json, Json::json_pointer());
  return out;
}

ApiOperation ApiOperation::of_http(std::string method, std::uint16_t port, std::string_view target,
                                   const std::string& body) {
  using namespace api_operation;
  ApiOperation out{.method = std::move(method), .port = port};
  const std::size_t query = std::min(target.find('?'), target.size());
  if (query > 1) {
    for (const std::string& segment : split_at(target.substr(1, query - 1), "/")) {
      // `store` is more often a noun here.
      const bool is_verb = purpose_of_verb(ascii_lower(segment)) && segment != "store";
      out.slots.push_back({Place::segment, "", segment, segment.empty() || is_verb});
    }
  }
  add_pairs(target.substr(std::min(query + 1, target.size())), Place::query, out);
  if (const Json json = json_or_discarded(body); json.is_structured() && !json.empty()) {
    const auto leaves = json_leaves(json);
    for (const auto& [pointer, leaf] : leaves)
      out.slots.push_back(
          {Place::member, pointer, leaf.dump(), !leaf.is_string() && !leaf.is_number()});
    if (json.is_object() && json.size() == 1 && !json.front().is_structured())
      out.slots.push_back({Place::member_name, "", json.begin().key()});
  } else if (body.find_first_of(" \n\"") == std::string::npos &&
             trimmed(body, "=").find('=') != std::string::npos) {
    add_pairs(body, Place::form, out);
  } else if (json.is_string()) {
    out.slots.push_back({Place::member, "", body});
  } else if (!body.empty()) {
    out.slots.push_back({Place::body, "", body});
  }
  return out;
}

std::optional<Purpose> ApiOperation::purpose() const {
  if (method == "DELETE") return Purpose::remove;
  const std::vector<std::string> name = api_operation::name_of(*this);
  for (const Purpose each : api_operation::kPurposes) {
    const auto is_verb = [&](const std::string& word) {
      if (method == "grpc") return rank_of_verb(word, each).has_value();
      // HTTP's own method says more than a word that may be a noun or a key.
      return rank_of_verb(word, each).value_or(9) < (method == "POST" ? 6 : 3) && method != "PUT";
    };
    if (algo::any_of(name, is_verb)) return each;
  }
  if (method == "grpc") return shape;
  if (method == "GET") return Purpose::read;
  return is_any_of(method, {"PUT", "POST", "PATCH"}) ? std::optional(Purpose::write) : std::nullopt;
}

TreeSet<std::string> ApiOperation::words() const {
  TreeSet<std::string> out;
  for (std::size_t n = 0; n < slots.size(); ++n) {
    if (api_operation::depth_of(*this, n) == 0) out.insert(api_operation::word_of(slots[n]));
  }
  return out;
}

RequestChoices choices_in(const std::vector<ApiOperation>& operations, bool are_examples) {
  using namespace api_operation;
  RequestChoices out;
  for (const Purpose purpose : kPurposes) {
    TreeSet<std::string> shared;
    for (const ApiOperation& each : operations) {
      if (are_examples && each.purpose() != purpose) shared.merge(each.words());
    }
    Ranked ranked;
    for (const ApiOperation& each : operations) {
      if (each.purpose() == purpose) add_readings(each, purpose, shared, ranked);
    }
    algo::stable_sort(ranked, {}, &Ranked::value_type::first);
    for (const auto& [misfit, text] : ranked) {
      if (out.of(purpose).size() < kChoicesMax) add_new(out.of(purpose), text);
    }
  }
  return out;
}

std::vector<std::string> related_requests(const std::string& request, Purpose purpose) {
  using namespace api_operation;
  const RequestProtocol kind = request_kind(request);
  const char* const field = kind == RequestProtocol::command ? "run" : "request";
  const std::string line = request_field(request, field);
  std::vector<std::string> out;
  if (kind == RequestProtocol::http) out = related_lines(line, purpose);
  if (kind == RequestProtocol::command || kind == RequestProtocol::redis)
    out = related_commands(line, purpose);
  if (std::vector<std::string> words = split_at(line, " ");
      kind == RequestProtocol::s3 && words.size() > 3) {
    words.resize(4);
    words[2] = purpose == Purpose::read ? "GET" : "DELETE";
    out = {join(words, " ")};
  }
  sim::Tree map = request_map(request);
  if (sim::Tree* const headers = map.find("headers");
      line.find(kFormBoundary) != std::string::npos && headers != nullptr) {
    headers->erase("Content-Type");
    if (headers->is_map() && headers->entries.empty()) map.erase("headers");
  }
  for (std::string& each : out) {
    each = with_field("", field, each);
    for (const char* const kept : {"headers", "tls"}) {
      if (map.find(kept) != nullptr) each = with_field(each, kept, *map.find(kept));
    }
  }
  return out;
}

std::string with_slot(const std::string& request, const ApiSlot& slot) {
  using namespace api_operation;
  if (std::string line = request_field(request, "request"); line.starts_with("grpc ")) {
    if (slot.place != Place::member || !line.ends_with('}')) return {};
    line.insert(line.size() - 1, ", " + Json(slot.name.substr(1)).dump() + ": " + slot.example);
    return with_field(request, "request", line);
  }
  ApiOperation operation = operation_of(request_field(request, "request"));
  const auto is_member = [](const ApiSlot& each) {
    return each.place == Place::member && !each.name.empty();
  };
  if (slot.place == Place::member && algo::none_of(operation.slots, is_member)) return {};
  operation.slots.push_back(slot);
  const std::string line = line_of(operation);
  return line.empty() ? "" : with_field(request, "request", line);
}

}  // namespace rejoin::app
