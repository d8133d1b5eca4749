// REJOIN_FIELDS(a, b, c) inside a struct lists its fields once, for encoding, decoding and
// printing (model/wire.hpp). Fields are only ever appended: their order is the wire's.
#pragma once

// For the few functions that a codec calls for each field: inlined, its cursor stays in a register.
#ifdef __OPTIMIZE__
#define REJOIN_INLINE [[gnu::always_inline]]
#else
#define REJOIN_INLINE
#endif

// Inlines everything that a hot function calls. That takes the compiler too long for a quick build.
#ifdef REJOIN_COLD
#define REJOIN_FLATTEN
#else
#define REJOIN_FLATTEN [[gnu::flatten]]
#endif

#define REJOIN_PARENS ()
#define REJOIN_EXPAND(...) REJOIN_EXPAND3(REJOIN_EXPAND3(REJOIN_EXPAND3(__VA_ARGS__)))
#define REJOIN_EXPAND3(...) REJOIN_EXPAND2(REJOIN_EXPAND2(REJOIN_EXPAND2(__VA_ARGS__)))
#define REJOIN_EXPAND2(...) REJOIN_EXPAND1(REJOIN_EXPAND1(REJOIN_EXPAND1(__VA_ARGS__)))
#define REJOIN_EXPAND1(...) __VA_ARGS__
#define REJOIN_EACH_FIELD(...) __VA_OPT__(REJOIN_EXPAND(REJOIN_ONE_FIELD(__VA_ARGS__)))
#define REJOIN_ONE_FIELD(name, ...) \
  (#name, self.name) __VA_OPT__(REJOIN_NEXT_FIELD REJOIN_PARENS(__VA_ARGS__))
#define REJOIN_NEXT_FIELD() REJOIN_ONE_FIELD

#define REJOIN_FIELDS(...)                                                                      \
  template <class Archive, class Self>                                                          \
  REJOIN_INLINE static void fields([[maybe_unused]] Archive& ar, [[maybe_unused]] Self& self) { \
    __VA_OPT__(ar REJOIN_EACH_FIELD(__VA_ARGS__);)                                              \
  }
