#include "harness/systems/broker/monitors/coordinators/answer_monitor.h"

#include "broker/log/trace_points.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/broker/explain/server_log.h"

namespace faultline::harness {

using checkers::say;
using checkers::part::Offset;

std::vector<const TracePoint*> AnswerMonitor::points() {
  return {
      &trace_log_synced,       &OffsetAnswered::point,          &request_begins,
      &RequestAnswered::point, &control::RequestDecided::point, &control::DecisionAnswered::point};
}

void AnswerMonitor::take(const sim::TraceEvent& traced) {
  if (traced.point == &trace_log_synced) {
    auto synced = synced_ends_.find(traced.fields[0].text);
    if (synced == synced_ends_.end()) synced = synced_ends_.emplace(traced.fields[0].text, 0).first;
    synced->second = std::max(synced->second, static_cast<std::int64_t>(traced.fields[1].number));
  } else if (traced.point == &request_begins) {
    step_ends_.erase(Fiber::current()->id());
  } else if (const auto offset = read_event<OffsetAnswered>(traced.point, traced.fields)) {
    check_offset(*offset);
  } else if (const auto request = read_event<RequestAnswered>(traced.point, traced.fields)) {
    check_steps(*request);
  } else if (const auto made = read_event<control::RequestDecided>(traced.point, traced.fields)) {
    const metadata::ClusterImage* const newest = newest_image(cluster_.running());
    decisions_[Fiber::current()->id()] = {made->decided, newest->applied()};
  } else if (const auto sent = read_event<control::DecisionAnswered>(traced.point, traced.fields)) {
    check_decision(sent->is_current);
  }
}

// A watermark that has not moved since the log was opened is known only to its replica.
std::int64_t AnswerMonitor::committed_end(const Partition& partition) const {
  return std::max(events_.highest_watermark(partition.name()), partition.high_watermark());
}

void AnswerMonitor::check_offset(const OffsetAnswered& answer) {
  if (answer.claim == OffsetAnswered::deleted) return;  // That is a claim about other replicas.
  const auto found = broker_.replicas().partition(answer.topic, answer.partition);
  if (state_.run.skips(!found, "answers about a replica that has been removed since")) return;
  const Partition& partition = **found;
  state_.run.count(rule_sets::answers);

  if (answer.claim == OffsetAnswered::acks_leader) {
    if (!state_.syncs(partition.topic_partition().topic)) return;  // Nothing is promised.
    const std::int64_t durable =
        std::max(synced_ends_[partition.name()], partition.log().durable_end());
    if (answer.end > durable)
      report("acks-1", partition.topic_partition(),
             say("acknowledged offset {} of {}, which it has synced only below {}",
                 Offset{answer.end - 1}, partition.name(), Offset{durable}));
    return;
  }

  const std::int64_t committed = committed_end(partition);
  if (answer.end <= committed) return;
  const bool is_write = answer.claim == OffsetAnswered::acks_all;
  report(is_write ? "acks-all" : "read", partition.topic_partition(),
         say("{} offset {} of {}, which is committed only below {}",
             is_write ? "acknowledged" : "showed a client", Offset{answer.end - 1},
             partition.name(), Offset{committed}));
}

void AnswerMonitor::stepped(const coordinator::Shard& shard, std::int64_t end) {
  rests_on(Fiber::current()->id(), shard.partition(), end);
}

void AnswerMonitor::woke(const coordinator::Shard& shard, const coordinator::Step& step,
                         coordinator::RequestId newest) {
  const Partition& partition = shard.partition();
  auto& askers = askers_[partition.name()];
  askers.try_emplace(newest, Fiber::current()->id());
  for (const coordinator::RequestId request : step.woken) {
    if (const auto asker = askers.extract(request))
      rests_on(asker.mapped(), partition, partition.log_end_offset());
  }
}

void AnswerMonitor::rests_on(std::uint64_t fiber, const Partition& partition, std::int64_t end) {
  if (end <= partition.high_watermark()) return;
  std::int64_t& highest = step_ends_[fiber][partition.name()];
  highest = std::max(highest, end);
}

void AnswerMonitor::check_steps(const RequestAnswered& answer) {
  const auto steps = step_ends_.extract(Fiber::current()->id());
  if (steps.empty()) return;
  if (state_.run.skips(
          answer.has_error,
          "answers of coordinators with an error in any part, because that part confirms nothing"))
    return;
  if (state_.run.skips(answer.api == to_string(protocol::ApiKey::heartbeat),
                       "heartbeats of classic members, because they only renew a session"))
    return;
  state_.run.count(rule_sets::answers);
  for (const auto& [log, end] : steps.mapped()) {
    const std::int64_t committed = events_.highest_watermark(log);
    if (end > committed)
      report(answer.api, partition_in(log),
             say("answered {} from offset {} of {}, which was not committed yet: the high "
                 "watermark was {}",
                 answer.api, Offset{end - 1}, log, Offset{committed}));
  }
}

void AnswerMonitor::check_decision(bool is_current) {
  const auto found = decisions_.extract(Fiber::current()->id());
  ENSURE(!found.empty());
  const auto& [decided, committed] = found.mapped();
  state_.run.count(rule_sets::answers);
  if (broker_.image().applied() < decided)
    report("decision", {},
           say("answered as the controller from {} metadata records, of which {} are committed",
               decided, broker_.image().applied()));
  if (is_current && decided < committed)
    report("replaced-controller", {},
           say("answered as the controller from {} metadata records, although {} were committed "
               "before the request",
               decided, committed));
}

void AnswerMonitor::completed(const coordinator::Shard& shard, const std::string& id,
                              const transaction::Transaction& prepared) {
  Run& run = state_.run;
  const auto is_replaced = [this](const Partition& partition) {
    return partition.leader_epoch() < (*state_.led_epochs)[partition.name()];
  };
  if (run.skips(is_replaced(shard.partition()),
                "transactions that a replaced coordinator completed, because its successor may "
                "have begun the next one") ||
      run.skips(!broker_.config().transaction_partition_verification_enable,
                "transactions without verification, because a late batch may open them again"))
    return;

  const std::vector<RunningServer> servers = cluster_.running();
  for (const TopicPartition& name : prepared.partitions) {
    if (run.skips(!state_.keeps_committed(name.topic) ||
                      !state_.keeps_committed(std::string(metadata::transactions_topic)),
                  "markers in topics that may lose committed records"))
      continue;
    for (const RunningServer& server : servers) {
      if (!server.has_replicas()) continue;
      const auto found = server.broker->replicas().partition(name.topic, name.partition);
      if (found && (*found)->leads() && !is_replaced(**found))
        check_marker(id, prepared.producer.id, **found);
    }
  }
}

void AnswerMonitor::check_marker(const std::string& id, std::int64_t producer_id,
                                 const Partition& partition) {
  state_.run.count(rule_sets::answers);
  const replication::ProducerEntry* const entry = partition.log().producers().find(producer_id);
  if (entry == nullptr) return;  // Retention or expiry has removed all that it wrote.
  if (entry->transaction_start) {
    report("no-marker", partition.topic_partition(),
           say("completed the transaction of {}, which is still open in {} from offset {}", id,
               partition.name(), Offset{*entry->transaction_start}));
  } else if (entry->last_offset >= committed_end(partition)) {
    report("marker", partition.topic_partition(),
           say("completed the transaction of {}, although its marker at offset {} of {} is not "
               "committed",
               id, Offset{entry->last_offset}, partition.name()));
  }
}

void AnswerMonitor::report(std::string_view variant, const checkers::Subject& about,
                           const checkers::Sentence& what) {
  state_.report({{.anomaly = std::string(checkers::anomaly::answer_not_committed),
                  .subject = about,
                  .sentence = say("{} {}", checkers::part::Node{broker_.node_id()}, what),
                  .variant = std::string(variant)}});
}

}  // namespace faultline::harness
