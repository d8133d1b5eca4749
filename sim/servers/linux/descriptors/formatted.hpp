// printf(3) into a string, for the fixed layouts of /proc.
#pragma once

#include <cstdarg>
#include <cstdio>
#include <string>

namespace rejoin::sim::real {

[[gnu::format(printf, 1, 2)]] inline std::string formatted(const char* format, ...) {
  std::va_list arguments;
  va_start(arguments, format);
  const int size = std::vsnprintf(nullptr, 0, format, arguments);
  va_end(arguments);
  std::string out(static_cast<std::size_t>(size), '\0');
  va_start(arguments, format);
  (void)std::vsnprintf(out.data(), out.size() + 1, format, arguments);
  va_end(arguments);
  return out;
}

}  // namespace rejoin::sim::real
