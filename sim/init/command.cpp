#include "sim/init/command.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <system_error>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/load.hpp"
#include "sim/app/cli/shared_flags.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/init/init_program.hpp"
#include "sim/init/init_strategy.hpp"
#include "sim/init/init_system.hpp"
#include "sim/init/new_files.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/schema/schema.hpp"

namespace rejoin::app {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kJsonManual =
    "`rejoin help reference/handler` describes its events and actions.";

using Files = StarterFiles;

std::string program_of(const Language& language) {
  return language.name == "c++" ? "build/store" : program_words();
}

std::string filled(std::string_view text, const Language& language) {
  return filled_template(text, {{"@CODE@", std::string(language.code)},
                                {"@SYSTEM@", std::string(language.system)},
                                {"@BUILD@", std::string(language.build)},
                                {"@BUILT@", std::string(language.built)},
                                {"@PACKAGES@", std::string(language.packages)},
                                {"@MANUAL@", std::string(language.manual)},
                                {"@PROGRAM@", program_of(language)}});
}

Files files_of(const Language& language) {
  Files out;
  const std::string own = std::string(language.folder) + "/";
  for (const std::string& folder : {std::string("common/"), own}) {
    for (const sim::BuiltinFile& file : sim::embedded_files(template_data())) {
      if (!file.name.starts_with(folder)) continue;
      const std::string name = replaced(std::string(file.name.substr(folder.size())), "dot-", ".");
      out[name] = folder == own ? std::string(file.text) : filled(file.text, language);
    }
  }
  out["schema.json"] = sim::json_schema(vocabulary());
  return out;
}

// Of all but a new repository. Who may not look finds out when writing.
bool is_vacant(const fs::path& folder) {
  std::error_code error;
  const fs::directory_iterator files(folder, error);
  return error || std::all_of(begin(files), end(files),
                              [](const auto& file) { return file.path().filename() == ".git"; });
}

void print_next(const Language& language, const std::string& folder, const Files& files) {
  reports::Page page(report_width(), wants_colour());
  std::error_code error;
  const bool is_here = fs::equivalent(folder, ".", error);
  page.paragraph("A small replicated store is in " + (is_here ? "this directory" : folder) +
                 ". It contains a deliberate bug:");
  std::string names;
  for (const auto& [name, text] : files) append_item(names, name);
  page.paragraph(names, 2);
  page.section("Try next");
  const auto suggest = [&page](const std::string& command, std::string_view what) {
    page.verbatim(command, 2, reports::Paint::strong);
    if (!what.empty()) page.paragraph(what, 6);
  };
  if (!is_here) suggest("cd " + shell_word(folder), "");
  const std::string sources = language.name == "c++" ? own_sources() : "";
  if (!sources.empty()) {
    suggest("cmake -G Ninja -B build -DREJOIN=" + shell_word(sources) + " && cmake --build build",
            "also builds rejoin, which takes a few minutes the first time");
  } else if (!language.build.empty()) {
    suggest(std::string(language.build), "");
  }
  suggest(program_of(language) + " fuzz scenario.yaml -x",
          "searches for an outage that breaks the store, and shows how to reproduce it");
  print(page.take());
}

}  // namespace

std::string own_sources() {
  std::error_code error;
  fs::path folder = fs::read_symlink("/proc/self/exe", error);
  while (folder.has_relative_path()) {
    folder = folder.parent_path();
    if (fs::exists(folder / "model/system.hpp", error)) return folder.string();
  }
  return {};
}

const std::vector<Language>& languages() {
  static const std::vector<Language> all = {
      {.name = "python",
       .also = {"py", "python3"},
       .folder = "python",
       .code = "node.py",
       .system = R"({ handler: "python3 node.py" })",
       .build = "",
       .built = "",
       .packages = "python3",
       .manual = kJsonManual},
      {.name = "go",
       .also = {"golang"},
       .folder = "go",
       .code = "main.go",
       .system = "{ handler: ./store }",
       .build = "go build",
       .built = "/store",
       .packages = "golang",
       .manual = kJsonManual},
      {.name = "rust",
       .also = {"rs"},
       .folder = "rust",
       .code = "src/lib.rs",
       .system = "{ library: target/release/libstore.so }",
       .build = "cargo build --release",
       .built = "target/",
       .packages = "cargo",
       .manual = "Its events and actions are described in `src/rejoin.rs`."},
      {.name = "typescript",
       .also = {"ts", "javascript", "js", "node"},
       .folder = "typescript",
       .code = "node.mjs",
       .system = R"({ handler: "node node.mjs" })",
       .build = "",
       .built = "node_modules/",
       .packages = "nodejs",
       .manual = kJsonManual},
      {.name = "c",
       .also = {},
       .folder = "c",
       .code = "store.c",
       .system = "{ library: ./libstore.so }",
       .build = "make",
       .built = "libstore.so",
       .packages = "gcc libc6-dev make",
       .manual = "Its events and actions are described in `rejoin_system.h`."},
      {.name = "c++",
       .also = {"cpp", "cxx", "cc"},
       .folder = "cpp",
       .code = "store.cpp",
       .system = "store",
       .build = "cmake -B build && cmake --build build",
       .built = "build/",
       .packages = "",
       .manual = "Its events and actions are described in `model/system.hpp` of rejoin."},
  };
  return all;
}

std::vector<std::string> language_names() {
  return names_of(languages());
}

const Language* find_language(std::string_view name) {
  const std::string wanted = ascii_lower(name);
  for (const Language& language : languages()) {
    if (language.name == wanted || is_any_of(wanted, language.also)) return &language;
  }
  return nullptr;
}

namespace init_command {
namespace {

ExitStatus write_files(const Files& files, const std::string& directory,
                       const auto& print_next_steps) {
  const fs::path folder = directory;
  std::error_code error;
  if (fs::is_directory(folder, error) && !is_vacant(folder)) {
    return fail_with(error_text("the directory `" + directory + "` is not empty",
                                "choose a directory that is new or empty"));
  }
  NewFiles writing;
  fs::path path = folder;
  error = writing.make_folder(folder);
  for (auto file = files.begin(); !error && file != files.end(); ++file) {
    path = folder / file->first;
    error = writing.write(path, file->second);
  }
  if (error) {
    return fail_with(error_text("cannot write `" + path.string() + "`: " + error.message()));
  }
  writing.keep();
  print_next_steps();
  return ExitStatus::as_expected;
}

Action read_example_flag(Args& args) {
  const std::string name = args.text("--example");
  const std::vector<std::string> known = example_system_names();
  args.forbid({"--lang", "--program", "--node", "--procfile", "--compose", "--strategy"},
              "cannot be combined with --example, which copies an example");
  if (algo::count(known, name) == 0) {
    args.fail(args.first_given({"--example"}) + ": there is no example `" + name + "`",
              hint_of(name, known, "examples"));
  }
  return [name, directory = args.text("DIR").empty() ? name : args.text("DIR")] {
    return write_files(example_system_files(name), directory,
                       [&] { print_example_next(name, directory); });
  };
}

Flags declare_flags() {
  Flags out = {
      Flag{"DIR", "",
           "A new or empty directory; for existing servers, any (default: the current one)"}
          .completed_by(complete_directories),
      Flag{"--lang", "LANGUAGE", join_words(language_names(), "or"), language_names().front()}
          .with_choices(language_names()),
      Flag{"--strategy", "",
           "Write a sync strategy for the built-in store instead, in python, go or cpp"},
      Flag{"--example", "NAME",
           "Copy an example into DIR (default: NAME), and say what it needs: " +
               join_words(example_system_names(), "or")}
          .with_alias("--system")
          .with_choices(example_system_names())};
  std::ranges::move(server_flags(), std::back_inserter(out));
  return out;
}

Action read_flags(Args& args) {
  // The suggested commands are for another directory, from which `./dev rejoin` is not found.
  if (program_words().ends_with("dev rejoin") && program_words().starts_with('.')) {
    const std::string script = program_words().substr(0, program_words().rfind(' '));
    set_program_words(shell_word(fs::absolute(script).lexically_normal()) + " rejoin");
  }
  const std::string source = server_source(args);
  if (args.has("--example")) return read_example_flag(args);
  const std::string name = args.text("--lang");
  const Language* const language = find_language(name);
  if (language == nullptr) {
    args.fail("--lang: there is no language `" + name + "`",
              hint_of(name, language_names(), "languages"));
    return {};
  }
  if (!source.empty()) {
    args.forbid({"--strategy"}, "cannot be combined with " + source);
    args.forbid({"--lang"}, "is for a new store, and " + source + " for an existing server");
    return read_server_flags(args, source);
  }
  const std::string directory = args.text("DIR");
  if (directory.empty())
    args.fail("`rejoin init` needs the name of a new directory", "rejoin init my-store");
  if (args.has("--strategy")) {
    if (strategy_files(*language).empty())
      args.fail("--strategy has no starter in " + std::string(language->name),
                "use --lang python, go or cpp; a sync handler works in any language");
    return [=] {
      return write_files(strategy_files(*language), directory,
                         [&] { print_strategy_next(*language, directory); });
    };
  }
  return [=] {
    const Files files = files_of(*language);
    return write_files(files, directory, [&] { print_next(*language, directory, files); });
  };
}

[[maybe_unused]] const bool kProvided = provide(Part::servers);

const bool kRegistered = Commands::add(
    {.name = "init",
     .order = 120,
     .task = Task::own_system,
     .usage = "DIR",
     .summary = "Create a small store, or a scenario for your server",
     .details = "The directory gets a store with a deliberate bug, a scenario that runs it on "
                "three nodes, and a CI workflow that searches it for failures. Replace the store "
                "with your own system. With --program, --node, --procfile or --compose, only a "
                "scenario is written: `rejoin` runs your servers for a few seconds of virtual "
                "time, reports what they do, and detects their protocols, their requests, a "
                "readiness check and the time to start. It reads OpenAPI documents, gRPC "
                "reflection and Redis's COMMAND, and then guesses for up to ten processor seconds. "
                "It tries each request that --try or --set gives, and names those that are "
                "missing. It exits with 1 unless the "
                "healthy nodes form a cluster and serve every kind of operation that the test "
                "sends. Existing files are never overwritten.",
     .guide = "guides/own-code",
     .examples = {{"init my-store", "Create a store in Python."},
                  {"init --lang rust my-store",
                   "Create it in Rust; `fuzz scenario.yaml` finds its bug."},
                  {"init --program \"./server --port 8080\"",
                   "Write scenario.yaml for an unmodified server."},
                  {"init --program \"./server {peers}\" --consistency eventual --set "
                   "cluster.nodes=5 --set cluster.replication=3",
                   "Do that for a sharded store."},
                  {"init --node \"./kv -p 8001\" --node \"./kv -p 8002 -join localhost:8001\"",
                   "Do that for a cluster that you start in several terminals."},
                  {"init --compose compose.yaml --replace kv=./kv",
                   "Do that for a Compose file, with a program in place of an image."},
                  {"init --program ./server --try \"curl -X PUT localhost:8080/db/foo -d bar\"",
                   "Derive the requests from a command of the server's README."},
                  {"init --strategy my-sync", "Create a sync strategy, and a comparison for it."},
                  {"init --example redis-cluster", "Start from the example of Redis Cluster."}},
     .exits = {{ExitStatus::as_expected, "The files were written."},
               {ExitStatus::not_as_expected,
                "The scenario was written, but a request failed or could not be tried."},
               {ExitStatus::bad_input,
                "Invalid input, the program is not a server, or the directory is not writable; "
                "nothing was written."}},
     .flags = declare_flags,
     .read = read_flags,
     .activity = "trying the system"});

}  // namespace
}  // namespace init_command
}  // namespace rejoin::app
