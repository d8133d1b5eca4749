// `rejoin init`: a small replicated store in a language of one's choice, with a mistake that
// `rejoin fuzz` finds, to write a system of one's own from.
//
// The files are those of init/common/ and init/LANGUAGE/, which replace common ones of their name.
// `dot-` at the beginning of a name is a dot. In common files `@NAME@` is what the language has
// instead; a line in which that is empty is left out.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/tree_map.hpp"

namespace rejoin::app {

// Contents, by path in the new directory.
using StarterFiles = TreeMap<std::string, std::string>;

struct Language {
  std::string_view name;  // as `--lang` takes it, and people say it in lower case
  std::vector<std::string_view> also;
  std::string_view folder;    // of init/
  std::string_view code;      // the file with the store
  std::string_view system;    // in the scenario
  std::string_view build;     // a command; empty: nothing needs to be built
  std::string_view built;     // what comes of that, for .gitignore
  std::string_view packages;  // of Debian, that build and run it
  std::string_view manual;    // where it says what a system can do: a sentence
};

// The source tree in which this program was built, if it is still there.
[[nodiscard]] std::string own_sources();

// The first is the default.
[[nodiscard]] const std::vector<Language>& languages();
[[nodiscard]] std::vector<std::string> language_names();
// Null when there is none of that name.
[[nodiscard]] const Language* find_language(std::string_view name);

// The templates as the program carries them: names and texts in turn, each closed by a zero.
[[nodiscard]] std::string_view template_data();

}  // namespace rejoin::app
