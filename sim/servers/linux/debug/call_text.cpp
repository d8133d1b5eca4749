#include "sim/servers/linux/debug/call_text.hpp"

#include <fmt/format.h>
#include <sys/socket.h>
#include <cstring>
#include "model/listing.hpp"
#include "sim/servers/linux/debug/packets.hpp"
#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/syscalls/table.hpp"

namespace rejoin::sim::real {

namespace call_text {
namespace {

constexpr std::size_t kShownMax = 256;

// One letter for each argument:
//   d  descriptor   p  path          i  int      n  long            x  hexadecimal   o  octal
//   b  buffer       v  iovec array   m  msghdr   a  socket address  t  timespec
// The next argument has the size of b, v and a. Capitals are filled in by the call.
constexpr std::pair<std::string_view, std::string_view> kSignatures[] = {
    {"", " getpid getppid gettid getuid geteuid getgid getegid sched_yield sync pause fork vfork "},
    {"d", " close fsync fdatasync syncfs fchdir dup "},
    {"dai", " bind connect "},
    {"dbn", " write "},
    {"dBn", " read "},
    {"dbnn", " pwrite64 "},
    {"dBnn", " pread64 "},
    {"dvi", " writev "},
    {"dVi", " readv "},
    {"dvin", " pwritev pwritev2 "},
    {"dVin", " preadv preadv2 "},
    {"dbnxai", " sendto "},
    {"dBnx", " recvfrom "},
    {"dmx", " sendmsg "},
    {"dMx", " recvmsg "},
    {"ddxn", " sendfile "},
    {"di", " listen shutdown flock dup2 inotify_rm_watch "},
    {"didx", " epoll_ctl "},
    {"diixi", " setsockopt "},
    {"diixx", " getsockopt "},
    {"dix", " fcntl dup3 "},
    {"dn", " ftruncate "},
    {"dni", " lseek "},
    {"dnnx", " sync_file_range fadvise64 "},
    {"do", " fchmod "},
    {"dpBn", " readlinkat "},
    {"dpdp", " renameat "},
    {"dpdpx", " renameat2 linkat "},
    {"dpo", " mkdirat mknodat fchmodat faccessat "},
    {"dpx", " unlinkat inotify_add_watch "},
    {"dpxo", " openat "},
    {"dpxx", " newfstatat faccessat2 utimensat openat2 "},
    {"dpxxx", " statx execveat fchownat "},
    {"dx", " fstat fstatfs "},
    {"dxii", " epoll_wait epoll_pwait "},
    {"dxnn", " fallocate "},
    {"dxx", " accept getsockname getpeername ioctl getdents64 "},
    {"dxxx", " accept4 "},
    {"i", " exit exit_group "},
    {"ii", " kill tkill "},
    {"iii", " tgkill "},
    {"ixi", " socket "},
    {"ixt", " clock_nanosleep "},
    {"p", " unlink rmdir chdir chroot "},
    {"pBn", " readlink "},
    {"pdp", " symlinkat "},
    {"pii", " chown lchown "},
    {"pn", " truncate "},
    {"po", " mkdir mknod chmod creat access "},
    {"pp", " rename link symlink "},
    {"px", " stat lstat statfs utimes memfd_create "},
    {"pxo", " open "},
    {"pxx", " execve "},
    {"t", " nanosleep "},
    {"xii", " poll "},
    {"xnxxdn", " mmap "},
};

std::string_view signature_of(long number) {
  const std::string name = ' ' + name_of_call(number) + ' ';
  for (const auto& [signature, names] : kSignatures) {
    if (names.find(name) != std::string_view::npos) return signature;
  }
  return "xxxxxx";
}

std::string bytes_at(const GuestMemory& memory, std::uint64_t address, std::uint64_t size) {
  std::string out(std::min(size, kShownMax + 1), '\0');
  return memory.read(address, out.data(), out.size()) ? out : "";
}

// The first `limit` bytes of an argument of the kind b, v or m.
std::string data_text(const GuestMemory& memory, char kind, const GuestCall& call,
                      std::size_t index, std::uint64_t limit) {
  std::uint64_t address = call.args[index];
  std::uint64_t count = call.args[index + 1];
  if (kind == 'b')
    return quoted_bytes(bytes_at(memory, address, std::min(count, limit)), kShownMax);
  if (kind == 'm') {
    const auto header = memory.get<::msghdr>(address);
    address = reinterpret_cast<std::uint64_t>(header.msg_iov);
    count = header.msg_iovlen;
  }
  std::string all;
  for (std::uint64_t i = 0; i < std::min(count, kShownMax) && all.size() <= kShownMax; ++i) {
    const auto part = memory.get<::iovec>(address + i * sizeof(::iovec));
    all += bytes_at(memory, reinterpret_cast<std::uint64_t>(part.iov_base), part.iov_len);
  }
  return quoted_bytes(all.substr(0, limit), kShownMax);
}

std::string address_text(std::string bytes) {
  const int family = family_of(bytes);
  if (family < 0) return "NULL";
  if (family != AF_INET && family != AF_INET6)
    return quoted_bytes(bytes.substr(0, bytes.find('\0', 3)).substr(2), kShownMax);
  bytes.resize(sizeof(::sockaddr_storage));
  const Endpoint at = endpoint_of(bytes, family);
  return fmt::format("{}:{}", to_text(at.host), at.port);
}

std::string argument_text(const GuestThread& thread, char kind, std::size_t index) {
  const std::uint64_t value = thread.arg(index);
  const int number = thread.int_arg(index);
  switch (kind) {
    case 'd':
      if (const auto file = thread.process->files->find(number))
        return fmt::format("{}<{}>", number, file->link_target());
      return number == AT_FDCWD ? "AT_FDCWD" : std::to_string(number);
    case 'p':
      return quoted_bytes(thread.memory().text(value), kPageSize);
    case 'i':
      return std::to_string(number);
    case 'n':
      return std::to_string(static_cast<long>(value));
    case 'o':
      return fmt::format("{:#o}", value & 0xffffU);
    case 'b':
    case 'v':
    case 'm':
      return data_text(thread.memory(), kind, thread.call, index, UINT64_MAX);
    case 'a':
      return address_text(bytes_at(thread.memory(), value, thread.arg(index + 1) & 0xffU));
    case 't': {
      const auto time = thread.memory().get<::timespec>(value);
      return fmt::format("{}.{:09}s", time.tv_sec, time.tv_nsec);
    }
    default:
      return fmt::format("{:#x}", value);
  }
}

std::string result_text(const Outcome& outcome) {
  if (outcome.kind == Outcome::Kind::wait) return "waits";
  if (outcome.kind == Outcome::Kind::native) return "is left to the real kernel";
  if (outcome.value >= 0) return "= " + std::to_string(outcome.value);
  const int error = static_cast<int>(-outcome.value);
  const char* const name = ::strerrorname_np(error);
  return name == nullptr ? "is interrupted by a signal"
                         : fmt::format("= -1 {} ({})", name, ::strerrordesc_np(error));
}

}  // namespace
}  // namespace call_text

CallText::CallText(const GuestThread& thread)
    : memory_(thread.memory()),
      call_(thread.call),
      thread_(thread.id),
      signature_(call_text::signature_of(call_.number)) {
  for (const char kind : signature_)
    arguments_.push_back(call_text::argument_text(thread, kind, arguments_.size()));
}

std::string CallText::with(const Outcome& outcome) const {
  std::vector<std::string> arguments = arguments_;
  const std::size_t output = signature_.find_first_of("BVM");
  if (output != std::string_view::npos && outcome.kind == Outcome::Kind::result &&
      outcome.value >= 0) {
    const auto kind = static_cast<char>(signature_[output] - 'A' + 'a');
    arguments[output] = call_text::data_text(memory_, kind, call_, output,
                                             static_cast<std::uint64_t>(outcome.value));
  }
  return fmt::format("thread {}: {}({}) {}", thread_, name_of_call(call_.number),
                     rejoin::join(arguments), call_text::result_text(outcome));
}

}  // namespace rejoin::sim::real
