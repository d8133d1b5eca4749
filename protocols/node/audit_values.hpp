// AUDIT_VALUES(a, b.c()) lists the values that the report of a false assertion shows, each under
// its own source text. They are evaluated only if the assertion is false.
#pragma once

#include "model/fields.hpp"
#include "model/wire.hpp"

namespace rejoin {
// The playground has a size limit, and runs no code that could break an assertion.
#ifdef __wasm__
inline constexpr bool kAuditShowsValues = false;
#else
inline constexpr bool kAuditShowsValues = true;
#endif
}  // namespace rejoin

#define AUDIT_VALUES(...)                                     \
  [&](::rejoin::Describer& shown_values) {                    \
    if (!::rejoin::kAuditShowsValues) return;                 \
    shown_values REJOIN_EXPAND(AUDIT_ONE_VALUE(__VA_ARGS__)); \
  }
#define AUDIT_ONE_VALUE(value, ...) \
  (#value, value) __VA_OPT__(AUDIT_NEXT_VALUE REJOIN_PARENS(__VA_ARGS__))
#define AUDIT_NEXT_VALUE() AUDIT_ONE_VALUE
