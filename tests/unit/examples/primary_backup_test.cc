// The example system on trial: the trial finds the planted mistake, says what led to it, and has nothing to say against the
// system without it.
#include <catch2/catch.hpp>

#include "examples/primary_backup/property.h"
#include "harness/campaign/files.h"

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

TEST_CASE("example: the page of its failure shows its messages in its own words") {
  const auto result = check_nothing_is_lost({.answer_without_backup = true}, {1, 10}, "primary-backup");
  REQUIRE_THAT(result.text, Catch::EndsWith("# report: primary-backup/report.html\n"));
  const std::string page = faultline::harness::load_text("primary-backup/report.html").value();
  CHECK(page.find(result.complaint + "</h1>") != std::string::npos);
  CHECK(page.find(R"("title":"Traffic")") != std::string::npos);
  CHECK(page.find(R"("kind":"Replicate")") != std::string::npos);
}

TEST_CASE("property: the page of a cluster tells of the predicate, though no rule is broken") {
  const auto never = [](const faultline::harness::RunResult&) { return "too slow for us"; };
  const auto result = faultline::property::check_property("duration = '1s'\n[[topic]]\nname = 't'\n[[producer]]\nname = 'p'",
                                                          {1, 1}, never, {.shrink_for = {}, .out = "cluster"});
  REQUIRE_THAT(result.text, Catch::EndsWith("# report: cluster/report.html\n"));
  CHECK_THAT(faultline::harness::load_text("cluster/report.txt").value(),
             Catch::Contains("property broken") && Catch::Contains("too slow for us"));
}
