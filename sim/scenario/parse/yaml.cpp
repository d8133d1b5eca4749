#include "sim/scenario/parse/yaml.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <locale>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

#include "model/params.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "sim/scenario/parse/builtin.hpp"
#include "sim/scenario/parse/hints/mistaken_file.hpp"
#include "sim/scenario/parse/hints/yaml_cause.hpp"
#include "sim/scenario/parse/on_disk.hpp"
#include "sim/scenario/parse/text.hpp"
#include "sim/scenario/parse/yaml_error.hpp"

namespace rejoin::sim {

namespace {

struct Frame {
  Tree tree;
  TreeSet<std::string> keys;  // of a map, as lookups see them
  std::string key;
  Mark key_mark;
  bool key_next = true;  // of a map: the next scalar is a key
  bool skip = false;     // the value of `key` is not kept
  YAML::anchor_t anchor = 0;
  std::size_t values_before = 0;
  std::size_t anchors_before_key = 0;
};

// Builds a Tree from yaml-cpp's events.
class Builder final : public YAML::EventHandler {
 public:
  // `lines`: of the text, which a source has only if it is a file.
  Builder(std::shared_ptr<const Source> source, const std::vector<std::string>& lines,
          Problems& problems)
      : source_(std::move(source)), lines_(lines), problems_(problems) {}

  [[nodiscard]] Tree take() { return std::move(root_); }
  // Where it has ended the parse, with a problem of its own.
  [[nodiscard]] const std::optional<Mark>& refused() const { return refused_; }

  void OnDocumentStart(const YAML::Mark& at) override {
    if (++documents_ > 1) {
      refuse(mark(at), "a second document begins here",
             "a scenario file is one document: remove the `---`");
    }
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& at, YAML::anchor_t anchor) override {
    Tree null;
    null.mark = mark(at);
    if (is_key_next()) refuse(null.mark, "a key without a name", "is there an extra comma?");
    add(std::move(null), anchor);
  }
  void OnAlias(const YAML::Mark& at, YAML::anchor_t anchor) override {
    const Mark place = mark(at);
    if (is_key_next()) refuse(place, "an alias as a key");
    const auto known = anchors_.find(anchor);
    if (known == anchors_.end()) {
      refuse(place, "an alias refers to the value that contains it");
    }
    check_copy(place, known->second.first, frames_.size());
    Tree copy = known->second.first;
    count(place, known->second.second - 1);
    copy.mark = place;
    add(std::move(copy), 0);
  }
  void OnScalar(const YAML::Mark& at, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    const Mark place = mark(at);
    check_tag(place, tag);
    if (is_key_next()) return take_key(place, value);
    Tree scalar = make_scalar(value, place);
    scalar.quoted = tag == "!" && is_in_quotes(at, place);
    add(std::move(scalar), anchor);
  }
  void OnSequenceStart(const YAML::Mark& at, const std::string& tag, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    open(make_list({}, mark(at)), tag, anchor);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& at, const std::string& tag, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    open(make_map({}, mark(at)), tag, anchor);
  }
  void OnMapEnd() override { close(); }

 private:
  [[nodiscard]] Mark mark(const YAML::Mark& at) const {
    if (at.is_null() || source_->lines.empty()) return {source_, 0, 0};
    return {source_, at.line + 1, at.column + 1};
  }
  // yaml-cpp tells texts below `|` and `>` from plain ones as it does those in quotes.
  [[nodiscard]] bool is_in_quotes(const YAML::Mark& at, const Mark& place) {
    const auto line = static_cast<std::size_t>(at.line);
    const auto column = static_cast<std::size_t>(at.column);
    if (line >= lines_.size() || column >= lines_[line].size()) return false;
    const char first = lines_[line][column];
    if (first != '"' && first != '\'') return false;
    if (is_quote_closed(lines_, line, column)) return true;
    refuse(place, std::string("this `") + first + "` is never closed");
  }
  [[noreturn]] void refuse(const Mark& at, std::string message, std::string hint = {}) {
    problems_.add(at, std::move(message), std::move(hint));
    refused_ = at;
    throw YAML::Exception(YAML::Mark::null_mark(), "refused");  // nothing else ends its parse
  }
  [[nodiscard]] bool is_key_next() const {
    return !frames_.empty() && frames_.back().tree.is_map() && frames_.back().key_next;
  }
  void check_tag(const Mark& at, const std::string& tag) {
    if (tag.empty() || tag == "?" || tag == "!") return;
    refuse(at, "the tag `" + tag + "` is not supported", "remove it");
  }
  void count(const Mark& at, std::size_t values) {
    values_ += values;
    if (values_ <= kValuesMax) return;
    refuse(at, "more than " + std::to_string(kValuesMax) + " values, aliases expanded");
  }
  // A copy of `tree` inside `depth` lists or maps. Aliases must not get around the bounds.
  void check_copy(const Mark& at, const Tree& tree, std::size_t depth) {
    if (depth == kDepthMax && (tree.is_list() || tree.is_map())) {
      refuse(at, "nested more than " + std::to_string(kDepthMax) + " deep, aliases expanded");
    }
    copied_bytes_ += tree.text.size();
    for (const Tree& item : tree.items) check_copy(at, item, depth + 1);
    for (const Entry& entry : tree.entries) {
      copied_bytes_ += entry.key.size();
      check_copy(at, entry.value, depth + 1);
    }
    if (copied_bytes_ > kCopiedBytesMax) refuse(at, "more than 50 MB of text, aliases expanded");
  }
  // Whether the key is three digits that directly follow a digit and a comma, and has no value.
  static bool follows_separator(const Mark& at, const std::string& key) {
    constexpr std::string_view kDigits = "0123456789";
    if (std::min(key.find_first_not_of(kDigits), key.size()) != 3 || at.column < 3 || at.line < 1 ||
        at.line > std::ssize(at.source->lines))
      return false;
    const std::string& line = at.source->lines[static_cast<std::size_t>(at.line - 1)];
    const auto start = static_cast<std::size_t>(at.column - 1);
    return start + key.size() <= line.size() && line[start - 1] == ',' &&
           kDigits.find(line[start - 2]) != std::string_view::npos &&
           line[start + key.size()] != ':';
  }

  // The word around the mark.
  static std::string without_commas(const Mark& at) {
    const std::string& line = at.source->lines[static_cast<std::size_t>(at.line - 1)];
    const auto column = static_cast<std::size_t>(at.column - 1);
    const std::size_t start = line.find_last_of(" {[", column) + 1;
    std::string word = line.substr(start, line.find_first_of(" }]", column) - start);
    std::erase(word, ',');
    return word;
  }

  void take_key(const Mark& at, const std::string& key) {
    count(at, 1);
    Frame& frame = frames_.back();
    frame.key = key;
    frame.key_mark = at;
    frame.key_next = false;
    frame.anchors_before_key = anchors_.size();
    frame.skip = key == "<<" || !frame.keys.insert(normal_name(key)).second;
    if (key == "<<") {
      problems_.add(at, "merge keys (`<<`) are not supported",
                    "write `extends: FILE` to build on another file");
    } else if (follows_separator(at, key)) {
      if (!frame.skip) {
        problems_.add(at, "a comma ends a value here, so numbers cannot have thousands separators",
                      "did you mean `" + without_commas(at) + "`?");
      }
      frame.skip = true;
    } else if (frame.skip) {
      problems_.add(at, "duplicate key `" + key + "`",
                    "`-` and `_` are equivalent; remove one of the keys");
    }
  }
  void open(Tree tree, const std::string& tag, YAML::anchor_t anchor) {
    check_tag(tree.mark, tag);
    if (is_key_next()) {
      refuse(tree.mark, "a list or map as a key",
             "put a list of lists in outer brackets: [[node-1], [others]]");
    }
    if (frames_.size() == kDepthMax) {
      refuse(tree.mark, "nested more than " + std::to_string(kDepthMax) + " deep");
    }
    Frame& frame = frames_.emplace_back();
    frame.tree = std::move(tree);
    frame.anchor = anchor;
    frame.values_before = values_;
  }
  void close() {
    Frame frame = std::move(frames_.back());
    frames_.pop_back();
    const std::size_t values = values_ - frame.values_before + 1;
    if (frame.anchor != 0) {
      // The copy counts, too: nested anchors are as costly as aliases.
      count(frame.tree.mark, values);
      check_copy(frame.tree.mark, frame.tree, 0);
      anchors_.insert_or_assign(frame.anchor, std::pair(frame.tree, values));
    }
    add(std::move(frame.tree), 0);
  }
  void add(Tree tree, YAML::anchor_t anchor) {
    count(tree.mark, 1);
    if (anchor != 0) anchors_.insert_or_assign(anchor, std::pair(tree, std::size_t{1}));
    if (frames_.empty()) {
      root_ = std::move(tree);
      return;
    }
    Frame& frame = frames_.back();
    if (frame.tree.is_list()) {
      frame.tree.items.push_back(std::move(tree));
      return;
    }
    frame.key_next = true;
    tree.defines_anchor = anchors_.size() != frame.anchors_before_key;
    // yaml-cpp places a missing value at what follows it.
    if (tree.kind == Tree::Kind::null) tree.mark = frame.key_mark;
    if (frame.skip) return;  // a duplicate was complained about; the first stays
    frame.tree.entries.push_back({frame.key, frame.key_mark, std::move(tree)});
  }
  std::shared_ptr<const Source> source_;
  const std::vector<std::string>& lines_;
  Problems& problems_;
  Tree root_;
  std::optional<Mark> refused_;
  std::vector<Frame> frames_;
  TreeMap<YAML::anchor_t, std::pair<Tree, std::size_t>> anchors_;  // and how many values
  std::size_t values_ = 0;
  std::size_t copied_bytes_ = 0;
  int documents_ = 0;
};

// JSON writes a character above U+FFFF as two escapes (RFC 8259, section 7), and YAML as one.
std::string with_joined_surrogates(const std::string& text) {
  if (text.find("\\u") == std::string::npos || !nlohmann::json::accept(text)) return text;
  const auto unit_at = [&text](std::size_t at) {
    return std::stoul(text.substr(at + 2, 4), nullptr, 16);
  };
  std::string out;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t length = text[at] == '\\' ? 2 : 1;
    if (length == 2 && text[at + 1] == 'u' && (unit_at(at) & 0xFC00U) == 0xD800U) {
      length = 12;
      out += nlohmann::json::parse('"' + text.substr(at, length) + '"').get<std::string>();
    } else {
      out.append(text, at, length);
    }
    at += length;
  }
  return out;
}

std::optional<Tree> parse(const std::shared_ptr<const Source>& source, const std::string& text,
                          Problems& problems) {
  const Mark whole{source, 0, 0};
  const bool is_override = source->lines.empty();
  const auto lines = std::make_shared<Source>();
  if (is_override) lines->lines = split_at(text, "\n");
  const std::shared_ptr<const Source> written = is_override ? lines : source;
  const std::size_t before = problems.size();
  const auto explain = [&](const std::optional<Cause>& cause) {
    if (!cause) return false;
    problems.forget_beyond(before);  // what was misread before anyone noticed
    problems.add(is_override ? whole : cause->mark, cause->message, cause->hint);
    return true;
  };
  Builder builder(source, written->lines, problems);
  std::optional<Tree> tree;
  const std::optional<YamlError> error = yaml_error_of([&] {
    std::istringstream in(text);
    in.imbue(std::locale::classic());
    YAML::Parser parser(in);
    if (!parser.HandleNextDocument(builder)) {
      problems.add(whole, "the file is empty", "a scenario begins with `format: 1`");
    } else if (!parser.HandleNextDocument(builder)) {
      tree = builder.take();
    }
  });
  if (const std::optional<Mark>& at = builder.refused()) {
    (void)explain(find_unclosed({written, at->line, at->column}));
  } else if (error) {
    const bool placed = error->line != 0;
    const Mark mark{written, error->line, error->column};
    if (placed && explain(find_cause(mark))) return std::nullopt;
    problems.add(
        placed && !is_override ? mark : whole, "not valid YAML: " + error->message,
        error->message.starts_with("invalid unicode")
            ? R"(YAML has no surrogate pairs: write the character, or one escape such as \U0001F525)"
            : "");
  }
  return tree;
}

}  // namespace

std::optional<Tree> parse_yaml(const std::string& file, const std::string& text,
                               Problems& problems) {
  auto source = std::make_shared<Source>();
  source->file = file;
  if (text.size() > kFileBytesMax) {
    problems.add({source, 0, 0}, "the file is larger than 10 MB");
    return std::nullopt;
  }
  if (const auto report = own_report(text)) {
    problems.add({source, 0, 0}, "this is " + report->what + ", not a scenario", report->hint);
    return std::nullopt;
  }
  if (const std::string_view kind = other_kind_of(text); !kind.empty()) {
    problems.add({source, 0, 0}, "the file is " + std::string(kind) + ", not plain text",
                 "save the text of the scenario as plain text, in UTF-8");
    return std::nullopt;
  }
  const std::optional<std::string> clean = decoded(text);
  if (!clean) {
    problems.add({source, 0, 0}, "the file is damaged UTF-16 or UTF-32", "save it as UTF-8");
    return std::nullopt;
  }
  const std::string yaml = with_joined_surrogates(*clean);
  source->lines = split_at(yaml, "\n");
  if (!check_text(source, problems)) return std::nullopt;
  return parse(source, yaml, problems);
}

std::optional<Tree> parse_override(const Override& change, Problems& problems) {
  const auto source =
      std::make_shared<Source>(Source{"--set " + change.path + "=" + change.value, {}});
  const auto lines = std::make_shared<Source>(Source{source->file, split_at(change.value, "\n")});
  if (change.value.size() > kFileBytesMax || !check_text(lines, problems)) return std::nullopt;
  // YAML would read the JSON body of a request as a map.
  const std::string_view text = change.value;
  if (is_request(text) && is_label(text.substr(0, text.find(' '))) &&
      text.find_first_of("0123456789", text.find(' ')) == text.find(':') + 1)
    return make_scalar(change.value, {source});
  // The same goes for a colon or a `#` in a text that is plainly neither quoted nor a collection.
  const bool takes_text =
      is_any_of(change.path.substr(change.path.rfind('.') + 1),
                {"program", "run", "input", "output", "null-if", "refused-if", "unknown-if"});
  if (takes_text && text.find_first_of("\"'[{") != 0 && text.find_first_of(":#\n") != text.npos &&
      !text.starts_with("pick:"))
    return make_scalar(change.value, {source});
  return parse(source, with_joined_surrogates(change.value), problems);
}

std::optional<Tree> parse_known_override(const Override& change, const Vocabulary& vocabulary,
                                         Problems& problems) {
  constexpr std::size_t kKnownMax = 4096;
  const std::pair key(change.path, change.value);
  if (const auto known = vocabulary.parsed.find(key); known != vocabulary.parsed.end())
    return *known->second;
  std::optional<Tree> tree = parse_override(change, problems);
  if (tree && problems.empty() && vocabulary.parsed.size() < kKnownMax)
    vocabulary.parsed.emplace(key, std::make_shared<const Tree>(*tree));
  return tree;
}

std::optional<std::string> read_file(const std::string& file, const Mark& asked_by,
                                     Problems& problems) {
  auto source = std::make_shared<Source>();
  source->file = file;
  // A file that another extends is complained about where it is named.
  const Mark place = asked_by.source != nullptr ? asked_by : Mark{source, 0, 0};
  const auto named = builtins_named(file);
  if (is_builtin(file) && named.size() == 1) return std::string(named.front()->text);
  if (is_builtin(file) || (named.size() > 1 && !is_on_disk(file))) {
    problems.add(place,
                 named.empty() ? "there is no built-in scenario `" + file + "`"
                               : "`" + file + "` is the name of several built-in scenarios",
                 hint_for_builtin(file, asked_by.source == nullptr));
    return std::nullopt;
  }
  auto text = read_from_disk(file, asked_by.source == nullptr);
  if (text) return *std::move(text);
  problems.add(place, text.error().message, text.error().hint);
  return std::nullopt;
}

}  // namespace rejoin::sim
