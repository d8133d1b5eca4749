#include "sim/app/history_file.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "sim/app/cli/commands.hpp"
#include "sim/scenario/yaml/text.hpp"

namespace rejoin::app {

namespace {

enum class HistoryFormat : std::uint8_t { edn, jsonl };

// By its first form: `{"client"` is JSON, `{:type`, `[{`, `(` and comments are EDN.
HistoryFormat format_of(const std::string& text) {
  const std::size_t begin = text.find_first_not_of(" \t\n,");
  if (begin == std::string::npos) return HistoryFormat::jsonl;
  const std::size_t next = text.find_first_not_of(" \t\n[", begin);
  const std::size_t key = next == std::string::npos || text[next] != '{'
                              ? std::string::npos
                              : text.find_first_not_of(" \t\n", next + 1);
  return key != std::string::npos && text[key] == '"' ? HistoryFormat::jsonl : HistoryFormat::edn;
}

tl::expected<std::string, std::string> bytes_of(const std::string& file) {
  std::error_code error;
  if (std::filesystem::is_directory(file, error)) {
    return tl::unexpected(error_text("`" + file + "` is a directory",
                                     "Jepsen writes its history to store/NAME/TIME/history.edn"));
  }
  errno = 0;
  std::ifstream in(file, std::ios::binary);
  if (!in) {
    return tl::unexpected(error_text("`" + file + "` cannot be read: " + std::strerror(errno)));
  }
  std::string bytes((std::istreambuf_iterator<char>(in)), std::istreambuf_iterator<char>());
  if (in.bad()) return tl::unexpected(error_text("`" + file + "` cannot be read"));
  return bytes;
}

}  // namespace

sim::Diagnostic diagnostic_at(const std::string& file, const std::string& text, std::size_t at,
                              std::string what, std::string hint) {
  at = std::min(at, text.size());
  const std::size_t before = at == 0 ? std::string::npos : text.rfind('\n', at - 1);
  const std::size_t begin = before == std::string::npos ? 0 : before + 1;
  const std::size_t end = std::min(text.find('\n', at), text.size());
  const auto lines =
      std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(begin), '\n');
  return {.file = file,
          .line = static_cast<int>(lines + 1),
          .column = static_cast<int>(at - begin + 1),
          .message = std::move(what),
          .hint = std::move(hint),
          .source_line = text.substr(begin, end - begin)};
}

tl::expected<PastHistory, std::string> read_history(const std::string& file,
                                                    const HistoryOptions& options) {
  const auto bytes = bytes_of(file);
  if (!bytes) return tl::unexpected(bytes.error());
  if (const std::string_view kind = sim::other_kind_of(*bytes); !kind.empty()) {
    return tl::unexpected(error_text("`" + file + "` is not a history, but " + std::string(kind),
                                     "histories: Jepsen's history.edn, or JSON lines"));
  }
  const auto text = sim::decoded(*bytes);
  if (!text) {
    return tl::unexpected(error_text("`" + file + "` is not a text file", "save it as UTF-8"));
  }
  auto history = format_of(*text) == HistoryFormat::edn ? read_edn_history(file, *text, options)
                                                        : read_jsonl_history(file, *text);
  if (!history) return tl::unexpected(sim::to_text(history.error()));
  return *std::move(history);
}

}  // namespace rejoin::app
