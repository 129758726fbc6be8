// The example system on trial: the trial finds the planted mistake, says what led to it, and has nothing to say against the
// system without it.
#include <catch2/catch.hpp>

#include "examples/primary_backup/trial.h"

using primary_backup::check_nothing_is_lost;

TEST_CASE("example: a primary that answers only with its backup loses nothing, over 100 seeds") {
  REQUIRE(check_nothing_is_lost({}, {1, 100}));
}

TEST_CASE("example: a primary that goes on alone is found out, and the report names the one fault that it takes") {
  const auto result = check_nothing_is_lost({.answer_without_backup = true}, {1, 10});
  INFO(result);
  REQUIRE(result.counterexample.has_value());
  REQUIRE(result.counterexample->needs.size() == 1);
  CHECK_THAT(result.counterexample->needs.front(), Catch::Contains("backup"));
  CHECK_THAT(result.text, Catch::Contains("was answered, and is not on the backup"));
  CHECK(check_nothing_is_lost({.answer_without_backup = true}, {1, 10}).text == result.text);
}
