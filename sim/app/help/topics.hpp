// `rejoin help TOPIC`: looks a word up in the registries, and in the manual that is built into the
// program.
#pragma once

#include <string>
#include <string_view>

#include "sim/app/cli/command_spec.hpp"

namespace rejoin::app {

// The pages, as sim::embedded_files reads them.
[[nodiscard]] std::string_view manual_data();

// The path of each page without `.md`, and its title.
[[nodiscard]] Names manual_pages();
// The meanings of a registered name, a field or a verdict. Empty if the word is none of these.
[[nodiscard]] std::string definition_of(const std::string& word);
// That definition, or else a page, a section or the row of a table. Empty if nothing matches.
[[nodiscard]] std::string topic_text(const std::string& topic);
// For a topic that does not exist: the nearest one, and the pages that mention the word.
[[nodiscard]] std::string topic_hint(const std::string& topic);

}  // namespace rejoin::app
