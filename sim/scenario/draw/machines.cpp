#include "sim/scenario/draw/machines.hpp"

#include <algorithm>
#include <array>
#include "model/algo.hpp"
#include "model/hash.hpp"
#include "model/random.hpp"
#include "model/roles.hpp"
#include "model/system.hpp"
#include "sim/scenario/read/nemesis/tolerances.hpp"

namespace rejoin::sim {

namespace machines {
namespace {

struct Stalls {
  Duration longest;
  Share share;
  std::int64_t instructions = 0;
};

// Each adds a few microseconds to the average system call. Without a nemesis, a file may expect
// prompt answers, so it gets no long stalls.
constexpr std::array kStallsWithNemesis = {Stalls{0ns, {10'000}}, Stalls{100us, {100'000}},
                                           Stalls{2ms, {10'000}}, Stalls{30ms, {1'000}}};
constexpr std::array kStallsWithout = {Stalls{0ns, {10'000}}, Stalls{100us, {100'000}},
                                       Stalls{2ms, {10'000}}, Stalls{500us, {50'000}, 10'000}};
constexpr std::array<std::int64_t, 4> kProcessors = {1, 1, 2, 4};
// Rounds are long, and the idle threads of a runtime double their cost on four processors. So their
// seeds take these numbers in turn.
constexpr std::array<std::int64_t, 8> kProcessorsOfRounds = {1, 1, 1, 2, 1, 1, 2, 4};
// A local SSD, a network volume and a spinning disk.
constexpr std::array kSyncs = {DiskOptions{}.sync, DurationRange{1ms, 4ms},
                               DurationRange{5ms, 20ms}};

// NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
bool states(const Tree* section, std::string_view key) {
  if (section == nullptr) return false;
  for (const Entry& each : section->entries) {
    if (same_name(each.key, key) || (each.key != "settings" && states(&each.value, key)))
      return true;
  }
  return false;
}

// In that role, or in the system whose settings it inherits.
bool states_for(const Tree& file, std::string_view role, std::string_view key) {
  const Tree* const cluster = file.find("cluster");
  const Tree* const roles = cluster == nullptr ? nullptr : cluster->find("roles");
  if (roles == nullptr || role.empty()) return states(cluster, key);
  return states(roles->find(role), key) || states(cluster->find("system"), key);
}

bool has_nemesis(const Tree& file) {
  return file.find("nemesis") != nullptr && file.find("nemesis")->text != "none";
}

enum class Seeds : std::uint8_t { none, all_but_first, all };

Seeds seeds_that_vary(const Tree& file, const SystemOptions& system) {
  if (!has_trait(system, &SystemSpec::is_program) || !system.params.has("vary")) return Seeds::none;
  const auto& vary = system.params.get<std::string>("vary");
  if (vary != "auto") return vary == "true" ? Seeds::all : Seeds::none;
  if (states(file.find("nemesis"), "tolerates")) return Seeds::all;
  // Such files describe one run, or measure.
  for (const char* const key :
       {"seed", "found", "trials", "measure", "goal", "candidates", "thresholds"}) {
    if (file.find(key) != nullptr) return Seeds::none;
  }
  return system.name == kProgramSystem ? Seeds::all_but_first : Seeds::none;
}

template <class T, std::size_t kCount>
T choose(const std::array<T, kCount>& values, std::uint64_t seed, std::string_view name) {
  const DrawKey key{.seed = seed, .domain = Domain::pick, .who = hash64(name)};
  return values[static_cast<std::size_t>(below(draw(key), kCount))];
}

// Returns whether the disks vary too.
bool draw_system(const Tree& file, std::uint64_t seed, SystemOptions& system,
                 std::string_view role = {}) {
  const Seeds seeds = seeds_that_vary(file, system);
  if (seeds == Seeds::none || (seeds == Seeds::all_but_first && seed == 1)) return false;
  const bool is_hostile = has_nemesis(file);
  const bool varies_hardware = is_hostile || seeds == Seeds::all;
  const auto set = [&](std::string_view name, const ParamValue& value) {
    if (!states_for(file, role, name)) system.params.set(name, value);
  };
  if (varies_hardware) set("processors", choose(kProcessors, seed, "machine.processors"));
  if (is_hostile && file.find("nemesis")->find("rounds") != nullptr)
    set("processors",
        kProcessorsOfRounds[static_cast<std::size_t>((seed - 1) % kProcessorsOfRounds.size())]);
  if (is_hostile) set("coalesce_timers", true);
  set("crash_window", Duration(is_hostile ? 100ms : 10ms));
  if (!states_for(file, role, "stall")) {
    const Stalls stalls =
        choose(is_hostile ? kStallsWithNemesis : kStallsWithout, seed, "machine.stalls");
    set("stall", stalls.longest);
    set("stall_share", stalls.share);
    set("stall_instructions", stalls.instructions);
  }
  system.params.set("vary", std::string("false"));
  return varies_hardware;
}

// The classes may be picked, so this looks into every alternative.
// NOLINTNEXTLINE(misc-no-recursion): the YAML reader limits the depth.
bool names_class(const Tree& classes, std::string_view name) {
  const auto names_it = [name](const Tree& each) { return names_class(each, name); };
  return same_name(classes.text, name) || algo::any_of(classes.items, names_it) ||
         algo::any_of(classes.entries, names_it, &Entry::value);
}

const Tree* nemesis_part(const Tree& file, std::string_view key) {
  const Tree* const nemesis = file.find("nemesis");
  return nemesis == nullptr ? nullptr : nemesis->find(key);
}

bool may_tolerate(const Tree& file, std::string_view name) {
  const Tree* const classes = nemesis_part(file, "tolerates");
  return classes != nullptr && names_class(*classes, name);
}

bool is_power_loss(const Step& step) {
  const auto* const inject = std::get_if<action::Inject>(&step.action);
  if (inject == nullptr) return false;
  const auto has = [inject](std::string_view name, std::string_view value) {
    return inject->params.has(name) &&
           rejoin::to_text(inject->params.all().find(name)->second) == value;
  };
  return has("of", "machine") || (inject->fault == "site-down" && has("mode", "crash"));
}

bool may_lose_power(const Tree& file, const Schedule& schedule) {
  const Tree* const changes = nemesis_part(file, "faults");
  for (const char* const name : {"power-loss", "cluster-power-loss"}) {
    const Tree* const change = changes == nullptr ? nullptr : changes->find(name);
    const bool is_off = change != nullptr && (change->text == "false" || change->text == "none");
    if (may_tolerate(file, name) && !is_off) return true;
  }
  return algo::any_of(schedule.timeline, is_power_loss);
}

std::optional<Omission> why_not_posix(const Tree& file, std::uint64_t seed,
                                      const Schedule& schedule) {
  using enum Omission::Cause;
  const auto is_program = [](const SystemOptions* system) {
    return has_trait(*system, &SystemSpec::is_program);
  };
  if (algo::none_of(systems_in(schedule.cluster), is_program)) {
    return Omission{settings, "no-file-system", "only unmodified programs have a file system",
                    "remove it from `nemesis.tolerates`"};
  }
  if (states(file.find("disk"), "filesystem")) {
    return Omission{settings, "filesystem-stated", "the file states its file system",
                    "remove `disk.filesystem`"};
  }
  if (!may_lose_power(file, schedule)) {
    return Omission{settings, "no-power-loss", "file systems differ only when the power fails",
                    "add `power-loss` or `cluster-power-loss` to `nemesis.tolerates`"};
  }
  // The checkup has the picks of seed 1.
  if (seed == 1 || choose(std::array{false, true}, seed, "machine.filesystem")) return std::nullopt;
  return Omission{swarm, "ext4-drawn", "the seed drew ext4", "run more seeds"};
}

void draw_filesystem(const Tree& file, std::uint64_t seed, Schedule& schedule) {
  if (!may_tolerate(file, kAnyFilesystem)) return;
  std::vector<TestRequest>& requests = schedule.requests;
  const auto is_class = [](const TestRequest& each) {
    return each.kind == RequestKind::fault_class;
  };
  auto request = algo::find_if(requests, [&](const TestRequest& each) {
    return is_class(each) && each.name == kAnyFilesystem;
  });
  if (request == requests.end()) {
    // Either the seed has picked other classes, or the run is an incident without a nemesis.
    if (algo::any_of(requests, is_class)) return;
    request = requests.insert(
        request, {.kind = RequestKind::fault_class, .name = std::string(kAnyFilesystem)});
  }
  request->omission = why_not_posix(file, seed, schedule);
  if (!request->omission) schedule.disk.filesystem = Filesystem::posix;
}

}  // namespace
}  // namespace machines

void draw_machines(const Tree& file, std::uint64_t seed, Schedule& schedule) {
  if (machines::draw_system(file, seed, schedule.cluster.system) &&
      !machines::states(file.find("disk"), "sync")) {
    schedule.disk.sync = machines::choose(machines::kSyncs, seed, "machine.sync");
  }
  for (Role& role : schedule.cluster.roles)
    (void)machines::draw_system(file, seed, role.system, role.name);
  machines::draw_filesystem(file, seed, schedule);
}

bool draws_filesystem(const Tree& file) {
  return machines::may_tolerate(file, kAnyFilesystem) &&
         !machines::states(file.find("disk"), "filesystem");
}

bool draws_machine_setting(const Tree& file, const Schedule& schedule, std::string_view path) {
  if (path == "disk.filesystem") return draws_filesystem(file);
  const auto varies = [&file](const SystemOptions* system) {
    return machines::seeds_that_vary(file, *system) != machines::Seeds::none;
  };
  if (algo::none_of(systems_in(schedule.cluster), varies)) return false;
  if (path == "disk.sync") return !machines::states(file.find("disk"), "sync");
  if (!path.starts_with("cluster.")) return false;
  const std::string_view name = path.substr(path.rfind('.') + 1);
  const bool is_of_machine = name == "processors" || name == "crash-window" || name == "stall" ||
                             name == "stall-share" || name == "stall-instructions" ||
                             name == "coalesce-timers";
  constexpr std::string_view kRoles = "cluster.roles.";
  const std::string_view role = path.starts_with(kRoles) ? path.substr(kRoles.size()) : "";
  return name == "vary" ||
         (is_of_machine && !machines::states_for(file, role.substr(0, role.find('.')), name));
}

}  // namespace rejoin::sim
