#include "sim/servers/clients/requests/dollars.hpp"

#include <string_view>
#include <utility>
#include <vector>

#include "sim/servers/clients/requests/templates.hpp"
#include "sim/servers/host/machine_settings.hpp"

namespace rejoin::sim::real {

namespace dollars {
namespace {

struct Field {
  std::string name;
  std::string text;
};

std::vector<Field> fields_of(const SystemOptions& options) {
  std::vector<Field> out = {{"headers", text_param(options, "headers")}};
  const auto add = [&out](const std::string& name, const RequestSpec& spec) {
    out.push_back({name, spec.request + spec.command + spec.input});
    for (const auto& [header, value] : spec.headers) out.push_back({name, value});
    for (const RequestSpec& each : spec.before)
      out.push_back({name + ".before", each.request + each.command + each.input});
  };
  add("write", options.requests.write);
  add("read", options.requests.read);
  add("remove", options.requests.remove);
  add("direct-read", options.requests.direct_read);
  add("owners", options.sharding.owners);
  add("repaired", {.request = options.sharding.repaired.request.request, .before = {}});
  add("leave", {.request = options.sharding.leave.request, .before = {}});
  for (const auto& [name, spec] : options.requests.functions) add("functions." + name, spec);
  return out;
}

// `$${value}$$` is a quoted string in SQL.
bool follows_dollar(std::string_view before, std::string_view after) {
  return before.ends_with('$') && !(before.ends_with("$$") && after.starts_with("$$"));
}

std::string sentence(const std::string& placeholder, const Field& field) {
  return "`$" + placeholder + "` in `" + field.name + "` sends a `$`: the placeholder is `" +
         placeholder + '`';
}

}  // namespace
}  // namespace dollars

tl::expected<std::string, std::string> check_dollars(const SystemOptions& options) {
  std::string note;
  // A client program gets the keys as they are.
  bool has_plain_key = !text_param(options, "client").empty() || !options.deployment.driver.empty();
  for (const dollars::Field& field : dollars::fields_of(options)) {
    const std::string_view text = field.text;
    for (std::size_t at = 0; (at = text.find('{', at)) != std::string_view::npos; ++at) {
      const PlaceholderUse use = placeholder_at(text.substr(at));
      const std::string_view name = use.name;
      if (name.empty() || is_variable(name)) continue;
      const std::string placeholder(text.substr(at, use.size));
      const std::size_t end = at + use.size;
      if (!dollars::follows_dollar(text.substr(0, at), text.substr(end))) {
        has_plain_key = has_plain_key || name == "key" || name == "ops";
      } else if (name != "key") {
        return tl::unexpected(dollars::sentence(placeholder, field));
      } else if (note.empty()) {
        note = dollars::sentence(placeholder, field);
      }
    }
  }
  if (has_plain_key && !note.empty()) return tl::unexpected(std::move(note));
  return note;
}

}  // namespace rejoin::sim::real
