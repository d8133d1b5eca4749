// What the search adds to the runner: see sim/app/parts.hpp.
#include "reports/measured/measured.hpp"
#include "sim/app/commands/list.hpp"
#include "sim/app/help/help.hpp"
#include "sim/app/help/set_paths.hpp"
#include "sim/app/parts.hpp"
#include "sim/app/search/full_run.hpp"
#include "sim/explore/compare/caveats/hazards.hpp"

namespace rejoin::app::search_part {
namespace {

constexpr SearchHooks kHooks = {.run_flags = full_run_flags,
                                .read_run_flags = read_full_run,
                                .with_hazard = sim::with_hazard,
                                .add_measured = reports::add_measured,
                                .program_help = program_help,
                                .command_help = command_help,
                                .listed_names = listed_names,
                                .core_scenario_names = core_scenario_names,
                                .set_words = set_words};

[[maybe_unused]] const bool kProvided = provide(kHooks);

}  // namespace
}  // namespace rejoin::app::search_part
