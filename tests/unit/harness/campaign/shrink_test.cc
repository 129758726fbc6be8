#include "harness/shrink/shrink.h"

#include <algorithm>
#include <csignal>
#include <cstdlib>

#include "base/check.h"
#include "catch2.h"
#include "scenarios.h"

using namespace faultline;
using namespace faultline::harness;
using harness::FaultKind;
using harness::Scenario;

namespace {

// The second fault makes the disk lie about a flush, and the third fault exposes that. The others
// are noise.
Scenario lying_disk() {
  return harness::scenario_from(R"(
duration = "2s"
[[topic]]
name = "orders"
partitions = 2
[[producer]]
name = "writer"
count = 2
every = "20ms"
[[fault]]
at = "100ms"
kind = "kill"
restart_after = "100ms"
[[fault]]
at = "634567891ns"
kind = "lying_flush"
for = "800ms"
[[fault]]
at = "1200ms"
kind = "power_loss"
restart_after = "100ms"
[[fault]]
at = "1600ms"
kind = "pause"
for = "300ms"
[checks.require]
min_acknowledged = 50
)");
}

bool has(const Scenario& scenario, FaultKind kind) {
  return std::ranges::count(scenario.faults, kind, &harness::FaultSpec::kind) > 0;
}

ShrinkOptions two_jobs() {
  ShrinkOptions options;
  options.jobs = 2;
  return options;
}

}  // namespace

TEST_CASE("shrink: a record that was lost needs the flush that lied and the power loss after it",
          "[ci]") {
  std::uint64_t shown = 0;
  ShrinkOptions options = two_jobs();
  options.rule = "lost-write";
  options.on_progress = [&](const ShrinkProgress& progress) {
    shown = std::max(shown, progress.runs);
  };
  const Result<Shrunk> shrunk = shrink(lying_disk(), 1, options);
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->minimal);
  CHECK(shrunk->faults_before == 4);
  REQUIRE(shrunk->scenario.faults.size() == 2);
  CHECK(has(shrunk->scenario, FaultKind::lying_flush));
  CHECK(has(shrunk->scenario, FaultKind::power_loss));
  CHECK(spec_of(shrunk->scenario).producers.size() == 1);
  CHECK(shrunk->needs.size() == 3);
  CHECK(shrunk->scenario.expect.finding == "lost-write");
  CHECK(shown > 0);
  // The written file must fail with the reported seed.
  const std::vector<std::string> failed =
      outcome_of_run(harness::scenario_from(harness::write_scenario(shrunk->scenario)),
                     shrunk->seed)
          .failed;
  CHECK(std::ranges::count(failed, "lost-write") == 1);
}

TEST_CASE("shrink: a seed is refused if it passes or violates only another rule") {
  Scenario fault_free = lying_disk();
  fault_free.faults.clear();
  spec_of(fault_free).checks.require.min_acknowledged = 1'000'000;
  const Result<Shrunk> nothing = shrink(fault_free, 1, two_jobs());
  REQUIRE_FALSE(nothing.has_value());
  CHECK(nothing.error().detail == "the run tested nothing, and a smaller one would prove less");
  ShrinkOptions mistyped = two_jobs();
  mistyped.rule = "lost-wirte";
  const Result<Shrunk> other = shrink(lying_disk(), 1, mistyped);
  REQUIRE_FALSE(other.has_value());
  CHECK(other.error() == Errc::not_found);
  CHECK(other.error().detail == "'lost-wirte' does not fail; did you mean 'lost-write'?");
}

TEST_CASE("shrink: a process crash can be shrunk, and is not confused with a different crash") {
  ShrinkOptions options = two_jobs();
  options.run = [](const Scenario& scenario, std::uint64_t) -> RunOutcome {
    std::signal(SIGABRT, SIG_DFL);  // Remove Catch's own handler.
    const bool has_lost_power = has(scenario, FaultKind::power_loss);
    ENSURE(!has_lost_power || !has(scenario, FaultKind::kill));
    if (has_lost_power) std::abort();
    return {};
  };
  const Result<Shrunk> shrunk = shrink(lying_disk(), 1, options);
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->rule == "crash");
  CHECK(shrunk->crash ==
        "killed by signal 6 (Aborted): ENSURE failed: !has_lost_power || !has(scenario, "
        "FaultKind::kill)");
  CHECK(shrunk->needs ==
        std::vector<std::string>{"kill of broker-0 at 0 s", "power loss of broker-0 at 0 s"});
}

TEST_CASE("shrink: two runs that differ are a failure like any other") {
  ShrinkOptions options = two_jobs();
  options.run = [](const Scenario& scenario, std::uint64_t) -> RunOutcome {
    static std::uint64_t runs = 0;
    return {.failed = {}, .hash = has(scenario, FaultKind::pause) ? ++runs : 0};
  };
  const Result<Shrunk> shrunk = shrink(lying_disk(), 1, options);
  REQUIRE(shrunk.has_value());
  CHECK(shrunk->rule == "not-deterministic");
  CHECK(shrunk->needs == std::vector<std::string>{"pause of broker-0 at 0 s for 0.001 s"});
}

TEST_CASE("shrink: data loss takes priority over an earlier invariant violation") {
  const RunOutcome outcome{.failed = {"watermark-went-back", "lost-write"}};
  CHECK(signature_of(outcome, {}, "")->rule == "lost-write");
  CHECK(signature_of(outcome, {.finding = "lost-write", .share = {}, .also = {}}, "")->rule ==
        "watermark-went-back");
}

TEST_CASE("shrink: an unexpected failure takes priority over an expected one") {
  ShrinkOptions options = two_jobs();
  options.run = [](const Scenario&, std::uint64_t) -> RunOutcome {
    return {.failed = {"lost-write", "unseen"}, .hash = 0};
  };
  Scenario expecting = lying_disk();
  expecting.expect.finding = "lost-write";
  CHECK(shrink(expecting, 1, options)->rule == "unseen");
  expecting.expect.also = {"unseen"};
  CHECK(shrink(expecting, 1, options)->rule == "lost-write");
  CHECK(shrink(lying_disk(), 1, options)->rule == "lost-write");
}

TEST_CASE("shrink: a search that is stopped still gives a scenario that fails") {
  int asked = 0;
  ShrinkOptions options = two_jobs();
  options.run = [](const Scenario& scenario, std::uint64_t) -> RunOutcome {
    if (!has(scenario, FaultKind::power_loss)) return {};
    return {.failed = {"lost-write"}, .hash = 0};
  };
  options.stop = [&] { return ++asked > 40; };
  const Result<Shrunk> shrunk = shrink(lying_disk(), 1, options);
  REQUIRE(shrunk.has_value());
  CHECK_FALSE(shrunk->minimal);
  CHECK(has(shrunk->scenario, FaultKind::power_loss));
}
