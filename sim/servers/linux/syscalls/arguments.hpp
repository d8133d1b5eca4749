// The argument types of system calls. A handler declares its parameters with these types or with
// plain integers, and is called only if all of them are valid.
#pragma once

#include <cerrno>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "sim/servers/linux/descriptors/open_file.hpp"
#include "sim/servers/linux/kernel/thread.hpp"

namespace rejoin::sim::real {

// An address in the guest that the handler does not interpret as one object.
using GuestAddress = std::uint64_t;

// Each `decode` returns 0 or a negative errno.

// Flags of which only the bits `kKnown` may be set.
template <std::uint32_t kKnown, int kError = EINVAL>
struct Flags {
  int value = 0;

  [[nodiscard]] bool has(std::uint32_t bits) const {
    return (static_cast<std::uint32_t>(value) & bits) != 0;
  }
  int decode(GuestThread& thread, std::size_t index) {
    value = thread.int_arg(index);
    return has(~kKnown) ? -kError : 0;
  }
};

// An open descriptor, which may have O_PATH. A call that waits keeps its file, even if another
// thread closes the descriptor (close(2), NOTES).
struct AnyFd {
  int number = -1;
  std::shared_ptr<OpenFile> file{};

  OpenFile* operator->() const { return file.get(); }
  OpenFile& operator*() const { return *file; }
  int decode(GuestThread& thread, std::size_t index);
};

// An open descriptor without O_PATH.
struct Fd : AnyFd {
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): chosen by the argument's type
  int decode(GuestThread& thread, std::size_t index);
};

// An open descriptor of the class `File`. Other kinds of file fail with `kError`.
template <class File, int kError = EINVAL>
struct FdOf {
  Fd any{};
  File* file = nullptr;

  File* operator->() const { return file; }
  File& operator*() const { return *file; }
  int decode(GuestThread& thread, std::size_t index) {
    if (const int error = any.decode(thread, index)) return error;
    file = dynamic_cast<File*>(any.file.get());
    return file == nullptr ? -kError : 0;
  }
};

// An object that is copied from the guest.
template <class T>
struct In {
  T value{};

  const T* operator->() const { return &value; }
  const T& operator*() const { return value; }
  int decode(GuestThread& thread, std::size_t index) {
    return thread.memory().read(thread.arg(index), &value, sizeof value) ? 0 : -EFAULT;
  }
};

// The same, or a null pointer.
template <class T>
struct OptionalIn : std::optional<T> {
  int decode(GuestThread& thread, std::size_t index) {
    if (thread.arg(index) == 0) return 0;
    return thread.memory().read(thread.arg(index), &this->emplace(), sizeof(T)) ? 0 : -EFAULT;
  }
};

// Where the guest wants a result. Both functions return 0 or -EFAULT.
template <class T>
struct Out {
  GuestMemory memory{0};
  GuestAddress address = 0;

  explicit operator bool() const { return address != 0; }
  [[nodiscard]] long put(const T& value) const { return memory.put(address, value) ? 0 : -EFAULT; }
  [[nodiscard]] long put_if_given(const T& value) const { return address == 0 ? 0 : put(value); }
  int decode(GuestThread& thread, std::size_t index) {
    memory = thread.memory();
    address = thread.arg(index);
    return 0;
  }
};

// A string of fewer than PATH_MAX bytes. It may be empty.
struct Path {
  std::string text{};

  int decode(GuestThread& thread, std::size_t index);
};

// A timespec that is not negative and has valid nanoseconds. A null pointer is kNever.
struct Timeout {
  Nanoseconds value = kNever;

  int decode(GuestThread& thread, std::size_t index);
};

template <class T>
int decode_argument(GuestThread& thread, std::size_t index, T& out) {
  if constexpr (std::integral<T>) {
    out = static_cast<T>(thread.arg(index));
    return 0;
  } else {
    return out.decode(thread, index);
  }
}

// Saturates at kNever.
[[nodiscard]] Nanoseconds nanoseconds_of(const ::timespec& time);
[[nodiscard]] inline bool is_valid(const ::timespec& time) {
  return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < kSecond;
}
[[nodiscard]] inline ::timespec timespec_of(Nanoseconds time) {
  return {.tv_sec = time / kSecond, .tv_nsec = time % kSecond};
}

}  // namespace rejoin::sim::real
