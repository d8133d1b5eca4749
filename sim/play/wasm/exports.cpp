// What the page calls (reports/page/src/play/machine.ts).
#include <cstdio>
#include <cstdlib>
#include <new>
#include <string>

#include "sim/play/engine.hpp"
#include "sim/play/wasm/page.hpp"

namespace {

std::string question;

// Without exceptions `new` would return null, and address 0 can be written here.
void out_of_memory() {
  std::fputs("the run needs more than the 1 GiB of memory that the page allows\n", stderr);
  std::abort();
}

}  // namespace

// Where the page is to write a question of so many bytes.
extern "C" char* rejoin_question(std::size_t size) {
  std::set_new_handler(out_of_memory);
  question.resize(size);
  return question.data();
}

extern "C" void rejoin_answer() {
  const std::string answer = rejoin::play::answer(
      question, [](const std::string& news) { page_news(news.data(), news.size()); });
  page_answer(answer.data(), answer.size());
}
