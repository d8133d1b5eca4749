// Open sets of plugins: one name, one registration, one test.
//
// Invariants:
// 1. Filled before main by objects in the plugins' own .cpp files (their folders are OBJECT
//    libraries, so that the linker keeps them), constant from then on.
// 2. Ordered by name, whatever the order of linking; a name is registered once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "model/check.hpp"
#include "model/params.hpp"

namespace rejoin {

// Where lists show a plugin. On a terminal, `rejoin list` leaves out the advanced ones.
enum class Rank : std::uint8_t {
  own,       // of a project that links rejoin
  core,      // built in, and enough for most scenarios
  advanced,  // built in
};
// The rank of a plugin that declares none. rejoin's own build defines it as `advanced`.
#ifndef REJOIN_DEFAULT_RANK
#define REJOIN_DEFAULT_RANK ::rejoin::Rank::own
#endif

// `Spec` has `std::string_view name` (kebab-case, the stem of its .cpp with - for _).
template <class Spec>
class Registry {
 public:
  static bool add(Spec spec, Rank rank = REJOIN_DEFAULT_RANK) {
    auto& all = storage();
    const auto at = std::lower_bound(all.begin(), all.end(), spec.name,
                                     [](const Spec& s, std::string_view n) { return s.name < n; });
    CHECK_THAT(at == all.end() || at->name != spec.name);
    ranks().insert(ranks().begin() + (at - all.begin()), rank);
    all.insert(at, std::move(spec));
    return true;
  }
  [[nodiscard]] static const std::vector<Spec>& all() { return storage(); }
  // `name` as users write it: `-` and `_` are alike.
  [[nodiscard]] static const Spec* find(std::string_view name) {
    for (const Spec& spec : storage()) {
      if (same_name(spec.name, name)) return &spec;
    }
    return nullptr;
  }
  [[nodiscard]] static std::vector<std::string> names() {
    std::vector<std::string> out;
    for (const Spec& spec : storage()) out.emplace_back(spec.name);
    return out;
  }
  // `name` must be registered.
  [[nodiscard]] static Rank rank_of(std::string_view name) {
    const Spec* const spec = find(name);
    CHECK_THAT(spec != nullptr);
    return ranks()[static_cast<std::size_t>(spec - storage().data())];
  }

 private:
  // In the order of storage().
  static std::vector<Rank>& ranks() {
    static std::vector<Rank> all;
    return all;
  }
  static std::vector<Spec>& storage() {
    static std::vector<Spec> all;
    return all;
  }
};

}  // namespace rejoin
