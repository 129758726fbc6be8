#include "harness/systems/broker/monitors/logs/refusal_monitor.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/sequence.h"
#include "checkers/rules.h"
#include "harness/systems/broker/monitors/logs/log_snapshots.h"
#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {
namespace {

// After this time, the client may have abandoned the refused batch.
constexpr Duration in_flight_together = 1s;

// Returns whether the log has already passed the batch's sequence number. A duplicate that is too
// old to be remembered is rightly rejected as out of order, regardless of earlier refusals.
bool is_late_copy(const Broker& broker, const BatchOutOfOrder& batch) {
  const Partition* const partition = replica_in(broker, batch.partition);
  if (partition == nullptr) return false;
  const replication::ProducerEntry* known = partition->log().producers().find(batch.producer_id);
  if (known == nullptr || known->epoch != batch.producer_epoch || known->batches().empty())
    return false;
  return !wrapping_precedes(known->batches().back().last_sequence, batch.first_sequence);
}

bool is_broker_suspected(const KafkaSpec& spec) {
  return !spec.programs.empty() && spec.programs.front().suspect == Suspect::broker;
}

}  // namespace

RefusalMonitor::RefusalMonitor(WatchedCluster& cluster) : Monitor(cluster, Works::always) {
  // Kafka does not defer the batch after a refused one.
  const bool checks_gaps = (state_.has_invariants || is_broker_suspected(state_.spec)) &&
                           !is_like_kafka(state_.scenario);
  if (checks_gaps)
    subscribe<BatchRefused>(
        [this](const BrokerHost& host, const BatchRefused& batch) { note(host, batch); });
  subscribe<BatchOutOfOrder>([this](const BrokerHost& host, const BatchOutOfOrder& batch) {
    if (host.broker() == nullptr) return;
    if (state_.checks_invariants()) check_unknown(host, batch);
    check_gap(host, batch);
  });
}

void RefusalMonitor::note(const BrokerHost& host, const BatchRefused& batch) {
  state_.run.count(rule_sets::retriable_refusals);
  const Process process{host.node_id(), host.starts()};
  last_refusals_[{process, std::string(batch.partition), batch.producer_id, batch.producer_epoch}] =
      {batch.last_sequence, state_.now()};
}

void RefusalMonitor::check_unknown(const BrokerHost& host, const BatchOutOfOrder& batch) {
  const Partition* const partition = replica_in(*host.broker(), batch.partition);
  if (partition == nullptr) return;
  checkers::NumberedBatch refused;
  refused.producer_id = batch.producer_id;
  refused.epoch = batch.producer_epoch;
  refused.first_sequence = batch.first_sequence;
  refused.last_sequence = batch.last_sequence;

  state_.run.count(rule_sets::refusals);
  if (auto finding = checkers::check_refusal(host.node_id(), partition->topic_partition(), refused,
                                             remembered_by(*partition)))
    report({*std::move(finding)});
}

void RefusalMonitor::check_gap(const BrokerHost& host, const BatchOutOfOrder& batch) {
  const Process process{host.node_id(), host.starts()};
  const auto last = last_refusals_.extract(
      {process, std::string(batch.partition), batch.producer_id, batch.producer_epoch});
  if (last.empty() || state_.now() - last.mapped().at > in_flight_together) return;
  if (batch.first_sequence != sequence_after(last.mapped().last_sequence, 1)) return;
  if (is_late_copy(*host.broker(), batch)) return;

  checkers::Finding gap{
      .anomaly = std::string(checkers::anomaly::gap_after_refusal),
      .sentence = fmt::format("broker-{} refused a batch for {} with an error that clients retry, "
                              "and the next one, at sequence {}, with OUT_OF_ORDER_SEQUENCE_NUMBER",
                              process.first, batch.partition, batch.first_sequence)};
  if (state_.has_invariants) {
    report({std::move(gap)});
  } else if (!gap_ && !std::ranges::contains(state_.scenario.tolerate, gap.anomaly)) {
    gap_ = std::move(gap);
  }
}

}  // namespace faultline::harness
