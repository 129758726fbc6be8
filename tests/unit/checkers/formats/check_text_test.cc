// Tests the results for an in-memory history: verdicts, witnesses given as invocation numbers,
// impact, and errors with their location.
#include "checkers/formats/check_text.h"

#include <fmt/format.h>

#include "catch2.h"

namespace faultline::formats {
namespace {

using Decided = checkers::Verdict::Outcome;

std::string json_call(std::string_view f, std::string_view asked, std::string_view responded,
                      std::string_view type = "ok") {
  return fmt::format(R"({{"process":0,"type":"invoke","f":"{0}","value":{1}}}
{{"process":0,"type":"{2}","f":"{0}","value":{3}}}
)",
                     f, asked, type, responded);
}

TEST_CASE(
    "check_text: a lost message is counted as impact, and witness numbers include failed "
    "operations but not faults") {
  const std::string text = json_call("publish", R"("0-0")", "null", "fail") +
                           R"({"process":"nemesis","type":"info","f":"kill"})" + "\n" +
                           json_call("publish", R"("0-1")", "null") +
                           json_call("publish", R"("0-2")", "null") +
                           json_call("fetch", "null", R"(["0-2"])");
  const checkers::Verdict verdict = *check_text("total-queue", text, {});
  CHECK(verdict.outcome == Decided::invalid);
  REQUIRE(verdict.findings.size() == 1);
  CHECK(verdict.findings.front().witness == std::vector<std::uint32_t>{1, 3});
  CHECK(to_text(verdict.findings.front().sentence).starts_with(R"(message "0-1")"));
  CHECK(verdict.impact.acks_all == checkers::Loss{2, 1, 0});
  CHECK(verdict.vacuity.operations == 4);
  CHECK(verdict.vacuity.acknowledged == 2);
  CHECK(verdict.vacuity.acknowledged_read == 1);
  CHECK(verdict.vacuity.faults == 1);

  const std::string tolerated[]{"lost-message", "poll-skip"};
  CHECK(check_text("total-queue", text, tolerated)->outcome == Decided::valid);
  CHECK(check_text("total-queue", text, tolerated)->impact.any());
}

TEST_CASE("check_text: no checker finds an empty history valid") {
  for (const std::string_view name : checker_names()) {
    CAPTURE(name);
    const Result<checkers::Verdict> verdict = check_text(name, "", {});
    REQUIRE(verdict.has_value());
    CHECK(verdict->outcome == Decided::unknown);
    CHECK_FALSE(verdict->reason.empty());
  }
}

TEST_CASE(
    "check_text: a stale read fails the linearizable set checker, but not Jepsen's set checker") {
  const std::string stale = json_call("add", "1", "1") + json_call("read", "null", "[]") +
                            json_call("read", "null", "[1]");
  CHECK(check_text("set", stale, {})->outcome == Decided::valid);
  CHECK(check_text("linearizable-set", stale, {})->outcome == Decided::invalid);
  CHECK(check_text("set", stale + json_call("remove", "1", "1"), {})->count("not-linearizable") ==
        1);
}

TEST_CASE("check_text: an unknown checker and a foreign operation are errors") {
  CHECK(check_text("echo", "", {}).error().detail.starts_with("echo: there is no checker"));
  CHECK(check_text("bank", json_call("publish", "1", "1"), {})
            .error()
            .detail.starts_with("history:1:"));
}

}  // namespace
}  // namespace faultline::formats
