#include "sim/app/help/topics.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>

#include "model/algo.hpp"
#include "model/check.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "model/text/synonyms.hpp"
#include "sim/app/cli/terminal.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/app/help/markdown.hpp"
#include "sim/scenario/migrate/old_names.hpp"
#include "sim/scenario/parse/builtin.hpp"

namespace rejoin::app {

namespace help_topics {
namespace {

using markdown::Block;
using Blocks = std::vector<Block>;

constexpr std::string_view kFieldsPage = "reference/scenario-fields";
constexpr std::string_view kVerdictsPage = "reference/verdicts";

struct ManualPage {
  std::string path;  // `guides/ci`
  std::string_view text;
  mutable std::optional<markdown::Document> parsed{};

  [[nodiscard]] std::string stem() const { return path.substr(path.rfind('/') + 1); }
  // Most topics need only one or two pages, so each is parsed when it is first read.
  [[nodiscard]] const markdown::Document& document() const {
    if (!parsed) parsed = markdown::parse(text);
    return *parsed;
  }
  [[nodiscard]] const Blocks& blocks() const { return document().blocks; }
};

// In the order in which a word is looked up, which puts guides before the internals.
const std::vector<ManualPage>& pages() {
  static const std::vector<ManualPage> all = [] {
    std::vector<ManualPage> out;
    for (const auto& [name, text] : sim::embedded_files(manual_data()))
      out.push_back({std::string(name.substr(0, name.rfind('.'))), text});
    algo::stable_sort(out, {}, [](const ManualPage& page) {
      const Words order = {"", "guides/", "store/", "reference/", "results/"};
      return algo::find(order, page.path.substr(0, page.path.find('/') + 1)) - order.begin();
    });
    return out;
  }();
  return all;
}

const ManualPage& page_at(std::string_view path) {
  const auto found = algo::find(pages(), path, &ManualPage::path);
  CHECK_THAT(found != pages().end());
  return *found;
}

// Ignores case and backquotes, and treats spaces as hyphens.
bool has_name(std::string_view text, std::string_view word) {
  const auto key = [](std::string_view each) {
    return ascii_lower(replaced(replaced(std::string(each), "`", ""), " ", "-"));
  };
  return same_name(key(text), key(word));
}

// The heading, and everything up to the next one of its level.
Blocks section_of(const ManualPage& page, std::string_view title) {
  const auto is_heading = [](const Block& each) { return each.kind == Block::Kind::heading; };
  const auto first = algo::find_if(page.blocks(), [&](const Block& each) {
    return is_heading(each) &&
           (has_name(each.text, title) || markdown::anchor_of(each.text) == title);
  });
  if (first == page.blocks().end()) return {};
  return {first, std::find_if(first + 1, page.blocks().end(), [&](const Block& each) {
            return is_heading(each) && each.level <= first->level;
          })};
}

// Each row whose first cell names the word, as a table of its own below the heading above it.
Blocks rows_of(const Blocks& blocks, std::string_view word) {
  Blocks out;
  const Block* heading = nullptr;
  for (const Block& block : blocks) {
    if (block.kind == Block::Kind::heading) heading = &block;
    for (std::size_t i = 1; i < block.rows.size() && heading != nullptr; ++i) {
      const auto names_word = [word](const std::string& name) { return has_name(name, word); };
      if (algo::none_of(split_at(block.rows[i].front(), ", "), names_word)) continue;
      out.push_back(*heading);
      out.push_back({.kind = Block::Kind::table, .rows = {block.rows.front(), block.rows[i]}});
    }
  }
  return out;
}

// The table of the fields of a map. Maps with the same fields share one, whose heading names them.
Blocks fields_within(const std::string& path) {
  const ManualPage& page = page_at(kFieldsPage);
  for (const Block& block : page.blocks()) {
    if (block.kind != Block::Kind::heading) continue;
    for (const std::string& name : split_at(block.text, ", ")) {
      if (same_name(name, path)) return section_of(page, block.text);
    }
  }
  return {};
}

// `limits.settle-quiet`, or `settle-quiet` wherever it occurs.
Blocks field_blocks(const std::string& path, bool with_row) {
  if (path.empty() || path.ends_with('.')) return {};
  const std::size_t dot = path.rfind('.');
  const std::string parent = dot == path.npos ? "" : path.substr(0, dot);
  const std::string key = sim::current_name(parent, path.substr(dot + 1));
  Blocks out;
  if (with_row)
    out = rows_of(parent.empty() ? page_at(kFieldsPage).blocks() : fields_within(parent), key);
  const Blocks inner = fields_within(parent.empty() ? key : parent + "." + key);
  out.insert(out.end(), inner.begin(), inner.end());
  return out;
}

Blocks verdict_blocks(const std::string& word) {
  const Blocks& all = page_at(kVerdictsPage).blocks();
  const auto table = algo::find(all, Block::Kind::table, &Block::kind);
  return rows_of({all.begin(), table == all.end() ? table : table + 1}, word);
}

std::string text_of(const Blocks& blocks, const Words& others = {}) {
  if (blocks.empty()) return "";
  reports::Page page(report_width(), wants_colour());
  markdown::put(page, blocks);
  if (!others.empty()) page.section("See also");
  for (const std::string& other : others) page.verbatim("rejoin help " + other, 2);
  return page.take();
}

// The pages that a page links to.
Words links_of(const ManualPage& page) {
  Words out;
  for (const std::string& link : page.document().links) {
    const std::string path = sim::file_beside(page.path, link.substr(0, link.find(".md")));
    if (path != page.path && algo::count(pages(), path, &ManualPage::path) != 0 &&
        algo::count(out, path) == 0)
      out.push_back(path);
  }
  return out;
}

// The names of all plugins and top-level fields.
Words listed_words() {
  Words out;
  for (const ListKind& kind : list_kinds()) {
    if (kind.entries == nullptr) continue;
    for (const ListEntry& entry : kind.entries()) out.push_back(entry.name);
  }
  return out;
}

// `guides/ci`, `ci` or `store`; also as a file's name, as messages and links give it.
std::vector<const ManualPage*> pages_called(std::string name) {
  name = replaced(std::move(name), "sim/manual/", "");
  if (name.ends_with(".md")) name.resize(name.size() - 3);
  std::vector<const ManualPage*> out;
  for (const ManualPage& page : pages()) {
    if (has_name(page.path, name) || has_name(page.path, name + "/README") ||
        has_name(page.stem(), name) || (name == "manual" && page.path == "README"))
      out.push_back(&page);
  }
  return out;
}

}  // namespace
}  // namespace help_topics

Names manual_pages() {
  Names out;
  for (const auto& page : help_topics::pages())
    out.emplace_back(page.path, page.blocks().front().text);
  return out;
}

std::string definition_of(const std::string& word) {
  using namespace help_topics;
  const std::string meanings = meanings_of(word, true);
  Words parts = {text_of(verdict_blocks(word), {std::string(kVerdictsPage)}), meanings,
                 text_of(field_blocks(word, /*with_row=*/meanings.empty()))};
  std::erase(parts, "");
  // A word of another tool may also be the name of some nested field.
  if (const std::string ours = synonym_among(word, listed_words()); !ours.empty() && !parts.empty())
    parts.push_back("See also: rejoin help " + ours + "\n");
  if (const Words path = split_at(word, "."); parts.empty() && path.size() > 1) {
    // A plugin, as in `nemesis.faults.crash`.
    if (!field_blocks(path.front(), true).empty() && algo::count(listed_words(), path.back()) != 0)
      return meanings_of(path.back());
    // The parameter of a plugin, as in `cluster.system.program.retries`.
    const auto has_it = [&path](const ListEntry& entry) {
      return is_called(entry, path[path.size() - 2]) &&
             algo::any_of(entry.params, [&path](const ParamSpec& each) {
               return same_name(each.name, path.back());
             });
    };
    for (const ListKind& kind : list_kinds()) {
      if (kind.entries != nullptr && algo::any_of(kind.entries(), has_it))
        return meanings_of(path[path.size() - 2]);
    }
    // The fields of a system may also stand below its name.
    constexpr std::string_view kProgram = "cluster.system.program.";
    if (word.starts_with(kProgram))
      return definition_of("cluster.system." + word.substr(kProgram.size()));
  }
  return join(parts, "\n");
}

std::string topic_text(const std::string& topic) {
  using namespace help_topics;
  if (trimmed(topic, " .#").empty()) return "";
  const std::size_t hash = topic.find('#');
  const auto called = pages_called(topic.substr(0, hash));
  if (hash != topic.npos)
    return called.empty() ? "" : text_of(section_of(*called.front(), topic.substr(hash + 1)));
  Words others;
  for (const ManualPage* const page : called) others.push_back(page->path);
  // A name that only a nested field has, such as `faults`, yields to a page.
  if (called.empty() || !meanings_of(topic, true).empty()) {
    if (std::string out = definition_of(topic); !out.empty()) {
      for (const std::string& other : others) out += "\nSee also: rejoin help " + other + "\n";
      return out;
    }
  }
  if (!called.empty()) {
    others.erase(others.begin());
    for (std::string& link : links_of(*called.front())) {
      if (algo::count(others, link) == 0) others.push_back(std::move(link));
    }
    return text_of(called.front()->blocks(), others);
  }
  Blocks found;
  for (const ManualPage& page : pages()) {
    Blocks blocks = section_of(page, topic);
    if (blocks.empty()) blocks = rows_of(page.blocks(), topic);
    if (!blocks.empty()) others.push_back(page.path);
    if (found.empty()) found = std::move(blocks);
  }
  return text_of(found, others);
}

std::string topic_hint(const std::string& topic) {
  using namespace help_topics;
  constexpr std::size_t kPagesMax = 6;
  Words known = names_of(listed_commands());
  std::ranges::move(listed_words(), std::back_inserter(known));
  Words mentions;
  for (const ManualPage& page : pages()) {
    known.insert(known.end(), {page.stem(), page.path});
    if (ascii_lower(page.text).find(ascii_lower(topic)) != std::string::npos)
      mentions.push_back(page.path);
  }
  std::string map;
  for (const Block& block : page_at(kFieldsPage).blocks()) {
    if (block.kind == Block::Kind::heading) map = split_at(block.text, ", ").front();
    for (std::size_t i = 1; i < block.rows.size(); ++i)
      known.push_back(map + "." + replaced(block.rows[i].front(), "`", ""));
  }
  const std::string nearest = nearest_name(topic, known);
  return (nearest.empty() ? "" : "did you mean `" + nearest + "`? ") +
         (mentions.empty()
              ? "`rejoin help topics` lists the pages"
              : "these pages mention it: " + reports::first_items(mentions, kPagesMax));
}

}  // namespace rejoin::app
