#include "sim/servers/linux/kernel/programs.hpp"

#include <elf.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <utility>

#include "model/algo.hpp"
#include "sim/servers/linux/filesystem/path_resolution.hpp"
#include "sim/servers/linux/kernel/linux.hpp"
#include "sim/servers/linux/tracer/guest_filter.hpp"

namespace rejoin::sim::real {

namespace program_files {
namespace {

constexpr int kScriptsMax = 5;           // exec_binprm in fs/exec.c
constexpr std::size_t kHeadBytes = 256;  // BINPRM_BUF_SIZE
constexpr std::size_t kSegmentsMax = 65'536 / sizeof(Elf64_Phdr);

tl::unexpected<ProgramError> failure(int number, std::string why = {}) {
  if (why.empty()) why = std::strerror(-number);
  return tl::unexpected(ProgramError{.number = number, .why = std::move(why)});
}

struct Executable {
  DentryPtr entry{};
  os::Descriptor file{};
};

// The running program must not change when the node writes to its file again.
os::Descriptor copy_of(int file) {
  os::Descriptor out = os::Descriptor::in_memory("program");
  ::off_t offset = 0;
  ::ssize_t sent = 0;
  do {
    sent = TEMP_FAILURE_RETRY(::sendfile(out.get(), file, &offset, INT_MAX));
  } while (sent > 0);
  return sent == 0 ? std::move(out) : os::Descriptor();
}

// do_open_execat in fs/exec.c.
tl::expected<Executable, int> open_executable(Linux& os, const GuestThread* thread, int directory,
                                              const std::string& path, int flags) {
  const auto entry =
      thread != nullptr ? resolve(os, *thread, directory, path, flags) : resolve(os.files(), path);
  if (!entry) return tl::unexpected(entry.error());
  const Inode& inode = *(*entry)->inode;
  if (inode.is_link()) return tl::unexpected(-ELOOP);
  if (!inode.is_regular() || !inode.permits(X_OK)) return tl::unexpected(-EACCES);
  // The descriptor from memfd_create(2) does not count as a writer.
  if (inode.writers > 0 && inode.mount != Mount::memfd) return tl::unexpected(-ETXTBSY);
  const auto contents = os.files().contents(*entry, false);
  if (!contents) return tl::unexpected(contents.error());
  const bool is_own = !(*contents)->is_of_host();
  const int file = (*contents)->host_file();
  Executable out{.entry = *entry, .file = is_own ? copy_of(file) : os::Descriptor::duplicate(file)};
  if (!out.file) return tl::unexpected(-errno);
  if (!is_own) os.listener().on_code_file(out.entry->path(), out.file.get());
  return out;
}

DentryPtr deny_writes(const DentryPtr& entry) {
  ++entry->inode->executions;
  return {entry.get(), [entry](Dentry* /*same*/) { --entry->inode->executions; }};
}

std::string read_at(const Executable& from, std::uint64_t offset, std::size_t size) {
  std::string out(size, '\0');
  const ::ssize_t count = ::pread(from.file.get(), out.data(), size, static_cast<::off_t>(offset));
  out.resize(static_cast<std::size_t>(std::max<::ssize_t>(count, 0)));
  return out;
}

// The interpreter and at most one argument. Empty: the line names none.
std::vector<std::string> parse_first_line(std::string head) {
  constexpr std::string_view kBlank = " \t";
  constexpr std::string_view kEndOfName(" \t\0", 3);
  head.resize(kHeadBytes);
  const std::size_t newline = head.find('\n');
  const std::size_t start = head.find_first_not_of(kBlank, 2);
  // A long argument is cut short, but a name that may have been cut is not used.
  if (newline == std::string::npos && head.find_first_of(kEndOfName, start) == std::string::npos) {
    return {};
  }
  head.resize(std::min(newline, kHeadBytes - 1));
  head.erase(head.find_last_not_of(kBlank) + 1);
  head.resize(std::strlen(head.c_str()));
  if (start >= head.size()) return {};
  const std::size_t end = head.find_first_of(kBlank, start);
  std::vector<std::string> out = {head.substr(start, end - start)};
  const std::size_t argument = head.find_first_not_of(kBlank, end);
  if (argument != std::string::npos) out.push_back(head.substr(argument));
  return out;
}

// Empty unless it is an x86-64 program or library.
std::vector<Elf64_Phdr> segments_of(const Executable& elf) {
  Elf64_Ehdr header{};
  const bool is_valid = ::pread(elf.file.get(), &header, sizeof header, 0) == sizeof header &&
                        std::memcmp(header.e_ident, ELFMAG, SELFMAG) == 0 &&
                        (header.e_type == ET_EXEC || header.e_type == ET_DYN) &&
                        header.e_machine == EM_X86_64 && header.e_phentsize == sizeof(Elf64_Phdr) &&
                        header.e_phnum <= kSegmentsMax;
  if (!is_valid) return {};
  std::vector<Elf64_Phdr> out(header.e_phnum);
  const std::size_t size = out.size() * sizeof(Elf64_Phdr);
  const ::ssize_t count =
      ::pread(elf.file.get(), out.data(), size, static_cast<::off_t>(header.e_phoff));
  if (count != static_cast<::ssize_t>(size)) out.clear();
  return out;
}

bool is_file_at(const Executable& open, const std::string& host_path) {
  struct ::stat one {};
  struct ::stat other {};
  return ::fstat(open.file.get(), &one) == 0 && ::stat(host_path.c_str(), &other) == 0 &&
         one.st_dev == other.st_dev && one.st_ino == other.st_ino;
}

// The host's kernel finds the linker's path by its offset in the file, and the linker by its
// address. So a copy can send the kernel to a descriptor, and still show the program the old path.
bool redirect_linker(Executable& program, Elf64_Phdr segment, std::size_t index) {
  program.file = copy_of(program.file.get());
  const int file = program.file.get();
  const std::string path = "/proc/self/fd/" + std::to_string(kLinkerSlot) + '\0';
  segment.p_offset = static_cast<Elf64_Off>(::lseek(file, 0, SEEK_END));
  segment.p_filesz = path.size();
  Elf64_Ehdr header{};
  return program.file.write_all(as_bytes(path)) && ::pread(file, &header, sizeof header, 0) > 0 &&
         ::pwrite(file, &segment, sizeof segment,
                  static_cast<::off_t>(header.e_phoff + index * sizeof segment)) > 0;
}

// LeakSanitizer, which AddressSanitizer runs at exit, needs ptrace and would fail the program. The
// others must end the program, because their report may go to /dev/null.
void configure_sanitizers(Linux& os, const Executable& program,
                          std::vector<std::string>& environment) {
  struct Sanitizer {
    std::string_view symbol;
    std::string_view variable;
    std::string_view options;
  };
  constexpr Sanitizer kSanitizers[] = {
      {"__asan_init", "LSAN_OPTIONS=", ":detect_leaks=0:print_summary=1"},
      {"__tsan_init", "TSAN_OPTIONS=", ":halt_on_error=1:print_summary=1"},
      {"__ubsan_handle", "UBSAN_OPTIONS=", ":halt_on_error=1:print_summary=1"}};
  constexpr std::size_t kSymbolBytesMax = 512U << 10U;  // dynamic symbols come first in the file
  const std::string symbols = read_at(program, 0, kSymbolBytesMax);
  for (const Sanitizer& each : kSanitizers) {
    if (symbols.find(each.symbol) == std::string::npos) continue;
    os.note_sanitizer();
    const auto own = algo::find_if(
        environment, [&each](const std::string& text) { return text.starts_with(each.variable); });
    (own == environment.end() ? environment.emplace_back(each.variable) : *own) += each.options;
  }
}

// Returns the dynamic linker, unless there is none or the host's kernel finds it by its path.
tl::expected<os::Descriptor, ProgramError> prepare_elf(Linux& os, const GuestThread* thread,
                                                       Executable& program) {
  const std::vector<Elf64_Phdr> segments = segments_of(program);
  if (segments.empty()) return failure(-ENOEXEC, "it is not a program for x86-64");
  const auto segment = algo::find(segments, Elf64_Word{PT_INTERP}, &Elf64_Phdr::p_type);
  if (segment == segments.end()) return {};
  if (segment->p_filesz < 2 || segment->p_filesz > PATH_MAX) return failure(-ENOEXEC);
  std::string path = read_at(program, segment->p_offset, segment->p_filesz);
  if (path.size() != segment->p_filesz) return failure(-EIO);
  if (path.back() != '\0') return failure(-ENOEXEC);
  path.resize(std::strlen(path.c_str()));

  const std::string name = "its dynamic linker `" + path + '`';
  auto linker = open_executable(os, thread, AT_FDCWD, path, 0);
  if (!linker) return failure(linker.error(), name + ": " + std::strerror(-linker.error()));
  if (segments_of(*linker).empty()) return failure(-ELIBBAD, name + " is not for x86-64");
  if (path.starts_with('/') && is_file_at(*linker, path)) return {};
  if (!redirect_linker(program, *segment, static_cast<std::size_t>(segment - segments.begin())))
    return failure(-ENOMEM);
  return std::move(linker->file);
}

std::string missing_interpreter(const std::string& name) {
  if (!name.ends_with('\r')) {
    return "its first line names `" + name + "`, and there is no such program";
  }
  return "its first line names `" + name.substr(0, name.size() - 1) +
         "` and ends as on Windows, with a carriage return: save it without";
}

}  // namespace
}  // namespace program_files

tl::expected<ProgramFile, ProgramError> find_program(Linux& os, const GuestThread* thread,
                                                     ProgramRequest request) {
  using namespace program_files;
  auto file = open_executable(os, thread, request.directory, request.path, request.flags);
  if (!file) return failure(file.error());

  ProgramImage image{.name = request.path,
                     .arguments = std::move(request.arguments),
                     .environment = std::move(request.environment)};
  if (image.arguments.empty()) image.arguments.emplace_back();  // since Linux 5.18
  bool is_reachable = true;                                     // by that name, for an interpreter
  if (request.directory != AT_FDCWD && !request.path.starts_with('/')) {
    image.name = "/dev/fd/" + std::to_string(request.directory);
    if (!request.path.empty()) image.name += '/' + request.path;
    // NOLINTNEXTLINE(clang-analyzer-core.NullDereference): only a thread names a directory.
    is_reachable = !thread->process->files->all().at(request.directory).closes_on_exec;
  }

  std::string name = image.name;
  for (int scripts = 0; scripts <= kScriptsMax; ++scripts) {
    const std::string head = read_at(*file, 0, kHeadBytes);
    if (head.starts_with(ELFMAG)) {
      auto linker = prepare_elf(os, thread, *file);
      if (!linker) return tl::unexpected(std::move(linker.error()));
      configure_sanitizers(os, *file, image.environment);
      image.linker = linker->get();
      image.file = file->file.get();
      return ProgramFile{.executable = deny_writes(file->entry),
                         .image = std::move(image),
                         .file = std::move(file->file),
                         .linker = std::move(*linker)};
    }
    const auto line = head.starts_with("#!") ? parse_first_line(head) : std::vector<std::string>();
    if (line.empty()) {
      return failure(
          -ENOEXEC,
          "it is neither a program nor a script whose first line names one, such as #!/bin/sh");
    }
    if (!is_reachable) return failure(-ENOENT);
    image.arguments.front() = std::exchange(name, line.front());
    image.arguments.insert(image.arguments.begin(), line.begin(), line.end());
    file = open_executable(os, thread, AT_FDCWD, name, 0);
    if (!file) {
      return failure(file.error(), file.error() == -ENOENT ? missing_interpreter(name) : "");
    }
  }
  return failure(-ELOOP);
}

std::string dynamic_linker_of(const std::string& host_path) {
  program_files::Executable program;
  program.file = os::Descriptor::open(host_path, O_RDONLY);
  for (const Elf64_Phdr& each : segments_of(program)) {
    if (each.p_type != PT_INTERP) continue;
    const std::string text = read_at(program, each.p_offset, PATH_MAX);
    return text.substr(0, text.find('\0'));
  }
  return {};
}

}  // namespace rejoin::sim::real
