// Resolves a Compose project with Compose, converts it, and has its images built.
#include <cstdlib>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/init/deployments/compose_variables.hpp"
#include "sim/init/deployments/shell_line.hpp"
#include "sim/os/file.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::app {

namespace deployments {
namespace {

constexpr int kIncludeDepthMax = 16;

// An included project reads variables from a file of its own, and a scenario has only one `dotenv`.
Outcome check_includes(const std::filesystem::path& file, const std::string& dotenv, int depth) {
  const std::string text = os::read_or_empty(file);
  if (depth > kIncludeDepthMax || ('\n' + text).find("\ninclude:") == std::string::npos) return {};
  sim::Problems ignored;
  const auto tree = sim::parse_yaml(file, text, ignored);
  if (!tree || tree->find("include") == nullptr) return {};
  for (const sim::Tree& item : sim::one_or_many(*tree->find("include"))) {
    const sim::Tree* paths = item.is_map() ? item.find("path") : &item;
    if (paths == nullptr) continue;
    for (const sim::Tree& path : sim::one_or_many(*paths)) {
      const std::filesystem::path included = file.parent_path() / path.text;
      std::vector<std::filesystem::path> read = {included.parent_path() / ".env"};
      if (const sim::Tree* folder = item.find("project_directory"))
        read = {file.parent_path() / folder->text / ".env"};
      if (const sim::Tree* given = item.find("env_file")) {
        read.clear();
        for (const sim::Tree& each : sim::one_or_many(*given))
          read.push_back(file.parent_path() / each.text);
      }
      for (const std::filesystem::path& each : read) {
        if (scenario_path(each) == dotenv || os::read_or_empty(each).empty()) continue;
        return tl::unexpected("the included " + path.text + " takes variables from " +
                              scenario_path(each) +
                              ", but a scenario refers to one such file: move them to the `.env` "
                              "beside the first Compose file");
      }
      if (Outcome nested = check_includes(included, dotenv, depth + 1); !nested) return nested;
    }
  }
  return {};
}

// An older Compose merges each `env_file` into `environment`, unless it does not interpolate. This
// lists the files again, and leaves only the variables that the service itself sets.
Outcome restore_env_files(const ComposeTool& tool, bool must_find, Json& model) {
  const auto raw = tool.config({"--no-interpolate"});
  bool is_found = false;
  for (const auto& service : model.at("services").items()) {
    if (!raw) break;
    const Json& definition = field(field(*raw, "services"), service.key());
    const Json& files = field(definition, "env_file");
    if (files.empty()) continue;
    is_found = true;
    if (files.dump().find('$') != std::string::npos)
      return tl::unexpected<std::string>(
          "a variable in the path of an `env_file` needs a newer Compose");
    service.value()["env_file"] = files;
    const Json& listed = field(definition, "environment");
    Json own = Json::object();
    for (const auto& variable : listed.items()) {
      const std::string name = listed.is_array()
                                   ? split_at(variable.value().get<std::string>(), "=").front()
                                   : variable.key();
      own[name] = field(field(service.value(), "environment"), name);
    }
    service.value()["environment"] = own;
  }
  if (is_found || !must_find) return {};
  return tl::unexpected<std::string>(
      "this Compose does not show which variables come from an `env_file`, so their values would "
      "be copied. Install one that has `config --no-env-resolution`");
}

// Compose also takes variables from the shell, and the scenario has no file to refer to for those.
void note_shell_variables(const std::string& text, const Json& model, const os::Variables& dotenv,
                          Notes& notes) {
  Words names;
  for (const std::string& line : split_at(text, "\n")) {
    if (trimmed(line).starts_with('#')) continue;
    for (const std::string& name : mentioned_variables(line)) {
      names.push_back(name);
      const bool is_plain =
          line.find('{' + name + '}') != line.npos || line.find('$' + name) != line.npos;
      if (is_plain && std::getenv(name.c_str()) == nullptr && !name.starts_with("COMPOSE_") &&
          os::find_variable(dotenv, name) == nullptr)
        notes.add("No value is set for {}, so Compose puts nothing in its place.", name);
    }
  }
  for (const Json& service : model.at("services")) {
    for (const auto& variable : field(service, "environment").items()) {
      const char* value = std::getenv(variable.key().c_str());
      if (value != nullptr && variable.value() == value) names.push_back(variable.key());
    }
  }
  for (const std::string& name : names) {
    const char* value = std::getenv(name.c_str());
    const std::string* in_file = os::find_variable(dotenv, name);
    if (value == nullptr || name == "PWD" || (in_file != nullptr && *in_file == value)) continue;
    notes.add(
        "The scenario has the value that {} has in this shell. To keep a value out of it, set it "
        "only in `.env`.",
        name);
  }
}

Outcome resolve_project(const ComposeTool& tool, const ComposeOptions& options,
                        const os::Variables& dotenv, ComposeProject& project, Notes& notes) {
  std::string text;
  for (const std::string& file : options.files) {
    if (Outcome checked = check_includes(file, project.dotenv, 0); !checked) return checked;
    text += os::read_or_empty(file) + '\n';
  }
  const auto resolved = tool.config({});
  if (!resolved) return tl::unexpected(resolved.error());
  if (field(*resolved, "services").empty())
    return tl::unexpected<std::string>(
        "it has no `services`, or none outside a profile (see COMPOSE_PROFILES)");
  const Words flags =
      tool.has_config_flag("--no-env-resolution") ? Words{"--no-env-resolution"} : Words{};
  const auto model = flags.empty() ? resolved : tool.config(flags);
  if (!model) return tl::unexpected(model.error());
  project.model = *model;
  Json& services = project.model.at("services");
  if (algo::none_of(services, [](const Json& each) { return each.contains("env_file"); })) {
    const bool must_find = flags.empty() && text.find("env_file") != std::string::npos;
    if (Outcome found = restore_env_files(tool, must_find, project.model); !found) return found;
  }
  if (const auto all = tool.all_services()) {
    for (const std::string& name : *all) {
      if (!services.contains(name)) project.inactive.push_back(name);
    }
  } else {
    notes.add("Services of inactive profiles are left out, and Compose could not list them.");
  }
  // A service that is left out cannot be a reason to reject the project.
  for (const std::string& name : options.left_out) {
    if (services.contains(name))
      services[name] = {{"volumes", field(services.at(name), "volumes")}};
  }
  note_shell_variables(text, project.model, dotenv, notes);
  if (Outcome separated = separate_env_files(*resolved, dotenv, project); !separated)
    return separated;
  return refer_to_dotenv(tool, flags, dotenv, project, notes);
}

tl::expected<ImportedCluster, std::string> import_project(const ComposeOptions& options) {
  std::error_code ignored;
  ComposeProject project{Json()};
  const auto beside = std::filesystem::path(options.files.front()).parent_path() / ".env";
  if (std::filesystem::is_regular_file(beside, ignored)) project.dotenv = scenario_path(beside);
  const auto dotenv = project.dotenv.empty() ? os::Variables() : os::read_dotenv(project.dotenv);
  if (!dotenv) return tl::unexpected(dotenv.error());
  for (const auto& [name, value] : *dotenv) project.dotenv_names.insert(name);
  const auto tool = ComposeTool::find(options.files, *dotenv);
  if (!tool) return tl::unexpected(tool.error());

  Notes notes;
  if (const Outcome resolved = resolve_project(*tool, options, *dotenv, project, notes); !resolved)
    return tl::unexpected(resolved.error());
  auto converted = convert_compose(project, options, notes);
  if (!converted) return tl::unexpected(converted.error());
  const Words& to_build = converted->to_build;
  if (!to_build.empty() && tool->reaches_engine()) {
    if (const Outcome built = tool->build(to_build); !built) return tl::unexpected(built.error());
  } else if (!to_build.empty()) {
    converted->imported.notes.push_back(
        "No container engine answers, so nothing was built for " + join_words(to_build) +
        ". Run `docker compose build`, or use --replace NAME=PROGRAM or --image NAME=ARCHIVE.");
  }
  return converted->imported;
}

}  // namespace
}  // namespace deployments

tl::expected<ImportedCluster, std::string> import_compose(const ComposeOptions& options) {
  if (options.files.empty()) return tl::unexpected<std::string>("--compose needs a file");
  for (const std::string& file : options.files) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(file, ignored))
      return tl::unexpected("there is no file `" + file + '`');
  }
  if (const char* files = std::getenv("COMPOSE_ENV_FILES"); files != nullptr && *files != '\0') {
    return tl::unexpected<std::string>(
        "COMPOSE_ENV_FILES is set, but a scenario refers only to the `.env` beside the first "
        "Compose file: unset it, and put the variables there");
  }
  const std::string where = join(options.files) + ": ";
  try {
    return deployments::import_project(options).map_error(
        [&](const std::string& error) { return where + error; });
  } catch (const deployments::Json::exception& error) {
    return tl::unexpected(where + "Compose printed JSON of an unknown form: " + error.what());
  }
}

}  // namespace rejoin::app
