// The rules of the house that a compiler does not check: who may include whom, what the core may
// not use, how long a file may be, that every plugin has its test.
#include <doctest/doctest.h>
#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <regex>
#include <set>
#include <string>
#include <vector>

namespace tidy_test {

namespace {

namespace fs = std::filesystem;
const fs::path kRoot = REJOIN_SOURCE_DIR;

struct Source {
  std::string path;  // from the root, with /
  std::vector<std::string> lines;
};

std::vector<std::string> read_lines(const fs::path& path) {
  std::ifstream in(path);
  std::vector<std::string> lines;
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return lines;
}

std::vector<Source> sources_below(const std::vector<std::string>& folders) {
  std::vector<Source> out;
  for (const std::string& folder : folders) {
    if (!fs::exists(kRoot / folder)) continue;
    for (const auto& entry : fs::recursive_directory_iterator(kRoot / folder)) {
      const std::string extension = entry.path().extension().string();
      if (extension != ".cpp" && extension != ".hpp") continue;
      out.push_back(
          {entry.path().lexically_relative(kRoot).generic_string(), read_lines(entry.path())});
    }
  }
  std::sort(out.begin(), out.end(),
            [](const Source& a, const Source& b) { return a.path < b.path; });
  REQUIRE(!out.empty());
  return out;
}

const std::vector<std::string> kCode = {"model", "protocols", "sim", "reports"};
const std::vector<std::string> kCore = {"model",       "protocols",          "sim/distributions",
                                        "sim/faults",  "sim/kernel",         "sim/invariants",
                                        "sim/history", "sim/system",         "sim/run",
                                        "sim/builtin", "sim/hosting/attach", "sim/hosting/inspect"};

bool is_below(const std::string& path, const std::string& folder) {
  return path.starts_with(folder + "/");
}

// Who may include whom, and nothing else.
const std::map<std::string, std::set<std::string>> kMayInclude = {
    {"model", {}},
    {"protocols", {"model"}},
    {"scenarios", {"model"}},
    {"sim/distributions", {"model"}},
    {"sim/os", {"model"}},
    {"sim/servers/clients/wire", {"model", "sim/os"}},
    {"sim/servers/images", {"model", "sim/os"}},
    {"sim/serve", {"model", "protocols", "sim/os"}},
    {"sim/kernel", {"model"}},
    {"sim/history", {"model"}},
    {"sim/invariants", {"model", "sim/history"}},
    {"sim/scenario", {"model"}},
    {"reports", {"model", "sim/history"}},
    {"sim/faults", {"model", "sim/kernel"}},
    {"sim/servers/linux", {"model", "sim/kernel", "sim/os", "sim/servers/images"}},
    {"sim/system", {"model", "sim/kernel", "sim/faults", "sim/history", "sim/invariants"}},
    {"sim/builtin",
     {"model", "protocols", "sim/kernel", "sim/faults", "sim/invariants", "sim/system"}},
    {"sim/hosting",
     {"model", "sim/kernel", "sim/faults", "sim/history", "sim/invariants", "sim/os",
      "sim/system"}},
    {"sim/servers",
     {"model", "sim/kernel", "sim/faults", "sim/history", "sim/invariants", "sim/os", "sim/system",
      "sim/hosting", "sim/servers/linux", "sim/servers/images", "sim/servers/clients/wire"}},
    {"sim/run",
     {"model", "sim/kernel", "sim/invariants", "sim/scenario", "sim/faults", "reports",
      "sim/history", "sim/system"}},
    {"sim/rerun",
     {"model", "sim/kernel", "sim/invariants", "sim/scenario", "sim/faults", "reports", "sim/os",
      "sim/system", "sim/builtin", "sim/run"}},
    // Comparing strategies needs the settings of the built-in store.
    {"sim/explore",
     {"model", "protocols", "sim/kernel", "sim/invariants", "sim/scenario", "sim/faults", "reports",
      "sim/os", "sim/system", "sim/builtin", "sim/run", "sim/rerun"}},
    {"sim/play",
     {"model", "sim/kernel", "sim/scenario", "reports", "sim/run", "sim/rerun", "sim/explore"}},
    {"sim/app",
     {"model", "protocols", "sim/kernel", "sim/invariants", "sim/scenario", "sim/faults",
      "sim/hosting", "reports", "sim/os", "sim/run", "sim/rerun", "sim/explore", "sim/history",
      "sim/serve", "sim/system", "sim/builtin"}},
    // It is a command, too.
    {"sim/init",
     {"model", "protocols", "sim/kernel", "sim/invariants", "sim/scenario", "sim/faults",
      "sim/hosting", "reports", "sim/os", "sim/run", "sim/rerun", "sim/explore", "sim/history",
      "sim/system", "sim/app", "sim/servers", "sim/servers/linux", "sim/servers/images",
      "sim/servers/clients/wire"}},
};

// The innermost directory of kMayInclude that has the file, or else its own directory.
std::string house_folder(const std::string& path) {
  std::string out = fs::path(path).parent_path().generic_string();
  for (const auto& [folder, allowed] : kMayInclude) {
    if (is_below(path, folder)) out = folder;  // An inner directory comes after the outer one.
  }
  return out;
}

// The runner is part 0, and has all that is not listed here.
const std::vector<std::vector<std::string>> kLaterParts = {{"reports/campaign",
                                                            "reports/comparison",
                                                            "reports/explanation",
                                                            "reports/export",
                                                            "reports/html",
                                                            "reports/measured",
                                                            "sim/app/check",
                                                            "sim/app/commands",
                                                            "sim/app/compare",
                                                            "sim/app/help",
                                                            "sim/app/inputs",
                                                            "sim/app/outputs",
                                                            "sim/app/search",
                                                            "sim/app/verify",
                                                            "sim/explore",
                                                            "sim/history/formats",
                                                            "sim/history/kafka",
                                                            "sim/history/locks",
                                                            "sim/history/transactions",
                                                            "sim/history/workloads",
                                                            "sim/hosting",
                                                            "sim/play",
                                                            "sim/run/verify",
                                                            "sim/scenario/schema",
                                                            "sim/serve"},
                                                           {"sim/init", "sim/servers"}};

std::size_t part_of(const std::string& path) {
  for (std::size_t i = 0; i < kLaterParts.size(); ++i) {
    for (const std::string& folder : kLaterParts[i]) {
      if (is_below(path, folder)) return i + 1;
    }
  }
  return 0;
}

void check_includes(const Source& source, std::vector<std::string>& complaints) {
  static const std::regex include("^\\s*#\\s*include\\s+\"([^\"]+)\"");
  const std::string from = house_folder(source.path);
  for (std::size_t n = 0; n < source.lines.size(); ++n) {
    std::smatch match;
    if (!std::regex_search(source.lines[n], match, include)) continue;
    const std::string to = house_folder(match[1].str());
    if (part_of(match[1]) > part_of(source.path)) {
      complaints.push_back(source.path + ": " + match[1].str() + " belongs to a later part");
      continue;
    }
    // The clients and the vocabulary of files are the same for every system.
    const bool is_of_systems = from == "sim/run" || from == "sim/system" || from == "sim/builtin" ||
                               is_below(source.path, "sim/hosting/attach");
    if (is_of_systems &&
        (is_below(match[1], "protocols/client") || match[1] == "sim/scenario/vocabulary.hpp"))
      continue;
    if (to == from) continue;
    // A sync handler is a plugin like any other, so it has the public headers.
    const bool is_public = match[1] == "protocols/sync/anti_entropy.hpp" ||
                           match[1] == "protocols/sync/sync_manager.hpp";
    if (is_public && is_below(source.path, "sim/hosting/handler")) continue;
    const auto allowed = kMayInclude.find(from);
    if (allowed == kMayInclude.end() || !allowed->second.contains(to)) {
      complaints.push_back(source.path + ":" + std::to_string(n + 1) + ": " + from +
                           " may not include " + match[1].str());
    }
  }
}

// The layers of a directory, from the bottom. A subdirectory belongs to the layer of its parent,
// and a source file to that of its header.
struct Layers {
  std::string folder;
  std::vector<std::string> names;
};
const Layers kRunLayers = {"sim/run",
                           {"run", "vocabulary", "base", "metrics", "timeline", "validate",
                            "recovery", "verdict", "causes", "observers", "verify", "runner"}};
// The five stages stand between the types that all of them use, and the code that drives them.
const Layers kScenarioLayers = {"sim/scenario",
                                {"types", "diagnostic", "variation", "vocabulary", "parse",
                                 "migrate", "merge", "read", "draw", "schema", "scenario"}};

void check_layers(const Layers& layers, const Source& source,
                  std::vector<std::string>& complaints) {
  static const std::regex include("^\\s*#\\s*include\\s+\"([^\"]+)\"");
  const auto layer_of = [&layers](const fs::path& path) {
    const fs::path within = path.lexically_normal().lexically_relative(layers.folder);
    const std::string name = within.begin()->stem().string();
    // It is the other half of the driver.
    return std::ranges::find(layers.names, name == "parsed_file" ? "scenario" : name);
  };
  const auto own = layer_of(source.path);
  if (own == layers.names.end()) complaints.push_back(source.path + ": is in no layer");
  for (const std::string& line : source.lines) {
    std::smatch match;
    if (std::regex_search(line, match, include) && is_below(match[1], layers.folder) &&
        layer_of(match[1].str()) > own)
      complaints.push_back(source.path + ": " + match[1].str() + " is not in a lower layer");
  }
}

// Reports each class whose functions or static members are defined in several source files.
std::vector<std::string> scattered_classes(const std::vector<Source>& sources) {
  static const std::regex definition(
      R"(^(?=[\w\[])(?!using )(?:[^(=]*[ &*])?([A-Z]\w*)::(?:operator\W+|~?\w+)(?:\(| =))");
  std::map<std::string, std::string> homes;
  std::vector<std::string> complaints;
  for (const Source& source : sources) {
    if (!source.path.ends_with(".cpp")) continue;
    for (const std::string& line : source.lines) {
      std::smatch match;
      if (!std::regex_search(line, match, definition)) continue;
      const std::string& home = homes.emplace(match[1], source.path).first->second;
      if (home != source.path)
        complaints.push_back(source.path + ": " + match[1].str() + " also has members in " + home);
    }
  }
  return complaints;
}

struct Ban {
  std::string pattern;
  std::string why;
  std::set<std::string> except;  // paths
};

// In the core. Comments are not code: everything behind // is cut off first.
const std::vector<Ban> kBans = {
    {R"(\bunordered_(map|set|multimap|multiset)\b)",
     "iteration order differs between libraries",
     {}},
    {R"(\bstd::(hash|shuffle|random_device|mt19937\w*|default_random_engine)\b)",
     "differs between libraries, or is not keyed",
     {}},
    {R"(\bstd::\w+_distribution\b)", "differs between libraries", {}},
    {R"(\b(system_clock|steady_clock|high_resolution_clock|clock_gettime|gettimeofday|time\(NULL\))\b)",
     "a run reads no real clock",
     {}},
    {R"(\bstd::(thread|jthread|async|mutex|atomic)\b)", "a run has one thread", {}},
    {R"(\b(getenv|setlocale|rand|srand)\s*\()", "depends on the environment", {}},
    {R"(\bstd::(log|exp|pow|sin|cos|tan|log2|log10|exp2|sqrt|cbrt|tgamma|lgamma)\s*\()",
     "libm differs between machines; see model/math",
     {}},
    {R"(\bstd::(ranges::)?sort\s*\()",
     "unstable: algo::stable_sort, or say `no ties` and why above",
     {}},
    {R"(\b(throw|try|catch)\b)", "expected failure is a returned value", {}},
    {R"(\bthread_local\b)", "no hidden state", {}},
    {R"(#\s*include\s*<(yaml-cpp|fmt|nlohmann|CLI|Eigen|range|benchmark)/)",
     "this library has its one door elsewhere",
     {"sim/history/json.cpp"}},
};

std::string without_comment(const std::string& line) {
  const std::size_t at = line.find("//");
  return at == std::string::npos ? line : line.substr(0, at);
}

// What the compiler acts on: no comments, no text in quotes (but includes keep theirs).
std::string code_of(const std::string& line) {
  static const RE2 text("\"(\\\\.|[^\"\\\\])*\"");
  std::string code = without_comment(line);
  RE2::GlobalReplace(&code, text, "\"\"");
  return code;
}

void report(const std::vector<std::string>& complaints) {
  std::string all;
  for (const std::string& complaint : complaints) all += complaint + "\n";
  INFO(all);
  CHECK(complaints.empty());
}

}  // namespace

TEST_CASE("includes point downwards only") {
  std::vector<std::string> complaints;
  for (const Source& source : sources_below(kCode)) check_includes(source, complaints);
  report(complaints);
}

TEST_CASE("the include check notices a node that includes the simulator") {
  std::vector<std::string> complaints;
  check_includes({"protocols/assembly/node.cpp", {"#include \"sim/kernel/kernel.hpp\""}},
                 complaints);
  check_includes({"sim/invariants/world.cpp", {"#include \"protocols/store/store.hpp\""}},
                 complaints);
  check_includes({"sim/kernel/kernel.cpp", {"#include \"model/env.hpp\""}}, complaints);
  CHECK(complaints.size() == 2);
}

TEST_CASE("the include check notices a run, checker or kernel that knows a kind of system") {
  for (const std::string from : {"sim/run", "sim/invariants", "sim/kernel", "sim/system"}) {
    for (const std::string to : {"sim/builtin", "sim/hosting/attach", "protocols/sync"}) {
      std::vector<std::string> complaints;
      check_includes({from + "/a.cpp", {"#include \"" + to + "/b.hpp\""}}, complaints);
      CHECK(complaints.size() == 1);
    }
  }
}

TEST_CASE("the include check notices a simulated Linux that includes its adapters") {
  std::vector<std::string> complaints;
  check_includes({"sim/servers/host/a.cpp", {"#include \"sim/servers/linux/kernel/linux.hpp\""}},
                 complaints);
  CHECK(complaints.empty());
  check_includes({"sim/servers/linux/kernel/a.cpp", {"#include \"sim/servers/witness.hpp\""}},
                 complaints);
  CHECK(complaints.size() == 1);
}

TEST_CASE(
    "the include check notices a runner that includes the search, and a search that includes "
    "servers") {
  const auto accepts = [](const std::string& from, const std::string& to) {
    std::vector<std::string> complaints;
    check_includes({from + "/a.cpp", {"#include \"" + to + "/b.hpp\""}}, complaints);
    return complaints.empty();
  };
  CHECK(accepts("sim/app/commands", "sim/app/runner"));
  CHECK(accepts("sim/init", "sim/app/outputs"));
  CHECK_FALSE(accepts("sim/app/runner", "sim/app/commands"));
  CHECK_FALSE(accepts("sim/app/cli", "sim/explore/fuzz"));
  CHECK_FALSE(accepts("reports/run", "reports/html"));
  CHECK_FALSE(accepts("sim/invariants", "sim/history/transactions"));
  CHECK_FALSE(accepts("sim/app/commands", "sim/servers/images"));
}

TEST_CASE("sources use the containers and algorithms that are cheap to compile") {
  const RE2 dear(R"(\bstd::(map<|set<|erase_if\(|ranges::(any_of|all_of|none_of|stable_sort)\())");
  CHECK(RE2::PartialMatch("std::map<int, int> a;", dear));
  std::vector<std::string> complaints;
  for (const Source& source : sources_below(kCode)) {
    if (source.path == "model/tree_map.hpp" || is_below(source.path, "sim/init/templates"))
      continue;
    for (const std::string& line : source.lines) {
      if (RE2::PartialMatch(without_comment(line), dear))
        complaints.push_back(source.path + ": see model/tree_map.hpp and model/algo.hpp: " + line);
    }
  }
  report(complaints);
}

TEST_CASE("no directory of sim/run includes one above it") {
  std::vector<std::string> complaints;
  for (const Source& source : sources_below({"sim/run"}))
    check_layers(kRunLayers, source, complaints);
  report(complaints);
}

TEST_CASE("the layer check notices an upward include and an unknown directory") {
  const auto accepts = [](const std::string& from, const std::string& to) {
    std::vector<std::string> complaints;
    check_layers(kRunLayers, {"sim/run/" + from, {"#include \"sim/run/" + to + "\""}}, complaints);
    return complaints.empty();
  };
  CHECK(accepts("verdict/a.cpp", "recovery/b.hpp"));
  CHECK(accepts("causes/a.cpp", "causes/values/b.hpp"));
  CHECK_FALSE(accepts("recovery/a.cpp", "verdict/b.hpp"));
  CHECK_FALSE(accepts("causes/values/a.cpp", "observers/b.hpp"));
  CHECK_FALSE(accepts("run.hpp", "base/b.hpp"));
  CHECK_FALSE(accepts("unknown/a.cpp", "base/b.hpp"));
  CHECK_FALSE(accepts("a.cpp", "base/b.hpp"));
  CHECK_FALSE(accepts("runner/a.cpp", "unknown/b.hpp"));
}

TEST_CASE("a stage of sim/scenario includes only earlier ones") {
  std::vector<std::string> complaints;
  for (const Source& source : sources_below({"sim/scenario"}))
    check_layers(kScenarioLayers, source, complaints);
  report(complaints);

  const auto accepts = [](const std::string& from, const std::string& to) {
    std::vector<std::string> found;
    check_layers(kScenarioLayers,
                 {"sim/scenario/" + from, {"#include \"sim/scenario/" + to + "\""}}, found);
    return found.empty();
  };
  CHECK(accepts("draw/a.cpp", "read/nemesis/b.hpp"));
  CHECK_FALSE(accepts("migrate/a.cpp", "merge/b.hpp"));
  CHECK_FALSE(accepts("read/nemesis/a.cpp", "draw/b.hpp"));
  CHECK_FALSE(accepts("draw/a.cpp", "scenario.hpp"));
  CHECK_FALSE(accepts("unknown.cpp", "types.hpp"));
}

TEST_CASE("no class of sim/scenario has members in more than one source file") {
  report(scattered_classes(sources_below({"sim/scenario"})));

  const auto is_scattered = [](const std::string& line) {
    return !scattered_classes({{"a.cpp", {"void Reader::read() {"}}, {"b.cpp", {line}}}).empty();
  };
  CHECK(is_scattered("const std::string& Reader::name() const {"));
  CHECK(is_scattered("Reader::Reader(int size) {"));
  CHECK(is_scattered("const Form<Step> Reader::kStep = {"));
  CHECK_FALSE(is_scattered("  return Reader::make(1);"));
  CHECK_FALSE(is_scattered("Reader::Kind kind_of(int size) {"));
}

// The protocols are one library, so the linker does not check this.
TEST_CASE("a protocol includes only those that it is built on") {
  const std::map<std::string, std::set<std::string>> built_on = {
      {"node", {}},
      {"log", {}},
      {"reconcile", {}},
      {"versions", {}},
      {"raft", {"log"}},
      {"membership", {"raft", "log"}},
      {"partitioning", {"membership", "raft", "log"}},
      {"store", {"log", "versions"}},
      {"client", {"versions"}},
      {"sync", {"reconcile", "store", "versions", "membership", "raft", "log"}},
      {"replication",
       {"client", "sync", "partitioning", "store", "versions", "membership", "raft", "log"}},
      {"coordinator",
       {"client", "sync", "reconcile", "partitioning", "store", "versions", "membership", "raft",
        "log"}}};
  static const std::regex include("^#include \"protocols/(\\w+)/");
  std::vector<std::string> complaints;
  for (const auto& [protocol, allowed] : built_on) {
    for (const Source& source : sources_below({"protocols/" + protocol})) {
      for (const std::string& line : source.lines) {
        std::smatch match;
        if (!std::regex_search(line, match, include)) continue;
        // Every component is made from node/, and may report to audit/. None includes assembly/.
        const bool is_base = match[1] == "node" || (match[1] == "audit" && protocol != "node");
        if (match[1] == protocol || is_base || allowed.contains(match[1])) continue;
        complaints.push_back(source.path + ": " + line);
      }
    }
  }
  report(complaints);
}

TEST_CASE("nothing uses a library's private API") {
  static const std::regex private_api(
      R"(\b(boost|nlohmann|fmt|CLI|YAML|doctest|rc|Eigen|tl|benchmark)(::\w+)*::(detail|internal)\b)"
      R"(|#include <(bits|ext|.*/detail|.*/internal)/|\bstd::__|\b__gnu_cx{2})");
  CHECK(std::regex_search("boost::uuids::detail::md5 hasher;", private_api));
  CHECK(std::regex_search("#include <boost/uuid/detail/md5.hpp>", private_api));
  std::vector<std::string> complaints;
  for (const Source& source :
       sources_below({"model", "protocols", "sim", "reports", "scenarios", "bench", "tests"})) {
    if (source.path == "tests/rules/tidy/tidy_test.cpp") continue;
    for (const std::string& line : source.lines) {
      const auto has = [&line](const char* word) { return line.find(word) != std::string::npos; };
      const bool suspect = has("detail") || has("internal") || has("__") || has("#include <");
      if (suspect && std::regex_search(line, private_api)) {
        complaints.push_back(source.path + ": " + line);
      }
    }
  }
  report(complaints);
}

TEST_CASE("the core uses nothing that differs between machines, libraries or runs") {
  std::vector<std::string> complaints;
  std::vector<std::pair<Source, std::vector<std::string>>> sources_and_code;
  for (const Source& source : sources_below(kCore)) {
    auto& code = sources_and_code.emplace_back(source, 0).second;
    for (const std::string& line : source.lines) code.push_back(code_of(line));
  }
  for (const Ban& ban : kBans) {
    const RE2 pattern(ban.pattern);  // std::regex takes seconds for this many lines
    REQUIRE(pattern.ok());
    for (const auto& [source, code] : sources_and_code) {
      if (ban.except.contains(source.path)) continue;
      for (std::size_t n = 0; n < source.lines.size(); ++n) {
        if (!RE2::PartialMatch(code[n], pattern)) continue;
        if (n > 0 && source.lines[n - 1].find("no ties") != std::string::npos) continue;
        complaints.push_back(source.path + ":" + std::to_string(n + 1) + ": " + ban.why + ": " +
                             source.lines[n]);
      }
    }
  }
  report(complaints);
}

TEST_CASE("protocols leave it to a message's size whether it goes as a datagram") {
  std::vector<std::string> complaints;
  for (const Source& source : sources_below({"protocols"})) {
    if (is_below(source.path, "protocols/node")) continue;
    for (const std::string& line : source.lines) {
      if (code_of(line).find("Transport::datagram") == std::string::npos) continue;
      complaints.push_back(source.path + ": see protocols/node/sending.hpp: " + line);
    }
  }
  report(complaints);
}

TEST_CASE("files and lines stay within their bounds") {
  std::vector<std::string> complaints;
  const auto check = [&complaints](const Source& source, std::size_t lines_max) {
    if (source.lines.size() > lines_max) {
      complaints.push_back(source.path + ": " + std::to_string(source.lines.size()) +
                           " lines, at most " + std::to_string(lines_max));
    }
    bool in_text = false;
    for (std::size_t n = 0; n < source.lines.size(); ++n) {
      // Columns, not bytes: continuation bytes of UTF-8 take no place of their own.
      const auto columns =
          std::count_if(source.lines[n].begin(), source.lines[n].end(),
                        [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; });
      // Raw strings hold what a program prints, as long as it prints it.
      const std::size_t opens = source.lines[n].rfind("R\"(");
      const std::size_t closes = source.lines[n].rfind(")\"");
      const bool text = in_text || opens != std::string::npos;
      if (opens != std::string::npos) in_text = closes == std::string::npos || closes < opens;
      if (opens == std::string::npos && closes != std::string::npos) in_text = false;
      if (columns > 100 && !text) {
        complaints.push_back(source.path + ":" + std::to_string(n + 1) + ": " +
                             std::to_string(columns) + " columns, at most 100");
      }
    }
  };
  for (const Source& source : sources_below(kCode)) check(source, 600);
  for (const Source& source : sources_below({"tests", "bench"})) check(source, 1000);
  report(complaints);
}

TEST_CASE("no source folder holds more than 30 files") {
  // Folders of plugins, and the public headers.
  const std::set<std::string> exempt = {"model", "sim/faults", "sim/invariants"};
  std::map<std::string, std::size_t> files;
  for (const Source& source : sources_below(kCode)) {
    ++files[fs::path(source.path).parent_path().generic_string()];
  }
  std::vector<std::string> complaints;
  for (const auto& [folder, count] : files) {
    if (count > 30 && !exempt.contains(folder)) {
      complaints.push_back(folder + ": " + std::to_string(count) + " files");
    }
  }
  report(complaints);
}

TEST_CASE("the directories of unit tests mirror the source") {
  const std::set<std::string> others = {"e2e", "oracles", "rules", "support"};
  std::vector<std::string> complaints;
  for (const Source& source : sources_below({"tests"})) {
    const fs::path folder = fs::path(source.path).parent_path().lexically_relative("tests");
    if (!others.contains(folder.begin()->string()) && !fs::is_directory(kRoot / folder)) {
      complaints.push_back(source.path + ": there is no source directory " + folder.string());
    }
  }
  report(complaints);
}

TEST_CASE("every plugin has a test of its own stem") {
  const std::vector<std::string> plugin_folders = {
      "protocols/sync", "protocols/versions",    "protocols/partitioning",  "sim/distributions",
      "sim/faults",     "sim/history/workloads", "sim/history/convergence", "sim/invariants"};
  static const std::regex registration(
      R"(\b((Mechanisms|Conflicts|Placements|Distributions|Faults|Invariants)::add|add_workload|register_invariant<\w+>)\()");
  std::vector<std::string> complaints;
  std::size_t plugins = 0;
  for (const std::string& folder : plugin_folders) {
    for (const Source& source : sources_below({folder})) {
      if (!source.path.ends_with(".cpp")) continue;
      const bool registers =
          std::any_of(source.lines.begin(), source.lines.end(),
                      [](const auto& l) { return std::regex_search(l, registration); });
      if (!registers) continue;
      ++plugins;
      const std::string stem = fs::path(source.path).stem().string();
      const std::string tests = "tests/" + fs::path(source.path).parent_path().generic_string();
      if (!fs::exists(kRoot / tests / (stem + "_test.cpp"))) {
        complaints.push_back(source.path + ": no " + tests + "/" + stem + "_test.cpp");
      }
      const std::string text = [&source] {
        std::string all;
        for (const std::string& line : source.lines) all += line + "\n";
        return all;
      }();
      std::string name = stem;
      std::replace(name.begin(), name.end(), '_', '-');
      if (text.find("\"" + name + "\"") == std::string::npos) {
        complaints.push_back(source.path + ": registers no plugin named " + name);
      }
    }
  }
  CHECK(plugins >= 20);
  report(complaints);
}

TEST_CASE("planted bugs stand in protocols' .cpp files, each listed and each there") {
  static const std::regex use("MUTANT\\(\"([^\"]+)\"\\)");
  std::set<std::string> used;
  std::vector<std::string> complaints;
  for (const Source& source : sources_below(kCode)) {
    if (source.path.starts_with("model/mutant")) continue;
    for (const std::string& raw : source.lines) {
      if (raw.find("MUTANT") == std::string::npos) continue;
      const std::string line = without_comment(raw);
      for (std::sregex_iterator m(line.begin(), line.end(), use), end; m != end; ++m) {
        used.insert((*m)[1].str());
        if (!is_below(source.path, "protocols") || !source.path.ends_with(".cpp")) {
          complaints.push_back(source.path + ": a mutant outside protocols/*.cpp");
        }
      }
    }
  }
  static const std::regex listed("^\\s*\\{\"([a-z0-9-]+)\"");
  std::set<std::string> known;
  for (const std::string& line : read_lines(kRoot / "model/mutant.cpp")) {
    std::smatch match;
    if (std::regex_search(line, match, listed)) known.insert(match[1].str());
  }
  CHECK(known.size() >= 8);
  CHECK(used == known);
  report(complaints);
}

TEST_CASE("headers say what they are for and are included once") {
  std::vector<std::string> complaints;
  for (const Source& source : sources_below(kCode)) {
    if (!source.path.ends_with(".hpp")) continue;
    if (source.lines.empty() || !source.lines.front().starts_with("// ")) {
      complaints.push_back(source.path + ": does not open with what it is for");
    }
    if (std::find(source.lines.begin(), source.lines.end(), "#pragma once") == source.lines.end()) {
      complaints.push_back(source.path + ": no #pragma once");
    }
  }
  report(complaints);
}

TEST_CASE("the top level holds what it should and nothing else") {
  const std::set<std::string> allowed = {
      "CMakeLists.txt", "CMakePresets.json", "README.md", "dev",   "sim",   "model",  "protocols",
      "scenarios",      "reports",           "tests",     "bench", "build", "results"};
  std::vector<std::string> complaints;
  for (const auto& entry : fs::directory_iterator(kRoot)) {
    const std::string name = entry.path().filename().string();
    if (!name.starts_with(".") && !allowed.contains(name)) complaints.push_back(name);
  }
  report(complaints);
}

}  // namespace tidy_test
