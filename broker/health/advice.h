// Finds settings that work today, but lose records or stop writes when one server fails, and logs
// that a broker has set aside. Like diagnose(), this is a pure function.
//
// Source: Apache Kafka's documentation of min.insync.replicas, unclean.leader.election.enable and
// broker.rack.
#pragma once

#include <vector>

#include "broker/health/observation.h"
#include "health/problem.h"

namespace faultline::health {

/// Skips a rule for a topic whose settings could not be read. Observation::not_checked reports such
/// cases.
std::vector<Advice> advise(const Observation& seen);

}  // namespace faultline::health
