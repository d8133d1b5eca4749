#include "sim/servers/images/manifest.hpp"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/images/digest.hpp"

namespace rejoin::os::images {

namespace {

using Json = nlohmann::json;

constexpr std::uintmax_t kDocumentBytesMax = 16'000'000;
constexpr int kDescriptorsMax = 1000;
constexpr std::string_view kPlatform = "linux/amd64";

// Go writes null for an empty list or map, so an absent member is null too.
const Json& json_at(const Json& object, const char* key) {
  static const Json absent;
  return object.is_null() || (object.is_object() && !object.contains(key)) ? absent
                                                                           : object.at(key);
}

std::string text_at(const Json& object, const char* key) {
  const Json& value = json_at(object, key);
  return value.is_null() ? "" : value.get<std::string>();
}

std::vector<std::string> texts_at(const Json& object, const char* key) {
  const Json& value = json_at(object, key);
  if (value.is_string()) return {value.get<std::string>()};
  return value.is_null() ? std::vector<std::string>() : value.get<std::vector<std::string>>();
}

// Turns the exceptions for invalid JSON and for members of the wrong type into errors.
template <class Read>
auto reading_json(const Read& read) -> decltype(read()) {
  try {
    return read();
  } catch (const Json::exception& error) {
    const std::string what = error.what();
    return damaged("invalid JSON: " + what.substr(what.find("] ") + 2));
  }
}

struct Candidate {
  std::vector<std::string> names;
  std::string platform;  // linux/amd64
  std::string variant;   // v3
  Manifest manifest{};   // empty if an index gives another platform, whose blobs may be absent
};

// `platform`: that of a descriptor, or a configuration.
Candidate candidate_for(std::vector<std::string> names, const Json& platform) {
  return {.names = std::move(names),
          .platform = text_at(platform, "os") + "/" + text_at(platform, "architecture"),
          .variant = text_at(platform, "variant")};
}

// Lists the images of one of the two formats.
class Catalog {
 public:
  explicit Catalog(const FindFile& find) : find_(find) {}

  Result<std::vector<Candidate>> of_docker() {
    const auto text = document("manifest.json");
    if (!text) return tl::unexpected(text.error());
    for (const Json& image : Json::parse(*text)) {
      // The file is called DIGITS.json, blobs/sha256/DIGITS or sha256:DIGITS.
      const std::string name = text_at(image, "Config");
      const std::string stem = std::filesystem::path(name).stem();
      const std::string digest = is_digest(stem) ? stem : std::string(kDigestPrefix) + stem;
      const auto added = document(name, is_digest(digest) ? digest : "").and_then([&](auto&& json) {
        return add_image(texts_at(image, "RepoTags"), json, texts_at(image, "Layers"));
      });
      if (!added) return tl::unexpected(added.error());
    }
    return found_;
  }

  Result<std::vector<Candidate>> of_oci() {
    return document("index.json")
        .and_then([this](const std::string& text) { return add_index(Json::parse(text), {}); })
        .map([this] { return found_; });
  }

 private:
  [[nodiscard]] Result<std::string> document(const std::string& name,
                                             const std::string& digest = "") const {
    const std::string file = find_(name);
    if (file.empty()) return damaged("it lacks `" + name + "`");
    std::error_code ignored;
    if (std::filesystem::file_size(file, ignored) > kDocumentBytesMax)
      return damaged("`" + name + "` is larger than 16 MB");
    std::string text = read_or_empty(file);
    if (!digest.empty() && digest_of(text) != digest)
      return damaged("`" + name + "` does not match its digest");
    return text;
  }

  static Result<std::string> blob_name(const Json& descriptor) {
    const std::string digest = text_at(descriptor, "digest");
    if (!is_digest(digest)) return damaged("`" + digest + "` is not a SHA-256 digest");
    return "blobs/sha256/" + digits_of(digest);
  }

  [[nodiscard]] Result<std::string> blob(const Json& descriptor) const {
    return blob_name(descriptor).and_then([&](const std::string& name) {
      return document(name, text_at(descriptor, "digest"));
    });
  }

  Result<> add_index(const Json& index, const std::vector<std::string>& names) {
    for (const Json& descriptor : json_at(index, "manifests")) {
      if (++descriptors_ > kDescriptorsMax)
        return tl::unexpected("has more than " + std::to_string(kDescriptorsMax) +
                              " manifests: copy one image out of it with `skopeo copy`");
      if (auto added = add_descriptor(descriptor, names); !added) return added;
    }
    return {};
  }

  Result<> add_descriptor(const Json& descriptor, std::vector<std::string> names) {
    const Json& annotations = json_at(descriptor, "annotations");
    if (text_at(annotations, "vnd.docker.reference.type") == "attestation-manifest") return {};
    for (const char* key : {"io.containerd.image.name", "org.opencontainers.image.ref.name"}) {
      if (const std::string name = text_at(annotations, key); !name.empty()) names.push_back(name);
    }
    const Json& platform = json_at(descriptor, "platform");
    const Candidate listed = candidate_for(names, platform);
    if (!platform.is_null() && listed.platform != kPlatform) {
      if (listed.platform != "unknown/unknown") found_.push_back(listed);
      return {};
    }
    const auto text = blob(descriptor);
    if (!text) return tl::unexpected(text.error());
    const Json manifest = Json::parse(*text);
    if (manifest.contains("manifests")) return add_index(manifest, names);

    // Registries also store signatures, charts and other artifacts as manifests.
    const Json& configuration = json_at(manifest, "config");
    if (!is_any_of(text_at(configuration, "mediaType"),
                   {"application/vnd.oci.image.config.v1+json",
                    "application/vnd.docker.container.image.v1+json"}))
      return {};
    std::vector<std::string> layers;
    for (const Json& layer : json_at(manifest, "layers")) {
      const auto name = blob_name(layer);
      if (!name) return tl::unexpected(name.error());
      layers.push_back(*name);
    }
    auto added = blob(configuration).and_then([&](const std::string& json) {
      return add_image(names, json, layers);
    });
    if (added && !listed.variant.empty()) found_.back().variant = listed.variant;
    return added;
  }

  Result<> add_image(std::vector<std::string> names, const std::string& configuration,
                     const std::vector<std::string>& layers) {
    const Json json = Json::parse(configuration);
    const std::vector<std::string> digests = texts_at(json_at(json, "rootfs"), "diff_ids");
    if (digests.size() != layers.size())
      return damaged("its manifest and its configuration differ in the number of layers");
    names.push_back(digest_of(configuration));  // for an image without a tag
    Candidate& image = found_.emplace_back(candidate_for(std::move(names), json));
    image.manifest.configuration = configuration;
    for (std::size_t i = 0; i < layers.size(); ++i)
      image.manifest.layers.push_back({.name = layers[i], .digest = digests[i]});
    return {};
  }

  const FindFile& find_;
  std::vector<Candidate> found_;
  int descriptors_ = 0;
};

// `redis`, `redis:latest` and `latest` all name docker.io/library/redis:latest.
bool is_short_for(const std::string& tag, const std::string& name) {
  const std::string path = "/" + name;
  return path.ends_with("/" + tag) || path.ends_with("/" + tag + ":latest") ||
         path.ends_with(":" + tag);
}

std::string names_in(const std::vector<Candidate>& images, std::string_view conjunction) {
  TreeSet<std::string> names;
  for (const Candidate& image : images) {
    for (const std::string& name : image.names) {
      if (!is_digest(name) || image.names.size() == 1) names.insert("`" + name + "`");
    }
  }
  return join_words({names.begin(), names.end()}, conjunction);
}

Result<Manifest> choose_among(const std::vector<Candidate>& all, const std::string& tag) {
  if (all.empty()) return tl::make_unexpected("contains no container image: save or copy it again");
  std::vector<Candidate> images;
  std::ranges::copy_if(all, std::back_inserter(images), [&tag](const Candidate& image) {
    return tag.empty() || is_any_of(tag, image.names);
  });
  if (images.empty()) {
    std::ranges::copy_if(all, std::back_inserter(images), [&tag](const Candidate& image) {
      return algo::any_of(image.names, std::bind_front(is_short_for, tag));
    });
  }
  if (images.empty())
    return tl::unexpected("has no tag `" + tag + "`: choose " + names_in(all, "or"));

  TreeSet<std::string> platforms;
  for (const Candidate& image : images) platforms.insert(image.platform);
  algo::erase_if(images, [](const Candidate& image) { return image.platform != kPlatform; });
  if (images.empty())
    return tl::unexpected("is for " + join_words({platforms.begin(), platforms.end()}) +
                          ": pull or build it with `--platform linux/amd64`");

  // The lowest variant of an image needs the fewest processor features.
  const Candidate& chosen = *std::ranges::min_element(images, {}, &Candidate::variant);
  for (const Candidate& image : images) {
    const bool is_variant =
        image.variant != chosen.variant && std::equal(image.names.begin(), image.names.end() - 1,
                                                      chosen.names.begin(), chosen.names.end() - 1);
    if (!is_variant && image.manifest.configuration != chosen.manifest.configuration)
      return tl::unexpected("contains several images: write `FILE:TAG`, with " +
                            names_in(images, "or") + " as the tag");
  }
  return chosen.manifest;
}

std::vector<std::string> health_check_of(const Json& settings) {
  std::vector<std::string> test = texts_at(json_at(settings, "Healthcheck"), "Test");
  if (test.empty() || test.front() == "NONE") return {};
  std::vector<std::string> out;
  if (test.front() == "CMD-SHELL") {
    out = texts_at(settings, "Shell");
    if (out.empty()) out = {"/bin/sh", "-c"};
  }
  out.insert(out.end(), test.begin() + 1, test.end());
  return out;
}

}  // namespace

Result<Manifest> choose_image(const FindFile& find, const std::string& tag) {
  const auto choose = [&](auto list) {
    return reading_json([&] {
      Catalog catalog(find);
      return (catalog.*list)().and_then([&](const auto& all) { return choose_among(all, tag); });
    });
  };
  const bool has_index = !find("index.json").empty();
  if (find("manifest.json").empty()) {
    if (has_index) return choose(&Catalog::of_oci);
    return tl::make_unexpected(
        "has neither index.json nor manifest.json: make it with `docker save`, or, if it is a file "
        "system from `docker export`, unpack it and name the directory as `root`");
  }
  // Docker 25 and later write both. The index may be empty, but only it has further platforms.
  const auto of_docker = choose(&Catalog::of_docker);
  if (of_docker || !has_index) return of_docker;
  const auto of_oci = choose(&Catalog::of_oci);
  return of_oci ? of_oci : of_docker;
}

Result<Image> read_configuration(const std::string& configuration) {
  return reading_json([&]() -> Result<Image> {
    const Json json = Json::parse(configuration);
    const Json& settings = json_at(json, "config");
    Image out;
    out.digest = digest_of(configuration);
    out.entrypoint = texts_at(settings, "Entrypoint");
    out.arguments = texts_at(settings, "Cmd");
    out.environment = texts_at(settings, "Env");
    if (const Json& volumes = json_at(settings, "Volumes"); !volumes.is_null()) {
      for (const auto& volume : volumes.get_ref<const Json::object_t&>())
        out.volumes.push_back(volume.first);
    }
    out.health_check = health_check_of(settings);
    out.workdir = text_at(settings, "WorkingDir");
    out.user = text_at(settings, "User");
    out.stop_signal = text_at(settings, "StopSignal");
    return out;
  });
}

}  // namespace rejoin::os::images
