#include "harness/systems/broker/monitors/logs/refusal_monitor.h"

#include <fmt/format.h>

#include "base/sequence.h"
#include "checkers/rules.h"

namespace faultline::harness {
namespace {

// After this time, the client may have abandoned the refused batch.
constexpr Duration in_flight_together = 1s;

// Returns whether the log has already passed the batch's sequence number. A duplicate that is too
// old to be remembered is rightly rejected as out of order, regardless of earlier refusals.
bool is_late_copy(Broker& broker, const BatchOutOfOrder& batch) {
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    if (partition->name() != batch.partition) continue;
    const replication::ProducerEntry* known = partition->log().producers().find(batch.producer_id);
    if (known == nullptr || known->epoch != batch.producer_epoch || known->batches().empty())
      return false;
    return !wrapping_precedes(known->batches().back().last_sequence, batch.first_sequence);
  }
  return false;
}

}  // namespace

void RefusalMonitor::note(Process process, const BatchRefused& batch, Time now) {
  last_refusals_[{process, std::string(batch.partition), batch.producer_id, batch.producer_epoch}] =
      {batch.last_sequence, now};
}

std::optional<checkers::Finding> RefusalMonitor::check(Process process, Broker& broker,
                                                       const BatchOutOfOrder& batch, Time now) {
  const auto last = last_refusals_.extract(
      {process, std::string(batch.partition), batch.producer_id, batch.producer_epoch});
  if (last.empty() || now - last.mapped().at > in_flight_together) return std::nullopt;
  if (batch.first_sequence != sequence_after(last.mapped().last_sequence, 1)) return std::nullopt;
  if (is_late_copy(broker, batch)) return std::nullopt;

  return checkers::Finding{
      .anomaly = std::string(checkers::anomaly::gap_after_refusal),
      .sentence = fmt::format("broker-{} refused a batch for {} with an error that clients retry, "
                              "and the next one, at sequence {}, with OUT_OF_ORDER_SEQUENCE_NUMBER",
                              process.first, batch.partition, batch.first_sequence)};
}

}  // namespace faultline::harness
