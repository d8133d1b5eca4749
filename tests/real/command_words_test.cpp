// Commands as a scenario writes them.
#include <doctest/doctest.h>

#include "sim/hosting/real/command_words.hpp"

namespace rejoin::sim::real::command_words_test {
namespace {

const std::vector<NodeId> kThree = {NodeId(1), NodeId(2), NodeId(3)};

TEST_CASE("words are split as by a shell") {
  using Words = std::vector<std::string>;
  CHECK(*split_words("  ./a  -b 'c d' \"e'f\" g\\ h '' ") ==
        Words{"./a", "-b", "c d", "e'f", "g h", ""});
  CHECK(split_words("")->empty());
  CHECK_FALSE(split_words("./a 'b").has_value());
}

TEST_CASE("each node gets what is its own") {
  const auto of = [](std::string_view text) { return *fill_in(text, NodeId(2), kThree); };
  CHECK(of("--name {node} --id={number} --listen {address}:80 --dir {data}") ==
        "--name node-2 --id=2 --listen 10.0.0.2:80 --dir /data");
  CHECK(of("{peers}") == "10.0.0.1,10.0.0.2,10.0.0.3");
  CHECK(of("{others:7000}") == "10.0.0.1:7000,10.0.0.3:7000");
  CHECK(of("'{\"a\":1}' {}") == "'{\"a\":1}' {}");
  const auto unknown = fill_in("{adress}", NodeId(1), kThree);
  REQUIRE_FALSE(unknown.has_value());
  CHECK(unknown.error().starts_with("nothing is known as {adress}: {node}, "));
  CHECK(*fill_in("--sync {sync}", NodeId(1), kThree, {{"sync", "always"}}) == "--sync always");
  CHECK(fill_in("{snyc}", NodeId(1), kThree, {{"sync", "always"}}).error().ends_with(", {sync}"));
}

}  // namespace
}  // namespace rejoin::sim::real::command_words_test
