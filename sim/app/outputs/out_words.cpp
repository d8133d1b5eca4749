#include "sim/app/outputs/out_words.hpp"

#include <array>
#include <utility>

namespace rejoin::app {

namespace {

// What a file is by its ending; the command may not write it.
std::string kind_by_ending(std::string_view file) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 13> kEndings = {
      {{".html", "html"},
       {".htm", "html"},
       {".json", "json"},
       {".jsonl", "jsonl"},
       {".csv", "csv"},
       {".md", "markdown"},
       {".svg", "svg"},
       {".txt", "text"},
       {".xml", "junit"},
       {".sarif", "sarif"},
       {".yaml", "schedule"},
       {".edn", "edn"},
       {".mmd", "mermaid"}}};
  for (const auto& [ending, kind] : kEndings) {
    if (file.size() > ending.size() && file.ends_with(ending)) return std::string(kind);
  }
  return {};
}

bool has(const std::vector<std::string>& kinds, const std::string& kind) {
  return std::find(kinds.begin(), kinds.end(), kind) != kinds.end();
}

}  // namespace

tl::expected<OutWord, std::string> out_word(const std::string& word,
                                            const std::vector<std::string>& kinds,
                                            std::string_view of) {
  const std::size_t equals = word.find('=');
  OutWord out{.kind = word.substr(0, equals), .file = {}};
  if (has(kinds, out.kind)) {
    if (equals != std::string::npos) out.file = word.substr(equals + 1);
    if (!out.file || !out.file->empty()) return out;
    return tl::unexpected(error_text("--out: `" + word + "` names no file",
                                     "as in --out " + out.kind + "=FILE, or --out " + out.kind));
  }
  // A path may have a `=` of its own: results/fuzz/x/sync=none/page.html.
  const bool is_path = out.kind.find('/') != std::string::npos ||
                       (equals == std::string::npos && word.find('.') != std::string::npos);
  const std::string meant = is_path ? kind_by_ending(word) : "";
  if (has(kinds, meant)) return OutWord{.kind = meant, .file = word};
  const std::string hint = hint_of(out.kind, kinds, "kinds");
  if (is_path) {
    return tl::unexpected(
        error_text("--out: the name `" + word + "` does not say what to write" + std::string(of),
                   "--out KIND=" + word + "; " + hint));
  }
  return tl::unexpected(
      error_text("--out: there is no kind `" + out.kind + "`" + std::string(of), hint));
}

}  // namespace rejoin::app
