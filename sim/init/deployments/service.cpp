#include "sim/init/deployments/service.hpp"

#include <algorithm>

#include "model/command_words.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"

namespace rejoin::app::deployments {

namespace {

// The name of the placeholder that `rest`, which follows a brace, would be read as. Empty: none.
std::string_view placeholder_name(std::string_view rest) {
  const std::size_t end = rest.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-");
  if (end == std::string_view::npos) return {};
  return rest[end] == ':' || rest[end] == '}' || rest[end] == '|' ? rest.substr(0, end) : "";
}

}  // namespace

Words Service::command() const {
  Words out = program;
  out.insert(out.end(), arguments.begin(), arguments.end());
  return out;
}

void Notes::add(const std::string& sentence, const std::string& subject) {
  auto note = std::ranges::find(notes_, sentence, &std::pair<std::string, Words>::first);
  if (note == notes_.end()) note = notes_.insert(note, {sentence, {}});
  if (!subject.empty() && !is_any_of(subject, note->second)) note->second.push_back(subject);
}

Words Notes::sentences() const {
  Words out;
  for (const auto& [sentence, subjects] : notes_) {
    out.push_back(sentence);
    if (!subjects.empty()) out.back().replace(sentence.find("{}"), 2, join_words(subjects));
  }
  return out;
}

std::string variable_reference(const std::string& name) {
  return '\0' + name + '\0';
}

std::string scenario_text(std::string_view literal, bool keeps_placeholders) {
  std::string out;
  bool is_in_reference = false;
  for (std::size_t at = 0; at < literal.size(); ++at) {
    if (literal[at] == '\0') {
      out += is_in_reference ? "}" : "{env:";
      is_in_reference = !is_in_reference;
    } else if (literal[at] == '{') {
      const std::string_view rest = literal.substr(at + 1);
      const std::string_view name = placeholder_name(rest);
      const bool is_kept = keeps_placeholders && !out.ends_with('$') &&
                           (is_builtin_placeholder(name) || name == "lbrace");
      const bool is_special = !name.empty() || rest.starts_with('{') || rest.starts_with('\0');
      out += is_special && !is_kept ? "{lbrace}" : "{";
    } else {
      out += literal[at];
    }
  }
  return out;
}

std::string scenario_path(const std::filesystem::path& path) {
  std::error_code ignored;
  const std::filesystem::path here = std::filesystem::current_path(ignored);
  // Compose may name the current directory through a symbolic link.
  const std::filesystem::path given = (here / path).lexically_normal();
  const std::filesystem::path whole =
      std::filesystem::weakly_canonical(given.parent_path(), ignored) / given.filename();
  const auto shared = std::mismatch(here.begin(), here.end(), whole.begin(), whole.end()).first;
  if (shared != here.end() && std::distance(here.begin(), shared) < 2) return given.string();
  const std::string out(trimmed(whole.lexically_relative(here).string(), "/"));
  return out == "." || out == ".." || out.starts_with("../") ? out : "./" + out;
}

std::string base_name(std::string_view path) {
  return std::string(path.substr(path.rfind('/') + 1));
}

std::string without_tag(const std::string& image) {
  const std::string name = image.substr(0, image.find('@'));
  return name.substr(0, name.find(':', name.rfind('/') + 1));
}

bool is_shell(std::string_view program) {
  return is_any_of(base_name(program), {"sh", "bash", "ash", "dash", "zsh"});
}

}  // namespace rejoin::app::deployments
