#include "broker/client/producer/transactional_producer.h"

#include <algorithm>

#include "broker/catalog/probes.h"
#include "broker/client/software.h"
#include "broker/protocol/messages/add_offsets_to_txn.h"
#include "broker/protocol/messages/add_partitions_to_txn.h"
#include "broker/protocol/messages/api_versions.h"
#include "broker/protocol/messages/end_txn.h"
#include "broker/protocol/messages/init_producer_id.h"
#include "broker/protocol/messages/txn_offset_commit.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

// The last version of each request that belongs to transaction version 1.
constexpr protocol::Version produce_of_version_1 = 11;
constexpr protocol::Version add_partitions_of_version_1 = 3;
constexpr protocol::Version offset_commit_of_version_1 = 4;
constexpr protocol::Version end_of_version_1 = 4;

ErrorCode add_partitions_error(const protocol::AddPartitionsToTxnResponse& response) {
  const auto& topics = response.results_by_topic_v3_and_below;
  if (topics.empty() || topics.front().results_by_partition.empty())
    return ErrorCode::unknown_server_error;
  return topics.front().results_by_partition.front().partition_error_code;
}

}  // namespace

Result<> TransactionConfig::validate(const ProducerConfig& producer) const {
  if (transactional_id.empty() || transactional_id.size() > INT16_MAX) {
    return Error(Errc::invalid_argument, "transactional.id: expected 1 to 32767 bytes");
  }
  if (!producer.idempotent())
    return Error(Errc::invalid_argument, "transactional.id needs acks=all and enable.idempotence");
  if (version.has_value() && version != 1 && version != 2)
    return Error(Errc::invalid_argument, "transaction.version: expected 1 or 2");
  return require_positive(timeout, "transaction.timeout.ms");
}

TransactionalProducer::TransactionalProducer(const Env& env, const ProducerConfig& producer,
                                             TransactionConfig config, std::string_view name)
    : config_(std::move(config)),
      producer_(env, producer, name),
      transaction_(producer_.transaction_.emplace(
          Producer::Transaction{config_.transactional_id, {}, highest_version, {}})),
      coordinator_(producer_.cluster_, CoordinatorKind::transaction, config_.transactional_id) {
  ENSURE(config_.validate(producer).has_value());
}

/// Sends a request of the open transaction to `coordinator`, with retries. If the request finally
/// fails, the transaction fails too.
template <class Request, class ErrorOf>
ClientResult<ResponseTo<Request>> TransactionalProducer::ask(Coordinator& coordinator,
                                                             const Request& request,
                                                             const CallOptions& options,
                                                             ErrorOf error_of) {
  ClientResult<ResponseTo<Request>> outcome = producer_.cluster_.retrying(options.deadline, [&] {
    ClientResult<ResponseTo<Request>> response = coordinator.call(request, options, error_of);
    const bool may_arrive_late = version_ == 1 && !response && !response.error().definite;
    if (may_arrive_late && !producer_.config_.cluster.like_java) needs_epoch_ = true;
    return response;
  });
  if (!outcome) transaction_.fail(outcome.error());
  return outcome;
}

ClientResult<> TransactionalProducer::init(Time deadline) {
  state_ = State::without_epoch;
  TRY(producer_.flush(deadline));
  version_ = config_.version.has_value() ? *config_.version : TRY(version_of_cluster(deadline));
  transaction_.version = version_;
  transaction_.produce_version_max =
      version_ == 1 ? produce_of_version_1 : protocol::last_produce_version_by_name;
  return ask_for_epoch({}, deadline);
}

ClientResult<std::int16_t> TransactionalProducer::version_of_cluster(Time deadline) {
  Cluster& cluster = producer_.cluster_;
  const protocol::ApiVersionsRequest request{software_name, software_version};
  const auto response = TRY(cluster.retrying(
      deadline, [&] { return cluster.call_any(request, {.deadline = deadline}); }));
  const bool supports_version_2 =
      std::ranges::any_of(response.finalized_features, [](const auto& feature) {
        return feature.name == "transaction.version" && feature.max_version_level >= 2;
      });
  return static_cast<std::int16_t>(supports_version_2 ? 2 : 1);
}

/// Requests a new epoch. If an `expected` epoch is given, the coordinator refuses the request when
/// another producer has taken over the transactional id (KIP-360).
ClientResult<> TransactionalProducer::ask_for_epoch(const BatchNumber& expected, Time deadline) {
  state_ = State::without_epoch;
  const protocol::InitProducerIdRequest request{config_.transactional_id,
                                                wire_milliseconds(config_.timeout),
                                                expected.producer_id, expected.producer_epoch};
  const protocol::InitProducerIdResponse response =
      TRY(coordinator_.ask(request, {.deadline = deadline}));
  producer_.use_epoch({response.producer_id, response.producer_epoch, 0});
  needs_epoch_ = false;
  state_ = State::ready;
  return {};
}

ClientResult<> TransactionalProducer::begin(Time deadline) {
  ENSURE(is_ready());
  if (needs_epoch_) TRY(ask_for_epoch(transaction_.epoch, deadline));
  transaction_.failure.reset();
  added_.clear();
  is_empty_ = true;
  state_ = State::open;
  return {};
}

ClientResult<Delivery> TransactionalProducer::send(ProducerRecord record) {
  ENSURE(state_ == State::open);
  if (transaction_.failure.has_value()) return *transaction_.failure;
  ClientResult<Delivery> sent = add_and_send(std::move(record));
  if (!sent) transaction_.fail(sent.error());
  return sent;
}

ClientResult<Delivery> TransactionalProducer::add_and_send(ProducerRecord record) {
  const Time deadline = after(producer_.clock_.now(), producer_.config_.block_max);
  record.partition = TRY(producer_.choose_partition(record, estimated_bytes(record), deadline));
  is_empty_ = false;
  if (version_ == 1) TRY(add({record.topic, *record.partition}, deadline));
  return producer_.send(std::move(record));
}

ClientResult<> TransactionalProducer::add(const TopicPartition& partition, Time deadline) {
  if (!added_.insert(partition).second) return {};
  protocol::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = config_.transactional_id;
  request.v3_and_below_producer_id = transaction_.epoch.producer_id;
  request.v3_and_below_producer_epoch = transaction_.epoch.producer_epoch;
  request.v3_and_below_topics.push_back({partition.topic, {partition.partition}});
  TRY(ask(coordinator_, request, {.deadline = deadline, .version_max = add_partitions_of_version_1},
          add_partitions_error));
  return {};
}

ClientResult<> TransactionalProducer::send_offsets(const MemberIdentity& member,
                                                   const Offsets& offsets, Time deadline) {
  ENSURE(state_ == State::open);
  if (transaction_.failure.has_value()) return *transaction_.failure;
  if (offsets.empty()) return {};

  is_empty_ = false;
  auto request = commit_request<protocol::TxnOffsetCommitRequest>(member, offsets);
  request.transactional_id = config_.transactional_id;
  request.producer_id = transaction_.epoch.producer_id;
  request.producer_epoch = transaction_.epoch.producer_epoch;

  if (version_ == 1) {
    const protocol::AddOffsetsToTxnRequest adding{request.transactional_id, request.producer_id,
                                                  request.producer_epoch, request.group_id};
    TRY(ask(coordinator_, adding, {.deadline = deadline}));
  }

  if (!group_coordinator_.has_value() || group_coordinator_->key() != request.group_id) {
    group_coordinator_.emplace(producer_.cluster_, CoordinatorKind::group, request.group_id);
  }
  const CallOptions options{.deadline = deadline, .version_max = limit(offset_commit_of_version_1)};
  TRY(ask(*group_coordinator_, request, options, FirstPartitionError()));
  return {};
}

ClientResult<> TransactionalProducer::flush(Time deadline) {
  ENSURE(state_ == State::open);
  TRY(producer_.flush(deadline));
  if (transaction_.failure.has_value()) return *transaction_.failure;
  return {};
}

ClientResult<> TransactionalProducer::commit(Time deadline) {
  TRY(flush(deadline));
  return end(/*commits=*/true, deadline);
}

ClientResult<> TransactionalProducer::abort(Time deadline) {
  ENSURE(state_ == State::open);
  TRY(producer_.flush(deadline));
  // A batch that has failed leaves a gap in the sequence numbers, or may still arrive.
  if (transaction_.failure.has_value()) needs_epoch_ = true;
  return end(/*commits=*/false, deadline);
}

/// Commits or aborts the transaction. On failure the state remains `without_epoch`, so the caller
/// must call init() again.
ClientResult<> TransactionalProducer::end(bool commits, Time deadline) {
  state_ = State::without_epoch;
  if (!is_empty_) {
    const BatchNumber epoch = transaction_.epoch;
    const protocol::EndTxnRequest request{config_.transactional_id, epoch.producer_id,
                                          epoch.producer_epoch, commits};
    const auto response = TRY(
        ask(coordinator_, request, {.deadline = deadline, .version_max = limit(end_of_version_1)}));
    reachable(probes::transaction_ended);
    const BatchNumber next{response.producer_id, response.producer_epoch, 0};
    if (next.producer_id != protocol::no_producer_id && !next.same_epoch(epoch)) {
      producer_.use_epoch(next);
      needs_epoch_ = false;
    }
  }
  state_ = State::ready;
  return {};
}

}  // namespace faultline::client
