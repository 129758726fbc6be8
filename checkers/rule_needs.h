// What a run must have so that a rule can be applied to it.
//
// A list such as `checks.forbid` may name only rules that the run applies. Otherwise the user
// believes in a check that is never made. A need is a kind of client or of checker, and never the
// value of a setting: `lost-acks-1` stays forbidden when the user tries acks=all as the fix.
#pragma once

#include <cstdint>
#include <string_view>

#include "checkers/rules.h"

namespace faultline::checkers {

enum class RuleNeed : std::uint8_t {
  nothing,        // The harness applies the rule to every system.
  own_system,     // The rule is in the catalog of one system.
  quorum_state,   // The memory and the disks of Faultline's simulated servers.
  broker_state,   // The same, of brokers.
  kafka_cluster,  // Any cluster that speaks Kafka's protocol.
  linearizability,
  log,
  keys,
  transactions,
  members,     // A consumer group or a pipeline.
  deliveries,  // Those, or a share group.
  pipeline,
  share_group,
  write_bound,
  produce_bound,
  ownership_bound,
  recency_bound,
  fault_claim,
  property,
  messaging,
  isolation,
  library,
};

/// A rule without a row in the table has the need of its `Rule::checker`.
RuleNeed need_of(const Rule& rule);

/// Returns the words that follow "it needs", such as "a [[share_group]]".
std::string_view need_text(RuleNeed need);

/// Returns whether the need is met by all or a part of the history of a log.
bool is_of_log_history(RuleNeed need);

/// Returns whether Kafka promises the rule under no settings, so that only `checks.forbid` makes
/// its anomaly a failure.
bool is_never_promised(std::string_view rule);

/// Returns whether a finding of the rule has all that is needed to repeat it. Two such findings
/// with different variants have different causes, even in one run.
bool is_self_contained(std::string_view rule);

}  // namespace faultline::checkers
