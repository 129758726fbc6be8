#include "harness/script/script.h"

#include "catch2.h"

namespace faultline::harness::script {
namespace {

Test only_test_of(std::string_view text) {
  const File file{"example", text};
  const std::string name = "example";
  RandomStream random(1);
  return Test::sample({&file, 1}, {&name, 1}, random);
}

bool fits(std::string_view pattern, std::string_view response) {
  Variables variables;
  return matches(*parse_fields(pattern), *parse_fields(response), variables);
}

TEST_CASE("a pattern names only the fields that matter") {
  CHECK(fits("a=1", "a=1 b=2"));
  CHECK(fits("a.b=1", "a={b=1 c=2}"));
  CHECK_FALSE(fits("a=1", "a=2"));
  CHECK_FALSE(fits("a=1", "b=1"));
  CHECK_FALSE(fits("a=null", "a=\"null\""));
}

TEST_CASE("a list in a pattern must match the whole list, and a single value matches any element") {
  CHECK(fits("a=[1 2]", "a=[2 1]"));
  CHECK_FALSE(fits("a=[1 2]", "a=[1 2 3]"));
  CHECK_FALSE(fits("a=[1 1]", "a=[1 2]"));
  CHECK(fits("a=2", "a=[1 2]"));
  CHECK_FALSE(fits("a=3", "a=[1 2]"));
}

TEST_CASE("a pattern can have alternatives and exceptions") {
  CHECK(fits("a=1|2", "a=2"));
  CHECK_FALSE(fits("a=1|2", "a=3"));
  CHECK(fits("a=!1", "a=2"));
  CHECK_FALSE(fits("a=!1", "a=1"));
}

TEST_CASE("a response may have only the errors that its step names") {
  Test test = only_test_of("# A comment.\ntest errors\nGet\nGet => NO_NODE\n");
  const Step plain = **test.next();
  CHECK(test.accepts(plain, *parse_fields("errors=[]")));
  CHECK_FALSE(test.accepts(plain, *parse_fields("errors=[NO_NODE]")));
  const Step refused = **test.next();
  CHECK(test.accepts(refused, *parse_fields("errors=[NO_NODE]")));
  CHECK_FALSE(test.accepts(refused, *parse_fields("errors=[]")));
  CHECK_FALSE(*test.next());
}

TEST_CASE("a later request can use values from an earlier response") {
  Test test = only_test_of(
      "let join = Join group=g\ntest epochs\n$join ~> epoch=?epoch\nBeat epoch=${epoch+1}\n  "
      "group=g\n");
  const Step join = **test.next();
  CHECK(join.verb == "Join");
  CHECK(join.is_awaited);
  REQUIRE(test.accepts(join, *parse_fields("errors=[] epoch=4")));
  const Step beat = **test.next();
  CHECK(beat.request.number_of("epoch", 0) == 5);
  CHECK(beat.request.text_of("group") == "g");
}

TEST_CASE("a mistake in a script is reported with its location") {
  Test test = only_test_of("# A comment.\ntest mistake\nGet path=$nothing\n");
  const auto step = test.next();
  REQUIRE_FALSE(step);
  CHECK(step.error().detail == "example:3: there is no variable 'nothing'");
  CHECK_FALSE(parse_fields("a={b=1"));
}

}  // namespace
}  // namespace faultline::harness::script
