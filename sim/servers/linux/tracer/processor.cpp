// The leaves are described in the AMD64 Architecture Programmer's Manual, volume 3, appendix E.
// The vendor is AMD because glibc asks an Intel processor for its caches hundreds of times at each
// start, and every question is a trap.
#include "sim/servers/linux/tracer/processor.hpp"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <cstring>
#include <string_view>

namespace rejoin::sim::real {

namespace fixed_processor {
namespace {

constexpr std::uint32_t kExtended = 0x8000'0000;
constexpr std::uint32_t kSignature = 0x0080'0f12;  // family 23, model 1, stepping 2
constexpr char kBrand[48] = "rejoin x86-64-v3 processor";

// The registers that hold feature bits.
enum Word : std::uint8_t { basic_d, extended_d, basic_c, extended_c, seventh_b, state_a, words };

struct Feature {
  std::string_view name;  // as in /proc/cpuinfo
  Word word;
  unsigned bit;
  bool is_instruction = true;  // false: the host need not have it
};

// clang-format off
constexpr Feature kFeatures[] = {
    {"fpu", basic_d, 0}, {"tsc", basic_d, 4}, {"msr", basic_d, 5, false},
    {"pae", basic_d, 6, false}, {"cx8", basic_d, 8}, {"apic", basic_d, 9, false},
    {"cmov", basic_d, 15}, {"clflush", basic_d, 19}, {"mmx", basic_d, 23}, {"fxsr", basic_d, 24},
    {"sse", basic_d, 25}, {"sse2", basic_d, 26},
    {"syscall", extended_d, 11, false}, {"nx", extended_d, 20, false}, {"rdtscp", extended_d, 27},
    {"lm", extended_d, 29},
    {"pni", basic_c, 0}, {"pclmulqdq", basic_c, 1}, {"ssse3", basic_c, 9}, {"fma", basic_c, 12},
    {"cx16", basic_c, 13}, {"sse4_1", basic_c, 19}, {"sse4_2", basic_c, 20}, {"movbe", basic_c, 22},
    {"popcnt", basic_c, 23}, {"aes", basic_c, 25}, {"xsave", basic_c, 26}, {"osxsave", basic_c, 27},
    {"avx", basic_c, 28}, {"f16c", basic_c, 29},
    {"lahf_lm", extended_c, 0}, {"abm", extended_c, 5}, {"topoext", extended_c, 22, false},
    {"bmi1", seventh_b, 3}, {"avx2", seventh_b, 5}, {"bmi2", seventh_b, 8},
    {"xsaveopt", state_a, 0}, {"xsavec", state_a, 1},
};
// clang-format on

// XGETBV and XSAVE cannot be trapped, so a program saves the host's registers too. The sizes
// therefore cover every state component up to AMX and APX. With XSAVEC, glibc adds up only the
// components that it saves, and needs little of the stack.
constexpr std::uint32_t kStateBytes = 11'008;
constexpr std::array<CpuidResult, 20> kComponents = [] {
  std::array<CpuidResult, 20> out{};  // size, offset, flags
  out[2] = {256, 576};
  out[3] = {64, 960};
  out[4] = {64, 1024};
  out[5] = {64, 1088};
  out[6] = {512, 1152};
  out[7] = {1024, 1664};
  out[9] = {8, 2688};
  out[17] = {64, 2752, 2};
  out[18] = {8192, 2816, 2};
  out[19] = {128, 960};
  return out;
}();

// 32 KiB of data and of code, 512 KiB and 8 MiB, with lines of 64 bytes and nothing shared.
constexpr CpuidResult kCaches[] = {{0x121, 0x01c0'003f, 63},
                                   {0x122, 0x01c0'003f, 63},
                                   {0x143, 0x01c0'003f, 1023},
                                   {0x163, 0x03c0'003f, 8191}};

struct Model {
  bool traps = false;
  std::array<std::uint32_t, words> features{};
  std::uint32_t state_bytes = kStateBytes;
  std::string flags{};
  std::string warning{};
  std::string identity{};
};

CpuidResult host_cpuid(std::uint32_t leaf, std::uint32_t subleaf = 0) {
  CpuidResult out;
  __get_cpuid_count(leaf, subleaf, &out.eax, &out.ebx, &out.ecx, &out.edx);
  return out;
}

Model examine_host() {
  const char* const choice = std::getenv("REJOIN_CPUID");
  Model out{.traps = (choice == nullptr || std::string_view(choice) != "host") &&
                     ::syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) == 0};
  const CpuidResult basic = host_cpuid(1);
  const CpuidResult extended = host_cpuid(kExtended + 1);
  const std::array<std::uint32_t, words> host = {
      basic.edx, extended.edx, basic.ecx, extended.ecx, host_cpuid(7).ebx, host_cpuid(0xd, 1).eax};
  std::string lacking;
  for (const Feature& each : kFeatures) {
    const bool has = !each.is_instruction || (host[each.word] >> each.bit & 1U) != 0;
    if (has) out.features[each.word] |= 1U << each.bit;
    if (each.name != "osxsave") ((has ? out.flags : lacking) += ' ') += each.name;
  }
  const std::uint32_t host_bytes = host_cpuid(0xd).ebx;
  const bool is_compact = (out.features[state_a] & 2U) != 0;
  out.state_bytes = is_compact ? std::max(kStateBytes, host_bytes) : host_bytes;
  out.identity = out.flags;
  if (!out.traps) {
    out.identity += ' ' + std::to_string(basic.eax) + ' ' + std::to_string(host[seventh_b]);
    out.warning =
        "this host does not trap CPUID, so programs see its processor: a run may differ on another "
        "machine, and does not replay if a program uses RDRAND, as std::random_device does";
  } else if (!lacking.empty()) {
    out.warning = "this host's processor lacks" + lacking + ": a run may differ on another machine";
  }
  return out;
}

const Model& model() {
  static const Model the_model = examine_host();
  return the_model;
}

CpuidResult with_vendor(std::uint32_t last_leaf) {
  return {last_leaf, signature_AMD_ebx, signature_AMD_ecx, signature_AMD_edx};
}

CpuidResult state_leaf(std::uint32_t subleaf) {
  const std::uint32_t bytes = model().state_bytes;
  if (bytes == 0) return {};
  if (subleaf == 0) return {kStateComponents, bytes, bytes};
  if (subleaf == 1) return {model().features[state_a], bytes};
  return subleaf < kComponents.size() ? kComponents[subleaf] : CpuidResult{};
}

}  // namespace
}  // namespace fixed_processor

bool traps_cpuid() {
  return fixed_processor::model().traps;
}

const std::string& processor_warning() {
  return fixed_processor::model().warning;
}

const std::string& processor_identity() {
  return fixed_processor::model().identity;
}

// Each processor is a package with one core. There is no invariant time stamp counter, so that
// programs prefer clock_gettime, which is much cheaper for a guest than RDTSC.
CpuidResult guest_cpuid(std::uint32_t leaf, std::uint32_t subleaf) {
  using namespace fixed_processor;
  const auto& features = model().features;
  switch (leaf) {
    case 0:
      return with_vendor(0xd);
    case 1:
      return {kSignature, 0x0001'0800, features[basic_c], features[basic_d]};
    case 7:
      return {0, subleaf == 0 ? features[seventh_b] : 0};
    case 0xd:
      return state_leaf(subleaf);
    case kExtended:
      return with_vendor(kExtended + 0x1e);
    case kExtended + 1:
      return {kSignature, 0, features[extended_c], features[extended_d]};
    case kExtended + 2:
    case kExtended + 3:
    case kExtended + 4: {
      std::array<std::uint32_t, 4> text{};
      std::memcpy(text.data(), kBrand + sizeof text * (leaf - kExtended - 2), sizeof text);
      return {text[0], text[1], text[2], text[3]};
    }
    case kExtended + 5:  // the caches again, in the older form
      return {0, 0, 0x2008'0140, 0x2008'0140};
    case kExtended + 6:
      return {0, 0, 0x0200'6140, 0x0040'8140};
    case kExtended + 8:  // bits of an address
      return {0x3030};
    case kExtended + 0x1d:
      return subleaf < std::size(kCaches) ? kCaches[subleaf] : CpuidResult{};
    default:
      return {};
  }
}

std::string cpuinfo_text(int processors) {
  std::string out;
  for (int index = 0; index < processors; ++index) {
    const std::string number = std::to_string(index);
    out += "processor\t: " + number;
    out += "\nvendor_id\t: AuthenticAMD\ncpu family\t: 23\nmodel\t\t: 1\nmodel name\t: ";
    out += fixed_processor::kBrand;
    out += "\nstepping\t: 2\ncpu MHz\t\t: 2000.000\ncache size\t: 512 KB\nphysical id\t: " + number;
    out += "\nsiblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\napicid\t\t: " + number;
    out += "\nfpu\t\t: yes\nfpu_exception\t: yes\ncpuid level\t: 13\nwp\t\t: yes\nflags\t\t:";
    out += fixed_processor::model().flags;
    out +=
        "\nbugs\t\t:\nbogomips\t: 4000.00\nclflush size\t: 64\ncache_alignment\t: 64\n"
        "address sizes\t: 48 bits physical, 48 bits virtual\npower management:\n\n";
  }
  return out;
}

}  // namespace rejoin::sim::real
