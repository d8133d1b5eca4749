// `rejoin schema`: the JSON Schema of scenario files, for editors.
#include "sim/scenario/schema/schema.hpp"

#include "sim/app/cli/command_spec.hpp"
#include "sim/app/cli/load.hpp"

namespace rejoin::app::schema_command {
namespace {

const bool kRegistered = Commands::add(
    {.name = "schema",
     .order = 40,
     .summary = "Print the JSON Schema of scenario files",
     .details = "The schema describes every key, including those of the plugins in this build.",
     .examples = {{"schema > schema.json", "Save it, so that editors complete and check keys."},
                  {"schema | jq '.properties | keys'", "List the top-level keys of a scenario."}},
     .read = [](Args& /*args*/) { return printing(sim::json_schema(vocabulary())); },
     .needs = Part::servers});

}  // namespace
}  // namespace rejoin::app::schema_command
