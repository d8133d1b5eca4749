// Reads .proto files. A file is named by its path rather than by the text of an import, so that it
// is read once however it is reached, and errors name a file that the user can open.
#include <fmt/core.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "model/algo.hpp"
#include "model/tree_map.hpp"
#include "sim/servers/clients/wire/proto_set.hpp"

namespace rejoin::sim::wire {
namespace proto_files {
namespace {

namespace fs = std::filesystem;
namespace pb = google::protobuf;

constexpr std::size_t kFileBytesMax = 16 << 20;
constexpr int kNestingMax = 64;  // The parser recurses without a limit of its own.
constexpr std::size_t kCachedMax = 8;

std::optional<std::string> contents(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = fs::file_size(path, error);
  if (error || size > kFileBytesMax) return std::nullopt;
  std::string text(size, '\0');
  std::ifstream file(path, std::ios::binary);
  if (!file.read(text.data(), static_cast<std::streamsize>(size))) return std::nullopt;
  return text;
}

struct FirstError final : pb::io::ErrorCollector {
  void AddError(int line, int column, const std::string& message) override {
    if (text.empty()) text = fmt::format("{}:{}: {}", line + 1, column + 1, message);
  }
  std::string text;
};

void check_tokens(std::string_view text, FirstError& error) {
  pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
  pb::io::Tokenizer tokens(&input, &error);
  int depth = 0;
  for (bool is_first = true; error.text.empty() && tokens.Next(); is_first = false) {
    const auto& token = tokens.current();
    if (is_first && token.text == "edition") {
      error.AddError(token.line, token.column,
                     "Editions are not supported in files. Use the server's reflection, or a copy "
                     "of the file with `syntax = \"proto3\";`.");
    }
    if (token.text == "}") depth = std::max(depth - 1, 0);
    if (token.text == "{" && ++depth > kNestingMax) {
      error.AddError(token.line, token.column,
                     fmt::format("Blocks are nested more than {} deep.", kNestingMax));
    }
  }
}

// Every path that was tried, with its contents if it had any.
using Inputs = TreeMap<std::string, std::optional<std::string>>;

class Reader {
 public:
  ProtoTypes::Made read(const std::vector<std::string>& paths) {
    std::vector<fs::path> files;
    for (const std::string& path : paths) {
      std::error_code ignored;
      (fs::is_directory(path, ignored) ? directories_ : files).emplace_back(path);
    }
    if (files.empty()) return tl::unexpected<std::string>("None of the paths is a .proto file.");
    for (const fs::path& file : files) {
      if (!add(file)) {
        return tl::unexpected(fmt::format("Cannot read {} as a file of at most {} MiB.",
                                          file.string(), kFileBytesMax >> 20));
      }
      add_ancestors(file);
    }
    for (std::size_t at = 0; at < set_.sources.size(); ++at) {
      if (at == ProtoSet::kFilesMax) {
        return tl::unexpected(fmt::format("There are more than {} .proto files.", at));
      }
      if (auto error = parse(at)) return tl::unexpected(std::move(*error));
    }
    return set_.build().map_error([](const std::string& clause) { return clause + '.'; });
  }

  Inputs inputs;

 private:
  void add_ancestors(const fs::path& file) {
    std::error_code ignored;
    fs::path directory = file.parent_path();
    for (fs::path rest = fs::absolute(file, ignored).lexically_normal(); rest.has_relative_path();
         rest = rest.parent_path(), directory /= "..") {
      const fs::path normal = directory.lexically_normal();
      if (algo::count(directories_, normal) == 0) directories_.push_back(normal);
    }
  }

  // Returns the name of the file. None: it cannot be read.
  std::optional<std::string> add(const fs::path& path) {
    const auto [input, is_new] = inputs.try_emplace(path.string());
    if (is_new) input->second = contents(input->first);
    if (!input->second) return std::nullopt;
    std::error_code error;
    const fs::path canonical = fs::canonical(path, error);
    const auto [name, is_first] = names_.try_emplace(error ? path : canonical, input->first);
    if (is_first) set_.sources.emplace_back(input->first, *input->second);
    return name->second;
  }

  std::optional<std::string> parse(std::size_t at) {
    const auto [name, source] = set_.sources[at];
    std::string_view text = source;
    if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
    FirstError error;
    check_tokens(text, error);
    pb::FileDescriptorProto& file = set_.files.emplace_back();
    if (error.text.empty()) {
      pb::io::ArrayInputStream input(text.data(), static_cast<int>(text.size()));
      pb::io::Tokenizer tokens(&input, &error);
      pb::compiler::Parser parser;
      parser.RecordErrorsTo(&error);
      parser.RecordSourceLocationsTo(&set_.locations);
      if (!parser.Parse(&tokens, &file)) error.AddError(0, 0, "This is not a .proto file.");
    }
    if (!error.text.empty()) return fmt::format("{}:{}", name, error.text);
    file.set_name(name);
    file.clear_source_code_info();
    add_ancestors(name);
    for (std::string& import : *file.mutable_dependency()) {
      if (ProtoSet::is_built_in(import)) continue;
      for (const fs::path& directory : directories_) {
        if (const auto found = add((directory / import).lexically_normal())) {
          import = *found;
          break;
        }
      }
    }
    return std::nullopt;
  }

  ProtoSet set_;
  std::vector<fs::path> directories_;
  TreeMap<fs::path, std::string> names_;
};

struct Cached {
  Inputs inputs;
  std::shared_ptr<const ProtoTypes> types;
};

}  // namespace
}  // namespace proto_files

ProtoTypes::Made ProtoTypes::from_files(const std::vector<std::string>& paths) {
  // Every run asks for its types, and parsing takes milliseconds.
  thread_local TreeMap<std::vector<std::string>, proto_files::Cached> cache;
  const auto is_unchanged = [](const auto& input) {
    return proto_files::contents(input.first) == input.second;
  };
  const auto cached = cache.find(paths);
  if (cached != cache.end() && algo::all_of(cached->second.inputs, is_unchanged)) {
    return cached->second.types;
  }
  proto_files::Reader reader;
  Made made = reader.read(paths);
  if (cache.size() == proto_files::kCachedMax) cache.clear();
  if (made) cache[paths] = {std::move(reader.inputs), *made};
  return made;
}

}  // namespace rejoin::sim::wire
