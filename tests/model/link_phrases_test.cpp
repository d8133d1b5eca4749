#include "model/text/link_phrases.hpp"
#include "model/algo.hpp"

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/records/link_kind.hpp"
#include "model/records/stall/stall.hpp"
#include "model/text/cause_text.hpp"
#include "model/tree_map.hpp"
#include "model/wire.hpp"

namespace rejoin::link_phrases_test {

namespace {

// Compilers print a value that has no enumerator as a cast, such as `(Hint)7`.
template <auto Value>
bool is_enumerator() {
  const std::string_view signature = __PRETTY_FUNCTION__;
  return signature.find('(', signature.find("Value = ")) == std::string_view::npos;
}

template <class Enum, std::size_t Number = 0>
void add_values(std::vector<LinkKind>& out) {
  if constexpr (!std::is_same_v<Enum, PlainKind> && Number < 48) {
    if (is_enumerator<static_cast<Enum>(Number)>()) out.emplace_back(static_cast<Enum>(Number));
    add_values<Enum, Number + 1>(out);
  }
}

template <class... Types>
std::vector<LinkKind> values_of(const std::variant<Types...>& /*any*/) {
  std::vector<LinkKind> out;
  (add_values<Types>(out), ...);
  return out;
}

CauseLink link_of(LinkKind kind) {
  return {.kind = kind,
          .hosts = {Address(1)},
          .peers = {Address(2)},
          .at = MonotonicTime(1s),
          .quote = "a quote"};
}

}  // namespace

TEST_CASE("every plain kind of link, and every value of the others, has one phrase") {
  std::vector<LinkKind> kinds = values_of(LinkKind());
  for (int number = 0; number <= static_cast<int>(kLastPlainKind); ++number)
    kinds.emplace_back(static_cast<PlainKind>(number));
  // A cause describes a slow link as a delay.
  std::erase(kinds, LinkKind(sim::InterferenceKind::slow_link));
  CHECK(kinds.size() == all_link_phrases().size());
  for (const LinkKind& kind : kinds) {
    CAPTURE(kind.index());
    CHECK(algo::count(all_link_phrases(), kind, &LinkPhrase::kind) == 1);
  }
}

TEST_CASE("every kind of link has a sentence and its own name, also after it has been encoded") {
  TreeSet<std::string> names;
  for (const LinkPhrase& phrase : all_link_phrases()) {
    const std::string name = phrase.name;
    CAPTURE(name);
    const CauseLink link = decode<CauseLink>(encode(link_of(phrase.kind))).value();
    CHECK(link_name(link.kind) == name);
    CHECK(names.insert(name).second);
    const std::string text = cause_text({.links = {link}});
    CHECK(!text.empty());
    CHECK(text.find_first_of("{}[]") == std::string::npos);
  }
}

TEST_CASE("replicas share a clause only if their links give the same reason") {
  const auto text_with = [](how::Disk second) {
    CauseLink other = link_of(second);
    other.hosts = {Address(3)};
    return cause_text({.links = {link_of(how::Disk::wiped), other}});
  };
  CHECK(text_with(how::Disk::wiped) == "but their data was wiped at 1.000s");
  CHECK(text_with(how::Disk::restored) ==
        "but its data was wiped at 1.000s, "
        "but its disk was restored from a backup without it at 1.000s");
}

TEST_CASE("the state in a link can tell one bug from another, or be a mere circumstance") {
  const auto defining = [](LinkKind kind) { return defining_kinds({.links = {link_of(kind)}}); };
  const LinkKind lost = how::Hint::lost;
  CHECK(defining(lost) == std::vector{lost});
  CHECK(defining(how::Hint::pending).empty());
}

}  // namespace rejoin::link_phrases_test
