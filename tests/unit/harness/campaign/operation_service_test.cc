// Tests the outage and latency metrics for a system that is not a log.
#include "harness/run/operation_service.h"

#include <vector>

#include "catch2.h"

namespace faultline::harness {
namespace {

TEST_CASE(
    "service: an outage lasts from the first unsuccessful request to the next success of the same "
    "kind") {
  const auto operation = [](bool writes, Duration begin, Duration end, checkers::Outcome outcome) {
    return reports::Operation{.lane = "client",
                              .begin = Time(begin),
                              .end = Time(end),
                              .outcome = outcome,
                              .writes = writes};
  };
  const std::vector operations{operation(true, 1s, 1s, checkers::Outcome::indefinite),
                               operation(false, 2s, 2010ms, checkers::Outcome::ok),
                               // This is a notification.
                               operation(false, 3s, 3s, checkers::Outcome::ok),
                               operation(true, 4s, 4020ms, checkers::Outcome::ok),
                               // This operation comes after the workload.
                               operation(false, 11s, 19s, checkers::Outcome::ok)};
  const checkers::Service service = service_of(operations, Time(10s));
  CHECK(service.write_outage == 3020ms);
  CHECK(service.read_outage == 10ms);
  CHECK(service.operation_latency == checkers::Latency{2, 10ms, 20ms, 20ms});
}

}  // namespace
}  // namespace faultline::harness
