// The flags and arguments that a command was given, read as typed values.
//
// Invariants:
// 1. Only the first error is kept. After an error a reader returns a placeholder, so that a
//    command reads all its flags without checking each one.
// 2. An error names the flag as the user spelled it.
// 3. `flag` is always the Flag::name of a flag that the command declares.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "model/tree_map.hpp"
#include "sim/app/cli/command_spec.hpp"
#include "sim/rerun/selection.hpp"

namespace rejoin::app {

class Args {
 public:
  // `words` follow the name of the command.
  Args(const CommandSpec& command, Words words)
      : command_(command.name), flags_(command.flags()), words_(std::move(words)) {}
  // For the parser. A switch has an empty value.
  void add(const std::string& spelling, std::string value);

  [[nodiscard]] const std::string& command() const { return command_; }
  [[nodiscard]] const Flags& flags() const { return flags_; }
  [[nodiscard]] const Words& words() const { return words_; }

  [[nodiscard]] bool has(const std::string& flag) const { return !all(flag).empty(); }
  // The spelling of the first of these flags that was given; empty if none was.
  [[nodiscard]] std::string first_given(const Words& flags) const;
  // Every value of a repeatable flag.
  [[nodiscard]] Words all(const std::string& flag) const;
  // The last value; the default if there is none or it is empty.
  [[nodiscard]] std::string text(const std::string& flag) const;
  // The items of all values, split at commas. Commas in brackets or quotes do not count.
  [[nodiscard]] Words list(const std::string& flag) const;

  // Zero if the flag has neither a value nor a default, here and for durations.
  template <class Number = std::uint64_t>
  [[nodiscard]] Number number(const std::string& flag, std::uint64_t least,
                              std::uint64_t most = std::numeric_limits<Number>::max()) {
    return static_cast<Number>(whole_number(flag, least, most));
  }
  // Of a list: `word` is one item.
  [[nodiscard]] Duration duration(const std::string& flag, const std::string& word);
  [[nodiscard]] Duration duration(const std::string& flag) { return duration(flag, text(flag)); }
  [[nodiscard]] MonotonicTime virtual_time(const std::string& flag, MonotonicTime otherwise);
  // A number, or a commit hash, so that CI tries other seeds at each commit.
  [[nodiscard]] std::uint64_t seed(const std::string& flag);
  // `A..B`, inclusive, or `N` for `1..N`.
  [[nodiscard]] sim::SeedRange seed_range(const std::string& flag, std::uint64_t count_max);
  // One of Flag::choices; empty if the flag has neither a value nor a default.
  [[nodiscard]] std::string choice(const std::string& flag);
  // Of a list: the index of `word` in Flag::choices.
  [[nodiscard]] std::size_t choice(const std::string& flag, const std::string& word);

  void fail(const std::string& what, const std::string& hint = {});
  // "FLAG: `WORD` PROBLEM"
  void reject(const std::string& flag, const std::string& word, const std::string& problem,
              const std::string& hint = {});
  // `text` is ready for standard error; an empty one is no error.
  void report(const std::string& text);
  // Fails with "FLAG WHY" if one of these flags was given.
  void forbid(const Words& flags, const std::string& why, const std::string& hint = {});
  // Fails if one of these flags has an empty value, which otherwise means the default.
  void forbid_empty(const Words& flags);
  // Text for standard error; empty if nothing failed.
  [[nodiscard]] const std::string& error() const { return error_; }

 private:
  struct Given {
    std::string spelling;
    Words values;
  };
  [[nodiscard]] const Flag& declared(const std::string& flag) const;
  [[nodiscard]] std::uint64_t whole_number(const std::string& flag, std::uint64_t least,
                                           std::uint64_t most);

  std::string command_;
  Flags flags_;
  Words words_;
  TreeMap<std::string, Given> given_;  // by Flag::name
  std::string error_;
};

// `A,B`, where commas in brackets or quotes do not count.
[[nodiscard]] Words split_list(std::string_view text);

}  // namespace rejoin::app
