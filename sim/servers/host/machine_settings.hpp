// What the settings of a system of real programs make of its machines: their files, and where and
// how commands are found and started.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/command_words.hpp"
#include "model/schedule.hpp"
#include "model/system.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/kernel/linux.hpp"

namespace rejoin::sim::real {

// Of a text that a file need not say: empty where it does not.
[[nodiscard]] std::string text_param(const SystemOptions& options, std::string_view name);
[[nodiscard]] ParamSpec optional_text(std::string_view name, std::string_view help);
// What each system of real programs can be told of its machines: folder, environment, processors,
// memory, calls.
[[nodiscard]] std::vector<ParamSpec> machine_params();
// Where a program without a path is found: by the PATH of the machine's variables, or else by
// ours. Empty: there is none.
[[nodiscard]] std::string folder_of_program(const std::string& name, const SystemOptions& options);
// What is wrong with that, and with these commands: a sentence; empty: nothing.
[[nodiscard]] std::string problem_of_machine(const SystemOptions& options,
                                             const std::vector<std::string_view>& commands);
// Why the program that the command starts cannot be started; empty: it can, or there is none.
[[nodiscard]] std::string problem_of_executable(const SystemOptions& options,
                                                const std::string& command);
// The texts in which settings are placeholders: these parameters, the environment, and those of the
// deployment.
[[nodiscard]] std::string templates_of(const SystemOptions& options,
                                       const std::vector<std::string_view>& commands);

// The part of that which belongs to the requests of a program, with their credentials.
[[nodiscard]] std::string request_texts(const SystemOptions& options);
// 0 unless clients run a driver.
[[nodiscard]] std::uint32_t client_machines_in(const Schedule& schedule);
[[nodiscard]] bool checks_assertions(const Schedule& schedule);
// `commands`: all that the machine may start.
[[nodiscard]] FileSystem::Options file_options_of(const PlaceholderScope& scope, const Lan& lan,
                                                  const Schedule& schedule,
                                                  const std::vector<std::string>& commands,
                                                  std::uint64_t seed);
[[nodiscard]] Command guest_command(const std::string& text, const PlaceholderScope& scope,
                                    const Lan& lan, const Schedule& schedule, bool is_of_operator);

}  // namespace rejoin::sim::real
