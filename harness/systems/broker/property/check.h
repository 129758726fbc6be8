// check_property() for a Kafka cluster (harness/property/check.h).
//
//   REQUIRE(check_property(scenario, {1, 100}, [](const harness::RunResult& run) {
//     return run.log.count("duplicate") == 0;
//   }));
#pragma once

#include "harness/property/check.h"
#include "harness/systems/broker/system.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::property {

using ClusterPredicate = std::function<PredicateResult(const harness::RunResult& run)>;

/// Only the predicate decides the result. A broken rule is not a failure by itself.
CheckResult check_property(const Given& given, harness::SeedRange seeds,
                           const ClusterPredicate& predicate, const CheckOptions& options = {});

/// The predicate of `faultline run`: no rule and no [[property]] is violated.
PredicateResult keeps_all_rules(const harness::RunResult& run);

}  // namespace faultline::property
