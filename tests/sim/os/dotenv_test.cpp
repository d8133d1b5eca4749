#include "sim/os/dotenv.hpp"

#include <doctest/doctest.h>

#include "tests/support/process.hpp"

namespace rejoin::os::dotenv_test {
namespace {

// `A=[1] B=[2] `, or the error from its line number on.
std::string parsed(const std::string& text, const Variables& outer = {}) {
  const test::Scratch scratch;
  const std::string path = scratch.write("vars", text);
  const auto variables = read_dotenv(path, outer);
  if (!variables) return variables.error().substr(path.size());
  std::string out;
  for (const auto& [name, value] : *variables) out += name + "=[" + value + "] ";
  return out;
}

TEST_CASE("a dotenv file may have comments, export, CRLF and a byte order mark") {
  CHECK(parsed("\xEF\xBB\xBF# c\r\n\r\nexport A = a b # c\r\nB: x#y\r\nC=\r\nA.b=1\nC=2") ==
        "A=[a b] B=[x#y] C=[2] A.b=[1] ");
}

TEST_CASE("only double quotes of a dotenv value have escapes, and both kinds span lines") {
  CHECK(parsed(R"(A="1\n\"\$x\\\q\0101" # c)") == "A=[1\n\"$x\\\\qA] ");
  CHECK(parsed("A='$x\\n\\'\n#2'\nB=a\\n") == "A=[$x\\n'\n#2] B=[a\\n] ");
}

TEST_CASE("a dotenv value refers to outer and earlier variables, but not to the environment") {
  CHECK(parsed("A=1\nB=$A${A}$$ $ $1$PATH") == "A=[1] B=[11$ $ $1] ");
  CHECK(parsed("A=1\nB=$A\nC\nD", {{"A", "2"}, {"C", "3"}}) == "A=[1] B=[2] C=[3] ");
  CHECK(parsed("E=\nA=${E:-${N:-a}}${E-b}${E+c}${E:+d}") == "E=[] A=[ac] ");
}

TEST_CASE("an error in a dotenv file has its line and no value") {
  CHECK(parsed("A='1\n2'\nB=\"hidden") == ":3: the value of B has a quote that is never closed");
  CHECK(parsed("A=${N:?hidden}") == ":1: the value of A requires N, which is not set");
  CHECK(parsed("\nhidden words").starts_with(":2: expected NAME=value"));
  CHECK(parsed("A=${hidden").ends_with("never closed"));
  CHECK(read_dotenv(test::Scratch().path("none")).error().starts_with("cannot read"));
  CHECK(!read_dotenv(test::Scratch().path("")));
}

}  // namespace
}  // namespace rejoin::os::dotenv_test
