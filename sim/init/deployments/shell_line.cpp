#include "sim/init/deployments/shell_line.hpp"

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <span>
#include <utility>

#include "model/algo.hpp"
#include "model/listing.hpp"
#include "model/text/strings.hpp"
#include "sim/init/deployments/shell_tokens.hpp"

namespace rejoin::app::deployments {

namespace {

using Tokens = std::span<const ShellToken>;

bool assigns_variable(std::string_view word) {
  const std::size_t size = variable_name_size(word);
  return size != 0 && word.substr(size).starts_with('=');
}

// Whether the first word only runs the command that follows it.
bool has_wrapper(Tokens words) {
  return words.size() > 1 && !words[1].text.starts_with('-') &&
         is_any_of(base_name(words[0].text), {"env", "exec", "nohup", "setsid", "sudo"});
}

Tokens without_prefixes(Tokens words) {
  while (!words.empty() && (assigns_variable(words[0].text) || has_wrapper(words)))
    words = words.subspan(1);
  return words;
}

std::vector<Tokens> simple_commands(Tokens tokens) {
  std::vector<Tokens> out;
  std::size_t begin = 0;
  for (std::size_t at = 0; at <= tokens.size(); ++at) {
    if (at < tokens.size() && (!tokens[at].is_operator || tokens[at].is_redirection())) continue;
    if (at > begin) out.push_back(tokens.subspan(begin, at - begin));
    begin = at + 1;
  }
  return out;
}

Outcome reject_build_tool(Tokens words) {
  if (words.empty()) return {};
  const std::string program = base_name(words[0].text);
  const auto verb = algo::find_if(words.subspan(1), [](const ShellToken& word) {
    return !word.text.starts_with('-') && !word.text.starts_with('+');
  });
  const std::string action(verb == words.end() ? "" : verb->text);
  if (is_any_of(program, {"docker", "podman", "docker-compose"})) {
    return tl::unexpected('`' + std::string(trimmed(program + ' ' + action)) +
                          "` needs a container engine, which a simulated node does not have: "
                          "describe the containers in a Compose file and use --compose, or give "
                          "the server's own command");
  }
  const bool builds = is_any_of(action, {"run", "r", "build", "install", "watch"});
  const TextMap advice = {
      {"go", "`go build -o server`, and give `./server`"},
      {"cargo", "`cargo build --release`, and give `target/release/NAME`"},
      {"dotnet", "`dotnet publish -o out`, and give `dotnet out/NAME.dll`"},
      {"mvn", "`mvn package`, and give `java -jar target/NAME.jar`"},
      {"gradle", "`gradle installDist`, and give `build/install/NAME/bin/NAME`"}};
  const std::string tool = program == "mvnw" ? "mvn" : program == "gradlew" ? "gradle" : program;
  const bool always_builds = tool == "mvn" || tool == "gradle";
  if (!advice.contains(tool) || !(builds || always_builds)) return {};
  return tl::unexpected('`' + program + (always_builds ? "" : ' ' + action) +
                        "` would run a compiler in every simulated node: build first with " +
                        advice.at(tool) + " with its arguments");
}

// The program, or for an interpreter what it runs.
std::string origin_of(Tokens words) {
  if (words.empty()) return "sh";
  const std::string program = base_name(words[0].text);
  const bool interprets = is_shell(program) || program.starts_with("python") ||
                          is_any_of(program, {"node", "java", "ruby", "perl", "dotnet", "php"});
  for (std::size_t i = 1; interprets && i < words.size(); ++i) {
    if (words[i].is("-cp") || words[i].is("-classpath")) {
      ++i;
    } else if (!words[i].text.starts_with('-')) {
      const std::string_view script = trimmed(words[i].text, "'\"");
      return base_name(script.substr(0, script.find(' ')));
    }
  }
  return program;
}

// Whether bash would expand `{a,b}` or `{1..3}` at the start of the text.
bool starts_brace_expansion(std::string_view text) {
  if (!text.starts_with('{') || text.find('}') == std::string_view::npos) return false;
  const std::string_view inside = text.substr(1, text.find('}') - 1);
  const auto has = [&](std::string_view part) { return inside.find(part) != inside.npos; };
  return !has(":") && (has(",") || (has("..") && !has("...")));
}

// One attempt to do without a shell. A step that returns false or none needs one after all.
class LineReader {
 public:
  LineReader(const ShellContext& context, Notes notes)
      : context_(context),
        notes_(std::move(notes)),
        directory_(context.directory),
        exported_(context.variables) {}

  bool read(Tokens tokens) {
    if (algo::any_of(tokens, [](const ShellToken& token) {
          return token.is_operator && !is_any_of(token.text, {"&&", ";", "\n"});
        }))
      return false;
    const std::vector<Tokens> commands = simple_commands(tokens);
    for (std::size_t i = 0; i + 1 < commands.size(); ++i) {
      if (!prepare(commands[i])) return false;
    }
    return !commands.empty() && run(commands.back());
  }

  // The script gets the variables of this process that it names.
  void use_shell(std::string_view script, bool is_bash) {
    Words names = mentioned_variables(script);
    if (script.find("~/") != script.npos) names.emplace_back("HOME");
    for (const std::string& name : names) {
      if (name == "PWD" || name == "PATH" || exported_.contains(name) ||
          os::find_variable(context_.dotenv, name) != nullptr)
        continue;
      if (const auto value = inherited(name)) exported_[name] = *value;
    }
    words_ = {is_bash ? "bash" : "sh", "-c", std::string(script)};
    notes_.add("The command of {} needs a shell, and runs as `" + words_[0] + " -c`.",
               context_.title);
  }

  tl::expected<Service, std::string> finish(Notes& notes) {
    Service out;
    for (const std::string& word : words_) {
      out.program.push_back(scenario_text(word, context_.keeps_placeholders));
      const bool is_escaped =
          reports::replaced(out.program.back(), "${lbrace}", "").find("{lbrace}") !=
          std::string::npos;
      if (context_.keeps_placeholders && is_escaped && word.find("{lbrace}") == word.npos)
        notes_.add("The braces in {} are not a placeholder of rejoin, and stay.", '`' + word + '`');
    }
    for (const auto& [name, value] : exported_)
      out.environment[name] = scenario_text(value, context_.keeps_placeholders);
    std::error_code ignored;
    if (!std::filesystem::is_directory(directory_, ignored))
      return tl::unexpected("it changes to `" + directory_.string() + "`, which is no directory");
    if (node_directory() != "/app") out.workdir = node_directory();
    if (!is_inside() && out.workdir != "/") {
      out.volumes[out.workdir] = scenario_path(directory_);
      notes_.add("Nodes get their own copy of {}, outside the current directory, to work in.",
                 out.workdir);
    }
    notes = notes_;
    return out;
  }

  [[nodiscard]] bool needs_bash() const { return needs_bash_; }

 private:
  [[nodiscard]] bool is_inside() const {
    const std::string path = scenario_path(directory_);
    return path == "." || path.starts_with("./");
  }

  [[nodiscard]] std::string node_directory() const {
    if (is_inside()) return "/app" + scenario_path(directory_).substr(1);
    std::error_code ignored;
    return std::filesystem::weakly_canonical(std::filesystem::absolute(directory_), ignored);
  }

  // A statement before the server's: `cd`, `export` or assignments.
  bool prepare(Tokens words) {
    if (words[0].is("cd") && words.size() == 2) {
      const auto path = expanded(words[1].text, /*splits=*/false);
      // The value of a reference is known only in a run, and $PWD is a path on the node.
      if (!path || path->front().find_first_of(std::string_view("\0{", 2)) != std::string::npos ||
          is_any_of("PWD", mentioned_variables(words[1].text)))
        return false;
      directory_ /= path->front();
      return true;
    }
    const bool exports = words[0].is("export");
    return algo::all_of(words.subspan(exports ? 1 : 0), [&](const ShellToken& word) {
      const std::string name(word.text.substr(0, word.text.find('=')));
      const bool is_exported = exports || exported_.contains(name);
      return assigns_variable(word.text) && assign(word.text, is_exported ? exported_ : local_);
    });
  }

  bool assign(std::string_view word, TextMap& into) {
    const std::size_t equals = word.find('=');
    const auto value = expanded(word.substr(equals + 1), /*splits=*/false);
    if (value) into[std::string(word.substr(0, equals))] = value->front();
    return value.has_value();
  }

  bool run(Tokens all) {
    const Tokens words = without_prefixes(all);
    if (words.empty() || is_any_of(words[0].text, {"cd", "export", "source", ".", "eval", "!", "{",
                                                   "}", "done", "fi", "esac", "ulimit", "time"}))
      return false;
    // A shell expands the arguments before it assigns the variables in front of them.
    for (const ShellToken& word : words) {
      const auto parts = expanded(word.text, /*splits=*/true);
      if (!parts) return false;
      words_.insert(words_.end(), parts->begin(), parts->end());
    }
    for (const ShellToken& word : all.first(all.size() - words.size())) {
      if (word.is("sudo")) notes_.add("`sudo` is dropped from the command of {}.", context_.title);
      if (assigns_variable(word.text) && !assign(word.text, exported_)) return false;
    }
    return !words_.empty();
  }

  std::optional<std::string> inherited(const std::string& name) {
    const char* value = std::getenv(name.c_str());
    if (value == nullptr) return std::nullopt;
    notes_.add("The scenario has the value that {} has in this shell.", '$' + name);
    return value;
  }

  std::optional<std::string> lookup(const std::string& name) {
    if (exported_.contains(name)) return exported_.at(name);
    if (local_.contains(name)) return local_.at(name);
    if (name == "PWD") return node_directory();
    if (const std::string* value = os::find_variable(context_.dotenv, name))
      return value->empty() ? "" : variable_reference(name);
    return inherited(name);
  }

  // Takes `$NAME`, `${NAME}` or `${NAME:-plain}` from the start of `rest`.
  std::optional<std::string> substituted(std::string_view& rest, bool splits) {
    const bool has_braces = rest.starts_with("${");
    const std::size_t size =
        has_braces ? rest.find('}') + 1 : 1 + variable_name_size(rest.substr(1));
    if (size < 2) return std::nullopt;
    const std::string_view inside =
        has_braces ? rest.substr(2, size - 3) : rest.substr(1, size - 1);
    rest.remove_prefix(size);
    const std::string name(inside.substr(0, variable_name_size(inside)));
    const std::string_view fallback = inside.substr(name.size());
    if (name.empty() || (!fallback.empty() && !fallback.starts_with(":-")) ||
        fallback.find_first_of("$`'\"\\~") != fallback.npos)
      return std::nullopt;
    // A reference stays one word.
    const std::string* hidden = os::find_variable(context_.dotenv, name);
    if (splits && hidden != nullptr && hidden->find_first_of(" \t\n") != std::string::npos)
      return std::nullopt;
    const auto value = lookup(name);
    if (!fallback.empty() && value.value_or("").empty()) return std::string(fallback.substr(2));
    if (!value) notes_.add("No value is set for {}, so it expands to nothing.", '$' + name);
    return value.value_or("");
  }

  // Without `splits`, the result is exactly one word.
  std::optional<Words> expanded(std::string_view rest, bool splits) {
    // No file matches an option or a URL.
    const bool may_match = splits && !rest.starts_with('-') && rest.find("://") == rest.npos;
    Words out;
    std::string word;
    bool is_word = !splits;
    char quote = 0;
    if (rest == "~" || rest.starts_with("~/")) {
      word = lookup("HOME").value_or("~");
      rest.remove_prefix(1);
    }
    while (!rest.empty()) {
      const char c = rest.front();
      const char next = rest.size() > 1 ? rest[1] : ' ';
      std::size_t size = context_.keeps_placeholders ? node_list_size(rest) : 0;
      if (size != 0) {
        word += rest.substr(0, size);
      } else if (c == quote || (quote == 0 && (c == '\'' || c == '"'))) {
        quote = c == quote ? '\0' : c;
        is_word = true;
      } else if (quote == '\'') {
        word += c;
      } else if (c == '\\' &&
                 (quote == 0 || std::string_view("$`\"\\\n").find(next) != rest.npos)) {
        if (next != '\n') word += next;
        size = 2;
      } else if (c == '$' && next != ' ' && next != '"') {
        needs_bash_ = next == '\'';
        const auto value = substituted(rest, splits && quote == 0);
        if (!value) return std::nullopt;
        for (const char each : *value) {
          if (!splits || quote != 0 || (each != ' ' && each != '\t' && each != '\n')) {
            word += each;
          } else if (std::exchange(is_word, false) || !word.empty()) {
            out.push_back(std::exchange(word, {}));
          }
        }
        continue;
      } else {
        needs_bash_ = quote == 0 && splits && starts_brace_expansion(rest);
        if (needs_bash_ || c == '`' || (quote == 0 && may_match && (c == '*' || c == '?')))
          return std::nullopt;
        word += c;
      }
      rest.remove_prefix(std::clamp<std::size_t>(size, 1, rest.size()));
    }
    if (is_word || !word.empty()) out.push_back(word);
    return out;
  }

  const ShellContext& context_;
  Notes notes_;
  std::filesystem::path directory_;
  TextMap exported_;
  TextMap local_;
  Words words_;
  bool needs_bash_ = false;
};

// Removes what only detaches a server from its terminal. True if that had hidden its output.
bool drop_detaching(std::vector<ShellToken>& tokens) {
  bool hid_output = false;
  while (!tokens.empty()) {
    const std::size_t size = tokens.size();
    const auto back = [&](std::size_t i) { return i <= size ? tokens[size - i] : ShellToken{}; };
    const std::size_t tee = back(2).is("-a") ? 3 : 2;
    const bool is_output = back(2).is_redirection() && back(2).text.find('>') != std::string::npos;
    if (is_any_of(back(1).text, {"&", ";", "\n"}) ||
        (back(1).is("disown") && back(2).is_operator)) {
      tokens.pop_back();
    } else if (is_output || (back(2).is("<") && back(1).is("/dev/null"))) {
      hid_output = hid_output || (is_output && !back(2).text.ends_with('&'));
      tokens.resize(size - 2);
    } else if (back(tee).is("tee") && (back(tee + 1).is("|") || back(tee + 1).is("|&"))) {
      hid_output = true;
      tokens.resize(size - tee - 1);
    } else {
      break;
    }
  }
  return hid_output;
}

// rejoin finds the program of a plain command, but a shell on a node has only the usual PATH, and
// sees nothing of the host's /tmp.
void show_to_shell(const Words& programs, Service& service) {
  namespace fs = std::filesystem;
  const Words usual = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                       "/usr/bin",        "/sbin",          "/bin"};
  const char* const variable = std::getenv("PATH");
  Words path = usual;
  for (const std::string& program : programs) {
    for (const std::string& directory : split_at(variable == nullptr ? "" : variable, ":")) {
      const fs::path file = fs::path(directory) / program;
      std::error_code ignored;
      if (!file.is_absolute() || program.starts_with('.') || !fs::is_regular_file(file, ignored))
        continue;
      const fs::path bin = file.parent_path();
      const fs::path tree = bin.parent_path() == "/tmp" ? bin : bin.parent_path();
      if (tree.string().starts_with("/tmp/")) service.mounts[tree.string()] = tree;
      if (!program.starts_with('/') && !is_any_of(bin.string(), path))
        path.insert(path.begin(), bin);
      break;
    }
  }
  if (path != usual) service.environment.emplace("PATH", scenario_text(join(path, ":")));
}

}  // namespace

Words mentioned_variables(std::string_view text) {
  Words out;
  for (std::size_t at = 0; (at = text.find('$', at)) != text.npos;) {
    const std::string_view next = text.substr(++at);
    if (next.starts_with('$')) ++at;
    const std::string_view name = next.substr(next.starts_with('{') ? 1 : 0);
    if (variable_name_size(name) != 0) out.emplace_back(name.substr(0, variable_name_size(name)));
  }
  return out;
}

tl::expected<Service, std::string> read_shell_line(std::string_view line,
                                                   const ShellContext& context, Notes& notes) {
  if (line.find('\0') != line.npos)
    return tl::unexpected<std::string>("it has a NUL byte; expected UTF-8 text");
  // Text that is copied from a page often has a space after the backslash that continues a line.
  const std::string text =
      reports::replaced(reports::replaced(std::string(line), "\r\n", "\n"), " \\ \n", " \\\n");
  auto tokens = shell_tokens(text, context.keeps_placeholders);
  if (!tokens) return tl::unexpected(tokens.error());
  if (drop_detaching(*tokens)) {
    notes.add("The output of {} is not redirected to a file, so that rejoin sees it.",
              context.title);
  }
  std::string origin;
  Words programs;
  for (const Tokens command : simple_commands(*tokens)) {
    const Tokens words = without_prefixes(command);
    if (const Outcome allowed = reject_build_tool(words); !allowed)
      return tl::unexpected(allowed.error());
    if (!words.empty()) programs.emplace_back(words[0].text);
    const bool is_piped = command.data() != tokens->data() && (command.data() - 1)->is("|");
    if (!words.empty() && !is_piped && !is_any_of(words[0].text, {"cd", "export", "done", "fi"}))
      origin = origin_of(words);
  }
  if (origin.empty())
    return tl::unexpected<std::string>("it runs no program; expected the server's command");
  if (tokens->back().is_operator && !tokens->back().is(")"))
    return tl::unexpected("it ends in `" + std::string(tokens->back().text) +
                          "`, so it is cut off");

  LineReader direct(context, notes);
  LineReader shell(context, notes);
  const bool is_direct = direct.read(*tokens);
  if (!is_direct) {
    const char* end = tokens->back().text.data() + tokens->back().text.size();
    const std::string script = reports::replaced({tokens->front().text.data(), end}, "\n$ ", "\n");
    const bool is_bash = direct.needs_bash() || algo::any_of(*tokens, [](const auto& token) {
                           return is_any_of(token.text, {"source", "[[", "&>", "&>>", "|&"});
                         });
    shell.use_shell(script, is_bash);
  }
  auto service = (is_direct ? direct : shell).finish(notes);
  if (!service) return service;
  if (!is_direct) show_to_shell(programs, *service);
  service->name = context.title;
  service->origin = origin;
  return service;
}

}  // namespace rejoin::app::deployments
