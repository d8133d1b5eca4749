#include "sim/scenario/read/print.hpp"

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/params.hpp"
#include "model/printable.hpp"
#include "model/text/strings.hpp"
#include "model/tree_map.hpp"
#include "model/utf8.hpp"
#include "sim/scenario/merge/chosen_names.hpp"
#include "sim/scenario/read/fields.hpp"
#include "sim/scenario/read/timeline/keys.hpp"

namespace rejoin::sim {

namespace {

constexpr std::size_t kColumns = 100;

// The keys of the file, in the order of the manual.
const std::vector<std::string_view> kOrder = {
    "format",      "name",      "about",      "seed",    "trials",     "profile",   "cluster",
    "membership",  "raft",      "topology",   "network", "host",       "disk",      "store",
    "coordinator", "replicate", "versions",   "sync",    "read-fence", "fetch",     "client",
    "fifo",        "preload",   "checkup",    "around",  "timeline",   "nemesis",   "check",
    "expect",      "measure",   "features",   "knobs",   "published",  "incidents", "candidates",
    "conditions",  "goal",      "thresholds", "limits"};
const std::vector<std::string_view> kStepOrder = {"label", "at", "after", "when"};

std::size_t rank(std::string_view key, const std::vector<std::string_view>& order) {
  const auto at = algo::find_if(order, [&](std::string_view each) { return same_name(each, key); });
  return static_cast<std::size_t>(at - order.begin());
}

void sort_keys(Tree& map, const std::vector<std::string_view>& order) {
  algo::stable_sort(map.entries, [&](const Entry& a, const Entry& b) {
    return rank(a.key, order) < rank(b.key, order);
  });
}

// The input of a custom operation is the user's data, in which 5 differs from "5".
bool is_data(const Entry& entry) {
  return entry.key == "input";
}

void drop_ignored(Tree& tree, bool has_names = false) {
  if (!has_names)
    algo::erase_if(tree.entries, [](const Entry& entry) { return is_ignored(entry.key); });
  for (Entry& entry : tree.entries) {
    if (is_data(entry)) continue;
    drop_ignored(entry.value, has_names ? is_pick(tree) : has_chosen_names(entry.key));
  }
  for (Tree& item : tree.items) drop_ignored(item, has_names);
}

// Texts that YAML reads as themselves, here and in every other reader.
bool is_plain(std::string_view text) {
  if (text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL") {
    return false;
  }
  const auto is_word = [](char c) { return is_alnum(c) || c == '_' || c == '/' || c == '.'; };
  if (!is_word(text.front()) || text == "...") return false;
  return algo::all_of(text, [&](char c) {
    return is_word(c) || c == '-' || c == '+' || c == '%' || c == '(' || c == ')';
  });
}

std::string scalar_text(const std::string& text, bool quoted = false) {
  // Quotes stay where a key would be read as several without.
  if (is_plain(text) && !(quoted && looks_like_several(text))) return text;
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (c == '\n') {
      out += "\\n";
    } else if (byte < 0x20 || byte == 0x7f) {
      out.append("\\x").append(lower_hex(byte, 2));
    } else {
      out += c;
    }
  }
  // `\xNN` would be a character in YAML, so bytes that are not UTF-8 are replaced.
  return escape_controls(as_utf8(out, "\uFFFD")) + "\"";
}

std::string data_text(const Tree& tree) {
  if (tree.is_list()) return "[" + join(tree.items, ", ", data_text) + "]";
  if (tree.is_map()) {
    const auto text = [](const Entry& entry) {
      return scalar_text(entry.key) + ": " + data_text(entry.value);
    };
    return "{ " + join(tree.entries, ", ", text) + " }";
  }
  if (!tree.is_scalar()) return "null";
  if (tree.quoted && is_plain(tree.text)) return '"' + tree.text + '"';
  const bool is_negative = tree.text.starts_with('-') && is_plain(tree.text.substr(1));
  return is_negative && !tree.quoted ? tree.text : scalar_text(tree.text);
}

std::string flow(const Tree& tree) {
  switch (tree.kind) {
    case Tree::Kind::null:
      return "null";
    case Tree::Kind::scalar:
      return scalar_text(tree.text, tree.quoted);
    case Tree::Kind::list:
      return "[" + join(tree.items, ", ", flow) + "]";
    case Tree::Kind::map:
      break;
  }
  if (tree.entries.empty()) return "{}";
  const auto text = [](const Entry& entry) {
    return scalar_text(entry.key) + ": " + (is_data(entry) ? data_text : flow)(entry.value);
  };
  return "{ " + join(tree.entries, ", ", text) + " }";
}

// The origin of a step may pass the margin, so that saved failures keep one line for each step.
std::size_t counted_width(std::string_view line) {
  constexpr std::string_view kOrigin = ", origin: nemesis }";
  return line.size() - (line.ends_with(kOrigin) ? kOrigin.size() - 2 : 0);
}

// After `key:` or `-`, whose line has `used` columns: on that line if it fits, else below.
void print_value(const Tree& tree, std::size_t indent, std::size_t used, std::string& out) {
  const std::string line = flow(tree);
  const bool may_break = (tree.is_map() && !tree.entries.empty() && !is_pick(tree)) ||
                         (tree.is_list() && !tree.items.empty());
  if (!may_break || used + 1 + counted_width(line) <= kColumns) {
    out += " " + line + "\n";
    return;
  }
  out += "\n";
  const std::string margin(indent, ' ');
  for (const Entry& entry : tree.entries) {
    const std::string key = margin + scalar_text(entry.key) + ":";
    out += key;
    if (is_data(entry)) {
      out += " " + data_text(entry.value) + "\n";
    } else {
      print_value(entry.value, indent + 2, key.size(), out);
    }
  }
  for (const Tree& item : tree.items) {
    out += margin + "-";
    print_value(item, indent + 2, margin.size() + 1, out);
  }
}

void collect_sources(const Tree& tree, TreeSet<std::string>& files, Mark& first) {
  for (const Entry& entry : tree.entries) {
    // A step's label only says which step a later layer changes.
    if (entry.key != "label") collect_sources(entry.value, files, first);
  }
  for (const Tree& item : tree.items) collect_sources(item, files, first);
  if (!tree.entries.empty() || !tree.items.empty() || tree.mark.source == nullptr) return;
  if (files.empty()) first = tree.mark;
  files.insert(tree.mark.source->file);
}

// A value takes one line if it fits, and all of it comes from one place.
void print_origins(const std::string& head, const Tree& tree, std::size_t indent,
                   std::string& out) {
  TreeSet<std::string> files;
  Mark first;
  collect_sources(tree, files, first);
  const std::string line = std::string(indent, ' ') + head + " " + flow(tree);
  const bool is_leaf = tree.entries.empty() && tree.items.empty();
  if (is_leaf || (files.size() <= 1 && counted_width(line) <= kColumns)) {
    std::string origin = files.empty() ? "" : "  # " + escape_line(*files.begin());
    if (first.line != 0 && !first.source->lines.empty() &&
        !files.begin()->starts_with(kPresetSource))
      origin += ":" + std::to_string(first.line);
    out += line + origin + "\n";
    return;
  }
  out += std::string(indent, ' ') + head + "\n";
  for (const Entry& entry : tree.entries)
    print_origins(scalar_text(entry.key) + ":", entry.value, indent + 2, out);
  for (const Tree& item : tree.items) print_origins("-", item, indent + 2, out);
}

}  // namespace

Tree in_order(const Tree& file) {
  Tree out = file;
  drop_ignored(out);
  out.erase("extends");
  sort_keys(out, kOrder);
  for (Entry& entry : out.entries) {
    const std::string section = normal_name(entry.key);
    std::vector<std::string_view> order;
    for (const Field& field : fields()) {
      if (!field.section.empty() && section == normal_name(field.section)) {
        order.push_back(field.key);
      }
    }
    if (!order.empty() && entry.value.is_map()) sort_keys(entry.value, order);
    if (section != "timeline") continue;
    for (Tree& step : entry.value.items) sort_keys(step, kStepOrder);
  }
  return out;
}

std::string print_with_origins(const Tree& file) {
  std::string out;
  for (const Entry& entry : file.entries)
    print_origins(scalar_text(entry.key) + ":", entry.value, 0, out);
  return out + "# All other settings have their defaults.\n";
}

std::string print_flow(const Tree& value) {
  return flow(value);
}

std::string print_yaml(const Tree& file) {
  std::string out;
  for (const Entry& entry : file.entries) {
    const std::string key = scalar_text(entry.key) + ":";
    out += key;
    // Steps are read one below the other, however short.
    if (normal_name(entry.key) == "timeline" && !entry.value.items.empty()) {
      out += "\n";
      for (const Tree& step : entry.value.items) {
        out += "  -";
        print_value(step, 4, 3, out);
      }
    } else {
      print_value(entry.value, 2, key.size(), out);
    }
  }
  return out;
}

}  // namespace rejoin::sim
