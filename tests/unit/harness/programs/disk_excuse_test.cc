#include "harness/programs/disk_excuse.h"

#include <cerrno>
#include <vector>

#include "base/random.h"
#include "catch2.h"

namespace faultline::harness {
namespace {

using MetKind = sim::process::MetDiskFault::Kind;

bool is_explained_by(MetKind kind, const ProcessFailure& failure, bool is_mapped = false) {
  const sim::process::MetDiskFault met{
      .kind = kind, .path = "log", .last = Time(10s), .is_mapped = is_mapped};
  return explaining_fault({&met, 1}, failure) != nullptr;
}

}  // namespace

TEST_CASE("disk excuse: a process that has gone on working is excused only if it names the fault") {
  const MetKind kind = GENERATE(MetKind::error, MetKind::damage);
  CHECK(is_explained_by(kind, {Time(10s + 1ms), true, true, "AssertionError"}));
  CHECK_FALSE(is_explained_by(kind, {Time(12s), true, true, "AssertionError"}));
  CHECK_FALSE(is_explained_by(kind, {Time(12s), true, false, "FATAL two leaders"}));
  CHECK_FALSE(is_explained_by(kind, {Time(12s), true, true, "IOException: Connection reset"}));
  CHECK(is_explained_by(kind, {Time(12s), true, false, "FATAL Input/output error"}));
  CHECK(is_explained_by(kind, {Time(12s), true, false, "bad CRC"}) == (kind == MetKind::damage));
}

TEST_CASE("disk excuse: a start may fail for damage in any way, but not for an error") {
  CHECK(is_explained_by(MetKind::damage, {Time(12s), false, true, "IndexError"}));
  CHECK(is_explained_by(MetKind::error, {Time(12s), false, false, "cannot start"}));
  CHECK_FALSE(is_explained_by(MetKind::error, {Time(12s), false, true, "IllegalStateException"}));
}

TEST_CASE("disk excuse: mapped damage can be met at any time, and a missing file at the start") {
  const auto is_of_mapping = [](const ProcessFailure& failure) {
    return is_explained_by(MetKind::damage, failure, /*is_mapped=*/true);
  };
  CHECK(is_of_mapping({Time(99s), true, true, "panic: page 5 already freed"}));
  CHECK(is_of_mapping({Time(99s), true, false, "", /*is_signal=*/true}));
  CHECK_FALSE(is_of_mapping({Time(99s), true, true, "AssertionError: a bug"}));
  CHECK(is_explained_by(MetKind::missing, {Time(12s), false, false, ""}));
  CHECK_FALSE(is_explained_by(MetKind::missing, {Time(10s), true, false, ""}));
}

TEST_CASE("disk excuse: a repaired file excuses no complaint of a missing file") {
  CHECK(is_explained_by(MetKind::repaired, {Time(12s), true, true, "was the log truncated?"}));
  CHECK(is_explained_by(MetKind::repaired, {Time(12s), false, false, "the log is too short"}));
  CHECK(is_explained_by(MetKind::repaired, {Time(10s + 1ms), true, false, "corrupt log"}));
  CHECK_FALSE(is_explained_by(MetKind::repaired, {Time(12s), true, false, "No such file"}));
}

TEST_CASE("disk excuse: only the very error that was met needs no control run") {
  const sim::process::MetDiskFault full{.kind = MetKind::error, .path = "log", .error = ENOSPC};
  CHECK(names_met_error({&full, 1}, "FATAL No space left on device"));
  CHECK_FALSE(names_met_error({&full, 1}, "FATAL Input/output error"));
  CHECK_FALSE(names_met_error({&full, 1}, "FATAL I/O error on a socket"));
  CHECK_FALSE(names_met_error({}, "FATAL No space left on device"));
}

TEST_CASE("disk excuse: it needs a fault that was met, and never returns as time passes") {
  RandomStream random(1);
  for (int round = 0; round < 500; ++round) {
    ProcessFailure failure{Time(10s + random.between(Duration{}, Duration(1s)))};
    failure.was_ready = random.chance({1, 2});
    failure.is_mistake = random.chance({1, 2});
    failure.words = random.chance({1, 2}) ? "corrupt: No space left on device" : "a bug";
    CHECK(explaining_fault({}, failure) == nullptr);

    const auto kind = static_cast<MetKind>(random.below(4));
    const bool was_explained = is_explained_by(kind, failure);
    failure.at += random.between(Duration{}, Duration(1s));
    CHECK((was_explained || !is_explained_by(kind, failure)));
  }
}

}  // namespace faultline::harness
