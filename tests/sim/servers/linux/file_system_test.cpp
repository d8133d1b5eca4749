// The view of the host's files. The conformance cases test the tree and its durability.
#include <fcntl.h>
#include <sys/stat.h>

#include "sim/servers/linux/filesystem/host_view.hpp"
#include "tests/sim/servers/host/rig.hpp"

namespace rejoin::sim::real::file_system_test {
namespace {

TEST_CASE("a file of the scenario shows nothing of its checkout") {
  const ScenarioFolder one("view-one");
  const ScenarioFolder other("view-other");
  std::vector<FileStatus> seen;
  for (const ScenarioFolder* const folder : {&one, &other}) {
    folder->write("given", "given");
    REQUIRE(::chmod((folder->path() + "/given").c_str(), folder == &one ? 0444 : 0664) == 0);
    fs::create_symlink(folder->path() + "/given", folder->path() + "/link");
    fs::create_directory(folder->path() + "/results");
    const HostView view(folder->path());
    CHECK(view.list("/app").size() == 2);
    CHECK(view.find("/app/results") == nullptr);
    CHECK(view.find("/app/link")->attributes.target == "/app/given");
    seen.push_back(view.find("/app/given")->status());
  }
  CHECK(seen[0].mode == (S_IFREG | 0644));
  CHECK(seen[0].mode == seen[1].mode);
  CHECK(seen[0].id == seen[1].id);
  CHECK(seen[0].modified == seen[1].modified);
}

TEST_CASE("the real file system is seen, and never written") {
  SKIP_WITHOUT_TRACING
  const ScenarioFolder folder("view");
  folder.write("given", "given\n");
  fs::create_directories(folder.path() + "/sub");
  folder.write("sub/x", "x");
  folder.write("program.sh", R"(cat given; printf G 1<>given; cat given
rm sub/x; rmdir sub; echo n > new; ls -d given new sub 2>/dev/null; sleep 100
)");
  Written written;
  (void)folder.run("{ program: sh program.sh }", "timeline: [{ at: 1s, wait: true }]", 1, &written);
  CHECK(written.lines == std::vector<std::string>{"given", "Given", "given", "new"});
  CHECK(fs::exists(folder.path() + "/sub/x"));
  CHECK_FALSE(fs::exists(folder.path() + "/new"));
  CHECK(std::ifstream(folder.path() + "/given").get() == 'g');
}

}  // namespace
}  // namespace rejoin::sim::real::file_system_test
