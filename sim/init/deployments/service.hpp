// A service of a Compose file or a process of a Procfile: what the readers of deployments produce,
// and from which the roles and the tree are made.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <vector>

#include "model/command_words.hpp"
#include "model/tree_map.hpp"
#include "reports/terminal/errors.hpp"

namespace rejoin::app::deployments {

using Words = std::vector<std::string>;
using TextMap = TreeMap<std::string, std::string>;
using Outcome = tl::expected<void, std::string>;

// The values of `volumes` that are not paths.
inline constexpr const char* kStartsEmpty = "empty";
inline constexpr const char* kStartsFromImage = "image";

// One node of a service.
struct Instance {
  std::string title{};  // numbered if the service has replicas; empty for --node
  std::string hostname{};
  Words aliases{};
  std::string address{};
};

// Commands, variables and files are as a scenario has them: see `scenario_text`.
struct Service {
  std::string name;
  std::string origin;  // its image, build context or program, before any replacement
  std::vector<Instance> instances;

  std::string image;
  Words program;
  Words arguments;
  std::string workdir;
  TextMap environment;
  Words env_files;
  TextMap volumes;
  TextMap mounts;
  TextMap files;
  TextMap start_after;  // by the name of a service
  Words healthy;
  std::string restart;  // empty: never
  std::string localhost;
  std::string dotenv;
  std::uint64_t memory_bytes = 0;  // 0: no limit
  std::vector<std::uint16_t> ports;
  bool is_one_shot = false;

  [[nodiscard]] Words command() const;  // the program and its arguments
};

struct Role {
  std::string name;
  std::vector<Service*> services;  // at least one
};

// Sentences for the user. Those that differ only in their subject become one.
class Notes {
 public:
  // The list of subjects replaces the first `{}` of the sentence.
  void add(const std::string& sentence, const std::string& subject = {});
  [[nodiscard]] Words sentences() const;

 private:
  std::vector<std::pair<std::string, Words>> notes_;
};

// Stands for the value of a variable of the dotenv file, in a text for `scenario_text`. It has NUL
// bytes, so no command or variable can contain it by chance.
[[nodiscard]] std::string variable_reference(const std::string& name);

// Writes braces that would begin a placeholder as `{lbrace}`, and references as `{env:NAME}`.
[[nodiscard]] std::string scenario_text(std::string_view literal, bool keeps_placeholders = false);

// `./conf`, `../conf`, or an absolute path if only the root contains both it and the current
// directory.
[[nodiscard]] std::string scenario_path(const std::filesystem::path& path);

[[nodiscard]] std::string base_name(std::string_view path);
[[nodiscard]] std::string without_tag(const std::string& image);
[[nodiscard]] bool is_shell(std::string_view program);

}  // namespace rejoin::app::deployments
