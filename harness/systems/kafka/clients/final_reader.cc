#include "harness/systems/kafka/clients/final_reader.h"

#include <algorithm>

#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::LogRecord;
using checkers::OperationId;

constexpr Duration between_lookups = 50ms;
// A poll that finds only transaction markers waits this long and returns nothing.
constexpr Duration final_poll_wait = 200ms;
constexpr std::size_t monitor_bytes = 16;

// The read of each partition waits for the last fetch of the one before. So the more partitions
// there are, the shorter is that fetch.
Duration final_fetch_wait(const WorkloadState& state) {
  constexpr Duration all_waits = 10s;
  const Duration longest = state.traits.final_fetch_wait;
  return std::ssize(state.partitions_of({})) * longest <= all_waits ? longest : 1ms;
}

client::ConsumerConfig final_consumer_config(const WorkloadState& state,
                                             const client::ClusterConfig& cluster) {
  client::ConsumerConfig config;
  config.cluster = cluster;
  config.offset_reset = client::OffsetReset::none;
  config.fetch_wait_max = final_fetch_wait(state);
  if (!transactional_ids(state.scenario).empty())
    config.isolation = client::Isolation::read_committed;
  return config;
}

client::ProducerConfig final_producer_config(const WorkloadState& state,
                                             const client::ClusterConfig& cluster) {
  client::ProducerConfig config;
  config.cluster = cluster;
  config.delivery_timeout = state.attempt_timeout();
  config.block_max = state.attempt_timeout();
  if (!state.lists(protocol::ApiKey::init_producer_id)) config.idempotence = false;
  return config;
}

}  // namespace

FinalReader::FinalReader(Env& env, WorkloadState& state, const std::string& client,
                         std::uint32_t number, const client::ClusterConfig& cluster,
                         std::string& last_error)
    : env_(env),
      state_(state),
      number_(number),
      process_(state.new_process(client)),
      last_error_(last_error),
      consumer_(env, final_consumer_config(state, cluster), "final"),
      producer_(env, final_producer_config(state, cluster), "final") {
  if (state.lists(protocol::ApiKey::init_producer_id)) state.processes.note_idempotent(process_);
  state.name_sender(number, client);
}

Duration FinalReader::fetch_wait() const { return final_fetch_wait(state_) + final_poll_wait; }

bool FinalReader::failed(const client::ClientError& error) {
  state_.check_error("final-reader", error);
  last_error_ = to_string(error);
  return false;
}

bool FinalReader::write(const TopicPartition& partition) {
  const std::int64_t value = record_number(number_, sent_++);
  const std::vector<LogRecord> records{
      {state_.history_partition(partition), checkers::no_offset, value}};
  // In a compacted topic, the record gets a unique key.
  std::vector<checkers::RecordAttributes> attributes;
  if (state_.topics[partition.topic].compacts) attributes.push_back({.key = -1 - value});
  const OperationId operation =
      state_.recorder.invoke_send(process_, state_.now(), records, attributes);

  client::ProducerRecord record{.topic = partition.topic,
                                .partition = partition.partition,
                                .key = {},
                                .value = make_payload(value, monitor_bytes),
                                .headers = {},
                                .timestamp_ms = {}};
  if (!attributes.empty()) record.key = Slice::copy_of("final-" + std::to_string(value));
  label(record, env_.clock.wall_now());
  state_.stamps.note_size(value, record, /*is_compressed=*/false);

  const client::ClientResult<client::Acknowledgement> sent =
      producer_.send_and_wait(std::move(record));
  state_.complete_send(operation, sent);
  if (!sent) return failed(sent.error());

  written_[partition] = sent->offset;
  state_.acknowledged[partition][sent->offset] = value;
  return true;
}

// Returns the partition's end offset. A deposed leader may report a stale end, so the lookup is
// retried until the end is past this client's own record. If that never happens in a healed
// cluster, the record is lost, and the lower end is returned so that the checkers see the loss.
client::ClientResult<std::int64_t> FinalReader::end_of(const TopicPartition& partition) {
  const Time give_up = after(env_.clock.now(), state_.attempt_timeout());
  for (;;) {
    const auto ends =
        TRY(consumer_.end_offsets({partition}, after(env_.clock.now(), state_.attempt_timeout())));
    const std::int64_t end = ends.at(partition);
    if (end > written_.at(partition)) return end;
    if (state_.topics[partition.topic].has_transactions) return held_back_at(partition, end);
    if (env_.clock.now() >= give_up) {
      if (is_healed()) return end;
      return Error(Errc::timed_out, to_string(partition) + " ends at offset " +
                                        std::to_string(end) + ", although offset " +
                                        std::to_string(written_.at(partition)) +
                                        " was acknowledged");
    }
    TRY(sleep_until(after(env_.clock.now(), between_lookups)));
  }
}

// Handles a last stable offset that an open transaction holds back. This is acceptable while only
// a majority is healthy, because the coordinator may be frozen. After the faults have ended, it
// is an error.
client::ClientResult<std::int64_t> FinalReader::held_back_at(const TopicPartition& partition,
                                                             std::int64_t last_stable) const {
  if (!state_.stopping) return last_stable;
  return Error(Errc::timed_out, "an open transaction holds " + to_string(partition) +
                                    " at offset " + std::to_string(last_stable));
}

bool FinalReader::read(const TopicPartition& partition) {
  const checkers::PartitionIndex id = state_.history_partition(partition);
  const OperationId operation = state_.invoke_final_read(reading_process_, partition);
  if (state_.topics[partition.topic].has_transactions)
    state_.recorder.set_read_committed(operation);
  const auto give_up = [&](const client::ClientError& error) {
    state_.fail_poll(operation, to_string(error));
    // The checkers assume that a process whose poll has failed may have seen any record.
    reading_process_ = state_.new_process(state_.recorder.history().names.processes.at(process_));
    return failed(error);
  };

  const client::ClientResult<std::int64_t> end = end_of(partition);
  if (!end) return give_up(end.error());

  on_end_known(partition);
  consumer_.assign({partition});
  consumer_.seek(partition, client::Position::earliest());
  PolledRecords given;
  bool stepped_over = false;
  Time progress_by = after(env_.clock.now(), state_.attempt_timeout());
  while (consumer_.position(partition).value_or(-1) < *end) {
    client::ClientResult<client::Polled> polled = consumer_.poll(final_poll_wait);
    if (!polled) return give_up(polled.error());

    const bool is_from_old_topic =
        std::ranges::any_of(polled->records, [&](const client::ConsumerRecord& record) {
          return !state_.remade.is_newest(partition.topic, record.topic_id);
        });
    if (is_from_old_topic)
      return give_up(Error(Errc::not_found, "a broker still has an older topic of that name"));

    given = state_.polled(polled->records, std::move(given));
    if (!polled->records.empty()) progress_by = after(env_.clock.now(), state_.attempt_timeout());
    on_records(std::move(polled->records));

    for (const client::PartitionError& error : polled->errors) {
      const bool is_lost =
          error.error.code == protocol::ErrorCode::corrupt_message && !state_.spec.spare_last_copy;
      if (error.position < 0 || !is_lost) return give_up(error.error);
      last_error_ = to_string(error.error);
      consumer_.seek(partition, client::Position::offset(error.position + 1));
      stepped_over = true;
    }
    if (env_.clock.now() >= progress_by) {
      return give_up(polled->retrying
                         ? *polled->retrying
                         : client::ClientError(Error(Errc::timed_out, "no record came")));
    }
  }

  if (const client::ClientResult<> reached = on_end_reached(partition); !reached)
    return give_up(reached.error());
  state_.complete_poll(operation, given);
  if (stepped_over) return true;
  state_.recorder.set_exact_end(operation, id, *end);
  const client::ClientResult<> checked = on_whole_read(partition);
  return checked || failed(checked.error());
}

}  // namespace faultline::harness
