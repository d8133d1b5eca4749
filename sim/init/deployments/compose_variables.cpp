#include "sim/init/deployments/compose_variables.hpp"

#include <algorithm>
#include <cstdlib>
#include <span>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/init/deployments/shell_line.hpp"

namespace rejoin::app::deployments {

namespace {

struct MarkedVariable {
  std::string name;
  std::string value;
  std::string marker;
};

// The places of the texts that a scenario can fill in. A list of words is one place.
std::vector<Json::json_pointer> text_places(const Json& model) {
  std::vector<Json::json_pointer> out;
  const auto add = [&](const Json::json_pointer& place) {
    if (model.contains(place) && !model.at(place).is_null()) out.push_back(place);
  };
  for (const auto& [name, definition] : field(model, "services").items()) {
    const auto service = Json::json_pointer("/services") / name;
    add(service / "entrypoint");
    add(service / "command");
    add(service / "healthcheck" / "test");
    for (const auto& variable : field(definition, "environment").items())
      add(service / "environment" / variable.key());
    for (const Json& config : field(definition, "configs"))
      add(Json::json_pointer("/configs") / text_field(config, "source") / "content");
  }
  return out;
}

// Has the form of the value, since Compose checks ports, sizes, durations, addresses and paths.
// `number` has five digits and is a valid port.
std::string marker_like(const std::string& value, unsigned number) {
  const std::size_t digits = std::min(value.find_first_not_of("0123456789"), value.size());
  const std::string unit = value.substr(digits);
  if (digits != 0 && unit.size() <= 3 && algo::all_of(unit, is_letter))
    return std::to_string(number) + unit;
  if (algo::count(value, '.') == 3 && value.find_first_not_of("0123456789.") == value.npos)
    return "203.251." + std::to_string(100 + number / 100 % 100) + '.' +
           std::to_string(100 + number % 100);
  const bool is_path = value.starts_with('/') || value.starts_with('.') || value.starts_with('~');
  return (is_path ? "/marker" : "marker") + std::to_string(number) + 'x';
}

tl::expected<std::vector<MarkedVariable>, std::string> markers_for(const os::Variables& dotenv,
                                                                   const Json& model) {
  const std::string taken = model.dump();
  std::vector<MarkedVariable> out;
  unsigned number = 57000;
  for (const auto& [name, value] : dotenv) {
    // The shell's variables win over the file's, and Compose's own configure it.
    const char* inherited = std::getenv(name.c_str());
    const bool is_setting =
        name == "PATH" || (name.starts_with("COMPOSE_") && name != "COMPOSE_PROJECT_NAME");
    if ((inherited != nullptr && inherited != value) || is_setting || value.empty()) continue;
    do {
      if (++number > UINT16_MAX)
        return tl::unexpected<std::string>("`.env` has too many variables to trace");
    } while (taken.find(std::to_string(number)) != std::string::npos);
    out.push_back({name, value, marker_like(value, number)});
  }
  return out;
}

// Finds by bisection the variables for which Compose accepts a marker.
struct MarkedRun {
  const ComposeTool& tool;
  const Words& flags;
  Json model;
  std::vector<MarkedVariable> accepted{};
  std::vector<MarkedVariable> rejected{};

  void mark(std::span<const MarkedVariable> more) {
    if (more.empty()) return;
    std::vector<MarkedVariable> all = accepted;
    all.insert(all.end(), more.begin(), more.end());
    auto marked =
        tool.config(flags, texts_of(all, [](auto& each) { return each.name + '=' + each.marker; }));
    if (marked) {
      model = std::move(*marked);
      accepted = std::move(all);
    } else if (more.size() == 1) {
      rejected.push_back(more.front());
    } else {
      mark(more.first(more.size() / 2));
      mark(more.subspan(more.size() / 2));
    }
  }
};

// Replaces the markers in a text or a list of words, with references or else with the values.
Json without_markers(Json texts, const std::vector<MarkedVariable>& variables, bool refers) {
  if (texts.is_array()) {
    for (Json& text : texts) text = without_markers(text, variables, refers);
  }
  if (!texts.is_string()) return texts;
  const std::string text = texts;
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    const auto variable = algo::find_if(variables, [&](const MarkedVariable& each) {
      return std::string_view(text).substr(at).starts_with(each.marker);
    });
    if (variable == variables.end()) {
      out += text[at++];
    } else {
      out += refers ? variable_reference(variable->name) : variable->value;
      at += variable->marker.size();
    }
  }
  return out;
}

// The variables that the texts of a model refer to, if Compose has not interpolated it.
TreeSet<std::string> variables_in_texts(const Json& raw) {
  TreeSet<std::string> out;
  const auto add = [&](const Json& texts) {
    for (const std::string& name : mentioned_variables(texts.dump())) out.insert(name);
  };
  for (const Json& service : field(raw, "services")) {
    for (const char* key : {"entrypoint", "command", "environment"}) add(field(service, key));
    add(field(field(service, "healthcheck"), "test"));
    const Json& variables = field(service, "environment");
    for (const auto& variable : variables.items()) {
      if (variable.value().is_null()) out.insert(variable.key());
      if (variables.is_array()) out.insert(variable.value().get<std::string>());
    }
  }
  for (const Json& config : field(raw, "configs")) add(field(config, "content"));
  return out;
}

// A variable without a marker leaves its value wherever it is used.
Outcome check_unmarked(const MarkedRun& run, const ComposeProject& project) {
  if (run.rejected.empty()) return {};
  const auto raw = run.tool.config({"--no-interpolate"});
  const TreeSet<std::string> used = raw ? variables_in_texts(*raw) : TreeSet<std::string>();
  for (const MarkedVariable& variable : run.rejected) {
    if (raw && !used.contains(variable.name)) continue;
    for (const auto& place : text_places(project.model)) {
      const bool has_value = algo::any_of(project.model.at(place), [&](const Json& text) {
        return text.get<std::string>().find(variable.value) != std::string::npos;
      });
      if (!has_value) continue;
      return tl::unexpected(
          variable.name + " of " + project.dotenv + " is used in " + place.to_string().substr(1) +
          ", and also where Compose checks its value, so rejoin cannot trace it without copying "
          "it. Use a separate variable for each, or export it with another value");
    }
  }
  return {};
}

// Notes the variables that decide a part of the structure, which the scenario has to spell out.
void note_structure(const MarkedRun& run, const ComposeProject& project, Notes& notes) {
  std::string structure;
  for (const auto& [name, service] : field(run.model, "services").items()) {
    if (!project.model.at("services").contains(name)) continue;
    for (const char* key : {"image", "volumes", "hostname", "container_name", "networks", "scale",
                            "working_dir", "mem_limit", "deploy", "restart", "env_file"})
      structure += field(service, key).dump();
  }
  for (const MarkedVariable& variable : run.accepted) {
    if (structure.find(variable.marker) == std::string::npos) continue;
    notes.add(
        "The scenario has the images, paths, names or counts that result from {} today, and "
        "does not follow later changes in " +
            project.dotenv + '.',
        variable.name);
  }
}

}  // namespace

Outcome refer_to_dotenv(const ComposeTool& tool, const Words& flags, const os::Variables& dotenv,
                        ComposeProject& project, Notes& notes) {
  const auto variables = markers_for(dotenv, project.model);
  if (!variables) return tl::unexpected(variables.error());
  MarkedRun run{tool, flags, project.model};
  run.mark(*variables);
  for (const auto& place : text_places(project.model)) {
    Json& real = project.model.at(place);
    const Json marked = run.model.contains(place) ? run.model.at(place) : Json();
    const Json referring = without_markers(marked, run.accepted, /*refers=*/true);
    if (real == referring) continue;  // Services may share a config.
    if (without_markers(marked, run.accepted, /*refers=*/false) == real) {
      real = referring;
      continue;
    }
    // The place of a variable whose name is interpolated may show a value.
    const auto where = marked.is_null() ? place.parent_pointer() : place;
    const std::string seen = run.model.contains(where) ? run.model.at(where).dump() : "";
    Words names;
    for (const MarkedVariable& variable : run.accepted) {
      if (seen.find(variable.marker) != std::string::npos) names.push_back(variable.name);
    }
    return tl::unexpected(
        where.to_string().substr(1) + " cannot refer to " +
        (names.empty() ? "a variable" : join_words(names, "or")) + " of " + project.dotenv +
        ": with the value filled in, it differs from Compose's result. A value must stay within "
        "one word, and must not depend on the shell's variables. Quote it in the command, or write "
        "it into the Compose file");
  }
  note_structure(run, project, notes);
  return check_unmarked(run, project);
}

Outcome separate_env_files(const Json& resolved, const os::Variables& dotenv,
                           ComposeProject& project) {
  for (const auto& service : project.model.at("services").items()) {
    const Words files = env_files_of(service.value());
    if (files.empty()) continue;
    TextMap values;
    for (const std::string& file : files) {
      const os::Variables earlier(values.begin(), values.end());
      os::Variables outer = earlier;
      outer.insert(outer.end(), dotenv.begin(), dotenv.end());
      const auto variables = os::read_dotenv(file, outer);
      if (!variables) return tl::unexpected(variables.error());
      if (variables != os::read_dotenv(file, earlier)) project.dotenv_readers.insert(service.key());
      for (const auto& [name, value] : *variables) values[name] = value;
    }
    Json& own = service.value()["environment"];
    const Json& expected = field(field(resolved.at("services"), service.key()), "environment");
    TreeSet<std::string> names;
    for (const auto& variable : expected.items()) names.insert(variable.key());
    for (const auto& [name, value] : values) names.insert(name);
    for (const std::string& name : names) {
      if (values.contains(name) && field(expected, name) == values.at(name)) {
        if (own.contains(name)) own.erase(name);
      } else if (field(own, name).is_null() &&
                 (values.contains(name) || !field(expected, name).is_null())) {
        return tl::unexpected("service " + service.key() + ": a run would read another value of " +
                              name + " from " + join_words(files) +
                              " than Compose does. A value may refer only to `.env` and to earlier "
                              "lines and files, and `format: raw` is not supported");
      }
    }
  }
  return {};
}

}  // namespace rejoin::app::deployments
