#include "checkers/invariants/producer_invariants.h"

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

// Returns text such as "the batch of producer 3, epoch 0, sequence 4 to 6, at offset 17 to 19".
Sentence words_for(const NumberedBatch& batch) {
  return say("the batch of producer {}, epoch {}, sequence {} to {}, at offset {} to {}",
             batch.producer_id, batch.epoch, batch.first_sequence, batch.last_sequence,
             part::Offset{batch.base_offset}, part::Offset{batch.last_offset});
}

bool holds(std::span<const NumberedBatch> batches, const NumberedBatch& batch) {
  return std::ranges::find(batches, batch) != batches.end();
}

// Returns the last few batches of each producer's latest epoch.
std::vector<NumberedBatch> batches_to_remember(std::span<const NumberedBatch> logged) {
  std::map<std::int64_t, std::vector<NumberedBatch>> last;
  for (const NumberedBatch& batch : logged) {
    std::vector<NumberedBatch>& known = last[batch.producer_id];
    if (!known.empty() && known.back().epoch != batch.epoch) known.clear();
    // For a marker or a coordinator's batch, only the epoch matters.
    if (batch.first_sequence < 0) continue;
    if (known.size() == batches_to_know_again) known.erase(known.begin());
    known.push_back(batch);
  }

  std::vector<NumberedBatch> all;
  for (const auto& [producer, batches] : last)
    all.insert(all.end(), batches.begin(), batches.end());
  return all;
}

}  // namespace

std::vector<Finding> check_producers(const ProducersSnapshot& snapshot) {
  std::vector<Finding> findings;
  const auto at_odds = [&](std::string_view variant, const NumberedBatch& batch, const char* what) {
    add(findings, {anomaly::producers_at_odds, variant}, snapshot.partition, "on {}, {} {}",
        part::Node{snapshot.node}, words_for(batch), what);
  };

  for (const NumberedBatch& batch : batches_to_remember(snapshot.logged)) {
    if (!holds(snapshot.remembered, batch))
      at_odds("forgotten", batch,
              "is one of the producer's last five in the log, and is not remembered");
  }

  for (const NumberedBatch& batch : snapshot.remembered) {
    if (batch.last_offset < snapshot.log_start) continue;  // The batch has been deleted.
    if (!holds(snapshot.logged, batch))
      at_odds("not-logged", batch, "is remembered, and is not in the log");
  }
  return findings;
}

std::optional<Finding> check_refusal(std::int32_t node, const Subject& partition,
                                     const NumberedBatch& refused,
                                     std::span<const NumberedBatch> remembered) {
  const auto known = std::ranges::find_if(
      remembered, [&](const NumberedBatch& batch) { return batch.same_number(refused); });
  if (known == remembered.end()) return std::nullopt;
  return finding_about(anomaly::known_batch_refused, partition,
                       "{} came to {} again, and was refused as out of order", words_for(*known),
                       part::Node{node});
}

}  // namespace faultline::checkers
