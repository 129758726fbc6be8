// The requirements that a topic's settings impose on a producer's batch.
#pragma once

#include <cstdint>

#include "broker/config/topic_config.h"
#include "broker/protocol/outcome.h"
#include "broker/protocol/produced_batch.h"
#include "codec/schema.h"

namespace faultline {

protocol::ProduceRules produce_rules_of(const TopicConfig& config, codec::Version produce_version,
                                        std::int64_t now_ms);

/// Checks a batch that is not a duplicate. Duplicates are exempt, so that a retry is not refused
/// just because the clock or the settings have changed.
/// Errors: RECORD_LIST_TOO_LARGE, INVALID_TIMESTAMP (KIP-937), INVALID_RECORD (no key).
Outcome<> check_new_batch(const TopicConfig& config, const protocol::ProducedBatch& produced);

}  // namespace faultline
