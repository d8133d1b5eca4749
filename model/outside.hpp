// How code inside a run may talk to a program outside it.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>

#include "model/params.hpp"
#include "model/tree_map.hpp"

namespace rejoin {

// The free-form `settings` of a mechanism are among its Params, under this prefix. Each is the text
// NAME=VALUE, because Params does not keep the spelling of a name.
inline constexpr std::string_view kSettingPrefix = "settings.";

inline void add_setting(Params& params, const std::string& name, const std::string& value) {
  params.set(std::string(kSettingPrefix) + name, name + "=" + value);
}

[[nodiscard]] inline TreeMap<std::string, std::string> settings_in(const Params& params) {
  TreeMap<std::string, std::string> out;
  for (const auto& [name, value] : params.all()) {
    const auto* const text = std::get_if<std::string>(&value);
    const std::size_t size = name.size() - kSettingPrefix.size();
    if (name.starts_with(kSettingPrefix) && text != nullptr && size < text->size())
      out[text->substr(0, size)] = text->substr(size + 1);
  }
  return out;
}

// In runs with these seeds, a second process gets each event and must give the same answer.
[[nodiscard]] constexpr bool checks_determinism(std::uint64_t seed) {
  return seed % 16 == 1;
}

// A run's Commons has one.
struct OutsideRules {
  bool* dispatching = nullptr;  // while it is true, the real clock and entropy are forbidden
  bool checks_determinism = false;
};

// While it lives, the real world may be used. `dispatching` may be null.
class Outside {
 public:
  explicit Outside(bool* dispatching)
      : flag_(dispatching), was_(flag_ != nullptr && std::exchange(*flag_, false)) {}
  Outside(const Outside&) = delete;
  Outside& operator=(const Outside&) = delete;
  ~Outside() {
    if (flag_ != nullptr) *flag_ = was_;
  }

 private:
  bool* flag_;
  bool was_;
};

}  // namespace rejoin
