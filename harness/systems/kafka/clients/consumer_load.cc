#include "harness/systems/kafka/clients/consumer_load.h"

#include <map>
#include <utility>

#include "broker/client/consumer/consumer.h"
#include "harness/systems/kafka/spec/like.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using checkers::LogRecord;
using checkers::OperationId;
using checkers::OperationKind;

class ConsumerLoad {
 public:
  ConsumerLoad(Env& env, WorkloadState& state, const Consumer& spec, const std::string& node,
               std::uint64_t starts)
      : env_(env),
        state_(state),
        spec_(spec),
        node_(node),
        process_(state.new_process(node)),
        isolation_(isolation_of(state.scenario, spec)),
        partitions_(state.partitions_of(spec.topics)),
        pauses_(state.client_source(node).child(std::to_string(starts)).stream("pause")),
        seeks_(state.client_source(node).child(std::to_string(starts)).stream("seek")),
        consumer_(env, config(), "consumer") {
    if (!reads_committed() && !transactional_ids(state.scenario).empty())
      state.processes.note_read_uncommitted(process_);
  }

  void run() {
    assign();
    Time next_seek = sample_next_seek();
    while (!state_.stopping) {
      if (!poll()) return;
      if (env_.clock.now() >= next_seek) {
        seek_somewhere();
        next_seek = sample_next_seek();
      }
      const Duration wait = pauses_.between(spec_.every.low, spec_.every.high);
      if (!sleep_until(after(env_.clock.now(), state_.within_workload(wait)))) return;
    }
  }

 private:
  bool reads_committed() const { return isolation_ == Isolation::read_committed; }

  client::ConsumerConfig config() const {
    client::ConsumerConfig config;
    config.cluster = state_.application_config(
        node_, times_of(state_.scenario, Group()).request + spec_.max_wait);
    // An offset reset that the history does not record would look like lost records.
    config.offset_reset = client::OffsetReset::none;
    const std::int64_t racks = state_.traits.consumer_racks;
    if (racks > 0) config.rack = "rack-" + std::to_string(process_ % racks);
    if (reads_committed()) config.isolation = client::Isolation::read_committed;
    config.fetch_bytes_min = static_cast<std::size_t>(spec_.min_bytes);
    config.fetch_bytes_max = static_cast<std::size_t>(spec_.max_bytes);
    config.partition_bytes_max = static_cast<std::size_t>(spec_.max_bytes);
    config.fetch_wait_max = spec_.max_wait;
    return config;
  }

  void assign() {
    std::vector<LogRecord> records;
    for (const TopicPartition& partition : partitions_)
      records.push_back({state_.history_partition(partition)});
    state_.record_positioning(OperationKind::assign, process_, records);
    consumer_.assign(partitions_);
    const client::Position start = spec_.start == StartAt::earliest ? client::Position::earliest()
                                                                    : client::Position::latest();
    for (const TopicPartition& partition : partitions_) consumer_.seek(partition, start);
    unresolved_ = {partitions_.begin(), partitions_.end()};
  }

  bool poll() {
    const OperationId operation = state_.recorder.invoke_poll(process_, state_.now());
    if (reads_committed()) state_.recorder.set_read_committed(operation);
    const client::ClientResult<client::Polled> polled =
        consumer_.poll(state_.within_workload(spec_.max_wait));
    if (!polled) {
      state_.fail_poll(operation, to_string(polled.error()));
      return false;
    }

    if (polled->retrying) state_.note_retry(node_, *polled->retrying);
    std::string error;
    for (const client::PartitionError& failed : polled->errors) error = to_string(failed.error);
    check_resumption(polled->records);
    state_.complete_poll(operation, state_.polled(polled->records), error);
    if (has_changed_logs(polled->records)) state_.recorder.set_rebalanced(operation);
    record_resolved_positions(polled->records);
    for (const client::PartitionError& failed : polled->errors) recover(failed);
    return true;
  }

  // Without a later record, the history would not show that "earliest" or "latest" has taken the
  // consumer past records, and they would count as its lag.
  void record_resolved_positions(const std::vector<client::ConsumerRecord>& records) {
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
  bool has_changed_logs(const std::vector<client::ConsumerRecord>& records) {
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
  void check_resumption(const std::vector<client::ConsumerRecord>& records) {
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
  void recover(const client::PartitionError& failed) {
    state_.check_error(node_, failed.error);
    resumes_at_.erase(failed.partition);
    if (failed.error.code == protocol::ErrorCode::offset_out_of_range || failed.position < 0) {
      seek(failed.partition, client::Position::earliest(), checkers::no_offset);
    } else if (state_.skips_unreadable_records()) {
      seek(failed.partition, client::Position::offset(failed.position + 1), failed.position + 1);
    }
  }

  void seek(const TopicPartition& partition, client::Position position, std::int64_t offset) {
    state_.record_positioning(OperationKind::seek, process_,
                              state_.positions_in(partition, offset));
    consumer_.seek(partition, position);
    if (offset == checkers::no_offset) unresolved_.insert(partition);
  }

  Time sample_next_seek() {
    return spec_.seek_every == Duration{}
               ? no_deadline
               : after(env_.clock.now(), seeks_.exponential(spec_.seek_every));
  }

  void seek_somewhere() {
    const auto& partition = seeks_.pick(std::span<const TopicPartition>(partitions_));
    const std::optional<std::int64_t> position = consumer_.position(partition);
    const std::uint64_t sample = seeks_.next();
    if (!position) return;
    const auto offset =
        static_cast<std::int64_t>(sample % (static_cast<std::uint64_t>(*position) + 1));
    seek(partition, client::Position::offset(offset), offset);
    const ResolvedTopic& topic = state_.topics[partition.topic];
    const bool has_holes = topic.compacts || topic.has_transactions;
    if (!has_holes) resumes_at_[partition] = offset;
  }

  // These members never change.
  Env& env_;
  WorkloadState& state_;
  const Consumer& spec_;
  const std::string& node_;
  const std::int32_t process_;
  const Isolation isolation_;
  const std::vector<TopicPartition> partitions_;
  // These members change, and exist only in memory.
  RandomStream pauses_;
  RandomStream seeks_;
  client::Consumer consumer_;
  // The topic id of the last record read from each partition.
  std::map<TopicPartition, Uuid> read_from_;
  std::set<TopicPartition> unresolved_;  // Their positions are still "earliest" or "latest".
  // The offsets of the seeks that have not yet been followed by a record.
  std::map<TopicPartition, std::int64_t> resumes_at_;
};

}  // namespace

void run_consumer(Env& env, WorkloadState& state, const Consumer& spec, const std::string& node,
                  std::uint64_t& starts) {
  ConsumerLoad(env, state, spec, node, starts++).run();
}

}  // namespace faultline::harness
