// A command-line client as a request. Its exit status and its output are the reply.
#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "model/algo.hpp"
#include "model/command_words.hpp"
#include "model/text/strings.hpp"
#include "sim/servers/clients/requests/request_form.hpp"

namespace rejoin::sim::real {

namespace command_form {
namespace {

// They stand for the braces of a request's placeholder while those of the command are filled in.
constexpr char kOpening = '\x01';
constexpr char kClosing = '\x02';

std::string unmarked(std::string text) {
  std::ranges::replace(text, kOpening, '{');
  std::ranges::replace(text, kClosing, '}');
  return text;
}

// The index of the script that a shell gets with -c. It is beyond the words if there is none.
std::size_t place_of_script(const std::vector<std::string>& words) {
  const auto is_shell = [](const std::string& word) {
    return is_any_of(word.substr(word.rfind('/') + 1), {"sh", "bash", "dash", "ash", "ksh", "zsh"});
  };
  auto at = static_cast<std::size_t>(algo::find_if(words, is_shell) - words.begin()) + 1;
  bool has_script = false;
  for (; at < words.size() && words[at].find_first_of("-+") == 0; ++at) {
    if (words[at].starts_with("--")) continue;
    has_script = has_script || words[at].find('c') != std::string::npos;
    if (words[at].find_first_of("oO") != std::string::npos) ++at;  // It names an option.
  }
  return has_script ? at : words.size();
}

// The first unquoted text that would make a shell build a pipeline or a list, or redirect a stream.
// Within a word, as in `x>1`, only a pipe counts. Placeholders have pipes of their own.
std::string shell_operator_in(const std::string& command) {
  static const re2::RE2 kQuoted(R"('[^']*'|"[^"]*"|\\.|\{[\w-]+\|(?:[^{}]|\{[^{}]*\})*\})");
  static const re2::RE2 kOperator(R"((\|+|&&|(?:^|\s)(?:<+|\d?>+)))");
  std::string bare = command;
  re2::RE2::GlobalReplace(&bare, kQuoted, "_");
  std::string out;
  return re2::RE2::PartialMatch(bare, kOperator, &out) ? std::string(trimmed(out, " \t\n")) : "";
}

class CommandForm final : public RequestForm {
 public:
  CommandForm(Basis basis, std::string command, std::string input)
      : RequestForm(std::move(basis)), command_(std::move(command)), input_(std::move(input)) {}

  [[nodiscard]] std::string command() const override { return command_; }
  [[nodiscard]] Exchange begin(std::span<const Invocation> invocations,
                               const Sending& /*sending*/) const override {
    const Placeholders values = values_of(invocations.front());
    const auto fill = [values](const std::string& word) {
      return word.find(kOpening) == std::string::npos ? word : fill_word(unmarked(word), values);
    };
    return CommandExchange{.command = command_, .fill = fill, .input = fill_word(input_, values)};
  }

 private:
  const std::string command_;
  const std::string input_;
};

}  // namespace
}  // namespace command_form

std::string marked_command(std::string_view command, const SystemOptions& system) {
  std::string out(command);
  for (std::size_t at = 0; (at = out.find('{', at)) != std::string::npos; ++at) {
    const PlaceholderUse use = placeholder_at(std::string_view(out).substr(at));
    const std::string name(use.name);
    const bool is_of_command = is_builtin_placeholder(name) || system.settings.contains(name) ||
                               system.roles.contains(name);
    if (name.empty() || is_variable(name) || (is_of_command && name != "key" && name != "value"))
      continue;
    out[at] = command_form::kOpening;
    out[at + use.size - 1] = command_form::kClosing;
  }
  return out;
}

ParsedForm parse_command_form(RequestForm::Basis basis, std::string_view command,
                              std::string input) {
  using namespace command_form;
  const SystemOptions& system = *basis.options.system;
  std::string marked = marked_command(command, system);
  if (const std::string wrong = problem_of_words(marked, system); !wrong.empty())
    return tl::unexpected("has a wrong command: " + unmarked(wrong));
  const std::vector<std::string> words = split_words(marked).value();
  if (const std::string found = shell_operator_in(marked); !found.empty()) {
    return tl::unexpected("has `" + found +
                          "`, but its command runs without a shell; give the standard input as "
                          "`input`, or quote the word to pass it as an argument");
  }
  const auto program = std::ranges::find_if_not(words, is_assignment);
  if (program == words.end() || program->find(kOpening) != std::string::npos)
    return tl::unexpected(std::string("needs a program at the start of its command"));
  for (std::size_t i = 0; i < words.size(); ++i) {
    for (std::size_t at = 0; (at = words[i].find(kOpening, at)) != std::string::npos; ++at) {
      const std::string placeholder =
          unmarked(words[i].substr(at, words[i].find(kClosing, at) + 1 - at));
      if (i == place_of_script(words)) {
        return tl::unexpected("has " + placeholder +
                              " in the script of a shell, which would interpret it; pass it as an "
                              "argument, as in sh -c './client \"$1\"' sh " +
                              placeholder);
      }
      basis.templates += placeholder;
    }
  }
  basis.templates += ' ' + input;
  // A client that reads lines may ignore one that does not end.
  if (!input.empty() && !input.ends_with('\n') && input != "{value}") input += '\n';
  return std::make_unique<CommandForm>(std::move(basis), std::move(marked), std::move(input));
}

// No exit status guarantees that a command has had no effect.
Response response_of(const CommandResult& result) {
  if (!result.status) return Response::broken("the command ended with " + result.failure, false);
  return {.meaning = result.status == 0 ? Meaning::success : Meaning::unknown,
          .why = "exit status " + std::to_string(*result.status),
          .is_complete = true,
          .is_error = result.status != 0,
          .number = result.status,
          .content = history::Datum::text(result.output),
          .errors = result.errors};
}

}  // namespace rejoin::sim::real
