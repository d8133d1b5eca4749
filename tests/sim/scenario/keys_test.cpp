// Keys: what is one, what is a range, and what only looks like several.
#include "support.hpp"

namespace keys_test {

using namespace rejoin;
using namespace rejoin::sim;

namespace {

std::string writes(const std::string& keys) {
  return "format: 1\ntimeline:\n  - label: T0\n    write: " + keys + "\n";
}

std::vector<Key> keys_of(const Schedule& schedule) {
  return std::get<action::Operate>(schedule.timeline[0].action).keys;
}

}  // namespace

TEST_CASE("what looks like several keys is no single one: it is refused with the right spelling") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"key-1–key-200", "key-1..key-200"},  // en dash
      {"key-1—key-200", "key-1..key-200"},  // em dash
      {"key-1…key-200", "key-1..key-200"},  // ellipsis
      {"key-1‥key-200", "key-1..key-200"},
      {"key-1...key-200", "key-1..key-200"},
      {"key-1 .. key-200", "key-1..key-200"},
      {"key-1..200", "key-1..key-200"},
      {"key-1–200", "key-1..key-200"},
      {"key-1 to key-200", "key-1..key-200"},
      {"key-1-key-200", "key-1..key-200"},
      {"key-1 - key-200", "key-1..key-200"},
      {"key-{1..200}", "key-1..key-200"},
      {"key-[1-200]", "key-1..key-200"},
      {"key-1, key-2", "[key-1, key-2]"},
      {"key-1,key-2", "[key-1, key-2]"},
      {"key-1; key-5 to key-9", "[key-1, key-5..key-9]"},
      {"[key-1 key-2 key-3]", "[key-1, key-2, key-3]"},
      {"“key-1”", "key-1"},
      {"‘key-1’", "key-1"},
      {"key–7", "key-7"},
      {"key-7\u200b", "key-7"},
      {"key-7\u00a0", "key-7"},
      {"ｋｅｙ－７", "key-7"},
      {"key-١..key-٢٠", "key-1..key-20"},
      {"key-१", "key-1"},
      {"key-01..key-20", "key-1..key-20"},
      {"key-1..Key-20", "key-1..key-20"},
      {"1..20", "key-1..key-20"},
      {"key-1 bis key-20", "key-1..key-20"},
      {"key-1 key 2", "[key-1, key, 2]"},
      {"key 5", "key-5"},
      {"key-1, key-2]", "[key-1, key-2]"},
      {"|\n      key-1\n      key-2", "[key-1, key-2]"},
      {"key-1\n      key-2", "[key-1, key-2]"}};
  for (const auto& [typed, right] : all) {
    CAPTURE(typed);
    const std::string told = complaints(writes(typed));
    CHECK(told.find("did you mean `" + right + "`? Quote it to use it as a single key") !=
          std::string::npos);
    CHECK(complaints(writes(right)).empty());
  }
  CHECK(
      complaints(writes("key-1–key-200")) ==
      "t.yaml:4:12: error: `keys` takes a key such as key-1, a range such as key-1..key-100, or a "
      "list, not `key-1–key-200`\n"
      "  4 |     write: key-1–key-200\n"
      "    |            ^\n"
      "  hint: column 17 has an en dash (U+2013); did you mean `key-1..key-200`? Quote it to use "
      "it as a single key\n");
}

TEST_CASE("a pattern of keys is refused with the range that was written") {
  CHECK(complaints(with_steps("  - { label: T0, write: key-3..key-9 }\n"
                              "  - { label: T1, read: key-* }\n"))
            .find("wildcards are not supported: write a range, such as `key-3..key-9`") !=
        std::string::npos);
}

TEST_CASE("keys after a comma within braces are told apart from actions") {
  CHECK(complaints(with_steps("  - { label: T0, write: key-1, key-2 }\n"))
            .find("put several values in brackets: `[key-1, key-2]`") != std::string::npos);
  CHECK(complaints(with_steps("  - { label: T0, write: { keys: key-1, key-2 } }\n"))
            .find("put several values in brackets: `[key-1, key-2]`") != std::string::npos);
}

TEST_CASE("in quotes a key is what it says, and a range is one with quotes and without") {
  for (const std::string key : {"key-1-key-200", "key-1–key-200", "key-1 to key-200", "key-*",
                                "a, b", "my key", "a..b", "“key-1”", "key-1...key-200", "[a]"}) {
    CAPTURE(key);
    const Schedule schedule = schedule_of(writes('"' + key + '"'));
    CHECK(keys_of(schedule) == std::vector<Key>{key});
    // It stays one key in what is written of it.
    CHECK(keys_of(schedule_of(to_yaml(schedule))) == std::vector<Key>{key});
    const auto scenario = read(writes("'" + key + "'"));
    REQUIRE(scenario.has_value());
    CHECK(keys_of(schedule_of(scenario->resolved())) == std::vector<Key>{key});
  }
  CHECK(keys_of(schedule_of(writes("\"key-1..key-3\""))).size() == 3);
  CHECK(keys_of(schedule_of(writes("\"my key 1..my key 3\""))).size() == 3);
  for (const std::string key :
       {"user-7-3", "2024-01-02", "schlüssel", "a.b", "a/b", "it's", "50%"}) {
    CAPTURE(key);
    CHECK(keys_of(schedule_of(writes(key))) == std::vector<Key>{key});
  }
}

TEST_CASE("keys that follow each other are written as a range only where that reads back") {
  const std::string text = writes(R"(["a..b1", "a..b2", "x y 1", "x y 2", x.1, x.2])");
  const std::vector<Key> keys = {"a..b1", "a..b2", "x y 1", "x y 2", "x.1", "x.2"};
  CHECK(keys_of(schedule_of(text)) == keys);
  CHECK(keys_of(schedule_of(to_yaml(schedule_of(text)))) == keys);
}

TEST_CASE("a file that was saved before names needed quotes reads as it did") {
  const std::string saved =
      "format: 1\nname: x\nseed: 1\nprofile: documented\nsync: none\ntimeline:\n"
      "  - { label: T0, write: { keys: key-1-key-2 } }\ncheck: []\n";
  CHECK(keys_of(schedule_of(saved)) == std::vector<Key>{"key-1-key-2"});
  const std::string found =
      "format: 1\nfound: { broke: x }\ntimeline: [{ label: T0, write: { keys: key-1-key-2 } }]\n";
  CHECK(keys_of(schedule_of(found)) == std::vector<Key>{"key-1-key-2"});
}

TEST_CASE("names in another script keep its digits and joiners") {
  for (const std::string key : {"ключ-५", "می\u200cروم", "👩\u200d🔬"}) {
    CAPTURE(key);
    CHECK(keys_of(schedule_of(writes(key))) == std::vector<Key>{key});
  }
  CHECK(complaints(writes("ключ–5")).find("an en dash (U+2013)") != std::string::npos);
}

TEST_CASE("one key that may have been meant as many is taken with a note") {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"key-1-200", "key-1..key-200"},          {"key-1:key-200", "key-1..key-200"},
      {"key-1+key-2", "[key-1, key-2]"},        {"200", "key-1..key-200"},
      {"'key-1–key-200'", "key-1..key-200"},    {"\"key-1, key-2\"", "[key-1, key-2]"},
      {"{ keys: key-1-200 }", "key-1..key-200"}};
  for (const auto& [typed, many] : all) {
    CAPTURE(typed);
    const auto scenario = read(writes(typed));
    REQUIRE(scenario.has_value());
    REQUIRE(scenario->notes().size() == 1);
    CHECK(scenario->notes()[0].starts_with("t.yaml:4:"));
    CHECK(
        scenario->notes()[0].ends_with(" is a single key. For several keys, write `" + many + "`"));
    // What is written of it was not typed.
    CHECK(read(to_yaml(schedule_of(writes(typed))))->notes().empty());
  }
  for (const std::string plain :
       {"key-1", "user-7", "2024-01-02", "a/b", "\"my key\"", "[key-1-2, x]"}) {
    CAPTURE(plain);
    CHECK(read(writes(plain))->notes().empty());
  }
}

TEST_CASE("a key that no step writes is told with those that are written") {
  const auto told = [](const std::string& write, const std::string& key) {
    return complaints(with_steps("  - { label: T0, write: " + write +
                                 " }\n  - { label: T1, read: " + key + " }\n"));
  };
  CHECK(told("key-1..key-9", "Key5").find("hint: did you mean `key-5`? steps write key-1..key-9") !=
        std::string::npos);
  CHECK(told("key-1..key-9", "key-12").find("hint: steps write key-1..key-9") != std::string::npos);
  // The cause is the step that was refused, which would have written it.
  CHECK(told("key-1–key-9", "key-5").find("there is no key") == std::string::npos);
}

}  // namespace keys_test
