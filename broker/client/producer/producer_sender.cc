// The sending half of the producer. One fiber decides what to send, and each request has its own
// fiber that waits for the response.
#include <algorithm>
#include <tuple>

#include "base/sort.h"
#include "broker/client/producer/batch.h"
#include "broker/client/producer/producer.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

constexpr TracePoint retry_point{"producer.retry", TraceLevel::info};
constexpr TracePoint failed_point{"producer.failed", TraceLevel::info};

// A broker remembers only the last five batches of a producer (KIP-98), so it cannot recognise a
// duplicate of an older batch.
constexpr std::uint64_t deduplication_window = 5;
// A broker forgets a producer that has written nothing for producer.id.expiration.ms. That setting
// is one day by default, and is rarely less than this value.
constexpr Duration brokers_remember_for = 5min;

}  // namespace

void Producer::run_sender() {
  for (;;) {
    const Time next = dispatch();
    const Result<> woken = changed_.wait(next);
    if (!woken && !(woken.error() == Errc::timed_out)) return;
  }
}

/// Sends all ready batches and returns the time when the next batch will be ready. Does not
/// suspend, so that no notification is missed.
Time Producer::dispatch() {
  const Time now = clock_.now();
  Time next = no_deadline;
  for (auto& [partition, queue] : queues_) {
    while (!queue.batches.empty() && !queue.batches.front()->in_flight &&
           queue.batches.front()->expires <= now) {
      Batch& late = *queue.batches.front();
      std::string why = "delivery.timeout.ms has passed";
      if (!queue.last_error.empty()) why += "; the last error was " + queue.last_error;
      finish(
          queue, late,
          ClientError(Error(Errc::timed_out, std::move(why))).indefinite_if(late.maybe_appended));
    }
  }

  // The first batch of every partition is sent before any later batch. Otherwise a few partitions
  // with many batches could block the other partitions at a busy broker.
  for (const Sends which : {Sends::first, Sends::following}) {
    while (send_some(which, now, next)) {
    }
  }
  return next;
}

/// Returns the next ready batch of each partition. Partitions that have not sent for the longest
/// time come first.
std::vector<Producer::Addressed> Producer::ready_batches(Sends which, Time now, Time& next) {
  std::vector<Addressed> ready;
  for (auto& [partition, queue] : queues_) {
    std::shared_ptr<Batch> batch = next_batch(queue, now, next);
    if (batch == nullptr || (batch == queue.batches.front()) != (which == Sends::first)) continue;
    ready.push_back({&queue, std::move(batch)});
  }
  sort_range(ready, {},
             [](const Addressed& one) { return std::tie(one.queue->sent, one.queue->partition); });
  return ready;
}

/// Sends one ready batch per partition. Returns whether any batch was sent.
bool Producer::send_some(Sends which, Time now, Time& next) {
  bool any = false;
  std::map<std::int32_t, Request> open;
  for (auto& [waiting, batch] : ready_batches(which, now, next)) {
    Queue& queue = *waiting;
    const std::optional<Leader> leader = cluster_.known_leader(queue.partition);
    if (!leader.has_value()) {
      if (std::exchange(queue.asking, true)) continue;
      tasks_.spawn("producer.metadata", [this, &queue] { find_leader(queue); });
      continue;
    }

    if (which == Sends::following && !may_follow(queue, *batch, *leader)) continue;
    if (config_.idempotent() && !can_number(queue)) continue;
    if (in_flight_[leader->broker] >= config_.requests_in_flight_max) continue;

    Request& request = open[leader->broker];
    if (!request.batches.empty() && request.bytes + batch->bytes > config_.request_bytes_max) {
      launch(std::exchange(request, {}));
      if (in_flight_[leader->broker] >= config_.requests_in_flight_max) continue;
    }

    if (config_.idempotent()) number(queue, *batch);
    batch->sealed = true;
    batch->in_flight = true;
    batch->sent_to = *leader;
    queue.sent = ++batches_sent_;
    request.broker = leader->broker;
    request.bytes += batch->bytes;
    request.batches.push_back({&queue, std::move(batch)});
    any = true;
  }

  for (auto& [broker, request] : open) {
    if (!request.batches.empty()) launch(std::move(request));
  }
  return any;
}

/// Returns the first batch that is not in flight, if that batch is due. Otherwise lowers `next` to
/// the time to check again. A batch that still has room keeps growing while earlier batches are in
/// flight, so that the batch size grows with the load.
std::shared_ptr<Producer::Batch> Producer::next_batch(const Queue& queue, Time now,
                                                      Time& next) const {
  const auto found =
      std::ranges::find_if(queue.batches, [](const auto& batch) { return !batch->in_flight; });
  if (found == queue.batches.end()) return nullptr;
  const Batch& batch = **found;

  Time ready_at = batch.not_before;
  const bool is_first = found == queue.batches.begin();
  const bool grows = !batch.sealed && flushing_ == 0 && !closed_;
  if (grows && !is_first && !config_.cluster.like_java) return nullptr;
  if (grows) ready_at = std::max(ready_at, after(batch.created, config_.linger));
  if (ready_at > now) {
    next = std::min(next, ready_at);
    return nullptr;
  }

  // A later batch is checked once the batches before it have a final result.
  if (is_first) next = std::min(next, batch.expires);
  return *found;
}

/// Returns whether `batch` may be sent while all earlier batches are in flight. Brokers use the
/// sequence numbers to keep the order, but a broker that does not know the producer accepts any
/// number. So only one batch is in flight until a leader has acknowledged a batch of the epoch. A
/// batch that already has a number is also sent alone, because other batches may follow it.
bool Producer::may_follow(const Queue& queue, const Batch& batch, const Leader& leader) const {
  if (config_.cluster.like_java && !config_.idempotent()) return true;
  if (!config_.idempotent() || !queue.numbering.has_value() || batch.number.has_value())
    return false;

  const Batch& oldest = *queue.batches.front();
  const bool known =
      queue.known_by == leader && clock_.now() < after(queue.known_at, brokers_remember_for);
  if (!known || queue.numbered - oldest.position >= deduplication_window) return false;
  return std::ranges::all_of(queue.batches, [&](const auto& other) {
    return !other->in_flight ||
           (other->number->same_epoch(*queue.numbering) && other->sent_to == leader);
  });
}

/// Suspends until the leader is known, or no batch waits for it any more.
void Producer::find_leader(Queue& queue) {
  const Time deadline = after(clock_.now(), config_.cluster.connection.request_timeout);
  ClientResult<Leader> leader = cluster_.leader(queue.partition, deadline);
  queue.asking = false;
  if (!leader && leader.error().is_cancelled()) return;

  const bool failed_permanently = !leader && !leader.error().retriable();
  const bool has_batch_in_flight = !queue.batches.empty() && queue.batches.front()->in_flight;
  // The remaining batches are checked when the batch in flight has a result.
  if (failed_permanently && has_batch_in_flight) return;
  if (failed_permanently && !queue.batches.empty())
    settle(queue, *queue.batches.front(), std::move(leader).error());
  changed_.notify_all();
}

void Producer::launch(Request request) {
  sort_range(request.batches, {},
             [](const Addressed& one) -> const TopicPartition& { return one.queue->partition; });
  ++in_flight_[request.broker];
  tasks_.spawn("producer.request", [this, request = std::move(request)] { send_request(request); });
}

protocol::ProduceRequest Producer::encode(const Request& request) {
  protocol::ProduceRequest message;
  if (transaction_.has_value()) message.transactional_id = transaction_->id;
  message.acks = config_.acks;
  message.timeout_ms = static_cast<std::int32_t>(std::min<std::int64_t>(
      std::chrono::ceil<std::chrono::milliseconds>(config_.cluster.connection.request_timeout)
          .count(),
      INT32_MAX));

  // The batches are in partition order, so the batches of one topic are adjacent.
  for (const auto& [queue, batch] : request.batches) {
    if (!batch->in_flight) continue;  // The batch failed before this fiber ran.
    if (!batch->encoded.has_value()) {
      Result<Slice> encoded =
          encode_batch(batch->records, config_.compression, batch->number.value_or(BatchNumber()),
                       transaction_.has_value());
      if (!encoded) {
        settle(*queue, *batch, std::move(encoded).error());
        continue;
      }
      batch->encoded = *std::move(encoded);
    }

    ++batch->attempts;
    if (message.topic_data.empty() || message.topic_data.back().name != queue->partition.topic) {
      message.topic_data.push_back({queue->partition.topic, {}});
    }
    message.topic_data.back().partition_data.push_back(
        {queue->partition.partition, *batch->encoded});
  }
  return message;
}

/// Sends the request and handles the outcome of each of its batches. Suspends.
void Producer::send_request(const Request& request) {
  const protocol::ProduceRequest message = encode(request);
  Time deadline{};
  for (const auto& [queue, batch] : request.batches) {
    if (batch->in_flight) deadline = std::max(deadline, batch->expires);
  }

  std::optional<ClientError> error;
  std::optional<protocol::ProduceResponse> response;
  if (message.topic_data.empty()) {
    // No batch could be encoded, and all have failed.
  } else if (config_.acks == 0) {
    ClientResult<> sent = cluster_.send_only(request.broker, message,
                                             {deadline, protocol::last_produce_version_by_name});
    if (!sent) error = std::move(sent).error();
  } else {
    const protocol::Version version =
        transaction_ ? transaction_->produce_version_max : protocol::last_produce_version_by_name;
    ClientResult<protocol::ProduceResponse> responded =
        cluster_.call(request.broker, message, {deadline, version});
    if (responded) {
      response = *std::move(responded);
    } else {
      error = std::move(responded).error();
    }
  }

  if (response.has_value()) settle(request, *response);
  for (const auto& [queue, batch] : request.batches) {
    if (!batch->in_flight) continue;
    if (error.has_value()) {
      settle(*queue, *batch, *error);
    } else if (config_.acks == 0) {
      acknowledge(*queue, *batch, /*base_offset=*/-1, /*append_time_ms=*/-1);
    } else {
      settle(*queue, *batch,
             ClientError(
                 Error(Errc::malformed, "the response leaves out " + to_string(queue->partition)))
                 .indefinite_if(true));
    }
  }

  --in_flight_[request.broker];
  changed_.notify_all();
}

void Producer::settle(const Request& request, const protocol::ProduceResponse& response) {
  for (const auto& topic : response.responses) {
    for (const auto& said : topic.partition_responses) {
      const auto found = std::ranges::find_if(request.batches, [&](const Addressed& sent) {
        const TopicPartition& partition = sent.queue->partition;
        return sent.batch->in_flight && partition.partition == said.index &&
               partition.topic == topic.name;
      });
      if (found == request.batches.end()) continue;

      // Older brokers remember a duplicate without its offset. Such a duplicate counts as appended.
      if (said.error_code == ErrorCode::none ||
          said.error_code == ErrorCode::duplicate_sequence_number) {
        acknowledge(*found->queue, *found->batch, said.base_offset, said.log_append_time_ms);
        continue;
      }

      ObservedCall observed{protocol::ApiKey::produce, said.error_code};
      if (transaction_) observed.transaction_version = transaction_->version;
      cluster_.observe(observed);

      std::string detail = to_string(found->queue->partition);
      if (said.error_message.has_value()) detail += ": " + *said.error_message;
      settle(*found->queue, *found->batch,
             ClientError(said.error_code, std::move(detail))
                 .indefinite_if(append_may_have_happened(said.error_code)));
    }
  }
}

/// Handles a failed attempt. Either schedules a retry or fails the batch.
void Producer::settle(Queue& queue, Batch& batch, ClientError error) {
  batch.in_flight = false;
  if (!error.definite) {
    batch.maybe_appended = true;
  } else if (error.is_transport() && batch.attempts > 0) {
    --batch.attempts;  // No byte was written, so this attempt does not count.
  }
  // The outcome of this attempt says nothing about the batches that wait behind it.
  ClientError cause = error;
  cause.definite = true;
  queue.last_error = to_string(cause);
  if (error.wants_metadata()) cluster_.mark_stale(queue.partition.topic);

  const Time again = after(clock_.now(), cluster_.retry_delay(batch.attempts));
  const bool gives_up = !goes_again(queue, batch, error) || batch.attempts > config_.retries ||
                        again >= batch.expires;
  trace_.emit(gives_up ? failed_point : retry_point, {{"partition", to_string(queue.partition)},
                                                      {"attempts", batch.attempts},
                                                      {"error", to_string(error)}});
  if (gives_up) return finish(queue, batch, std::move(error).indefinite_if(batch.maybe_appended));

  if (config_.cluster.like_java && !config_.idempotent()) {
    const auto iterator = std::ranges::find_if(
        queue.batches, [&](const auto& other) { return other.get() == &batch; });
    std::rotate(queue.batches.begin(), iterator, iterator + 1);
  }
  // Only the first batch needs a delay: the later batches wait for it anyway.
  if (&batch == queue.batches.front().get()) batch.not_before = again;
  changed_.notify_all();
}

void Producer::acknowledge(Queue& queue, Batch& batch, std::int64_t base_offset,
                           std::int64_t append_time_ms) {
  batch.in_flight = false;
  queue.last_error.clear();
  const bool in_epoch =
      batch.number && queue.numbering && batch.number->same_epoch(*queue.numbering);
  if (in_epoch) {
    queue.known_by = batch.sent_to;
    queue.known_at = clock_.now();
  }
  batch.outcome->append_time_ms = append_time_ms;
  finish(queue, batch,
         Acknowledgement{queue.partition, base_offset, append_time_ms, batch.attempts,
                         batch.maybe_appended && !batch.number.has_value()});
}

/// Removes the batch from its queue, publishes its final result and releases its buffer memory.
void Producer::finish(Queue& queue, Batch& batch, ClientResult<Acknowledgement> result) {
  const auto iterator =
      std::ranges::find_if(queue.batches, [&](const auto& other) { return other.get() == &batch; });
  ENSURE(iterator != queue.batches.end());
  const std::shared_ptr<Batch> kept = std::move(*iterator);
  queue.batches.erase(iterator);
  if (!result) numbers_left_over(queue, batch, result.error());
  batch.outcome->result = std::move(result);
  batch.outcome->done.set();
  buffer_memory_.release(batch.bytes);
  changed_.notify_all();
}

void Producer::fail_everything(const Error& error) {
  tasks_.cancel();
  for (auto& [partition, queue] : queues_) {
    while (!queue.batches.empty()) {
      Batch& batch = *queue.batches.front();
      // A batch without a response may have been appended, or may be appended later.
      const bool awaited = std::exchange(batch.in_flight, false) && batch.attempts > 0;
      finish(queue, batch, ClientError(error).indefinite_if(batch.maybe_appended || awaited));
    }
  }
}

}  // namespace faultline::client
