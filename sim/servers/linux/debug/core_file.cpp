#include "sim/servers/linux/debug/core_file.hpp"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/procfs.h>
#include <sys/ptrace.h>
#include <unistd.h>
#include <algorithm>
#include <cstring>
#include <sstream>
#include "sim/os/descriptor.hpp"
#include "sim/os/file.hpp"
#include "sim/servers/linux/filesystem/file_system.hpp"
#include "sim/servers/linux/kernel/programs.hpp"
#include "sim/servers/linux/network/address.hpp"

namespace rejoin::sim::real {

namespace core_file {
namespace {

struct Area {
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  std::uint64_t offset = 0;
  std::string rights;
  std::string path;
  bool has_own_pages = false;
  bool is_excluded = false;  // by MADV_DONTDUMP, like a sanitizer's shadow memory

  [[nodiscard]] bool is_of_file() const {
    return path.starts_with('/') && !path.ends_with("(deleted)");
  }

  // A debugger reads unchanged pages from their file, which it identifies by the first one.
  [[nodiscard]] std::uint64_t dumped_bytes() const {
    if (is_excluded) return 0;
    if (has_own_pages || path.ends_with("(deleted)")) return to - from;
    return is_of_file() && offset == 0 ? kPageSize : 0;
  }
};

std::vector<Area> areas_of(const std::string& proc) {
  std::vector<Area> out;
  std::istringstream lines(os::read_or_empty(proc + "smaps"));
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("Anonymous:") || line.starts_with("Swap:")) {
      out.back().has_own_pages |= !line.ends_with(" 0 kB");
    } else if (line.starts_with("VmFlags:")) {
      out.back().is_excluded = line.find(" dd") != std::string::npos;
    } else if (line.find('-') < line.find(' ')) {
      Area& area = out.emplace_back();
      std::istringstream words(line);
      char dash = 0;
      std::string skipped;
      words >> std::hex >> area.from >> dash >> area.to >> area.rights >> area.offset >> skipped >>
          skipped >> std::ws;
      std::getline(words, area.path);
    }
  }
  return out;
}

std::string note(Elf64_Word type, std::string content) {
  const Elf64_Nhdr header{
      .n_namesz = 5, .n_descsz = static_cast<Elf64_Word>(content.size()), .n_type = type};
  content.resize((content.size() + 3) / 4 * 4);
  return raw_bytes(header) + std::string("CORE\0\0\0", 8) + content;
}

std::string thread_notes(const GuestThread& thread, int signal) {
  if (thread.state == GuestThread::State::leader) return {};
  thread.process->guest->stop_for_inspection(thread.real);
  ::elf_prstatus status{};
  status.pr_info.si_signo = signal;
  status.pr_cursig = static_cast<short>(signal);
  status.pr_pid = thread.id;
  status.pr_fpvalid = 1;
  ::user_fpregs_struct vectors{};
  if (::ptrace(PTRACE_GETREGS, thread.real, nullptr, &status.pr_reg) != 0) return {};
  ::ptrace(PTRACE_GETFPREGS, thread.real, nullptr, &vectors);
  return note(NT_PRSTATUS, raw_bytes(status)) + note(NT_FPREGSET, raw_bytes(vectors));
}

std::string process_notes(const GuestProcess& process, const std::vector<Area>& areas) {
  ::elf_prpsinfo info{};
  info.pr_pid = process.id;
  process.name.copy(info.pr_fname, sizeof info.pr_fname - 1);
  fmt::format("{}", fmt::join(process.arguments, " "))
      .copy(info.pr_psargs, sizeof info.pr_psargs - 1);
  std::uint64_t count = 0;
  std::string ranges;
  std::string paths;
  for (const Area& area : areas) {
    if (!area.is_of_file()) continue;
    ++count;
    ranges += raw_bytes(std::array{area.from, area.to, area.offset / kPageSize});
    paths += area.path + '\0';
  }
  return note(NT_PRPSINFO, raw_bytes(info)) +
         note(NT_FILE, raw_bytes(std::array{count, kPageSize}) + ranges + paths);
}

// Without the host's vDSO, which the process no longer has.
std::string auxiliary_vector(const std::string& proc) {
  std::string out = os::read_or_empty(proc + "auxv");
  if (from_raw_bytes<Elf64_auxv_t>(out).a_type == AT_SYSINFO_EHDR)
    out.erase(0, sizeof(Elf64_auxv_t));
  return note(NT_AUXV, out);
}

std::string elf_header(std::size_t segments) {
  Elf64_Ehdr header{};
  std::ranges::copy(std::string_view(ELFMAG), header.e_ident);
  header.e_ident[EI_CLASS] = ELFCLASS64;
  header.e_ident[EI_DATA] = ELFDATA2LSB;
  header.e_version = header.e_ident[EI_VERSION] = EV_CURRENT;
  header.e_type = ET_CORE;
  header.e_machine = EM_X86_64;
  header.e_phoff = header.e_ehsize = sizeof header;
  header.e_phentsize = sizeof(Elf64_Phdr);
  header.e_phnum = static_cast<Elf64_Half>(segments);
  return raw_bytes(header);
}

bool write_at(const os::Descriptor& file, std::uint64_t offset, std::string_view bytes) {
  return ::lseek(file.get(), static_cast<::off_t>(offset), SEEK_SET) >= 0 &&
         file.write_all(as_bytes(bytes));
}

// Pages of zeros become holes.
bool copy_memory(const os::Descriptor& memory, const Elf64_Phdr& segment,
                 const os::Descriptor& file) {
  const std::string zeros(kPageSize, '\0');
  std::string page = zeros;
  for (std::uint64_t at = 0; at < segment.p_filesz; at += kPageSize) {
    if (::pread(memory.get(), page.data(), kPageSize, static_cast<::off_t>(segment.p_vaddr + at)) <=
        0)
      break;
    if (page != zeros && !write_at(file, segment.p_offset + at, page)) return false;
  }
  return true;
}

bool write(const os::Descriptor& file, const GuestThread& first, int signal) {
  const std::string proc = fmt::format("/proc/{}/", first.real);
  const std::vector<Area> areas = areas_of(proc);
  std::string notes =
      thread_notes(first, signal) + process_notes(*first.process, areas) + auxiliary_vector(proc);
  for (const GuestThread* const each : first.process->threads) {
    if (each != &first) notes += thread_notes(*each, signal);
  }
  const std::uint64_t notes_at = sizeof(Elf64_Ehdr) + (areas.size() + 1) * sizeof(Elf64_Phdr);
  std::string headers = elf_header(areas.size() + 1) +
                        raw_bytes(Elf64_Phdr{PT_NOTE, 0, notes_at, 0, 0, notes.size(), 0, 4});
  std::uint64_t end = (notes_at + notes.size() + kPageSize - 1) / kPageSize * kPageSize;
  const os::Descriptor memory = os::Descriptor::open(proc + "mem", O_RDONLY);
  for (const Area& area : areas) {
    const int rights = (area.rights[0] == 'r' ? PF_R : 0) + (area.rights[1] == 'w' ? PF_W : 0) +
                       (area.rights[2] == 'x' ? PF_X : 0);
    const Elf64_Phdr segment{PT_LOAD,
                             static_cast<Elf64_Word>(rights),
                             end,
                             area.from,
                             0,
                             area.dumped_bytes(),
                             area.to - area.from,
                             kPageSize};
    if (!memory || !copy_memory(memory, segment, file)) return false;
    headers += raw_bytes(segment);
    end += segment.p_filesz;
  }
  return write_at(file, 0, headers + notes) &&
         ::ftruncate(file.get(), static_cast<::off_t>(end)) == 0;
}

}  // namespace
}  // namespace core_file

void write_core(Linux& os, const GuestThread& first, int signal, CoreRequest& request) {
  const GuestProcess& process = *first.process;
  const std::string path =
      fmt::format("{}.{}.{}", request.prefix, process.executable->name, process.id);
  const os::Descriptor file = os::Descriptor::open(path, O_WRONLY | O_CREAT | O_TRUNC);
  if (!file || !core_file::write(file, first, signal)) request.error = os::write_error(path);
  const std::string program = os.files().host_path(*process.executable->inode);
  request.files.push_back({path, program.empty() ? process.program : program});
}

}  // namespace rejoin::sim::real
