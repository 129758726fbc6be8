#include "broker/coordinator/marker_sender.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "broker/catalog/bugs.h"
#include "broker/client/connection.h"
#include "broker/coordinator/marker_writer.h"
#include "broker/replica/replicas.h"

namespace faultline::coordinator {
namespace {

using protocol::WriteTxnMarkersRequest;
using protocol::WriteTxnMarkersResponse;

constexpr TracePoint transaction_decided{"txn.decided", TraceLevel::debug};
constexpr TracePoint transaction_completed{"txn.completed", TraceLevel::debug};

constexpr Duration marker_request_timeout = 2s;
// The first attempt times out early, because a lost packet blocks its connection for a long time,
// and a retry uses another connection.
constexpr Duration first_response_timeout = 500ms;
constexpr Duration marker_retry_pause = 50ms;

WriteTxnMarkersRequest::Marker marker_for(const transaction::Decision& decision,
                                          std::int32_t coordinator_epoch) {
  const transaction::Transaction& transaction = decision.transaction;
  return {.producer_id = transaction.producer.id,
          .producer_epoch = transaction.producer.epoch,
          .transaction_result = transaction.commits(),
          .topics = {},
          .coordinator_epoch = coordinator_epoch,
          .transaction_version = static_cast<std::int8_t>(transaction.bumped ? 2 : 0),
          .decision_offset = transaction.bumped ? -1 : decision.offset};
}

client::ClientResult<WriteTxnMarkersResponse> ask_leader(const TransactionHost& host, Route route,
                                                         const WriteTxnMarkersRequest& request) {
  if (route.broker == host.replicas.broker_id())
    return write_markers(host, request, MarkersFrom::coordinator);
  const Time deadline = after(host.env.clock.now(), marker_request_timeout);
  const std::shared_ptr<client::Connection> connection = TRY(host.connect(route, deadline));
  const bool is_retry = route.lane >= marker_retry_lanes.first;
  return connection->call(
      request,
      {.deadline = is_retry ? deadline : after(host.env.clock.now(), first_response_timeout)});
}

// Only buggify calls this function. A request that has timed out may arrive at any later time.
void send_late_copy(const TransactionHost& host, TaskGroup& tasks, Route route,
                    const WriteTxnMarkersRequest& request) {
  tasks.spawn("buggify markers", [&host, route, request] {
    static_cast<void>(sleep_until(after(host.env.clock.now(), first_response_timeout)) &&
                      ask_leader(host, route, request));
  });
}

std::vector<ErrorCode> codes_of(const WriteTxnMarkersResponse& response) {
  std::vector<ErrorCode> codes;
  for (const auto& marker : response.markers) {
    for (const auto& topic : marker.topics) {
      for (const auto& partition : topic.partitions) codes.push_back(partition.error_code);
    }
  }
  return codes;
}

}  // namespace

MarkerSender::MarkerSender(const TransactionHost& host, TaskGroup& tasks)
    : host_(host),
      tasks_(tasks),
      first_attempts_(tasks, marker_lanes, std::bind_front(&MarkerSender::send_batch, this)),
      retries_(tasks, marker_retry_lanes, std::bind_front(&MarkerSender::send_batch, this)) {}

void MarkerSender::collect(Shard& shard) {
  if (!shard.machine<transaction::TransactionMachine>().has_decisions() ||
      std::ranges::count(collecting_, &shard) > 0)
    return;
  collecting_.push_back(&shard);
  tasks_.spawn("markers", [this, kept = shard.shared_from_this()] {
    send_decided(kept);
    std::erase(collecting_, kept.get());
  });
}

void MarkerSender::send_decided(const std::shared_ptr<Shard>& shard) {
  auto& machine = shard->machine<transaction::TransactionMachine>();
  while (machine.has_decisions()) {
    std::vector<transaction::Decision> decisions = machine.take_decisions();
    if (!shard->wait_committed(no_deadline)) return;
    // A marker for a decision that is later lost could not be taken back.
    ENSURE(decisions.back().offset < shard->partition().high_watermark());
    for (transaction::Decision& decision : decisions) {
      ENSURE(decision.transaction.is_prepared());
      host_.env.trace.emit(transaction_decided, {{"id", decision.transactional_id},
                                                 {"state", name_of(decision.transaction.state)},
                                                 {"producer", decision.transaction.producer.id},
                                                 {"epoch", decision.transaction.producer.epoch}});

      const std::size_t count = decision.transaction.partitions.size();
      const auto delivery =
          std::make_shared<Delivery>(Delivery{shard, shard->epoch(), std::move(decision), count});
      pending_[delivery->decision.transactional_id] = delivery;
      for (const TopicPartition& partition : delivery->decision.transaction.partitions)
        route({delivery, &partition}, first_attempts_);
    }
  }
}

/// Returns whether the marker must still be sent. Drops its delivery if the shard is no longer
/// serving.
bool MarkerSender::is_wanted(const PendingMarker& marker) {
  const auto pending = pending_.find(marker.delivery->decision.transactional_id);
  if (pending == pending_.end()) return false;
  const std::shared_ptr<Shard> shard = marker.delivery->shard.lock();
  if (shard != nullptr && shard->check_serving()) return true;
  bool is_pending = pending->second == marker.delivery;
  // Known bug: dropping the delivery of an earlier coordinator epoch also drops the delivery of the
  // current epoch.
  if (bug(bugs::kafka_16352)) is_pending = true;
  if (is_pending) pending_.erase(pending);
  return false;
}

void MarkerSender::route(const PendingMarker& marker, RequestBatcher<PendingMarker>& batcher) {
  if (!is_wanted(marker)) return;
  const metadata::TopicImage* topic = host_.image.topic(marker.partition->topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : host_.image.partition(topic->id, marker.partition->partition);
  // An unknown partition means that the topic was deleted. It cannot be a topic that this broker
  // has yet to learn of: this coordinator's metadata is at least as new as that of the coordinator
  // that added the partition.
  if (record == nullptr) return delivered(marker);
  if (record->leader == replication::no_broker) return retry_later(marker);
  batcher.post(record->leader, marker);
}

void MarkerSender::send_batch(Route route, const std::vector<PendingMarker>& markers) {
  WriteTxnMarkersRequest request;
  const Delivery* last = nullptr;
  for (const auto& [delivery, partition] : markers) {
    if (std::exchange(last, delivery.get()) != delivery.get())
      request.markers.push_back(marker_for(last->decision, last->coordinator_epoch));
    auto& topics = request.markers.back().topics;
    if (topics.empty() || topics.back().name != partition->topic)
      topics.push_back({partition->topic, {}});
    topics.back().partition_indexes.push_back(partition->partition);
  }

  const client::ClientResult<WriteTxnMarkersResponse> response = ask_leader(host_, route, request);
  std::vector<ErrorCode> codes = response ? codes_of(*response) : std::vector<ErrorCode>();
  if (host_.env.buggify.fires("markers.lose_response")) codes.clear();
  if (host_.env.buggify.fires("markers.late_copy")) send_late_copy(host_, tasks_, route, request);
  for (std::size_t i = 0; i < markers.size(); ++i) {
    // INVALID_PRODUCER_EPOCH counts as success: a partition that knows a later epoch of the
    // producer has already ended this transaction.
    if (codes.size() == markers.size() &&
        (codes[i] == ErrorCode::none || codes[i] == ErrorCode::invalid_producer_epoch)) {
      delivered(markers[i]);
    } else {
      retry_later(markers[i]);
    }
  }
}

/// Counts a marker as written, and completes the transaction after its last marker.
void MarkerSender::delivered(const PendingMarker& marker) {
  if (!is_wanted(marker) || --marker.delivery->left > 0) return;
  ENSURE(marker.delivery->left == 0);
  const std::string& id = marker.delivery->decision.transactional_id;
  pending_.erase(id);
  const auto complete = [&](transaction::TransactionMachine& machine, Step& step) {
    machine.complete(step, id);
  };
  if (marker.delivery->shard.lock()->step<transaction::TransactionMachine>(complete))
    host_.env.trace.emit(transaction_completed, {{"id", id}});
}

void MarkerSender::retry_later(const PendingMarker& marker) {
  failed_.push_back(marker);
  // Only the first failed marker starts a fiber, which retries all of them.
  if (failed_.size() > 1) return;
  tasks_.spawn("marker retries", [this] {
    if (!sleep_until(after(host_.env.clock.now(), marker_retry_pause))) return;
    for (const PendingMarker& failed : std::exchange(failed_, {})) {
      route(failed, retries_);
      maybe_yield();
    }
  });
}

}  // namespace faultline::coordinator
