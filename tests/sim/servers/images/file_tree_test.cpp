#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "sim/os/subprocess.hpp"
#include "tests/sim/servers/images/archives.hpp"

namespace rejoin::os::image_test::file_tree {
namespace {

namespace fs = std::filesystem;

TEST_CASE("a later layer replaces files, links and directories, and merges directories") {
  Workspace here;
  CHECK(here.unpacked({{{"./a", "1"},
                        {"b/x", "1"},
                        {"c", "1"},
                        {"d/x", "1"},
                        symbolic_link("e", "a"),
                        symbolic_link("f", "d")},
                       {},
                       {{"/a", "2"},
                        {"b", "2"},
                        directory("c/"),
                        directory("d"),
                        {"d/y", "2"},
                        {"e", "3"},
                        directory("f")}}) == "a=2 b=2 c/ d/ d/x=1 d/y=2 e=3 f/");
}

TEST_CASE("whiteouts hide only lower layers, wherever they stand in their own") {
  Workspace here;
  const Members lower = {{"a/old", "1"}, {"a/sub/old", "1"}, {"a-b", "1"}, {"b", "1"}};
  CHECK(here.unpacked({lower, {{".wh.a"}, {".wh.absent"}}}) == "a-b=1 b=1");
  CHECK(here.unpacked({lower, {{"b", "2"}, {".wh.b"}, {"a", "2"}, {"a/.wh.old"}}}) ==
        "a-b=1 a=2 b=2");
  for (const Member& whiteout : Members{{"a/.wh..wh..opq"}, {".wh.a"}}) {
    const Member added{"a/sub/new", "2"};
    CHECK(here.unpacked({lower, {whiteout, added}}) == "a-b=1 a/ a/sub/ a/sub/new=2 b=1");
    CHECK(here.unpacked({lower, {added, whiteout}}) == "a-b=1 a/ a/sub/ a/sub/new=2 b=1");
  }
  CHECK(here.unpacked({lower, {{".wh..wh..opq"}}}) == "");
}

TEST_CASE("a hard link keeps its content when a later layer replaces or removes its target") {
  Workspace here;
  CHECK(here.unpacked({{{"a", "1"}, hard_link("b", "a"), {"c", "2"}},
                       {hard_link("d", "/c"), {"a", "3"}},
                       {{".wh.c"}}}) == "a=3 b=1 d=2");
}

TEST_CASE("a layer writes through relative and absolute links, as in a usr-merged image") {
  Workspace here;
  CHECK(here.unpacked({{{"usr/lib/old", "1"},
                        symbolic_link("lib", "usr/lib"),
                        symbolic_link("usr/lib64", "/lib")},
                       {{"lib/a", "2"}, {"usr/lib64/b", "2"}, {"lib/.wh.old"}}}) ==
        "lib->usr/lib usr/ usr/lib/ usr/lib/a=2 usr/lib/b=2 usr/lib64->/lib");
}

TEST_CASE("long names, names that are not ASCII, and times of modification are kept") {
  Workspace here;
  const std::string name = std::string(120, 'a') + "F\xC5\x91tan\xC3\xBAs";
  const Image image = here.image_of(tar_of(oci_files({.layers = {{{name, "1"}}}})));
  CHECK(listing(image.root) == name + "=1");
  struct ::stat status {};
  REQUIRE(::stat((image.root + "/" + name).c_str(), &status) == 0);
  CHECK(status.st_mtime == kModified);
}

TEST_CASE("every user and umask get the same readable tree, without setuid bits and devices") {
  constexpr ::uid_t kNobody = 65534;
  const std::string archive =
      tar_of(oci_files({.layers = {{directory("closed", 0),
                                    {"closed/shadow", "1", S_IFREG},
                                    directory("ro", 0555),
                                    {"ro/old", "1"},
                                    {"su", "1", S_IFREG | 06755},
                                    {"null", "1"}},
                                   {{"ro/new", "2", S_IFREG | 0666},
                                    {"ro/.wh.old"},
                                    {"null", "", S_IFCHR | 0666},
                                    {"implied/pipe", "", S_IFIFO | 0666}}}}));
  for (const ::mode_t mask : {0U, 077U}) {
    const Workspace here;
    fs::permissions(here.write("kv.tar", archive), fs::perms::all);
    fs::permissions(here.path(""), fs::perms::all);
    Subprocess user({}, [&] {
      ::umask(mask);
      if (mask != 0) (void)!::setuid(kNobody);  // others are not root anyway
      ::_exit(here.open("kv.tar") ? 0 : 1);
    });
    REQUIRE(user.wait().is_success());
    CHECK(here.cached() == 1);
    CHECK(listing(here.open("kv.tar").value().root, true) ==
          "closed/:700 closed/shadow=1:400 implied/:755 ro/:755 ro/new=2:644 su=1:755");
  }
}

TEST_CASE("an archive cannot write, link or delete outside the cache") {
  Workspace here;
  const std::string outside = here.path("outside");
  fs::create_directory(outside);
  const std::string kept = here.write("outside/kept", "1");
  const std::string before = listing(outside, true);
  // From cache/rejoin/images/partial-HOST/image/root.
  const std::string up = "../../../../../../outside";
  const auto error_with = [&](const Members& upper) {
    const Members lower = {symbolic_link("absolute", outside), symbolic_link("relative", up),
                           symbolic_link("file", kept), symbolic_link("loop", "loop")};
    return here.error_of(tar_of(oci_files({.layers = {lower, upper}})));
  };
  for (const std::string& way : {outside, std::string("absolute"), std::string("relative")}) {
    for (const std::string name : {"/new", "/kept", "/.wh.kept", "/.wh..wh..opq"})
      CHECK(error_with({{way + name, "2"}}) == "");
    CHECK(error_with({directory(way, 0700), symbolic_link(way + "/link", "kept")}) == "");
    CHECK(error_with({hard_link("stolen", way + "/kept")}).find("not a file of the image") !=
          std::string::npos);
  }
  CHECK(error_with({{"file", "2", S_IFREG | 0700}}) == "");
  CHECK(error_with({hard_link("same", "file"), {"same", "2"}}) == "");
  for (const Member& entry : Members{{up + "/new", "2"},
                                     {up + "/.wh.kept"},
                                     {".wh..."},
                                     {"a/.wh.."},
                                     {"a/.wh."},
                                     hard_link("a", up + "/kept"),
                                     {"loop/a"},
                                     symbolic_link(".", outside),
                                     {std::string(300, 'a')}}) {
    INFO(entry.name);
    CHECK(error_with({entry}).find("has an invalid entry") != std::string::npos);
  }

  // The same for the files of the archive itself, and for the names in its manifests.
  const Recipe recipe{.layers = {{{"a", "1"}}}};
  Members files = docker_files({recipe});
  files.push_back({outside + "/new", "2"});
  CHECK(here.error_of(tar_of(files)) == "");
  files.push_back({up + "/new", "2"});
  CHECK(here.error_of(tar_of(files)).find("has an invalid entry") != std::string::npos);
  const nlohmann::json manifest = nlohmann::json::array({{{"Config", kept}}});
  CHECK(here.error_of(tar_of({{"manifest.json", manifest.dump()}})).find("it lacks") !=
        std::string::npos);
  const nlohmann::json descriptor = {{"digest", "sha256:" + up + "/kept"}};
  CHECK(here.error_of(tar_of(Layout().with_index({descriptor}))).find("not a SHA-256 digest") !=
        std::string::npos);

  CHECK(listing(outside, true) == before);
  CHECK(fs::hard_link_count(kept) == 1);
}

}  // namespace
}  // namespace rejoin::os::image_test::file_tree
