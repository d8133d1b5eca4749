#include "sim/init/init_strategy.hpp"

#include "model/listing.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

StarterFiles strategy_files(const Language& language) {
  const bool is_linked = language.folder == "cpp";
  const std::string command = language.folder == "go" ? "./sync" : "python3 sync.py";
  const std::string sync = is_linked ? "my-sync" : "{ handler: \"" + command + "\" }";
  StarterFiles out;
  for (const std::string_view folder : {language.folder, std::string_view("common")}) {
    const std::string prefix = "strategy/" + std::string(folder) + "/";
    for (const sim::BuiltinFile& file : sim::embedded_files(template_data())) {
      if (file.name.starts_with(prefix))
        out[replaced(std::string(file.name.substr(prefix.size())), "dot-", ".")] =
            replaced(std::string(file.text), "@SYNC@", sync);
      if (is_linked && file.name == "cpp/CMakeLists.txt")
        out["CMakeLists.txt"] = replaced(replaced(std::string(file.text), "store", "sync"),
                                         "the system", "the strategy");
    }
    if (out.empty()) break;
  }
  return out;
}

void print_strategy_next(const Language& language, const std::string& folder) {
  reports::Page page(report_width(), wants_colour());
  page.paragraph("A sync strategy that copies partitions is in " + folder +
                 ". It contains a deliberate bug:");
  page.paragraph(join(strategy_files(language), ", ", [](const auto& file) { return file.first; }),
                 2);
  page.section("Try next");
  const auto suggest = [&page](const std::string& command) {
    page.verbatim(command, 2, reports::Paint::strong);
  };
  const bool is_linked = language.folder == "cpp";
  const std::string program = is_linked ? "build/sync" : program_words();
  suggest("cd " + shell_word(folder));
  if (is_linked && !own_sources().empty()) {
    suggest("cmake -G Ninja -B build -DREJOIN=" + shell_word(own_sources()) +
            " && cmake --build build");
  } else if (!language.build.empty()) {
    suggest(std::string(language.build));
  }
  suggest(program + " fuzz scenario.yaml -x");
  page.paragraph("finds the bug, and shows how to reproduce it", 6);
  suggest(program + " compare compare.yaml");
  page.paragraph("puts the strategy next to the built-in ones", 6);
  print(page.take());
}

}  // namespace rejoin::app
