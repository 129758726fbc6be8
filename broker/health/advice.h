// Finds settings that work today, but lose records or stop writes when one server fails, and logs
// that a broker has set aside. Like diagnose(), this is a pure function.
//
// Source: Apache Kafka's documentation of min.insync.replicas, unclean.leader.election.enable and
// broker.rack.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/health/observation.h"

namespace faultline::health {

struct Advice {
  std::string_view id;  // A stable identifier for scripts, such as "one_replica".
  std::string what;
  std::string fix;
  std::vector<std::string> topics;  // All affected topics, including internal topics.
};

/// Skips a rule for a topic whose settings could not be read. Observation::not_checked reports such
/// cases.
std::vector<Advice> advise(const Observation& seen);

}  // namespace faultline::health
