// Handles Produce. Batches are checked and appended in the order in which requests arrive. With
// acks=-1, the response then waits until the high watermark has passed the records. With acks=1, it
// waits until the records are durable on this broker. With acks=0, there is no response.
#include <algorithm>
#include <span>

#include "broker/catalog/bugs.h"
#include "broker/metadata/topic_name.h"
#include "broker/protocol/produced_batch.h"
#include "broker/protocol/record_batch.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/cluster_view.h"
#include "broker/server/handlers/early_checks.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/long_work.h"
#include "broker/server/handlers/produce_refusal.h"
#include "broker/server/handlers/produce_transaction.h"

namespace faultline {
namespace {

using protocol::ProduceRequest;
using protocol::ProduceResponse;
using ProducedPartition = ProduceResponse::Topic::Partition;

constexpr bool known_acks(std::int16_t acks) { return acks == 0 || acks == 1 || acks == -1; }

struct Appended {
  std::shared_ptr<Partition> partition;
  std::size_t topic_index;
  std::size_t partition_index;
  CommitTicket ticket;
  std::optional<BatchNumbers> numbers;
};

struct Started {
  std::uint64_t number = 0;  // The position among the connection's produce requests.
  ProduceResponse response;
  std::vector<Appended> appended;
  Time deadline;
  ErrorCode failure = ErrorCode::none;  // The error of any partition that has failed.
  std::size_t bad_records_left = protocol::bad_records_max;
  MemoryCharge memory;
  std::size_t sent_bytes = 0;  // The size of the appended batches as the client sent them.
  std::size_t stored_bytes = 0;
};

/// Limits how much a request's batches may grow, because a topic's compression.type can make a
/// batch thousands of times larger. The client resends the refused batches.
Outcome<> check_effort(const Started& started, LongWork& work) {
  constexpr std::size_t free_bytes = 512 << 10;
  constexpr std::size_t factor_max = 64;
  TRY(work.check_wanted());
  if (started.stored_bytes <= free_bytes + factor_max * started.sent_bytes) return {};
  return ApiError(ErrorCode::throttling_quota_exceeded,
                  "with compression.type of their topics the request's batches grow too much");
}

void refuse(ProducedPartition& response, const ApiError& rejection) {
  response.error_code = rejection.code;
  response.base_offset = -1;
  response.log_append_time_ms = -1;
  if (!rejection.message.empty()) response.error_message = rejection.message;
}

/// Lists the bad records in the response, if there is enough memory. A few compressed bytes can
/// hold thousands of bad records.
void list_bad_records(ProducedPartition& response, const ApiError& rejection, Started& started) {
  constexpr std::size_t bytes_per_record = 256;
  const std::size_t count = std::min(rejection.bad_records.size(), started.bad_records_left);
  if (count == 0 || !started.memory.try_grow(count * bytes_per_record)) return;
  started.bad_records_left -= count;
  for (const BadRecord& record : std::span(rejection.bad_records).first(count))
    response.record_errors.push_back({record.index, std::string(record.why)});
}

void name_topics(const metadata::ClusterImage& image, ProduceRequest& request) {
  for (ProduceRequest::Topic& topic : request.topic_data) {
    if (const metadata::TopicImage* known = image.topic(topic.topic_id)) topic.name = known->name;
  }
}

/// Returns whether the batch has a producer id that this cluster never issued. Returns false for an
/// unreadable batch, which the partition will refuse later.
bool has_made_up_producer(HandlerContext context, const protocol::Records& records) {
  const Result<protocol::BatchView> batch = protocol::BatchView::parse(records.joined());
  if (!batch || !batch->has_producer_id() ||
      batch->producer_id() == context.caller.checked_producer_id)
    return false;
  if (!is_given_out(context.broker.image().producer_ids(), batch->producer_id())) return true;
  context.caller.checked_producer_id = batch->producer_id();
  return false;
}

void count_append(Meters& meters, const Partition& partition, const AppendedBatch& appended,
                  std::size_t sent_bytes) {
  TopicMeters& topic = meters.topic(partition.topic_id());
  ++topic.produce_requests;
  if (appended.stored_bytes == 0) return;  // The batch was a duplicate.
  topic.bytes_in += sent_bytes;
  topic.records_in +=
      static_cast<std::uint64_t>(appended.ticket.append.end_offset - appended.base_offset);
}

/// `was_appended` means that count_append() has already counted the request.
void count_failure(Broker& broker, std::string_view topic_name, bool was_appended) {
  const metadata::TopicImage* known =
      broker.meters() == nullptr ? nullptr : broker.image().topic(topic_name);
  if (known == nullptr) return;
  TopicMeters& topic = broker.meters()->topic(known->id);
  ++topic.failed_produce_requests;
  if (!was_appended) ++topic.produce_requests;
}

ProducedPartition append_one(HandlerContext context, Started& started,
                             const ProduceRequest& request, std::size_t topic_index,
                             const ProduceRequest::Topic::Partition& wanted,
                             std::size_t response_index, protocol::Version version,
                             const ProduceTransaction& transaction, const EarlyChecks& checks,
                             LongWork& work) {
  ProducedPartition response;
  response.index = wanted.index;
  if (!known_acks(request.acks)) {
    refuse(response, ApiError(ErrorCode::invalid_required_acks, "acks must be 0, 1 or -1"));
    return response;
  }
  if (metadata::is_internal_topic(request.topic_data[topic_index].name)) {
    refuse(response,
           ApiError(ErrorCode::invalid_topic_exception, "clients do not write to internal topics"));
    return response;
  }

  Outcome<std::shared_ptr<Partition>> found =
      version > protocol::last_produce_version_by_name
          ? context.broker.replicas().partition(request.topic_data[topic_index].topic_id,
                                                wanted.index)
          : context.broker.replicas().partition(request.topic_data[topic_index].name, wanted.index);
  if (!found) {
    refuse(response, found.error());
    return response;
  }
  if (has_made_up_producer(context, wanted.records)) {
    refuse(response, ApiError(ErrorCode::unknown_producer_id,
                              "this cluster has not given out that producer id"));
    return response;
  }

  const std::shared_ptr<Partition> partition = std::move(*found);
  if (const Outcome<> allowed = check_effort(started, work); !allowed) {
    refuse(response, allowed.error());
    return response;
  }

  const std::optional<BatchNumbers> numbers = numbers_of(wanted.records);
  if (numbers && version > protocol::last_produce_version_by_name)
    name_refusals(context, *partition, *numbers);
  const Outcome<AppendedBatch> appended =
      transaction.append(*partition, wanted.records, request.acks, checks.find(*partition));
  response.log_start_offset = partition->log_start_offset();
  if (!appended) {
    refuse(response, appended.error());
    list_bad_records(response, appended.error(), started);
    return response;
  }

  response.base_offset = appended->base_offset;
  response.log_append_time_ms = appended->log_append_time_ms;
  started.sent_bytes += wanted.records.size();
  started.stored_bytes += appended->stored_bytes;
  if (Meters* meters = context.broker.meters())
    count_append(*meters, *partition, *appended, wanted.records.size());
  started.appended.push_back({partition, topic_index, response_index, appended->ticket, numbers});
  return response;
}

/// Adds the present leaders of the partitions that this broker does not lead any more.
void hint_leaders(HandlerContext context, ProduceResponse& response) {
  const metadata::ClusterImage& image = context.broker.image();
  for (ProduceResponse::Topic& topic : response.responses) {
    for (ProducedPartition& result : topic.partition_responses) {
      if (is_elsewhere(result.error_code))
        hint_leader(image, find_partition(image, topic.name, result.index), result, response,
                    context.caller.listener);
    }
  }
}

// Records an appended but uncommitted batch as refused. The batch may be truncated from the log,
// and this broker may lead again when the next batch arrives. A timeout is not recorded, because
// the batch is then still in the log.
void note_failed_append(HandlerContext context, const Appended& appended, ErrorCode code) {
  if (!appended.numbers || code == ErrorCode::request_timed_out) return;
  const TopicPartition& name = appended.partition->topic_partition();
  note_refusal(context, name.topic, appended.partition->topic_id(), name.partition,
               *appended.numbers, code);
}

Result<ProduceResponse> finish(HandlerContext context, Started& started, std::int16_t acks) {
  if (acks == 0) {
    // The client does not wait for a response, so only this wait stops the client from sending
    // faster than the disk writes. The wait always ends, because a log whose disk hangs is fenced
    // after disk.timeout.ms.
    for (const Appended& appended : started.appended) {
      const Result<> written =
          appended.partition->edit_log()->wait_written(appended.ticket.append, no_deadline);
      if (!written) started.failure = ErrorCode::kafka_storage_error;
    }

    // As in Kafka, closing the connection is the only way to report an error to such a client.
    if (started.failure != ErrorCode::none)
      return Error(Errc::invalid_argument, "a Produce with acks=0 has failed with " +
                                               std::string(to_string(started.failure)));
    return std::move(started.response);
  }

  for (const Appended& appended : started.appended) {
    const Outcome<> committed =
        appended.partition->wait_committed(appended.ticket, acks, started.deadline);
    if (!committed) {
      count_failure(context.broker, appended.partition->topic_partition().topic, true);
      note_failed_append(context, appended, committed.error().code);
      refuse(started.response.responses[appended.topic_index]
                 .partition_responses[appended.partition_index],
             committed.error());
    }
  }

  hint_leaders(context, started.response);
  return std::move(started.response);
}

/// A request that waits in an AppendQueue.
struct QueuedProduce {
  ProduceRequest request;
  EarlyChecks checks;
};

/// The request's turn. Every decision about the request is made here, after its early checks.
void append_all(HandlerContext context, ProduceRequest& request, protocol::Version version,
                const EarlyChecks& checks, Started& started) {
  // Clients retry a batch that has overtaken another, so no history need show such a fault.
  ENSURE(started.number == context.caller.produces_appended);
  if (version > protocol::last_produce_version_by_name)
    name_topics(context.broker.image(), request);
  started.deadline =
      after(context.env.clock.now(), std::chrono::milliseconds(std::max(request.timeout_ms, 0)));

  std::vector<ProduceResponse::Topic> unwritable = take_unwritable(context, request);
  const ProduceTransaction transaction(context.broker, request, version);
  LongWork work(context.env.clock, context.caller);
  for (std::size_t t = 0; t < request.topic_data.size(); ++t) {
    ProduceResponse::Topic topic;
    topic.name = request.topic_data[t].name;
    topic.topic_id = request.topic_data[t].topic_id;
    for (const auto& wanted : request.topic_data[t].partition_data) {
      topic.partition_responses.push_back(append_one(context, started, request, t, wanted,
                                                     topic.partition_responses.size(), version,
                                                     transaction, checks, work));
      if (const ErrorCode code = topic.partition_responses.back().error_code;
          code != ErrorCode::none) {
        started.failure = code;
        count_failure(context.broker, topic.name, false);
        if (const std::optional<BatchNumbers> numbers = numbers_of(wanted.records))
          note_refusal(context, topic.name, topic.topic_id, wanted.index, *numbers, code);
      }
      maybe_yield();
    }
    started.response.responses.push_back(std::move(topic));
  }

  for (ProduceResponse::Topic& topic : unwritable) {
    if (!topic.partition_responses.empty())
      started.failure = topic.partition_responses.front().error_code;
    for (std::size_t i = 0; i < topic.partition_responses.size(); ++i)
      count_failure(context.broker, topic.name, false);
    started.response.responses.push_back(std::move(topic));
  }
  ++context.caller.produces_appended;
}

bool lacks_records(const ProduceRequest& request) {
  return std::ranges::any_of(request.topic_data, [](const auto& topic) {
    return std::ranges::any_of(topic.partition_data,
                               [](const auto& partition) { return partition.records.empty(); });
  });
}

}  // namespace

Result<FinishProduce> start_produce(HandlerContext context, ProduceRequest request,
                                    protocol::Version version, MemoryCharge memory) {
  if (bug(bugs::kafka_21676) && lacks_records(request)) TRY(sleep_until(no_deadline));
  // The pointers are shared, because std::function must be copyable, and because the queue's fiber
  // fills in what the connection's writer sends.
  auto started = std::make_shared<Started>();
  started->number = context.caller.produces_arrived++;
  started->memory = std::move(memory);
  const std::int16_t acks = request.acks;
  AppendQueue& queue = context.caller.appends;
  EarlyChecks checks(context, request, version);
  if (checks.empty() && queue.is_idle()) {
    append_all(context, request, version, checks, *started);
    return FinishProduce([context, started, acks] { return finish(context, *started, acks); });
  }

  const auto queued =
      std::make_shared<QueuedProduce>(QueuedProduce{std::move(request), std::move(checks)});
  const AppendQueue::Ticket ticket = TRY(
      queue.push([queued] { queued->checks.run(); },
                 [=] { append_all(context, queued->request, version, queued->checks, *started); }));
  return FinishProduce([context, started, acks, ticket]() -> Result<ProduceResponse> {
    TRY(context.caller.appends.wait(ticket));
    return finish(context, *started, acks);
  });
}

}  // namespace faultline
