// What the page gives the module (reports/page/src/play/machine.ts). There is nothing else: no
// file, no clock, no network.
#pragma once

#include <cstddef>

#ifdef __wasm__
#define REJOIN_OF_PAGE(name) extern "C" __attribute__((import_module("page"), import_name(name)))
#else
#define REJOIN_OF_PAGE(name) extern "C"
#endif

// Both take JSON in UTF-8.
REJOIN_OF_PAGE("news") void page_news(const char* text, std::size_t size);
REJOIN_OF_PAGE("answer") void page_answer(const char* text, std::size_t size);
// Calls `rejoin_call(work)`, and returns when that does, or when it calls `page_unwind`.
REJOIN_OF_PAGE("attempt") void page_attempt(const void* work);
REJOIN_OF_PAGE("unwind") void page_unwind();
