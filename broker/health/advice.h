// Settings that work today, and that lose records or stop writes when one server fails. A pure function, as diagnose() is.
//
// Source: Apache Kafka's documentation of min.insync.replicas, unclean.leader.election.enable and broker.rack.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "broker/health/observation.h"

namespace faultline::health {

struct Advice {
  std::string_view id;  // stable, for scripts: "one_replica"
  std::string what;
  std::string remedy;
  std::vector<std::string> topics;  // all that are affected, the internal ones too
};

/// A rule is left out for a topic whose settings could not be read. Observation::not_checked says so then.
std::vector<Advice> advise(const Observation& seen);

}  // namespace faultline::health
