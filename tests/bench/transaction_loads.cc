// Runs version 2 transactions (KIP-890), which send Produce to each leader and then EndTxn. The
// next transaction begins as soon as the commit returns.
#include <deque>
#include <map>

#include "broker/client/coordinator.h"
#include "broker/protocol/batch_builder.h"
#include "broker/protocol/messages/end_txn.h"
#include "broker/protocol/messages/init_producer_id.h"
#include "broker/protocol/messages/produce.h"
#include "tests/bench/coordinator_loads.h"
#include "tests/bench/real_clients.h"

namespace faultline::bench {
namespace {

class TransactionSender {
 public:
  static constexpr const char* topic = "bench-transactions";
  static constexpr std::int32_t partitions = 10;

  TransactionSender(const LoadTarget& target, const std::string& id)
      : target_(target),
        cluster_(target.env, target.cluster, id),
        coordinator_(cluster_, client::CoordinatorKind::transaction, id) {}

  /// Sends ten records of 100 bytes to each of `count` partitions, with acks=all. The records are
  /// not transactional until transact() has been called.
  Result<> produce(std::int32_t first, std::int32_t count) {
    std::map<std::int32_t, protocol::ProduceRequest::Topic> by_leader;
    for (std::int32_t i = first; i < first + count; ++i) {
      const client::Leader leader =
          TRY(plain(cluster_.leader({topic, i % partitions}, target_.deadline())));
      by_leader[leader.broker].name = topic;
      by_leader[leader.broker].partition_data.push_back({i % partitions, batch()});
    }
    return all_at_once(
        target_.env, static_cast<std::int32_t>(by_leader.size()), [&](std::int32_t i) {
          const auto entry = std::next(by_leader.begin(), i);
          return plain(cluster_.retrying(target_.deadline(),
                                         [&] { return send(entry->first, entry->second); }));
        });
  }

  Result<> transact(std::int32_t first, std::int32_t count) {
    if (!options_.transactional)
      TRY(get_epoch(protocol::InitProducerIdRequest{coordinator_.key(), 60'000}));
    TRY(produce(first, count));
    return get_epoch(protocol::EndTxnRequest{coordinator_.key(), options_.producer_id,
                                             options_.producer_epoch, true});
  }

 private:
  template <class Request>
  Result<> get_epoch(const Request& request) {
    const auto response = TRY(plain(coordinator_.ask(request, {target_.deadline()})));
    options_ = {.producer_id = response.producer_id,
                .producer_epoch = response.producer_epoch,
                .base_sequence = 0,
                .transactional = true};
    return {};
  }

  Slice batch() const {
    protocol::BatchBuilder builder(options_);
    const std::int64_t now_ms = to_unix_ms(target_.env.clock.wall_now());
    for (int i = 0; i < 10; ++i) builder.append(now_ms, std::nullopt, value_);
    return std::move(builder).build().value();
  }

  client::ClientResult<> send(std::int32_t broker, const protocol::ProduceRequest::Topic& batches) {
    protocol::ProduceRequest request{std::nullopt, -1, 30'000, {batches}};
    if (options_.transactional) request.transactional_id = coordinator_.key();
    const auto response = TRY(cluster_.call(
        broker, request, {target_.deadline(), protocol::last_produce_version_by_name}));
    for (const auto& partition : response.responses.at(0).partition_responses) {
      if (partition.error_code != protocol::ErrorCode::none)
        return client::ClientError(partition.error_code, "Produce");
    }
    return {};
  }

  const LoadTarget& target_;
  const Blob value_ = Blob(100, 'x');
  client::Cluster cluster_;
  client::Coordinator coordinator_;
  protocol::BatchOptions options_;
};

}  // namespace

Result<> measure_producer_transactions(const LoadTarget& target, BenchResult& result) {
  constexpr std::int32_t producers = 64;
  constexpr std::int32_t all = TransactionSender::partitions;
  TRY(create_topic(target.env, target.cluster, TransactionSender::topic, all));
  std::deque<TransactionSender> senders;
  for (std::int32_t i = 0; i < producers; ++i)
    senders.emplace_back(target, "bench-" + std::to_string(i));
  const auto transact = [&](std::int32_t clients, std::int32_t partitions) {
    return repeat_operation(target, clients, [&](std::int32_t i) {
      return senders[static_cast<std::size_t>(i)].transact(i, partitions);
    });
  };
  // Run the loads with many producers first, so that all topics exist during both latency
  // measurements.
  const double narrow = rate_of(TRY(transact(producers, 1)));
  const double wide = rate_of(TRY(transact(producers, all)));
  TransactionSender plain_sender(target, "plain");
  const Samples plain_times =
      TRY(repeat_operation(target, 1, [&](std::int32_t) { return plain_sender.produce(0, all); }));
  const double plain_ms = percentile(plain_times, 0.99) * 1e3;
  const double transaction_ms = percentile(TRY(transact(1, all)), 0.99) * 1e3;
  result.metrics.push_back(
      {"transactions of 64 producers, one partition each", narrow, "1/s", 5000});
  result.metrics.push_back({"the same with ten partitions each", wide, "1/s"});
  result.metrics.push_back({"100 records to 10 partitions, acks=all, p99", plain_ms, "ms"});
  result.metrics.push_back({"the same as a transaction, p99", transaction_ms, "ms"});
  result.metrics.push_back({"transaction : plain", transaction_ms / plain_ms, "times", 0, 4});
  return {};
}

}  // namespace faultline::bench
