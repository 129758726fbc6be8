#include "broker/replica/isr_updates.h"

#include <utility>
#include "broker/replica/trace_points.h"

#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

using replication::IsrResponse;
using Response = protocol::AlterPartitionResponse;

constexpr TracePoint no_response{"isr.not_answered", TraceLevel::debug};

// The timeout for a response, and the pause between two attempts. The pause allows for a change of
// controller.
constexpr Duration request_timeout = 5s;
constexpr Duration proposal_retry_pause = 100ms;
// A request becomes one entry of the quorum's log, which every node applies in one step.
constexpr std::size_t proposals_per_request_max = 500;

IsrResponse::Kind kind_of(ErrorCode code) {
  switch (code) {
    case ErrorCode::none: return IsrResponse::Kind::accepted;
    case ErrorCode::ineligible_replica: return IsrResponse::Kind::ineligible_replica;
    case ErrorCode::fenced_leader_epoch:
    case ErrorCode::invalid_update_version:
    case ErrorCode::invalid_request:
    case ErrorCode::unknown_topic_id:
    case ErrorCode::unknown_topic_or_partition:
    case ErrorCode::new_leader_elected: return IsrResponse::Kind::refused;
    default: return IsrResponse::Kind::retriable;
  }
}

using Results = std::map<TopicIdPartition, const Response::Topic::Partition*>;

Results results_of(const Response& response) {
  Results results;
  if (response.error_code != ErrorCode::none) return results;
  for (const Response::Topic& topic : response.topics) {
    for (const Response::Topic::Partition& partition : topic.partitions)
      results.try_emplace({topic.topic_id, partition.partition_index}, &partition);
  }
  return results;
}

}  // namespace

void IsrUpdates::submit(Partition& partition, const replication::IsrProposal& proposal) {
  for (const replication::IsrMember& member : proposal.isr) {
    emit_event(env_.trace,
               MemberProposed{partition.name(), proposal.partition_epoch, member.broker_epoch});
  }
  pending_[partition.id()] = {partition.weak_from_this(), proposal};
  news_.set();
}

void IsrUpdates::set_broker_epoch(metadata::BrokerEpoch epoch) {
  if (std::exchange(broker_epoch_, epoch) != epoch) news_.set();
}

void IsrUpdates::run() {
  for (TopicIdPartition next;;) {
    if (!news_.wait()) return;
    news_.reset();
    if (pending_.empty() || broker_epoch_ == metadata::no_broker_epoch) continue;

    const Batch batch = take_batch(next);
    if (!pending_.empty()) news_.set();
    const Time deadline = after(env_.clock.now(), request_timeout);
    bool repeated = false;
    Result<Response> response = peers_.alter_partition(request_for(batch), deadline, repeated);
    if (!response && response.error() == Errc::cancelled) return;
    if (env_.buggify.fires("isr.lose_answer")) response = Error(Errc::connection_reset);
    if (!response) env_.trace.emit(no_response, {{"why", to_string(response.error().code)}});

    Response nothing;
    nothing.error_code = ErrorCode::network_exception;
    const bool again = take_in(batch, response ? *response : nothing, repeated);
    if (again && !sleep_until(after(env_.clock.now(), proposal_retry_pause))) return;
  }
}

/// Takes the proposals for one request. They begin at `from`, which then moves past them, so that
/// proposals that are retried do not keep the others waiting.
IsrUpdates::Batch IsrUpdates::take_batch(TopicIdPartition& from) {
  Batch batch;
  auto at = pending_.lower_bound(from);
  while (!pending_.empty() && batch.size() < proposals_per_request_max) {
    if (at == pending_.end()) at = pending_.begin();
    batch.insert(pending_.extract(at++));
  }
  from = at == pending_.end() ? TopicIdPartition() : at->first;
  return batch;
}

protocol::AlterPartitionRequest IsrUpdates::request_for(const Batch& batch) const {
  protocol::AlterPartitionRequest request;
  request.broker_id = self_;
  request.broker_epoch = broker_epoch_;
  for (const auto& [id, pending] : batch) {
    if (request.topics.empty() || request.topics.back().topic_id != id.topic_id) {
      request.topics.emplace_back().topic_id = id.topic_id;
    }
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = id.partition;
    partition.leader_epoch = pending.proposal.leader_epoch;
    partition.partition_epoch = pending.proposal.partition_epoch;
    for (const replication::IsrMember& member : pending.proposal.isr) {
      partition.new_isr_with_epochs.push_back({member.broker, member.broker_epoch});
    }
  }
  return request;
}

// Tells each leader the result of its proposal. Returns whether any proposal must be retried.
bool IsrUpdates::take_in(const Batch& batch, const Response& response, bool repeated) {
  const Results results = results_of(response);
  bool again = false;
  for (const auto& [id, pending] : batch) {
    const std::shared_ptr<Partition> partition = pending.partition.lock();
    if (partition == nullptr) continue;

    const auto entry = results.find(id);
    const Response::Topic::Partition* found = entry == results.end() ? nullptr : entry->second;
    ErrorCode code = response.error_code;
    if (code == ErrorCode::none)
      code = found != nullptr ? found->error_code : ErrorCode::unknown_server_error;

    IsrResponse result;
    result.number = pending.proposal.number;
    result.kind = kind_of(code);
    result.repeated = repeated;
    // A failure of the request as a whole says nothing about any partition.
    if (found == nullptr) result.kind = IsrResponse::Kind::retriable;
    if (result.kind == IsrResponse::Kind::accepted) {
      result.leader_epoch = found->leader_epoch;
      result.partition_epoch = found->partition_epoch;
      result.isr = found->isr;
      result.min_insync_replicas = found->min_insync_replicas;
    }

    again |= result.kind == IsrResponse::Kind::retriable;
    emit_event(env_.trace,
               IsrResponded{partition->name(), result.number, to_string(code), repeated});
    // This call may invoke submit() again.
    partition->on_isr_response(pending.proposal.leader_epoch, result);
  }
  return again;
}

}  // namespace faultline
