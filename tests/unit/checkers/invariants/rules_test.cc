// Tests that the catalogue of rules is complete and unambiguous, and that it suggests a correction
// for a misspelt name.
#include "checkers/rules.h"

#include <set>

#include "catch2.h"

using namespace faultline::checkers;

TEST_CASE("rules: each has a name of its own, a promise and a source") {
  std::set<std::string_view> names;
  for (const Rule& rule : all_rules()) {
    INFO(rule.anomaly);
    CHECK(names.insert(rule.anomaly).second);
    CHECK_FALSE(rule.checker.empty());
    CHECK_FALSE(rule.promise.empty());
    CHECK_FALSE(rule.source.empty());
  }
}

TEST_CASE("rules: causes come before their consequences") {
  CHECK(rank_of(anomaly::two_votes_in_term) < rank_of(anomaly::two_leaders_in_term));
  CHECK(rank_of(anomaly::durable_forgotten) < rank_of(anomaly::lost_write));
  CHECK(rank_of(anomaly::lost_write) < rank_of(anomaly::inconsistent_offsets));
  CHECK(rank_of(anomaly::lost_write) < rank_of(anomaly::no_progress));
  CHECK(rank_of("no such rule") == all_rules().size());
}

TEST_CASE("rules: a system's registered rules are listed once, before the built-in rules") {
  constexpr Rule own[]{{"two-primaries", Severity::safety, "primary-backup",
                        "a view has one primary", "its README"}};
  register_rules(own);
  const std::size_t count = all_rules().size();
  register_rules(own);
  CHECK(all_rules().size() == count);
  CHECK(rule_of("two-primaries").checker == "primary-backup");
  CHECK(rank_of("two-primaries") < rank_of(anomaly::not_linearizable));
}

TEST_CASE("rules: a name that does not exist gets an error that suggests the nearest one") {
  CHECK(misspelt("lost-write").empty());
  CHECK(misspelt("lost-writes") == "unknown finding 'lost-writes'; did you mean 'lost-write'?");
  CHECK(misspelt("G-single-realtime").empty());
  CHECK(misspelt("something else entirely") == "unknown finding 'something else entirely'");
}
