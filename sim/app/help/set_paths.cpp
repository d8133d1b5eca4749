#include "sim/app/help/set_paths.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/params.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/scenario/schema/schema.hpp"

namespace rejoin::app {

namespace {

using Json = nlohmann::ordered_json;

class SetSchema {
 public:
  SetSchema() : root_(Json::parse(sim::json_schema(vocabulary()))) {}

  // Each form that a value of this schema can have. A pick is for files.
  [[nodiscard]] std::vector<const Json*> forms_of(const Json& schema) const {
    std::vector<const Json*> out = {&schema};
    for (std::size_t i = 0; i < out.size(); ++i) {
      const Json& at = *out[i];
      if (const auto ref = at.find("$ref"); ref != at.end()) {
        const std::string name = ref->get<std::string>().substr(kDefinitions.size());
        if (name != "pick") out.push_back(&root_.at("definitions").at(name));
      }
      for (const char* const any : {"anyOf", "allOf"}) {
        const auto all = at.find(any);
        if (all == at.end()) continue;
        for (const Json& each : *all) out.push_back(&each);
      }
    }
    return out;
  }

  // What a key leads to; null when there is no such key.
  [[nodiscard]] const Json* below(const Json& schema, std::string_view key) const {
    // The timeline is a list, in which a label finds a step.
    if (&schema == &timeline()) return &schema.at("items");
    for (const Json* const form : forms_of(schema)) {
      const auto keys = form->find("properties");
      if (keys != form->end()) {
        for (const auto& [name, value] : keys->items()) {
          if (normal_name(name) == normal_name(key)) return &value;
        }
      }
      const auto others = form->find("additionalProperties");
      if (others != form->end() && others->is_object()) return &*others;
    }
    return nullptr;
  }

  [[nodiscard]] const Json& root() const { return root_; }
  [[nodiscard]] const Json& timeline() const { return root_.at("properties").at("timeline"); }

 private:
  static constexpr std::string_view kDefinitions = "#/definitions/";
  Json root_;
};

std::vector<std::string> values_of(const SetSchema& all, const Json& schema) {
  std::vector<std::string> out;
  for (const Json* const form : all.forms_of(schema)) {
    if (form->value("type", Json()) == "boolean") out.insert(out.end(), {"true", "false"});
    if (form->contains("const") && form->at("const").is_string())
      out.push_back(form->at("const").get<std::string>());
    if (!form->contains("enum")) continue;
    for (const Json& value : form->at("enum")) {
      if (value.is_string()) out.push_back(value.get<std::string>());
    }
  }
  return out;
}

// With its `.` or `=`, or both ways.
void add_key(const SetSchema& all, const std::string& path, const Json& schema,
             std::vector<std::pair<std::string, std::string>>& out) {
  const std::string help = schema.value("description", "");
  bool has_keys = false;
  bool has_value = false;
  for (const Json* const form : all.forms_of(schema)) {
    const auto keys = form->find("properties");
    has_keys =
        has_keys || (keys != form->end() && !keys->empty()) ||
        (form->contains("additionalProperties") && form->at("additionalProperties").is_object());
    const auto type = form->find("type");
    has_value = has_value || (type != form->end() && *type != "object");
  }
  has_value = has_value || !values_of(all, schema).empty();
  if (&schema == &all.timeline()) {
    has_keys = true;
    has_value = false;
  }
  if (has_keys) out.emplace_back(path + ".", help);
  if (has_value) out.emplace_back(path + "=", help);
}

}  // namespace

std::vector<std::pair<std::string, std::string>> set_words(std::string_view typed,
                                                           const std::vector<std::string>& labels) {
  static const SetSchema all;
  const std::size_t equals = typed.find('=');
  const std::string_view path = typed.substr(0, equals);
  const Json* at = &all.root();
  std::size_t from = 0;
  for (std::size_t dot = path.find('.'); at != nullptr && dot != std::string_view::npos;
       dot = path.find('.', from)) {
    at = all.below(*at, path.substr(from, dot - from));
    from = dot + 1;
  }
  std::vector<std::pair<std::string, std::string>> out;
  if (at != nullptr && equals != std::string_view::npos) at = all.below(*at, path.substr(from));
  if (at == nullptr) return out;
  if (equals != std::string_view::npos) {
    for (const std::string& value : values_of(all, *at)) {
      out.emplace_back(std::string(path) + "=" + value, "");
    }
    return out;
  }
  const std::string before(path.substr(0, from));
  if (at == &all.timeline()) {
    for (const std::string& label : labels) out.emplace_back(before + label + ".", "step");
    return out;
  }
  for (const Json* const form : all.forms_of(*at)) {
    const auto keys = form->find("properties");
    if (keys == form->end()) continue;
    for (const auto& [name, schema] : keys->items()) add_key(all, before + name, schema, out);
  }
  return out;
}

}  // namespace rejoin::app
