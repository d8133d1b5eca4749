// Builds image archives in memory, and opens them with a cache of the test's own.
#pragma once

#include <sys/stat.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/images/image.hpp"
#include "tests/support/process.hpp"

namespace rejoin::os::image_test {

struct Member {
  std::string name;
  std::string text{};  // the content of a file, or the target of a link
  ::mode_t mode = S_IFREG | 0644;
  bool is_hard_link = false;
};
using Members = std::vector<Member>;

Member directory(const std::string& name, ::mode_t permissions = 0755);
Member symbolic_link(const std::string& name, const std::string& target);
Member hard_link(const std::string& name, const std::string& target);

inline constexpr ::time_t kModified = 1'700'000'000;
enum class Compression : std::uint8_t { none, gzip, zstd };
std::string tar_of(const Members& members, Compression compression = Compression::none);

struct Recipe {
  std::vector<Members> layers{};
  nlohmann::json settings{};
  std::string tag = "kv:latest";
  std::string architecture = "amd64";
};
std::string configuration_of(const Recipe& recipe);

// The files of an OCI layout. Each function returns the descriptor of what it adds.
struct Layout {
  nlohmann::json add_blob(const std::string& bytes, const std::string& type = "");
  nlohmann::json add_image(const Recipe& recipe, Compression compression = Compression::gzip);
  [[nodiscard]] Members with_index(const std::vector<nlohmann::json>& descriptors) const;

  Members blobs;
};
Members oci_files(const Recipe& recipe, Compression compression = Compression::gzip);
Members docker_files(const std::vector<Recipe>& recipes);

// A scratch directory with XDG_CACHE_HOME in `cache`, and only its own `bin` in PATH.
class Workspace : public test::Scratch {
 public:
  Workspace();
  ~Workspace();

  [[nodiscard]] tl::expected<Image, std::string> open(const std::string& name) const;
  // These write the bytes to a new file first.
  [[nodiscard]] Image image_of(const std::string& archive, const std::string& tag = "");
  [[nodiscard]] std::string error_of(const std::string& archive, const std::string& tag = "");
  // The files of an image with these layers, as listing() gives them.
  [[nodiscard]] std::string unpacked(const std::vector<Members>& layers);
  // The number of entries of the cache, besides its lock and its notes.
  [[nodiscard]] int cached() const;
  void add_program(const std::string& name, const std::string& script) const;
  [[nodiscard]] const std::string& usual_path() const { return *saved_.at("PATH"); }

 private:
  tl::expected<Image, std::string> open_new(const std::string& archive, const std::string& tag);

  TreeMap<std::string, std::optional<std::string>> saved_;
  int archives_ = 0;
};

// Sorted words: `dir/`, `file=content` and `link->target`, each with `:MODE` if `has_modes`.
std::string listing(const std::string& root, bool has_modes = false);

}  // namespace rejoin::os::image_test
