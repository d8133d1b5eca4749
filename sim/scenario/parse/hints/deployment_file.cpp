#include "sim/scenario/parse/hints/deployment_file.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/parser.h>

#include <locale>
#include <sstream>
#include <vector>

#include "model/algo.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/parse/text.hpp"
#include "sim/scenario/parse/yaml_error.hpp"

namespace rejoin::sim {

namespace deployment_file {
namespace {

constexpr int kDocumentsMax = 100;

// Collects the keys of the two outer levels. Unlike the reader of scenarios, it accepts tags, merge
// keys and several documents.
class Outline final : public YAML::EventHandler {
 public:
  TreeSet<std::string> keys;
  TreeSet<std::string> keys_of_collections;  // those whose value is a map, a list or an alias
  TreeSet<std::string> inner_keys_of_scalars;

  void OnDocumentStart(const YAML::Mark& /*at*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& /*at*/, YAML::anchor_t /*anchor*/) override { take("", false); }
  void OnAlias(const YAML::Mark& /*at*/, YAML::anchor_t /*anchor*/) override { take("", true); }
  void OnScalar(const YAML::Mark& /*at*/, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                const std::string& value) override {
    take(value, false);
  }
  void OnSequenceStart(const YAML::Mark& /*at*/, const std::string& /*tag*/,
                       YAML::anchor_t /*anchor*/, YAML::EmitterStyle::value /*style*/) override {
    take("", true);
    levels_.emplace_back();
  }
  void OnSequenceEnd() override { levels_.pop_back(); }
  void OnMapStart(const YAML::Mark& /*at*/, const std::string& /*tag*/, YAML::anchor_t /*anchor*/,
                  YAML::EmitterStyle::value /*style*/) override {
    take("", true);
    levels_.emplace_back().is_map = true;
  }
  void OnMapEnd() override { levels_.pop_back(); }

 private:
  struct Level {
    bool is_map = false;
    std::optional<std::string> key;  // whose value comes next
  };

  void take(const std::string& text, bool is_collection) {
    if (levels_.empty() || !levels_.back().is_map) return;
    std::optional<std::string>& key = levels_.back().key;
    if (!key) {
      key = text;
      if (levels_.size() == 1) keys.insert(text);
      return;
    }
    if (levels_.size() == 1 && is_collection) keys_of_collections.insert(*key);
    if (levels_.size() == 2 && !is_collection) inner_keys_of_scalars.insert(*key);
    key.reset();
  }

  std::vector<Level> levels_;
};

// A Procfile or a Helm template is often not valid YAML. The keys before the error still count.
void read_outline(const std::string& text, Outline& outline) {
  (void)yaml_error_of([&] {
    std::istringstream in(text);
    in.imbue(std::locale::classic());
    YAML::Parser parser(in);
    for (int count = 0; count < kDocumentsMax && parser.HandleNextDocument(outline);) ++count;
  });
}

bool is_procfile_name(const std::string& name) {
  if (is_any_of(name.substr(name.rfind('.') + 1), {"yaml", "yml", "json"})) return false;
  return name == "procfile" || name.starts_with("procfile.") || name.ends_with(".procfile");
}

std::string as_argument(const std::string& file) {
  const auto is_plain = [](char c) { return is_name_char(c) || c == '.' || c == '/'; };
  if (algo::all_of(file, is_plain)) return file;
  std::string out = "'";
  for (const char c : file) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

}  // namespace
}  // namespace deployment_file

std::optional<std::string> deployment_file_error(const std::string& file, const std::string& text) {
  const std::string name = ascii_lower(file.substr(file.rfind('/') + 1));
  const bool is_procfile = deployment_file::is_procfile_name(name);
  const bool has_compose_name = name.find("compose") != std::string::npos;
  const std::string yaml = decoded(text).value_or("");
  const auto mentions = [&yaml](const char* word) { return yaml.find(word) != std::string::npos; };
  // Most scenarios are not parsed twice.
  if (!is_procfile && !has_compose_name && !mentions("services") && !mentions("include") &&
      !mentions("apiVersion"))
    return std::nullopt;

  deployment_file::Outline outline;
  deployment_file::read_outline(yaml, outline);
  const auto has = [&outline](const char* key) { return outline.keys.contains(key); };
  const auto& collections = outline.keys_of_collections;
  if (has("format") || has("extends") || has("timeline") || collections.contains("cluster"))
    return std::nullopt;

  const auto convert = [&file](const std::string& what, const std::string& flag) {
    return "this is " + what + ", not a scenario: convert it with `rejoin init " + flag + " " +
           deployment_file::as_argument(file) + "`";
  };
  if (is_procfile) return convert("a Procfile", "--procfile");
  if (has("apiVersion") && has("kind"))
    return "this is a Kubernetes manifest, which rejoin does not read: start with `rejoin init "
           "--node COMMAND` or `rejoin init --compose FILE`";
  // The first version of the format had the services at the top level.
  const auto& inner = outline.inner_keys_of_scalars;
  if (collections.contains("services") || collections.contains("include") ||
      (has_compose_name && (inner.contains("image") || inner.contains("build"))))
    return convert("a Compose file", "--compose");
  return std::nullopt;
}

}  // namespace rejoin::sim
