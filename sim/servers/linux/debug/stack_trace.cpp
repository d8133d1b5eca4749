#include "sim/servers/linux/debug/stack_trace.hpp"

#include <cxxabi.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <cstdlib>
#include <memory>
#include "model/printable.hpp"
#include "sim/servers/linux/kernel/programs.hpp"
#include "sim/servers/linux/tracer/guest_watch.hpp"

#if __has_include(<elfutils/libdwfl.h>)
#include <elfutils/libdwfl.h>

namespace rejoin::sim::real {

namespace stack_trace {
namespace {

constexpr std::size_t kFramesMax = 32;

void* library() {
  static void* const handle = ::dlopen("libdw.so.1", RTLD_NOW | RTLD_LOCAL);
  return handle;
}

#define REJOIN_LIBDW(name) \
  reinterpret_cast<decltype(&::name)>(::dlsym(stack_trace::library(), #name))

struct Walk {
  ::Dwfl* session = nullptr;
  std::string executable;  // in /proc
  std::vector<std::string> frames{};
};

// A copy of an executable has no path on the host.
int find_elf(::Dwfl_Module* module, void** data, const char* name, ::Dwarf_Addr base, char** file,
             ::Elf** elf) {
  if (std::string_view(name).starts_with(kCopiedProgram))
    return ::open(static_cast<Walk*>(*data)->executable.c_str(), O_RDONLY | O_CLOEXEC);
  return REJOIN_LIBDW(dwfl_linux_proc_find_elf)(module, data, name, base, file, elf);
}

int attach_walk(::Dwfl_Module* /*module*/, void** data, const char* /*name*/, ::Dwarf_Addr /*base*/,
                void* walk) {
  *data = walk;
  return DWARF_CB_OK;
}

std::string_view file_name(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

std::string demangled(std::string_view symbol) {
  const std::string name(symbol.substr(0, symbol.find('@')));
  const std::unique_ptr<char, void (*)(void*)> text(
      name.starts_with("_Z") ? abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr)
                             : nullptr,
      std::free);
  return text ? text.get() : name;
}

std::string frame_text(::Dwfl* session, ::Dwarf_Addr address) {
  ::Dwfl_Module* const module = REJOIN_LIBDW(dwfl_addrmodule)(session, address);
  if (module == nullptr) return fmt::format("{:#x}", address);
  const char* const symbol = REJOIN_LIBDW(dwfl_module_addrname)(module, address);
  const std::string function = symbol == nullptr ? "??" : demangled(symbol);
  int line = 0;
  const char* const source = REJOIN_LIBDW(dwfl_lineinfo)(
      REJOIN_LIBDW(dwfl_module_getsrc)(module, address), nullptr, &line, nullptr, nullptr, nullptr);
  if (source != nullptr) return fmt::format("{} ({}:{})", function, file_name(source), line);
  ::Dwarf_Addr start = 0;
  const std::string_view path = REJOIN_LIBDW(dwfl_module_info)(module, nullptr, &start, nullptr,
                                                               nullptr, nullptr, nullptr, nullptr);
  return fmt::format("{} ({}+{:#x})", function,
                     path.starts_with(kCopiedProgram) ? "program" : file_name(path),
                     address - start);
}

int add_frame(::Dwfl_Frame* frame, void* data) {
  Walk& walk = *static_cast<Walk*>(data);
  ::Dwarf_Addr address = 0;
  bool is_exact = false;  // otherwise it is a return address, which lies after its call
  if (!REJOIN_LIBDW(dwfl_frame_pc)(frame, &address, &is_exact)) return DWARF_CB_ABORT;
  walk.frames.push_back(printable(frame_text(walk.session, is_exact ? address : address - 1)));
  return walk.frames.size() < kFramesMax ? DWARF_CB_OK : DWARF_CB_ABORT;
}

std::vector<std::string> unwind(::pid_t thread) {
  if (library() == nullptr) return {"?? (install libdw1, of elfutils, to see the stack)"};
  const ::Dwfl_Callbacks callbacks{.find_elf = find_elf,
                                   .find_debuginfo = REJOIN_LIBDW(dwfl_build_id_find_debuginfo),
                                   .section_address = nullptr,
                                   .debuginfo_path = nullptr};
  Walk walk{.session = REJOIN_LIBDW(dwfl_begin)(&callbacks),
            .executable = fmt::format("/proc/{}/exe", thread)};
  if (walk.session == nullptr) return {};
  REJOIN_LIBDW(dwfl_linux_proc_report)(walk.session, thread);
  REJOIN_LIBDW(dwfl_report_end)(walk.session, nullptr, nullptr);
  REJOIN_LIBDW(dwfl_getmodules)(walk.session, attach_walk, &walk, 0);
  if (REJOIN_LIBDW(dwfl_linux_proc_attach)(walk.session, thread, true) == 0)
    REJOIN_LIBDW(dwfl_getthread_frames)(walk.session, thread, add_frame, &walk);
  REJOIN_LIBDW(dwfl_end)(walk.session);
  return std::move(walk.frames);
}

#undef REJOIN_LIBDW

}  // namespace
}  // namespace stack_trace

std::vector<std::string> stack_of(::pid_t thread) {
  // Loading a library may use both instructions that GuestWatch has turned off for speed.
  GuestWatch::allow_instructions();
  return stack_trace::unwind(thread);
}

}  // namespace rejoin::sim::real
#else
std::vector<std::string> rejoin::sim::real::stack_of(::pid_t /*thread*/) {
  return {"?? (build rejoin with libdw-dev, of elfutils, to see the stack)"};
}
#endif
