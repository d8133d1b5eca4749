#include "sim/init/requests/descriptions.hpp"

#include <array>

#include "model/algo.hpp"
#include "model/text/strings.hpp"

namespace rejoin::app {

namespace descriptions {
namespace {

using Json = nlohmann::ordered_json;
using Place = ApiSlot::Place;

// For a required name that is neither the key nor the value, such as that of a namespace.
constexpr const char* kFiller = "rejoin";

// Null if there is no such member.
const Json& member(const Json& json, const std::string& name) {
  static const Json null;
  return json.is_object() && json.contains(name) ? json.at(name) : null;
}

std::string text_in(const Json& json) {
  return json.is_string() ? json.get<std::string>() : "";
}

bool has_item(const Json& list, const std::string& text) {
  return list.is_array() && algo::find(list, text) != list.end();
}

class OpenApi {
 public:
  OpenApi(const Json& document, std::uint16_t port) : document_(document), port_(port) {}

  [[nodiscard]] std::vector<ApiOperation> operations() const {
    std::vector<ApiOperation> out;
    for (const auto& path : member(document_, "paths").items()) {
      const Json& item = resolved(path.value());
      for (const std::string method : {"PUT", "POST", "GET", "DELETE"}) {
        const Json& operation = member(item, ascii_lower(method));
        if (!operation.is_object() || !path.key().starts_with('/')) continue;
        out.push_back(operation_at(method, path.key()));
        out.back().title = text_in(member(operation, "operationId"));
        for (const Json* const owner : {&item, &operation}) {
          for (const Json& each : member(*owner, "parameters"))
            add_parameter(resolved(each), out.back());
        }
        add_body(member(resolved(member(operation, "requestBody")), "content"), out.back());
      }
    }
    return out;
  }

 private:
  // Follows local references. Of the alternatives of a schema, it takes the first that is not null.
  [[nodiscard]] const Json& resolved(const Json& json) const {
    constexpr int kStepsMax = 8;
    const Json* at = &json;
    for (int step = 0; step < kStepsMax; ++step) {
      if (const std::string target = text_in(member(*at, "$ref")); target.starts_with("#/")) {
        at = &document_;
        for (const std::string& name : split_at(target.substr(2), "/")) at = &member(*at, name);
        continue;
      }
      const Json& any = member(*at, at->contains("oneOf") ? "oneOf" : "anyOf");
      const auto first =
          algo::find_if(any, [](const Json& each) { return member(each, "type") != "null"; });
      if (first == any.end()) break;
      at = &*first;
    }
    return *at;
  }

  [[nodiscard]] ApiOperation operation_at(const std::string& method,
                                          const std::string& path) const {
    std::string base = text_in(member(document_, "basePath"));
    if (const Json& servers = member(document_, "servers"); servers.is_array() && !servers.empty())
      base = text_in(member(servers.front(), "url"));
    if (const std::size_t host = base.find("//"); host != std::string::npos)
      base.erase(0, base.find('/', host + 2));
    base = trimmed(base, "/");
    const bool has_base = !base.empty() && base.find('{') == std::string::npos;
    ApiOperation out =
        ApiOperation::of_http(method, port_, (has_base ? '/' + base : "") + path, "");
    for (ApiSlot& slot : out.slots) {
      slot.is_fixed = !slot.example.starts_with('{');
      if (!slot.is_fixed)
        slot = {Place::segment, std::string(trimmed(slot.example, "{}")), kFiller};
    }
    return out;
  }

  static void add_slot(Place place, const std::string& name, const Json& schema, bool is_required,
                       ApiOperation& out) {
    const std::string type = text_in(member(schema, "type"));
    const Json& options = member(schema, "enum");
    const bool is_free = (type.empty() || type == "string") && !options.is_array();
    if (!is_free && !is_required) return;
    Json example = options.is_array() && !options.empty() ? options.front()
                   : type == "boolean"                    ? Json(false)
                   : type == "array"                      ? Json::array()
                   : type == "object"                     ? Json::object()
                   : is_free                              ? Json(kFiller)
                                                          : Json(1);
    if (!member(schema, "default").is_null()) example = member(schema, "default");
    const bool is_bare = place != Place::member && example.is_string();
    const std::string text = is_bare ? percent_encoded(text_in(example)) : example.dump();
    out.slots.push_back({place, name, is_required ? text : "", !is_free});
  }

  void add_parameter(const Json& parameter, ApiOperation& out) const {
    const std::string where = text_in(member(parameter, "in"));
    const Json& schema = parameter.contains("schema") ? member(parameter, "schema") : parameter;
    if (where == "body") add_members(Place::member, "", schema, true, out);
    if (where != "query" && where != "formData") return;
    add_slot(where == "query" ? Place::query : Place::form,
             percent_encoded(text_in(member(parameter, "name"))), resolved(schema),
             member(parameter, "required") == true, out);
  }

  // NOLINTNEXTLINE(misc-no-recursion): `depth` limits it.
  void add_members(Place place, const std::string& pointer, const Json& reference, bool is_required,
                   ApiOperation& out, int depth = 0) const {
    constexpr int kDepthMax = 3;
    const Json& schema = resolved(reference);
    const Json& properties = member(schema, "properties");
    if (depth > kDepthMax) return;
    for (const Json& part : member(schema, "allOf"))
      add_members(place, pointer, part, is_required, out, depth + 1);
    for (const auto& each : properties.items()) {
      const std::string name = place == Place::form
                                   ? each.key()
                                   : (Json::json_pointer(pointer) / each.key()).to_string();
      add_members(place, name, each.value(),
                  is_required && has_item(member(schema, "required"), each.key()), out, depth + 1);
    }
    if (!properties.empty() || schema.contains("allOf")) return;
    // An object without a schema takes any member.
    if (member(schema, "type") == "object" && place == Place::member)
      return out.slots.push_back({place, pointer + "/value", is_required ? "\"\"" : ""});
    add_slot(place, pointer, schema, is_required, out);
  }

  void add_body(const Json& content, ApiOperation& out) const {
    for (const auto& each : content.items()) {
      const bool is_form = each.key() == "application/x-www-form-urlencoded";
      if (!is_form && !each.key().ends_with("json")) continue;
      return add_members(is_form ? Place::form : Place::member, "", member(each.value(), "schema"),
                         true, out);
    }
    // A handler that reads the raw body often declares none.
    const bool may_have_body =
        is_any_of(out.method, {"PUT", "POST"}) && algo::all_of(out.slots, [](const ApiSlot& slot) {
          return slot.place == Place::segment || slot.example.empty();
        });
    if (!content.empty() || may_have_body) out.slots.push_back({Place::body});
  }

  const Json& document_;
  const std::uint16_t port_;
};

struct RedisCommand {
  Purpose purpose{};
  int rank = 0;
  std::string text{};
};

// `HSET` has the prefix `H`, and `DM.PUT` has `DM.`. Either needs a name besides the key.
std::optional<RedisCommand> redis_command(const Json& entry) {
  if (!entry.is_array() || entry.size() < 3 || !entry[1].is_number_integer()) return std::nullopt;
  std::string name = ascii_lower(text_in(entry[0]));
  const bool is_hash = name.starts_with('h');
  const std::string verb = name.substr(name.find('.') != name.npos ? name.rfind('.') + 1 : is_hash);
  for (const Purpose purpose : {Purpose::write, Purpose::read, Purpose::remove}) {
    const std::optional<int> rank = rank_of_verb(verb, purpose);
    if (!rank || has_item(entry[2], purpose == Purpose::read ? "write" : "readonly") ||
        has_item(entry[2], "admin"))
      continue;
    // The arity counts the name too, and is negative if it is a minimum.
    const auto arity = entry[1].get<std::int64_t>();
    const std::int64_t needed = purpose == Purpose::write ? 3 : 2;
    const bool has_filler = arity == needed + 1 || arity == -needed - 1;
    if (!has_filler && (arity > 0 ? arity != needed : arity < -needed)) continue;
    const std::string words = !has_filler ? " {key}"
                              : is_hash   ? " {key} value"
                                          : ' ' + std::string(kFiller) + " {key}";
    const int prefix = verb == name ? 0 : is_hash ? 200 : 100;
    for (char& c : name) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    return RedisCommand{purpose, prefix + *rank,
                        name + words + (purpose == Purpose::write ? " {value}" : "")};
  }
  return std::nullopt;
}

}  // namespace
}  // namespace descriptions

bool is_openapi(std::string_view text) {
  const auto json = json_or_discarded(text);
  return (json.contains("openapi") || json.contains("swagger")) &&
         descriptions::member(json, "paths").is_object();
}

RequestChoices choices_in_openapi(std::string_view document, std::uint16_t port) {
  const auto json = json_or_discarded(document);
  return choices_in(descriptions::OpenApi(json, port).operations(), false);
}

RequestChoices choices_in_grpc(std::string_view methods, std::uint16_t port) {
  using namespace descriptions;
  const Json all = json_or_discarded(methods);
  if (!all.is_array()) return {};
  std::vector<ApiOperation> operations;
  for (const Json& each : all) {
    ApiOperation& next = operations.emplace_back(
        ApiOperation{.method = "grpc", .port = port, .title = text_in(member(each, "method"))});
    for (const auto& [pointer, type] : json_leaves(member(each, "request"))) {
      if (type == "string" || type == "bytes") next.slots.push_back({Place::member, pointer});
    }
    const bool returns_text = algo::any_of(
        json_leaves(member(each, "response")),
        [](const auto& leaf) { return leaf.second == "string" || leaf.second == "bytes"; });
    if (next.purpose()) continue;
    // Its name has no known verb, so the trials decide among the purposes that its fields allow.
    ApiOperation other = next;
    next.shape = next.slots.size() > 1 ? Purpose::write : Purpose::remove;
    other.shape = Purpose::read;
    if (returns_text) operations.push_back(std::move(other));
  }
  return choices_in(operations, false);
}

RequestChoices choices_in_redis(std::string_view commands, std::uint16_t port) {
  using namespace descriptions;
  constexpr std::size_t kChoicesMax = 4;
  const Json all = json_or_discarded(commands);
  if (!all.is_array()) return {};
  std::vector<RedisCommand> found;
  for (const Json& each : all) {
    if (auto command = redis_command(each)) found.push_back(*std::move(command));
  }
  // Redis lists its commands in the order of a hash table.
  algo::stable_sort(found, {},
                    [](const RedisCommand& each) { return std::tie(each.rank, each.text); });
  RequestChoices out;
  for (const RedisCommand& each : found) {
    if (out.of(each.purpose).size() < kChoicesMax)
      out.of(each.purpose).push_back("redis :" + std::to_string(port) + ' ' + each.text);
  }
  return out;
}

}  // namespace rejoin::app
