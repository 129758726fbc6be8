#include "harness/systems/kafka/verify/group_clients.h"

#include "broker/client/producer/transactional_producer.h"
#include "harness/systems/kafka/verify/group_member.h"
#include "harness/systems/kafka/workloads/member.h"

namespace faultline::harness::verify {
namespace {

constexpr Duration commit_interval = 500ms;
constexpr std::uint64_t transactions_per_abort = 10;
// A transaction that its client could not end delays the final read for this long.
constexpr Duration transaction_timeout = 30s;
constexpr Duration between_inits = 200ms;

class GroupReader {
 public:
  GroupReader(Recording& recording, const std::string& name)
      : recording_(recording),
        name_(name),
        process_(recording.new_process(name)),
        member_(recording, recording.plan.reading_group(), name, process_) {}

  void run() {
    member_.run({.process = [this](const auto& records) { process(records); }, .before_revoking = [this] { commit(); }});
  }

 private:
  void process(const std::vector<client::ConsumerRecord>& records) {
    if (!records.empty()) record_poll(records);
    if (recording_.load_has_ended ? !has_uncommitted_ : records.empty() || recording_.now() < next_commit_) return;
    // The member first fetches the committed offsets, because the next commit would hide a lost
    // commit.
    if (member_.fetch_offsets(member_.consumer().owned())) commit();
    next_commit_ = recording_.now() + commit_interval;
  }

  // The history records a poll as instantaneous, because rebalances during the poll must come
  // before its records.
  void record_poll(const std::vector<client::ConsumerRecord>& records) {
    PolledRecords given;
    recording_.add_polled(records, given);
    const checkers::OperationId poll = recording_.recorder.invoke_poll(process_, recording_.now());
    member_.set_group(poll);
    recording_.recorder.complete_poll(poll, recording_.now(), checkers::Outcome::ok, given.records, {}, given.attributes);
    has_uncommitted_ = true;
  }

  void commit() {
    const client::Offsets offsets = member_.consumer().positions();
    if (offsets.empty()) return;
    const checkers::OperationId operation = member_.invoke_commit(offsets);
    const client::ClientResult<> result = member_.consumer().commit(offsets, recording_.deadline());
    recording_.recorder.complete(operation, recording_.now(), history_outcome(result), member_.note(result));
    if (!result) return;
    has_uncommitted_ = false;
    recording_.note_commit(recording_.plan.reading_group(), offsets);
    recording_.without_success.erase(name_);
  }

  // Constant after construction.
  Recording& recording_;
  const std::string name_;
  const std::int32_t process_;
  // Volatile.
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
        producer_(recording.env, recording.producer_config(), {recording.plan.name + "-" + name, transaction_timeout, {}}, name) {
  }

  void run() {
    become_ready();
    member_.run({.process = [this](const auto& records) { process(records); }, .before_revoking = [] {}});
  }

 private:
  struct Transaction {
    checkers::OperationId operation{};
    std::vector<client::ProducerRecord> copies;
    std::vector<std::int64_t> offsets;  // The offsets of the copies, where they are known.
    client::Offsets positions;  // The consumer's positions, which the transaction commits.
    std::optional<checkers::OperationId> commit;
  };

  // init() also ends the open transaction, which would hold back the group's offsets and the readers of the copy.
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
    if (!producer_.is_ready() || !member_.note(producer_.begin(recording_.deadline())).empty()) return false;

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
    PolledRecords given;
    recording_.add_polled(records, given);
    if (transaction.commit) recording_.recorder.complete(*transaction.commit, recording_.now(), outcome, error);
    recording_.recorder.complete_txn(transaction.operation, recording_.now(), outcome, transaction.offsets, given.records, error,
                                     given.attributes);

    if (outcome != checkers::Outcome::ok) return false;
    recording_.note_commit(recording_.plan.copying_group(), transaction.positions);
    recording_.without_success.erase(sender_.name);
    return true;
  }

  Transaction invoke(const std::vector<client::ConsumerRecord>& records) {
    Transaction transaction;
    std::vector<checkers::LogRecord> sent;
    for (const client::ConsumerRecord& record : records) {
      auto [known, copy] = recording_.new_record(sender_, {recording_.plan.copy_topic(), record.partition.partition});
      sent.push_back(known);
      transaction.copies.push_back(std::move(copy));
    }
    transaction.offsets.assign(sent.size(), checkers::no_offset);
    transaction.operation = recording_.recorder.invoke_txn(sender_.process, recording_.now(), sent);
    member_.set_group(transaction.operation);
    return transaction;
  }

  client::ClientResult<> fill(Transaction& transaction) {
    std::vector<client::Delivery> deliveries;
    for (client::ProducerRecord& copy : transaction.copies) deliveries.push_back(TRY(producer_.send(std::move(copy))));
    for (std::size_t i = 0; i < deliveries.size(); ++i) transaction.offsets[i] = TRY(deliveries[i].wait()).offset;
    transaction.positions = member_.consumer().positions();
    transaction.commit = member_.invoke_commit(transaction.positions);
    return producer_.send_offsets(member_.consumer().identity(), transaction.positions, recording_.deadline());
  }

  // Constant after construction.
  Recording& recording_;
  // Volatile.
  Sender sender_;
  GroupMember member_;
  client::TransactionalProducer producer_;
  std::uint64_t filled_ = 0;  // The number of transactions that could have been committed.
};

}  // namespace

void run_group_reader(Recording& recording, const std::string& name) { GroupReader(recording, name).run(); }

void run_copier(Recording& recording, const std::string& name) { Copier(recording, name).run(); }

}  // namespace faultline::harness::verify
