#include "sim/init/deployments/compose_tool.hpp"

#include <unistd.h>

#include <algorithm>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/os/descriptor.hpp"
#include "sim/os/subprocess.hpp"

namespace rejoin::app::deployments {

namespace {

constexpr std::chrono::seconds kComposePatience{60};

Words followed_by(Words words, const Words& more) {
  words.insert(words.end(), more.begin(), more.end());
  return words;
}

// Compose quotes the values that it rejects, and the lines of a dotenv file that it cannot read.
std::string compose_complaint(const std::string& errors, os::Variables hidden) {
  std::string out;
  TreeSet<std::string> unset;
  for (const std::string& line : split_at(errors, "\n")) {
    if (const std::size_t end = line.find(" variable is not set"); end != line.npos) {
      const std::size_t begin = line.rfind(' ', end - 1) + 1;
      unset.emplace(trimmed(std::string_view(line).substr(begin, end - begin), "\\\""));
    }
    const bool is_warning = line.find("level=warning") != line.npos || line.starts_with("WARN");
    if (!is_warning && !trimmed(line).empty()) append_item(out, trimmed(line), " ");
  }
  if (out.starts_with("failed to read") || out.starts_with("failed to parse env") ||
      out.starts_with("failed to load env")) {
    const std::size_t line = out.find(": line ");
    const std::size_t cut = out.find(':', line == out.npos ? 0 : line + 1);
    if (cut != out.npos) out = out.substr(0, cut) + ": expected lines of the form NAME=value";
  }
  algo::stable_sort(hidden, std::greater{}, [](auto& each) { return each.second.size(); });
  for (const auto& [name, value] : hidden) {
    const std::string shown = "${" + name + '}';
    for (std::size_t at = 0; !value.empty() && (at = out.find(value, at)) != out.npos;) {
      const std::size_t end = at + value.size();
      const bool is_whole = (at == 0 || !is_alnum(out[at - 1])) && !is_alnum(out[end]);
      if (is_whole) out.replace(at, value.size(), shown);
      at += is_whole ? shown.size() : 1;
    }
  }
  return unset.empty() ? out : out + " (not set in `.env` or the shell: " + join(unset) + ')';
}

}  // namespace

tl::expected<ComposeTool, std::string> ComposeTool::find(const Words& files, os::Variables hidden) {
  ComposeTool out;
  out.hidden_ = std::move(hidden);
  for (const Words& command : {Words{"docker", "compose"}, Words{"docker-compose"}}) {
    out.command_ = command;
    const auto version = out.output_of({"version", "--short"});
    if (!version || version->starts_with("1.")) continue;
    for (const std::string& file : files) out.command_.push_back("--file=" + file);
    return out;
  }
  return tl::unexpected<std::string>(
      "--compose needs `docker compose` or `docker-compose`, version 2 or newer, to resolve the "
      "file. No engine has to run: the package docker-compose of conda-forge is enough");
}

tl::expected<std::string, std::string> ComposeTool::output_of(const Words& arguments,
                                                              const Words& variables) const {
  const os::Descriptor output = os::Descriptor::in_memory();
  const os::Descriptor errors = os::Descriptor::in_memory();
  os::Subprocess compose(followed_by(command_, arguments), {.environment = variables,
                                                            .input = os::kDevNull,
                                                            .output = output.get(),
                                                            .errors = errors.get()});
  const auto status = compose.wait_for(kComposePatience);
  if (!status) return tl::unexpected<std::string>("Compose did not answer within a minute");
  if (status->is_success()) return output.tail();
  const std::string complaint = compose_complaint(errors.tail(), hidden_);
  return tl::unexpected("Compose rejects it: " + (complaint.empty() ? status->text() : complaint));
}

tl::expected<Json, std::string> ComposeTool::config(const Words& flags,
                                                    const Words& variables) const {
  return output_of(followed_by({"config", "--format", "json"}, flags), variables)
      .and_then(parse_compose_output);
}

bool ComposeTool::has_config_flag(const std::string& flag) const {
  return output_of({"config", "--help"}).value_or("").find(flag) != std::string::npos;
}

tl::expected<Words, std::string> ComposeTool::all_services() const {
  const auto names = output_of({"--profile", "*", "config", "--services"});
  if (!names) return tl::unexpected(names.error());
  Words out = split_at(*names, "\n");
  std::erase(out, "");
  std::ranges::sort(out);
  return out;
}

bool ComposeTool::reaches_engine() const {
  return output_of({"ls"}).has_value();
}

Outcome ComposeTool::build(const Words& services) const {
  const os::Descriptor progress = os::Descriptor::duplicate(STDERR_FILENO);
  const os::WaitStatus status =
      os::Subprocess(followed_by(followed_by(command_, {"build"}), services),
                     {.input = os::kDevNull, .output = progress ? progress.get() : os::kDevNull})
          .wait();
  if (status.is_success()) return {};
  return tl::unexpected("Compose could not build " + join_words(services) + " (" + status.text() +
                        "). Fix the build, or use --replace SERVICE=PROGRAM or --image "
                        "SERVICE=ARCHIVE");
}

}  // namespace rejoin::app::deployments
