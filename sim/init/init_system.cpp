#include "sim/init/init_system.hpp"

#include <sstream>

#include "model/listing.hpp"
#include "reports/terminal/page.hpp"
#include "sim/app/cli/shell.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/help/topics.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace example_system {
namespace {

constexpr std::string_view kFolder = "examples/";
constexpr std::string_view kInstall = "# Install: ";

// The first page that runs the command that copies this example, or else the guide for any server.
std::string guide_of(const std::string& name) {
  for (const auto& [page, text] : sim::embedded_files(manual_data())) {
    if (text.find("$ rejoin init --example " + name) != text.npos)
      return std::string(page.substr(0, page.rfind('.')));
  }
  return "guides/servers";
}

}  // namespace
}  // namespace example_system

std::vector<std::string> example_system_names() {
  using namespace example_system;
  std::vector<std::string> out;
  for (const sim::BuiltinFile& file : sim::embedded_files(template_data())) {
    if (!file.name.starts_with(kFolder)) continue;
    const std::string name(file.name.substr(kFolder.size(), file.name.rfind('/') - kFolder.size()));
    if (out.empty() || out.back() != name) out.push_back(name);
  }
  return out;
}

StarterFiles example_system_files(const std::string& name) {
  const std::string prefix = std::string(example_system::kFolder) + name + '/';
  StarterFiles out;
  for (const sim::BuiltinFile& file : sim::embedded_files(template_data())) {
    if (!file.name.starts_with(prefix)) continue;
    // The path of the schema holds only in rejoin's own repository.
    const bool has_schema = file.text.starts_with("# yaml-language-server:");
    out[std::string(file.name.substr(prefix.size()))] =
        file.text.substr(has_schema ? file.text.find('\n') + 1 : 0);
  }
  return out;
}

void print_example_next(const std::string& name, const std::string& folder) {
  const StarterFiles files = example_system_files(name);
  reports::Page page(report_width(), wants_colour());
  page.paragraph("The example " + name + " is in " + folder + ":");
  page.paragraph(join(files, ", ", [](const auto& file) { return file.first; }), 2);
  if (!files.contains("cluster.yaml")) {
    page.section("Try next");
    page.verbatim("cd " + shell_word(folder), 2, reports::Paint::strong);
    page.verbatim(program_words() + " help " + example_system::guide_of(name), 2,
                  reports::Paint::strong);
    return print(page.take());
  }
  page.section("Install what it needs");
  page.verbatim("cd " + shell_word(folder), 2, reports::Paint::strong);
  std::istringstream lines(files.at("cluster.yaml"));
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(example_system::kInstall)) continue;
    page.verbatim(line.substr(example_system::kInstall.size()), 2, reports::Paint::strong);
  }
  page.section("Try next");
  page.verbatim(program_words() + " run failover.yaml", 2, reports::Paint::strong);
  page.verbatim(program_words() + " fuzz unsafe.yaml --seeds 1..20 -x", 2, reports::Paint::strong);
  print(page.take());
}

}  // namespace rejoin::app
