// Compares a Conclusion with a model that is written the other way round: it lists the conditions
// of a success.
#include "reports/conclusion.h"

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <type_traits>
#include <vector>

#include "base/random.h"
#include "catch2.h"
#include "reports/html/ci.h"

namespace faultline::reports {
namespace {

static_assert(!std::is_default_constructible_v<Conclusion>);
static_assert(!std::is_default_constructible_v<Part>);
static_assert(Outcome{} == Outcome::error);

struct ConclusionCase {
  Conclusion conclusion;
  bool may_pass = true;
};

// Clears `may_pass` if the part stands in the way of a success.
Part random_part(RandomStream& random, bool& may_pass, bool& is_evidence) {
  is_evidence = false;
  if (random.chance({1, 8})) return Part::skipped("part", "it does not apply");
  if (random.chance({1, 8})) {
    may_pass = false;
    return Part::not_passed(
        "part", static_cast<Outcome>(random.below(static_cast<std::uint64_t>(Outcome::passed))),
        "why");
  }
  const std::uint64_t evidence = random.below(8);
  may_pass = may_pass && evidence > 0;
  is_evidence = evidence > 0;
  return Part::done("part", evidence);
}

ConclusionCase random_conclusion(RandomStream& random, int depth = 0) {
  const std::uint64_t asked = random.below(4);
  ConclusionCase made{Conclusion(asked, "parts")};
  bool has_evidence = false;
  for (std::uint64_t i = 0; i < asked; ++i) {
    bool is_evidence = false;
    if (random.chance({1, 10})) {
      made.may_pass = false;
    } else if (depth == 0 && random.chance({1, 5})) {
      const ConclusionCase inner = random_conclusion(random, 1);
      made.conclusion.add_all("inner", inner.conclusion);
      made.may_pass = made.may_pass && inner.may_pass;
      is_evidence = inner.may_pass;
    } else {
      made.conclusion.add(random_part(random, made.may_pass, is_evidence));
    }
    has_evidence = has_evidence || is_evidence;
  }
  made.may_pass = made.may_pass && has_evidence;
  if (made.conclusion.verdict() == Outcome::passed) made.conclusion.set_headline("all is well");

  if (bool ignored = false; random.chance({1, 4}))
    made.conclusion.add_further(random_part(random, made.may_pass, ignored));
  if (random.chance({1, 10})) {
    made.conclusion.interrupt();
    made.may_pass = false;
  }
  if (random.chance({1, 3})) {
    made.conclusion.require_output("--out");
    const std::uint64_t files = random.below(3);
    made.may_pass = made.may_pass && files > 0;
    for (std::uint64_t i = 0; i < files; ++i) {
      const bool is_written = random.chance({3, 4});
      made.conclusion.record_output("--out",
                                    is_written ? Result<>() : Error(Errc::io_error, "full"));
      made.may_pass = made.may_pass && is_written;
    }
  }
  return made;
}

TEST_CASE("conclusion: it passes only with all its evidence, and all outputs agree on that") {
  std::uint64_t passes = 0;
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    CAPTURE(seed);
    RandomStream random(seed);
    const auto [conclusion, may_pass] = random_conclusion(random);
    const Outcome outcome = conclusion.outcome();
    passes += may_pass ? 1 : 0;

    REQUIRE((outcome == Outcome::passed) == may_pass);
    REQUIRE((conclusion.exit_code() == ExitCode::ok) == may_pass);
    REQUIRE(conclusion.reason().empty() == may_pass);
    REQUIRE(conclusion.headline().starts_with(may_pass ? "all is well" : words_of(outcome)));
    REQUIRE(conclusion_json(conclusion).at("exit_code").get<int>() ==
            static_cast<int>(conclusion.exit_code()));

    Outcome worst = Outcome::passed;
    for (const Part& part : conclusion.parts()) {
      if (!part.is_skipped()) worst = std::min(worst, part.outcome());
    }
    REQUIRE(worst == outcome);

    const std::vector<TestCase> cases = test_cases_of(conclusion);
    const auto has = [&](TestCase::Status status) {
      return std::ranges::contains(cases, status, &TestCase::status);
    };
    REQUIRE((has(TestCase::Status::failure) || has(TestCase::Status::error)) ==
            is_failure(outcome));
    if (outcome == Outcome::interrupted) REQUIRE(has(TestCase::Status::skipped));
  }
  CHECK(passes > 300);
}

}  // namespace
}  // namespace faultline::reports
