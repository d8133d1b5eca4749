#include "sim/servers/host/container/variables.hpp"

#include <algorithm>
#include <array>
#include <iomanip>
#include <sstream>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "sim/os/dotenv.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/host/container/node_options.hpp"
#include "sim/servers/host/machine_settings.hpp"
#include "sim/servers/host/supervisor/config_files.hpp"

namespace rejoin::sim::real {

namespace variables {
namespace {

using Values = os::Variables;
constexpr std::string_view kOpening = "{env:";

tl::expected<Values, std::string> dotenv_of(const SystemOptions& options) {
  const std::string& file = options.deployment.dotenv;
  return file.empty() ? Values() : os::read_dotenv(beside_scenario(options, file));
}

tl::expected<Values, std::string> env_files_of(const SystemOptions& options) {
  Values out;
  for (const std::string& file : options.deployment.container.env_files) {
    Values outer = out;
    std::ranges::copy(dotenv_of(options).value_or(Values()), std::back_inserter(outer));
    const auto values = os::read_dotenv(beside_scenario(options, file), outer);
    if (!values) return values;
    out.insert(out.end(), values->begin(), values->end());
  }
  return out;
}

// The place and the name of the next {env:NAME}. `${env:NAME}` belongs to the program.
std::pair<std::size_t, std::string> next_reference(std::string_view text, std::size_t from) {
  for (std::size_t at = from; (at = text.find(kOpening, at)) != text.npos; ++at) {
    const std::string_view rest = text.substr(at + kOpening.size());
    const std::string name(rest.substr(0, rest.find('}')));
    if (name != rest && is_assignment(name + '=') && !text.substr(0, at).ends_with('$'))
      return {at, name};
  }
  return {text.npos, {}};
}

bool is_worth_hiding(const std::string& name, std::string_view value) {
  constexpr std::size_t kDistinctive = 6;  // characters
  const auto is_in_name = [lower = ascii_lower(name)](const char* word) {
    return lower.find(word) != std::string::npos;
  };
  if (algo::any_of(std::array{"pass", "secret", "token"}, is_in_name)) return value.size() > 2;
  return value.size() >= kDistinctive && !is_digits(value);
}

}  // namespace
}  // namespace variables

std::vector<std::string> variables_of(const PlaceholderScope& scope,
                                      const std::vector<std::string>& more) {
  const SystemOptions& options = scope.system;
  std::vector<std::string> all = image_of(options).environment;
  for (const auto& [name, value] : variables::env_files_of(options).value_or(variables::Values()))
    all.push_back(name + '=' + value);
  for (const std::string& each :
       command_words(text_param(options, "environment"), scope).value_or(decltype(all)()))
    all.push_back(with_dotenv(each, options));
  all.insert(all.end(), more.begin(), more.end());
  std::vector<std::string> out;
  for (const std::string& each : all) {
    const std::string name = each.substr(0, each.find('=') + 1);
    algo::erase_if(out, [&name](const std::string& earlier) { return earlier.starts_with(name); });
    out.push_back(each);
  }
  return out;
}

std::string with_dotenv(std::string text, const SystemOptions& options) {
  for (std::size_t from = 0;;) {
    const auto [at, name] = variables::next_reference(text, from);
    if (at == std::string::npos) return text;
    const auto values = variables::dotenv_of(options).value_or(os::Variables());
    const std::string* const value = os::find_variable(values, name);
    if (value != nullptr) text.replace(at, variables::kOpening.size() + name.size() + 1, *value);
    from = at + (value == nullptr ? 1 : value->size());
  }
}

std::string problem_of_variables(const SystemOptions& options, std::string_view templates) {
  const auto values = variables::dotenv_of(options);
  if (!values) return "`dotenv`: " + values.error();
  if (const auto more = variables::env_files_of(options); !more)
    return "`env-files`: " + more.error();
  const std::string& file = options.deployment.dotenv;
  for (std::size_t from = 0; !file.empty();) {
    const auto [at, name] = variables::next_reference(templates, from);
    if (at == std::string::npos) break;
    if (os::find_variable(*values, name) == nullptr && !templates.substr(0, at).ends_with('{'))
      return "{env:" + name + "} has no value: " + file + " does not define it";
    from = at + 1;
  }
  return {};
}

ValueMask::ValueMask(const SystemOptions& options) {
  const auto add = [this](const std::string& name, const std::string& value) {
    for (const std::string& line : split_at(value, "\r\n")) {
      if (!variables::is_worth_hiding(name, line)) continue;
      names_.emplace_back(line, '{' + name + '}');
      // As it stands in a URL.
      for (const char* const kept : {"", "/"})
        names_.emplace_back(percent_encoded(line, kept), '{' + name + '}');
      // As it stands within quotes, in JSON or in a trace of system calls.
      std::ostringstream quoted;
      quoted << std::quoted(line);
      names_.emplace_back(quoted.str().substr(1, quoted.str().size() - 2), '{' + name + '}');
    }
  };
  for (const auto& values : {variables::dotenv_of(options), variables::env_files_of(options)}) {
    for (const auto& [name, value] : values.value_or(variables::Values()))
      add("env:" + name, value);
  }
  constexpr std::string_view kSecrets = "/run/secrets/";
  const auto mounts = mounted_directories(options);
  for (const auto& [path, host] : mounts) {
    if (!path.starts_with(kSecrets)) continue;
    add("secret:" + path.substr(kSecrets.size()), os::read_or_empty(host));
    for (const auto& [other, its_host] : mounts) {
      if (its_host == host) secrets_.insert(other);
    }
  }
  algo::stable_sort(names_, std::greater(), [](auto& each) { return each.first.size(); });
}

std::string ValueMask::operator()(std::string_view line) const {
  if (names_.empty()) return std::string(line);
  std::string out;
  while (!line.empty()) {
    const auto found =
        algo::find_if(names_, [line](auto& each) { return line.starts_with(each.first); });
    out += found == names_.end() ? line.substr(0, 1) : found->second;
    line.remove_prefix(found == names_.end() ? 1 : found->first.size());
  }
  return out;
}

}  // namespace rejoin::sim::real
