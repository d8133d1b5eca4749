#include "sim/scenario/merge/load.hpp"

#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "sim/scenario/merge/chosen_names.hpp"
#include "sim/scenario/merge/incidents.hpp"
#include "sim/scenario/merge/merge.hpp"
#include "sim/scenario/migrate/migrate.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/hints/deployment_file.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/parse/yaml.hpp"

namespace rejoin::sim {
namespace load_chain {
namespace {

constexpr std::size_t kExtendsMax = 16;

// One path for one file, however it was spelled.
std::string identity(const std::string& file) {
  return is_builtin(file) ? file : canonical_path(file);
}

// Returns the file that `extends` of the last file in `chain` names.
std::optional<std::string> base_of(const std::vector<std::string>& chain, const Tree& extends,
                                   Problems& problems) {
  const std::string next = file_beside(chain.back(), extends.text);
  const auto again = algo::find(chain, identity(next), identity);
  if (!extends.is_scalar() || extends.text.empty()) {
    problems.add(extends.mark, "`extends` takes a file, not " + found(extends));
  } else if (again != chain.end()) {
    const std::vector<std::string> cycle(again, chain.end());
    problems.add(extends.mark, "`extends` forms a cycle: " + join(cycle, " -> ") + " -> " + next);
  } else if (chain.size() == kExtendsMax) {
    problems.add(extends.mark,
                 "more than " + std::to_string(kExtendsMax) + " files that extend one another");
  } else {
    return next;
  }
  return std::nullopt;
}

// Appends the migrated trees of the file and of those that it extends.
void add_file(const std::string& file, const std::string& text, LoadOptions options,
              std::vector<Tree>& trees, LoadedFile& out, Problems& problems) {
  if (const BuiltinFile* const keyed = options.is_keyed ? keyed_form_of(file) : nullptr) {
    const std::string name = full_name(*keyed);
    out.notes.push_back("`keys` and `mix` do not apply to " + file + ", so this uses " + name +
                        ", which checks less");
    return add_file(name, std::string(keyed->text), options, trees, out, problems);
  }
  out.files.push_back(file);
  if (const auto error = deployment_file_error(file, text))
    return problems.add({std::make_shared<Source>(Source{file, {}})}, *error);
  std::optional<Tree> tree = parse_yaml(file, text, problems);
  if (!tree) return;
  if (!tree->is_map()) {
    return problems.add(tree->mark, "a scenario must be a map, not " + found(*tree),
                        tree->is_list() ? "put steps under `timeline:`"
                                        : "start with `format: 1`; each line is `key: value`");
  }
  trees.push_back(migrate(*std::move(tree), file, options.is_base, out.notes, problems));
  const Tree* const extends = trees.back().find("extends");
  if (extends == nullptr) return;
  const auto base = base_of(out.files, *extends, problems);
  options.is_base = true;
  if (const auto next = base ? read_file(*base, extends->mark, problems) : std::nullopt)
    add_file(*base, *next, options, trees, out, problems);
}

}  // namespace
}  // namespace load_chain

LoadedFile load_file(const std::string& file, const std::string& text, const Vocabulary& vocabulary,
                     LoadOptions options, Problems& problems) {
  LoadedFile out;
  std::vector<Tree> trees;
  load_chain::add_file(file, text, options, trees, out, problems);
  if (!problems.empty()) return out;
  for (Tree& each : trees) settle_labels(each, trees.size() == 1, problems);
  Tree& merged = out.tree.emplace(std::move(trees.back()));
  write_out_standard_incidents(merged, vocabulary, problems);
  for (std::size_t i = trees.size() - 1; i > 0; --i) {
    // These identify a file, so they are not inherited.
    for (const char* own : {"name", "about", "found"}) merged.erase(own);
    write_out_standard_incidents(trees[i - 1], vocabulary, problems, merged.find("incidents"));
    merged = merge(std::move(merged), trees[i - 1], vocabulary, problems);
  }
  drop_comments_among_names(merged, vocabulary, out.notes);
  return out;
}

}  // namespace rejoin::sim
