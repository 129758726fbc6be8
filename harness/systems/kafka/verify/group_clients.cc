#include "harness/systems/kafka/verify/group_clients.h"

#include <algorithm>
#include <functional>

#include "broker/client/producer/transactional_producer.h"
#include "harness/systems/kafka/workloads/recorded_member.h"

namespace faultline::harness::verify {
namespace {

constexpr Duration member_poll_wait = 200ms;
constexpr Duration member_pause = 100ms;
constexpr std::size_t member_poll_records = 10'000;
constexpr Duration member_heartbeat_interval = 1s;
constexpr Duration member_rebalance_timeout = 1min;
constexpr Duration before_joining_again = 500ms;
constexpr Duration commit_interval = 500ms;
constexpr std::uint64_t transactions_per_abort = 10;
// A transaction that its client could not end delays the final read for this long.
constexpr Duration transaction_timeout = 30s;
constexpr Duration between_inits = 200ms;

// A member of one of the two groups. It reads the topic from the group's offsets.
class GroupMember : public RecordedMember {
 public:
  struct Work {
    // Receives the records of each poll. The list may be empty.
    std::function<void(const std::vector<client::ConsumerRecord>&)> process;
    std::function<void()> before_revoking;
  };

  GroupMember(Recording& recording, std::string group, std::string name, std::int32_t process)
      : RecordedMember(recording, std::move(group), process),
        recording_(recording),
        name_(std::move(name)) {}

  /// Joins again whenever the membership ends. Leaves and returns when the recording stops.
  void run(const Work& work) {
    while (!recording_.stopping) {
      record_subscription(recording_.partitions_of(recording_.plan.name));
      run_membership(work);
      record_subscription({});
      if (!recording_.stopping && !recording_.sleep(before_joining_again)) return;
    }
  }

  /// Suspends.
  client::ClientResult<client::Offsets> fetch_offsets(const client::PartitionSet& partitions) {
    client::ClientResult<client::Offsets> offsets =
        fetch_committed(partitions, recording_.deadline());
    if (offsets) recording_.note_commit(group_, *offsets);
    if (!offsets) note(offsets.error());
    return offsets;
  }

  /// Records the error, if any, and returns its text or an empty string.
  std::string note(const client::ClientResult<>& result) {
    return result ? std::string() : recording_.note(name_, result.error());
  }

 private:
  // Runs one membership, from joining the group to leaving it.
  void run_membership(const Work& work) {
    client::GroupConfig config;
    config.group_id = group_;
    config.protocol = recording_.plan.group_protocol;
    config.topics = {recording_.plan.name};
    config.heartbeat_interval = member_heartbeat_interval;
    config.rebalance_timeout = member_rebalance_timeout;

    const client::GroupHooks hooks{
        .find_positions =
            [this](const client::PartitionSet& partitions) { return find_positions(partitions); },
        .before_revoking = work.before_revoking,
        .after_change = [this] { record_owned(); },
    };
    client::GroupConsumer consumer(recording_.env, recording_.consumer_config(recording_.plan.name),
                                   config, hooks, name_ + "." + std::to_string(joins_++));
    consumer_ = &consumer;

    while (!recording_.stopping) {
      const client::ClientResult<client::Polled> polled =
          consumer.poll(member_poll_wait, member_poll_records);
      if (!polled) {
        note(polled.error());
        break;
      }
      if (polled->retrying) note(*polled->retrying);
      work.process(polled->records);
      for (const client::PartitionError& failed : polled->errors) recover(failed);
      if (!recording_.sleep(member_pause)) break;
    }

    note(consumer.leave(recording_.deadline()));
    consumer_ = nullptr;
  }

  // A group without an offset begins at 0, so that it must read every record.
  client::ClientResult<client::Positions> find_positions(const client::PartitionSet& partitions) {
    client::Offsets offsets = TRY(fetch_offsets(partitions));
    client::Positions positions;
    for (const TopicPartition& partition : partitions)
      positions[partition] = client::Position::offset(offsets[partition]);
    record_seek(recording_.listed(partitions, offsets));
    return positions;
  }

  // Handles OFFSET_OUT_OF_RANGE. A member never seeks backwards, because a deposed leader also
  // returns this error for a position past its own log end. Seeking to the same position makes the
  // consumer accept a log that has lost records.
  void recover(const client::PartitionError& failed) {
    note(failed.error);
    if (failed.error.code != protocol::ErrorCode::offset_out_of_range) return;
    const auto starts =
        consumer_->reader().beginning_offsets({failed.partition}, recording_.deadline());
    const client::Offsets positions = consumer_->positions();
    if (!starts || !positions.contains(failed.partition)) return;
    const std::int64_t next =
        std::max(positions.at(failed.partition), starts->at(failed.partition));
    record_seek(recording_.listed({failed.partition}, {{failed.partition, next}}));
    consumer_->reader().seek(failed.partition, client::Position::offset(next));
  }

  void record_owned() {
    record_rebalance(consumer_->owned(), generation());
    recording_.owned[name_] = consumer_->owned().size();
  }

  Recording& recording_;
  const std::string name_;
  std::uint64_t joins_ = 0;
};

class GroupReader {
 public:
  GroupReader(Recording& recording, const std::string& name)
      : recording_(recording),
        name_(name),
        member_(recording, recording.plan.reading_group(), name, recording.new_process(name)) {}

  void run() {
    member_.run({.process = [this](const auto& records) { process(records); },
                 .before_revoking = [this] { commit(); }});
  }

 private:
  void process(const std::vector<client::ConsumerRecord>& records) {
    if (!records.empty()) {
      member_.record_poll(records, member_.generation());
      has_uncommitted_ = true;
    }
    // Under load, commit at intervals. After the load has ended, commit whatever is left at once.
    if (recording_.load_has_ended ? !has_uncommitted_
                                  : records.empty() || recording_.now() < next_commit_)
      return;

    // The member first fetches the committed offsets, because the next commit would hide a lost
    // commit.
    if (member_.fetch_offsets(member_.consumer().owned())) commit();
    next_commit_ = recording_.now() + commit_interval;
  }

  void commit() {
    const client::Offsets offsets = member_.consumer().positions();
    if (offsets.empty()) return;
    const checkers::OperationId operation = member_.invoke_commit(offsets);
    const client::ClientResult<> result = member_.consumer().commit(offsets, recording_.deadline());
    recording_.recorder.complete(operation, recording_.now(), history_outcome(result),
                                 member_.note(result));
    if (!result) return;
    has_uncommitted_ = false;
    recording_.note_commit(recording_.plan.reading_group(), offsets);
    recording_.without_success.erase(name_);
  }

  // These members never change.
  Recording& recording_;
  const std::string name_;
  // These members change, and exist only in memory.
  GroupMember member_;
  Time next_commit_{};
  bool has_uncommitted_ = false;
};

class Copier {
 public:
  Copier(Recording& recording, const std::string& name)
      : recording_(recording),
        sender_(recording.new_sender(name)),
        member_(recording, recording.plan.copying_group(), name, sender_.process),
        producer_(recording.env, recording.producer_config(),
                  {recording.plan.name + "-" + name, transaction_timeout, {}}, name) {}

  void run() {
    become_ready();
    member_.run(
        {.process = [this](const auto& records) { process(records); }, .before_revoking = [] {}});
  }

 private:
  struct Transaction {
    checkers::OperationId operation{};
    std::vector<client::ProducerRecord> copies;
    std::vector<std::int64_t> offsets;  // The offsets of the copies, where they are known.
    client::Offsets positions;          // The consumer's positions, which the transaction commits.
    std::optional<checkers::OperationId> commit;
  };

  // init() also ends the open transaction, which would hold back the group's offsets and the
  // readers of the copy.
  void become_ready() {
    while (!producer_.is_ready() && !member_.note(producer_.init(recording_.deadline())).empty()) {
      if (recording_.stopping || !recording_.sleep(between_inits)) return;
    }
  }

  void process(const std::vector<client::ConsumerRecord>& records) {
    if (records.empty() || transact(records)) return;
    member_.consumer().rewind();
    become_ready();
  }

  /// Returns: whether the transaction is known to have committed.
  bool transact(const std::vector<client::ConsumerRecord>& records) {
    if (!producer_.is_ready() || !member_.note(producer_.begin(recording_.deadline())).empty())
      return false;

    Transaction transaction = invoke(records);
    client::ClientResult<> result = fill(transaction);
    const bool commits = result && ++filled_ % transactions_per_abort != 0;
    recording_.recorder.set_decided(transaction.operation);
    if (commits) {
      result = producer_.commit(recording_.deadline());
    } else {
      member_.note(producer_.abort(recording_.deadline()));
    }

    // A transaction has failed for certain unless its client has asked to commit it.
    const checkers::Outcome outcome = commits ? history_outcome(result) : checkers::Outcome::fail;
    const std::string error = result && !commits ? "aborted on purpose" : member_.note(result);
    const PolledRecords given = recording_.polled(records);
    if (transaction.commit)
      recording_.recorder.complete(*transaction.commit, recording_.now(), outcome, error);
    recording_.recorder.complete_txn(transaction.operation, recording_.now(), outcome,
                                     transaction.offsets, given.records, error, given.attributes);

    if (outcome != checkers::Outcome::ok) return false;
    recording_.note_commit(recording_.plan.copying_group(), transaction.positions);
    recording_.without_success.erase(sender_.name);
    return true;
  }

  Transaction invoke(const std::vector<client::ConsumerRecord>& records) {
    Transaction transaction;
    std::vector<checkers::LogRecord> sent;
    for (const client::ConsumerRecord& record : records) {
      auto [known, copy] = recording_.new_record(
          sender_, {recording_.plan.copy_topic(), record.partition.partition});
      sent.push_back(known);
      transaction.copies.push_back(std::move(copy));
    }
    transaction.offsets.assign(sent.size(), checkers::no_offset);
    transaction.operation = recording_.recorder.invoke_txn(sender_.process, recording_.now(), sent);
    recording_.recorder.set_group(transaction.operation, recording_.plan.copying_group(),
                                  member_.generation());
    return transaction;
  }

  client::ClientResult<> fill(Transaction& transaction) {
    std::vector<client::Delivery> deliveries;
    for (client::ProducerRecord& copy : transaction.copies)
      deliveries.push_back(TRY(producer_.send(std::move(copy))));
    for (std::size_t i = 0; i < deliveries.size(); ++i)
      transaction.offsets[i] = TRY(deliveries[i].wait()).offset;
    transaction.positions = member_.consumer().positions();
    transaction.commit = member_.invoke_commit(transaction.positions);
    return producer_.send_offsets(member_.consumer().identity(), transaction.positions,
                                  recording_.deadline());
  }

  // These members never change.
  Recording& recording_;
  // These members change, and exist only in memory.
  Sender sender_;
  GroupMember member_;
  client::TransactionalProducer producer_;
  std::uint64_t filled_ = 0;  // The number of transactions that could have been committed.
};

}  // namespace

void run_group_reader(Recording& recording, const std::string& name) {
  GroupReader(recording, name).run();
}

void run_copier(Recording& recording, const std::string& name) { Copier(recording, name).run(); }

}  // namespace faultline::harness::verify
