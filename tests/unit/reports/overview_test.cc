// The statistics of many runs, and the page that shows them.
#include "reports/html/overview.h"

#include "catch2.h"
#include "reports/html/report.h"

namespace faultline::reports {
namespace {

Statistics run_with_outage(std::uint64_t seed, Duration outage) {
  return {.outcomes = {{"valid", 1, {seed}}},
          .distributions = distributions_of({.has_writers = true, .write_outage = outage}, seed)};
}

TEST_CASE(
    "statistics: percentiles and the worst seed do not depend on the order of the runs, and "
    "survive JSON") {
  Overview up;
  Overview down;
  for (int i = 1; i <= 20; ++i) {
    up.statistics += run_with_outage(static_cast<std::uint64_t>(i), std::min(i, 19) * 100'400us);
    down.statistics +=
        run_with_outage(static_cast<std::uint64_t>(21 - i), std::min(21 - i, 19) * 100'400us);
  }
  CHECK(up.statistics.distributions.at(0).summary() ==
        "median 1 s, p90 1.81 s, worst 1.91 s (seed 19)");
  CHECK(overview_json(up) == overview_json(down));
  CHECK(overview_json(*read_overview(overview_json(up))) == overview_json(up));
  CHECK_FALSE(read_overview("{}").has_value());
}

TEST_CASE("overview: a rule has held only if it was applied and never broken") {
  Overview overview{.own_rules = {"mine"}};
  overview.statistics.broken = {{"lost-write", 2}};
  overview.statistics.examined = {{"records", 7, {"lost-write", "unseen"}},
                                  {"commits", 0, {"zombie-commit", "unseen"}}};
  const std::string html = overview_html(overview);
  CHECK_THAT(html, Catch::Matchers::ContainsSubstring("Rules that held: 1") &&
                       Catch::Matchers::ContainsSubstring("Rules that were never exercised: 1"));
  CHECK(html.find(">lost-write<") < html.find("Rules that held"));
  CHECK(html.find(">unseen<") < html.find("never exercised"));
  CHECK(html.find(">zombie-commit<") > html.find("never exercised"));
  CHECK(html.find(">mine<") > html.find("Rules without a count"));
}

TEST_CASE("index: a report that matches a known cause is linked from that cause's entry") {
  const std::vector<IndexEntry> entries{{"earlier", {.anomaly = "lost-write"}},
                                        {"first", {.anomaly = "replicas-differ"}},
                                        {"other", {.anomaly = "two-votes-in-term"}}};
  const std::vector<Overview> hunt{
      {.causes = {{"first", {"replicas-differ", "lost-write"}, {{"replicas-differ", 3}}}}}};
  const std::string html = index_html("hunt", entries, hunt);
  CHECK_THAT(html,
             Catch::Matchers::ContainsSubstring(R"(See also <a href="earlier/report.html">)"));
  CHECK_THAT(html, !Catch::Matchers::ContainsSubstring(R"(<h2><a href="earlier/)"));
  CHECK_THAT(html, Catch::Matchers::ContainsSubstring(R"(<h2><a href="first/)") &&
                       Catch::Matchers::ContainsSubstring(R"(<h2><a href="other/)"));
}

}  // namespace
}  // namespace faultline::reports
