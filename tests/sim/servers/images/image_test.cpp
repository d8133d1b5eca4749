#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <list>

#include "model/algo.hpp"
#include "sim/os/file.hpp"
#include "sim/os/subprocess.hpp"
#include "sim/servers/images/digest.hpp"
#include "tests/sim/servers/images/archives.hpp"
#include "tests/support/skip.hpp"

namespace rejoin::os::image_test::opening {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;
using Words = std::vector<std::string>;

Recipe recipe_with(const std::string& text, const std::string& tag = "kv:latest") {
  return {.layers = {{{"file", text}}}, .tag = tag};
}

std::string id_of(const Recipe& recipe) {
  return images::digest_of(configuration_of(recipe));
}

std::string error_in(const tl::expected<Image, std::string>& image) {
  return image ? "" : image.error();
}

void check_has(const std::string& text, const std::string& part) {
  INFO(text);
  CHECK(text.find(part) != std::string::npos);
}

// A new process has not opened any image yet.
bool opens_in_fork(const Workspace& here, const std::string& name, const Recipe& expected) {
  Subprocess fork({}, [&] {
    const auto image = here.open(name);
    ::_exit(image && image->digest == id_of(expected) ? 0 : 1);
  });
  return fork.wait().is_success();
}

TEST_CASE("every format and compression of an image gives the same digest and files") {
  const Recipe recipe = recipe_with("1");
  for (const Compression compression : {Compression::none, Compression::gzip, Compression::zstd}) {
    for (const Members& files : {oci_files(recipe, compression), docker_files({recipe})}) {
      Workspace here;
      const Image image = here.image_of(tar_of(files, compression));
      CHECK(image.digest == id_of(recipe));
      CHECK(listing(image.root) == "file=1");
    }
  }
  const Workspace here;
  fs::create_directories(here.path("layout/blobs/sha256"));
  for (const Member& file : oci_files(recipe)) here.write("layout/" + file.name, file.text);
  CHECK(listing(here.open("layout:latest").value().root) == "file=1");
  CHECK(images::digest_of("abc") ==
        "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

TEST_CASE("the settings of an image are read, and a health check becomes a command") {
  Workspace here;
  const auto with = [&here](const char* settings) {
    return here.image_of(tar_of(oci_files({.settings = json::parse(settings)})));
  };
  const Image image = with(R"({"Entrypoint": ["start", "-v"], "Cmd": ["kv"], "Env": ["A=1 2"],
      "Volumes": {"/data": {}}, "WorkingDir": "/srv", "User": "kv:kv", "StopSignal": "SIGINT",
      "Healthcheck": {"Test": ["CMD", "kv", "ping"]}})");
  CHECK(image.entrypoint == Words{"start", "-v"});
  CHECK(image.arguments == Words{"kv"});
  CHECK(image.environment == Words{"A=1 2"});
  CHECK(image.volumes == Words{"/data"});
  CHECK(image.health_check == Words{"kv", "ping"});
  CHECK(Words{image.workdir, image.user, image.stop_signal} == Words{"/srv", "kv:kv", "SIGINT"});
  CHECK(with(R"({"Healthcheck": {"Test": ["CMD-SHELL", "a | b"]}})").health_check ==
        Words{"/bin/sh", "-c", "a | b"});
  CHECK(with(R"({"Cmd": null, "Healthcheck": {"Test": ["NONE"]}})").health_check.empty());
  check_has(here.error_of(tar_of(oci_files({.settings = {{"Env", 3}}}))), "invalid JSON");
}

TEST_CASE("an index gives its baseline image for linux/amd64, and others are rejected by name") {
  Workspace here;
  Layout layout;
  const auto on = [](json descriptor, const json& platform) {
    descriptor.erase("annotations");
    descriptor["platform"] = platform;
    return descriptor;
  };
  const json absent = {{"digest", images::digest_of("")}};
  const json arm = on(absent, {{"os", "linux"}, {"architecture", "arm64"}});
  const json attestation = on(absent, {{"os", "unknown"}, {"architecture", "unknown"}});
  const json v3 = on(layout.add_image(recipe_with("v3")),
                     {{"os", "linux"}, {"architecture", "amd64"}, {"variant", "v3"}});
  const json v1 =
      on(layout.add_image(recipe_with("v1")), {{"os", "linux"}, {"architecture", "amd64"}});
  const json index = layout.add_blob(json{{"manifests", {arm, v3, attestation, v1}}}.dump());
  CHECK(listing(here.image_of(tar_of(layout.with_index({index}))).root) == "file=v1");
  check_has(here.error_of(tar_of(layout.with_index({arm, attestation}))), "is for linux/arm64: ");

  // On an Arm host, Docker lists only that platform in manifest.json.
  Members files = docker_files({{.architecture = "arm64"}});
  check_has(here.error_of(tar_of(files)), "is for linux/arm64: ");
  for (const Member& file : layout.with_index({index})) files.push_back(file);
  CHECK(listing(here.image_of(tar_of(files)).root) == "file=v1");
}

TEST_CASE("a tag chooses one of several images, and without one the error lists them") {
  Workspace here;
  const Recipe one = recipe_with("1", "docker.io/library/kv:1");
  const Recipe two = recipe_with("2", "proxy:latest");
  Layout layout;
  const std::vector descriptors = {layout.add_image(one), layout.add_image(two)};
  for (const Members& files : {docker_files({one, two}), layout.with_index(descriptors)}) {
    const std::string archive = tar_of(files);
    for (const char* tag : {"docker.io/library/kv:1", "kv:1", "1"})
      CHECK(here.image_of(archive, tag).digest == id_of(one));
    CHECK(here.image_of(archive, "proxy").digest == id_of(two));
    check_has(here.error_of(archive), "with `docker.io/library/kv:1` or `proxy:latest` as the tag");
    check_has(here.error_of(archive, "v:1"),
              "has no tag `v:1`: choose `docker.io/library/kv:1` or");
  }
  const Recipe untagged = recipe_with("3", "");
  check_has(here.error_of(tar_of(docker_files({one, untagged}))), id_of(untagged));
  CHECK(here.image_of(tar_of(docker_files({one, untagged})), id_of(untagged)).digest ==
        id_of(untagged));
}

TEST_CASE("a changed, incomplete or truncated archive is rejected, and leaves nothing behind") {
  Workspace here;
  const Recipe recipe = recipe_with("original");
  for (const Members& files : {oci_files(recipe, Compression::none), docker_files({recipe})}) {
    for (std::size_t i = 0; i < files.size(); ++i) {
      if (files[i].name == "oci-layout") continue;
      INFO(files[i].name);
      Members changed = files;
      std::string& text = changed[i].text;
      text[text.find("original") == text.npos ? text.size() / 2 : text.find("original")] ^= 1;
      if (files[i].name != "index.json") check_has(here.error_of(tar_of(changed)), "is damaged (");
      changed.erase(changed.begin() + static_cast<std::ptrdiff_t>(i));
      CHECK(here.error_of(tar_of(changed)) != "");
    }
    for (const auto compression : {Compression::none, Compression::gzip, Compression::zstd}) {
      const std::string archive = tar_of(files, compression);
      for (std::size_t fifths = 0; fifths < 4; ++fifths)
        CHECK(here.error_of(archive.substr(0, archive.size() * fifths / 5)) != "");
    }
  }
  CHECK(here.cached() == 0);
}

TEST_CASE("a path that is no image says what to do") {
  Workspace here;
  check_has(here.error_of(tar_of({{".dockerenv"}, {"bin/sh", "1"}})), "the directory as `root`");
  check_has(here.error_of("services: {}\n"), "is not a tar archive");
  check_has(error_in(here.open("./bin")), "name it as `root`");
  for (const std::string name : {"kv.tar", "kv.tar.gz:1", "./kv", "--help"})
    CHECK(
        error_in(here.open(name)).starts_with("the image `" + name + "` is missing (there is no"));
  ::setenv("XDG_CACHE_HOME", here.write("file", "").c_str(), 1);
  check_has(here.error_of(tar_of(oci_files({}))), "set XDG_CACHE_HOME");
}

TEST_CASE("an archive is read again only if it changed or its image was deleted") {
  const Workspace here;
  const std::string file = here.write("kv.tar", tar_of(oci_files(recipe_with("1"))));
  REQUIRE(opens_in_fork(here, "kv.tar", recipe_with("1")));
  const int watcher = ::inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
  REQUIRE(::inotify_add_watch(watcher, file.c_str(), IN_OPEN) >= 0);
  CHECK(opens_in_fork(here, "kv.tar", recipe_with("1")));
  ::inotify_event event{};
  CHECK(::read(watcher, &event, sizeof event) < 0);
  ::close(watcher);

  const auto modified = fs::last_write_time(file);
  here.write("kv.tar", tar_of(docker_files({recipe_with("2")})));
  fs::last_write_time(file, modified);
  CHECK(opens_in_fork(here, "kv.tar", recipe_with("2")));
  fs::remove_all(here.path("cache/rejoin/images/" + images::digits_of(id_of(recipe_with("2")))) +
                 "/root");
  CHECK(listing(here.open("kv.tar").value().root) == "file=2");

  fs::remove(file);
  CHECK(here.open("kv.tar").has_value());  // this process keeps its image
}

TEST_CASE("concurrent processes export an image once, and each sees all of it") {
  const Workspace here;
  Recipe recipe{.layers = {{}}};
  for (int i = 0; i < 200; ++i) recipe.layers[0].push_back({std::to_string(i), "1"});
  here.write("saved", tar_of(docker_files({recipe})));
  here.add_program(
      "docker", "[ $2 = save ] || exec echo " + id_of(recipe) + "\necho save >> calls; cat saved");
  std::list<Subprocess> forks;
  for (int i = 0; i < 4; ++i) {
    forks.emplace_back(ProcessOptions{}, [&] {
      ::_exit(algo::count(listing(here.open("kv").value().root), '=') == 200 ? 0 : 1);
    });
  }
  for (Subprocess& fork : forks) CHECK(fork.wait().is_success());
  CHECK(read_or_empty(here.path("calls")) == "save\n");
  CHECK(here.cached() == 1);
}

TEST_CASE("an engine is asked for the ID, and saves the image only if that is not cached") {
  const Recipe recipe = recipe_with("1");
  // Docker's containerd store has IDs of its own, and Podman prints only the digits.
  for (const auto& [engine, printed] :
       {std::pair<std::string, std::string>("docker", id_of(recipe)),
        {"docker", images::digest_of("an index")},
        {"podman", images::digits_of(id_of(recipe))}}) {
    const Workspace here;
    here.write("saved", tar_of(docker_files({recipe})));
    fs::create_directory(here.path("kv"));  // the sources, not the image
    here.add_program("docker", "echo 'Cannot connect to the Docker daemon' >&2; exit 1");
    here.add_program(engine, "echo \"$*\" >> calls; [ $2 = save ] && cat saved || echo " + printed);
    CHECK(opens_in_fork(here, "kv:1", recipe));
    for (int i = 0; i < 2; ++i) CHECK(listing(here.open("kv:1").value().root) == "file=1");
    const std::string inspect = "image inspect --format {{.Id}} kv:1\n";
    CHECK(read_or_empty(here.path("calls")) == inspect + "image save " +
                                                   (engine == "podman" ? "sha256:" : "") + printed +
                                                   "\n" + inspect);
  }
}

TEST_CASE("an image that no engine has is missing, and the error says how to get it") {
  const Workspace here;
  CHECK(error_in(here.open("kv:1")) ==
        "the image `kv:1` is missing (neither Docker nor Podman is installed): get it with `docker "
        "pull kv:1` or `docker compose build`, or name an archive from `skopeo copy docker://kv:1 "
        "oci-archive:image.tar`");
  here.add_program("podman", "echo 'Error: kv:1: image not known' >&2; exit 125");
  check_has(error_in(here.open("kv:1")),
            "is missing (podman: Error: kv:1: image not known): get it with `podman pull kv:1`");
  here.add_program("docker", "[ $2 = save ] || exec echo " + images::digest_of("") +
                                 "\necho half; echo 'no space left' >&2; exit 1");
  check_has(error_in(here.open("kv:1")), "cannot be exported (no space left)");
  CHECK(here.cached() == 0);
}

TEST_CASE("the archives of umoci and skopeo give the files that umoci unpacks" *
          doctest::test_suite("extended")) {
  if (!has_program("umoci") || !has_program("skopeo"))
    return test::skip("umoci or skopeo is not installed");
  std::string digest;
  for (const std::string format : {"oci-archive", "docker-archive"}) {
    const Workspace here;
    const auto runs = [&here](const Words& command) {
      return Subprocess(command,
                        {.environment = {"PATH=" + here.usual_path()}, .directory = here.path("")})
          .wait()
          .is_success();
    };
    here.write("start.sh", "#!/bin/sh\nexec \"$@\"\n");
    const std::string script = REJOIN_SOURCE_DIR "/tests/support/make_image.sh";
    REQUIRE(runs({script, "kv.tar", "--format", format, "--entrypoint", "start.sh", "--cmd", "cat",
                  "--env", "A=1 2", "--workdir", "/srv", "--volume", "/data", "cat"}));
    const auto image = here.open("kv.tar:test");
    REQUIRE(error_in(image) == "");
    CHECK(image->entrypoint == Words{"start.sh"});
    CHECK(image->arguments == Words{"cat"});
    CHECK(image->environment.back() == "A=1 2");
    CHECK(image->volumes == Words{"/data"});
    CHECK(image->workdir == "/srv");
    if (digest.empty()) digest = image->digest;
    CHECK(image->digest == digest);

    REQUIRE(runs({"skopeo", "copy", "--quiet", format + ":kv.tar", "oci:layout:kv"}));
    REQUIRE(runs({"umoci", "unpack", "--rootless", "--image", "layout:kv", "bundle"}));
    CHECK((listing(image->root, true) == listing(here.path("bundle/rootfs"), true)));
    CHECK(error_in(here.open("layout")) == "");
  }
}

}  // namespace
}  // namespace rejoin::os::image_test::opening
