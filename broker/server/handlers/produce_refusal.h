// Updates the broker's table of refused batches (broker/replica/replication/refused_batches.h) for
// a produce request.
#pragma once

#include <optional>

#include "broker/replica/replication/refused_batches.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

/// The header of an idempotent producer's batch.
struct BatchNumbers {
  replication::ProducerId producer_id = -1;
  std::int16_t epoch = -1;
  replication::SequenceRange sequences;
  bool transactional = false;
};

/// Returns: nothing if the batch has no sequence numbers, or cannot be read.
std::optional<BatchNumbers> numbers_of(const protocol::Records& records);

/// Notes the batch if its client will send it again after `code`. `topic_name` is empty if
/// `topic_id` is not known here.
void note_refusal(HandlerContext context, const std::string& topic_name, const Uuid& topic_id,
                  std::int32_t partition, const BatchNumbers& batch, ErrorCode code);

/// Moves refusals that were recorded under the topic's id to the topic's name. Call this for a
/// request that identifies its topics by id: earlier batches may have been refused before this
/// broker knew the id.
void name_refusals(HandlerContext context, const Partition& partition, const BatchNumbers& batch);

}  // namespace faultline
