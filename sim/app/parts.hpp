// The three parts of rejoin, and what a program does that lacks one.
//
// Users install one program with all parts. `./dev` builds smaller ones from the same objects, so
// that a first run need not wait for code that it does not use.
//
// Invariants:
// 1. A smaller program either does all that the complete one would, or calls `require` before it
//    has written a result. It never does less.
// 2. The runner reaches the code of the search only through SearchHooks.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>
#include <vector>

#include "model/measurement.hpp"
#include "model/run_record.hpp"
#include "sim/scenario/scenario.hpp"

namespace rejoin::app {

// A program that has a part also has those before it.
enum class Part : std::uint8_t { runner, search, servers };

// Declares that the part is linked. Call it before main.
bool provide(Part part);

// Remembers the command line for `require`, and takes the settings of ./dev from the environment.
void prepare_handover(std::vector<std::string> words);

// Returns only if the program has the part. Otherwise ./dev takes the place of this process, builds
// the part and repeats the command. Without ./dev, this throws InputError. `what` is the reason,
// such as "`rejoin fuzz`".
void require(Part part, const std::string& what);
// The same for the part after the program's last one. The complete program returns.
void require_next_part(const std::string& what);

class Args;
class RunExtension;
struct CommandSpec;
struct Flag;

struct SearchHooks {
  using Names = std::vector<std::pair<std::string, std::string>>;

  std::vector<Flag> (*run_flags)();
  std::shared_ptr<RunExtension> (*read_run_flags)(Args& args);
  tl::expected<sim::Scenario, sim::Diagnostics> (*with_hazard)(const sim::Scenario& scenario,
                                                               const std::string& name);
  void (*add_measured)(const Measurements& measurements, const Schedule& schedule,
                       bool expectations, std::vector<RunRecord>& trials);
  std::string (*program_help)();
  std::string (*command_help)(const CommandSpec& command);
  Names (*listed_names)(std::string_view kind);
  Names (*core_scenario_names)();
  Names (*set_words)(std::string_view typed, const std::vector<std::string>& labels);
};
// Also provides Part::search. The hooks must live until the process ends.
bool provide(const SearchHooks& hooks);
// Requires Part::search.
[[nodiscard]] const SearchHooks& search_hooks(const std::string& what);
[[nodiscard]] bool has_part(Part part);

}  // namespace rejoin::app
