#include "model/text/value_excerpt.hpp"

#include <doctest/doctest.h>

#include <string>

namespace rejoin::value_excerpt_test {

TEST_CASE("a short value is whole, and a padded one needs no hash") {
  CHECK(value_excerpt("fast...", "`") == "`fast...`");
  CHECK(value_excerpt("client-1/7" + std::string(990, '.')) ==
        "client-1/7............. (1,000 bytes)");
}

TEST_CASE("long values look equal only if they are equal") {
  const std::string padded = "client-1/7" + std::string(990, '.');
  for (const std::size_t place : {19U, 20U, 500U, 999U}) {
    std::string other = padded;
    other[place] = 'x';
    CHECK(value_excerpt(other) != value_excerpt(padded));
    CHECK(value_excerpt(other).find(" (1,000 bytes, hash ") != std::string::npos);
    std::string third = other;
    third[place] = 'y';
    CHECK(value_excerpt(third) != value_excerpt(other));
    CHECK(value_excerpt(other).size() < 60);
  }
}

TEST_CASE("only the long words of a text are shortened") {
  const std::string word = std::string(300, 'a') + 'b';
  const std::string brief = value_excerpt(word);
  CHECK(with_value_excerpts(word) == brief);
  CHECK(with_value_excerpts("PUT {\\\"v\\\":\\\"" + word + "\\\"} " + word + " end") ==
        "PUT {\\\"v\\\":\\\"" + brief + "\\\"} " + brief + " end");
  const std::string plain = std::string(200, 'a') + ' ' + std::string(200, 'b');
  CHECK(with_value_excerpts(plain) == plain);
}

}  // namespace rejoin::value_excerpt_test
