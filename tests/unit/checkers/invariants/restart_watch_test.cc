// Tests each loss that a restart must not cause, and the losses that are allowed.
#include "checkers/invariants/restart_watch.h"

#include "catch2.h"

using namespace faultline::checkers;

namespace {

const DurableMarks before{.log_start = 5, .end = 20, .epochs = {{1, 5}, {3, 12}}};

std::size_t found(const DurableMarks& after) {
  const std::vector<Finding> findings = check_restart(1, "t-0", before, after);
  for (const Finding& finding : findings) CHECK(finding.anomaly == anomaly::durable_forgotten);
  return findings.size();
}

}  // namespace

TEST_CASE("restart watch: a log comes back with its start, its durable records and their epochs") {
  CHECK(found(before) == 0);
  CHECK(found({.log_start = 5, .end = 19, .epochs = before.epochs}) == 1);
  CHECK(found({.log_start = 4, .end = 20, .epochs = {{1, 4}, {3, 12}}}) == 1);
  CHECK(found({.log_start = 5, .end = 20, .epochs = {{1, 5}, {3, 13}}}) == 1);
  CHECK(found({.log_start = 5, .end = 20, .epochs = {{1, 5}}}) == 1);
}

TEST_CASE("restart watch: an untrusted log counts as having lost everything") {
  const Finding finding = refused_log(1, "t-0", before);
  CHECK(finding.anomaly == anomaly::durable_forgotten);
  CHECK(finding.subject == "t-0");
}

TEST_CASE(
    "restart watch: records that were not known to be durable may survive, with their epochs") {
  CHECK(found({.log_start = 5, .end = 25, .epochs = {{1, 5}, {3, 12}, {4, 20}}}) == 0);
  CHECK(found({.log_start = 14, .end = 20, .epochs = {{3, 14}}}) == 0);
}
