#include "harness/systems/kafka/clients/consumer_client.h"

#include <utility>

#include "harness/systems/kafka/spec/like.h"

namespace faultline::harness {

using checkers::LogRecord;
using checkers::OperationId;
using checkers::OperationKind;

ConsumerClient::ConsumerClient(Env& env, WorkloadState& state, const Consumer& spec,
                               std::string node, std::vector<TopicPartition> partitions,
                               std::string_view name)
    : state_(state),
      spec_(spec),
      node_(std::move(node)),
      process_(state.new_process(node_)),
      isolation_(isolation_of(state.scenario, spec)),
      partitions_(std::move(partitions)),
      consumer_(env, config(), name) {
  if (!reads_committed() && !transactional_ids(state.scenario).empty())
    state.processes.note_read_uncommitted(process_);
  assign();
}

client::ConsumerConfig ConsumerClient::config() const {
  client::ConsumerConfig config;
  config.cluster =
      state_.application_config(node_, times_of(state_.scenario, Group()).request + spec_.max_wait);
  // An offset reset that the history does not record would look like lost records.
  config.offset_reset = client::OffsetReset::none;
  const std::int64_t racks = state_.traits.consumer_racks;
  if (racks > 0) config.rack = "rack-" + std::to_string(process_ % racks);
  if (!spec_.rack.empty()) config.rack = spec_.rack;
  if (reads_committed()) config.isolation = client::Isolation::read_committed;
  config.fetch_bytes_min = static_cast<std::size_t>(spec_.min_bytes);
  config.fetch_bytes_max = static_cast<std::size_t>(spec_.max_bytes);
  config.partition_bytes_max = static_cast<std::size_t>(spec_.max_bytes);
  config.fetch_wait_max = spec_.max_wait;
  return config;
}

void ConsumerClient::assign() {
  std::vector<LogRecord> records;
  for (const TopicPartition& partition : partitions_)
    records.push_back({state_.history_partition(partition)});
  state_.record_positioning(OperationKind::assign, process_, records);
  consumer_.assign(partitions_);
  const client::Position start =
      spec_.start == StartAt::earliest ? client::Position::earliest() : client::Position::latest();
  for (const TopicPartition& partition : partitions_) consumer_.seek(partition, start);
  unresolved_ = {partitions_.begin(), partitions_.end()};
}

client::ClientResult<client::Polled> ConsumerClient::poll(Duration wait) {
  const OperationId operation = state_.recorder.invoke_poll(process_, state_.now());
  if (reads_committed()) state_.recorder.set_read_committed(operation);
  client::ClientResult<client::Polled> polled = consumer_.poll(wait);
  if (!polled) {
    state_.fail_poll(operation, to_string(polled.error()));
    return polled;
  }

  if (polled->retrying) state_.note_retry(node_, *polled->retrying);
  std::string error;
  for (const client::PartitionError& failed : polled->errors) error = to_string(failed.error);
  check_resumption(polled->records);
  state_.complete_poll(operation, state_.polled(polled->records), error);
  if (has_changed_logs(polled->records)) state_.recorder.set_rebalanced(operation);
  record_resolved_positions(polled->records);
  for (const client::PartitionError& failed : polled->errors) recover(failed);
  return polled;
}

// Without a later record, the history would not show that "earliest" or "latest" has taken the
// consumer past records, and they would count as its lag.
void ConsumerClient::record_resolved_positions(const std::vector<client::ConsumerRecord>& records) {
  for (const client::ConsumerRecord& record : records) unresolved_.erase(record.partition);
  std::erase_if(unresolved_, [this](const TopicPartition& partition) {
    const std::optional<std::int64_t> position = consumer_.position(partition);
    if (position > 0 && !state_.remade.any())
      state_.record_positioning(OperationKind::seek, process_,
                                state_.positions_in(partition, *position));
    return position.has_value();
  });
}

// Returns whether the consumer has silently moved to a recreated topic with the same name. Its
// position in the old log means nothing in the new log.
bool ConsumerClient::has_changed_logs(const std::vector<client::ConsumerRecord>& records) {
  bool changed = false;
  for (const client::ConsumerRecord& record : records) {
    if (!state_.remade.any()) return false;
    Uuid& last = read_from_.try_emplace(record.partition, record.topic_id).first->second;
    if (std::exchange(last, record.topic_id) == record.topic_id) continue;
    changed = true;
    state_.note_entry(state_.history_partition(record.partition, record.topic_id), record.offset);
  }
  return changed;
}

// Logs have no holes, so after a seek a consumer must get exactly the record at that offset, or
// an error.
void ConsumerClient::check_resumption(const std::vector<client::ConsumerRecord>& records) {
  for (const client::ConsumerRecord& record : records) {
    if (resumes_at_.empty()) return;
    const auto sent = resumes_at_.find(record.partition);
    if (sent == resumes_at_.end()) continue;
    if (sent->second != record.offset && !state_.remade.any()) {
      state_.unexpected_error(node_, "wrong-position",
                              "sent to offset " + std::to_string(sent->second) + " of " +
                                  to_string(record.partition) + ", the consumer goes on at " +
                                  std::to_string(record.offset));
    }
    resumes_at_.erase(sent);
  }
}

// Recovers as a user would. Restarts at the log start if the position no longer exists, and skips
// unreadable records.
void ConsumerClient::recover(const client::PartitionError& failed) {
  state_.check_error(node_, failed.error);
  resumes_at_.erase(failed.partition);
  if (failed.error.code == protocol::ErrorCode::offset_out_of_range || failed.position < 0) {
    seek(failed.partition, client::Position::earliest(), checkers::no_offset);
  } else if (state_.skips_unreadable_records()) {
    seek(failed.partition, client::Position::offset(failed.position + 1), failed.position + 1);
  }
}

void ConsumerClient::seek(const TopicPartition& partition, client::Position position,
                          std::int64_t offset) {
  state_.record_positioning(OperationKind::seek, process_, state_.positions_in(partition, offset));
  consumer_.seek(partition, position);
  if (offset == checkers::no_offset) unresolved_.insert(partition);
}

void ConsumerClient::seek(const TopicPartition& partition, std::int64_t offset) {
  seek(partition, client::Position::offset(offset), offset);
  const ResolvedTopic& topic = state_.topics[partition.topic];
  const bool has_holes = topic.compacts || topic.has_transactions;
  if (!has_holes) resumes_at_[partition] = offset;
}

}  // namespace faultline::harness
