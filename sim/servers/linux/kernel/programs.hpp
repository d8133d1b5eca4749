// Finds the ELF file that runs a program, as Linux does: scripts by fs/binfmt_script.c, and ELF
// files by fs/binfmt_elf.c.
//
// Invariant: the host's kernel accepts every file that this accepts. It gets the file only when the
// caller's other threads are about to be ended.
#pragma once

#include <fcntl.h>

#include <string>
#include <tl/expected.hpp>
#include <vector>

#include "sim/os/descriptor.hpp"
#include "sim/servers/linux/filesystem/inode.hpp"
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

class Linux;

// The host's /proc/PID/maps shows this for an executable that runs from a copy.
inline constexpr std::string_view kCopiedProgram = "/memfd:program";

// The arguments of execveat(2).
struct ProgramRequest {
  int directory = AT_FDCWD;
  std::string path{};
  int flags = 0;
  std::vector<std::string> arguments{};
  std::vector<std::string> environment{};
};

struct ProgramFile {
  DentryPtr executable{};  // the ELF file, which cannot be written while a copy of this is held
  ProgramImage image{};
  os::Descriptor file{};    // owns image.file
  os::Descriptor linker{};  // owns image.linker
};

struct ProgramError {
  int number = 0;     // a negative errno
  std::string why{};  // for the user who named the program
};

// `thread` is null for a program that the node itself starts.
[[nodiscard]] tl::expected<ProgramFile, ProgramError> find_program(Linux& os,
                                                                   const GuestThread* thread,
                                                                   ProgramRequest request);

// Empty for a script or a static program.
[[nodiscard]] std::string dynamic_linker_of(const std::string& host_path);

}  // namespace rejoin::sim::real
