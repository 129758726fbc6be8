// Tests a transactional producer that repeats batches, skips sequence numbers and sends late. Also
// tests offsets that are committed both inside and outside a transaction.
#include "broker/client/consumer/group_config.h"
#include "broker/protocol/messages/add_offsets_to_txn.h"
#include "broker/protocol/messages/add_partitions_to_txn.h"
#include "broker/protocol/messages/end_txn.h"
#include "broker/protocol/messages/init_producer_id.h"
#include "broker/protocol/messages/offset_commit.h"
#include "broker/protocol/messages/offset_fetch.h"
#include "broker/protocol/messages/txn_offset_commit.h"
#include "harness/systems/kafka/workloads/conformance.h"

namespace faultline::harness {
namespace {

using client::BatchNumber;
using client::ClientResult;
using protocol::ErrorCode;

// Sends the requests of a transaction one at a time. A copy of this object acts as a zombie
// producer.
class RawTransaction {
 public:
  explicit RawTransaction(ConformanceTest& test)
      : test_(test),
        is_version_1_(test.random.chance({1, 2})),
        coordinator_(test.cluster, client::CoordinatorKind::transaction, test.name) {}

  ClientResult<> init(Duration timeout) {
    const auto given =
        TRY(test_.once(coordinator_, protocol::InitProducerIdRequest{
                                         test_.name, client::wire_milliseconds(timeout)}));
    epoch_ = {given.producer_id, given.producer_epoch, 0};
    return {};
  }

  ClientResult<> add_partition() {
    if (!is_version_1_) return {};
    protocol::AddPartitionsToTxnRequest request;
    request.v3_and_below_transactional_id = test_.name;
    request.v3_and_below_producer_id = epoch_.producer_id;
    request.v3_and_below_producer_epoch = epoch_.producer_epoch;
    request.v3_and_below_topics.push_back({test_.name, {0}});
    const auto error_of = [](const protocol::AddPartitionsToTxnResponse& response) {
      return response.results_by_topic_v3_and_below.at(0)
          .results_by_partition.at(0)
          .partition_error_code;
    };
    TRY(test_.once(coordinator_, request, 3, error_of));
    return {};
  }

  // The key of the record is its sequence number.
  ClientResult<std::int64_t> produce(std::int32_t sequence) {
    return test_.produce(std::to_string(sequence), "value",
                         {epoch_.producer_id, epoch_.producer_epoch, sequence},
                         is_version_1_ ? 11 : 12);
  }

  ClientResult<> commit_offsets(client::Coordinator& of_group,
                                protocol::TxnOffsetCommitRequest request) {
    if (is_version_1_) {
      TRY(test_.once(coordinator_,
                     protocol::AddOffsetsToTxnRequest{test_.name, epoch_.producer_id,
                                                      epoch_.producer_epoch, request.group_id}));
    }
    request.transactional_id = test_.name;
    request.producer_id = epoch_.producer_id;
    request.producer_epoch = epoch_.producer_epoch;
    TRY(test_.once(of_group, request, is_version_1_ ? 4 : 5, client::FirstPartitionError()));
    return {};
  }

  ClientResult<> end(bool commits) {
    const protocol::EndTxnRequest request{test_.name, epoch_.producer_id, epoch_.producer_epoch,
                                          commits};
    const protocol::EndTxnResponse ended =
        TRY(test_.once(coordinator_, request, is_version_1_ ? 4 : 5));
    if (!is_version_1_) epoch_ = {ended.producer_id, ended.producer_epoch, 0};
    return {};
  }

 private:
  ConformanceTest& test_;
  const bool is_version_1_;
  client::Coordinator coordinator_;
  BatchNumber epoch_;
};

class TransactionTest {
 public:
  explicit TransactionTest(ConformanceTest& test) : test_(test), transaction_(test) {}

  ClientResult<> run() {
    enum class End : std::uint8_t { commit, abort, time_out, be_fenced };
    const auto end = static_cast<End>(test_.random.below(4));
    TRY(test_.create_topic(1));
    TRY(transaction_.init(end == End::time_out ? 1s : 10min));
    TRY(transaction_.add_partition());
    const std::int64_t last = TRY(write_two());

    RawTransaction zombie = transaction_;
    if (end == End::commit || end == End::abort) TRY(transaction_.end(end == End::commit));
    if (end == End::be_fenced) TRY(transaction_.init(10min));

    std::string keys;
    TRY(test_.eventually("transaction-end",
                         "a transaction that was ended or has timed out gets its marker",
                         [&]() -> ClientResult<bool> {
                           const std::optional<std::string> read = TRY(test_.keys_below(last + 1));
                           keys = read.value_or("");
                           return read.has_value();
                         }));
    TRY(test_.expect(keys == (end == End::commit ? "01" : ""), "visibility",
                     "a consumer gets the records of a transaction once, and only if it has "
                     "committed; it got '" +
                         keys + "'"));

    return send_after_end(zombie, end == End::commit);
  }

 private:
  // Writes the first batch. If the broker refuses it, the second batch is sent immediately, as a
  // pipelining client would. It reaches the same broker process, which must refuse it too
  // (KAFKA-14920).
  ClientResult<std::int64_t> write_first() {
    for (const Time deadline = test_.soon().deadline;;) {
      ClientResult<std::int64_t> first = transaction_.produce(0);
      if (first || !ConformanceTest::had_no_effect(first.error()) ||
          test_.cluster.clock().now() >= deadline)
        return first;
      if (first.error().code == ErrorCode::not_enough_replicas ||
          first.error().code == ErrorCode::concurrent_transactions) {
        ClientResult<std::int64_t> second = transaction_.produce(1);
        TRY(test_.expect(!second, "overtaken",
                         "a batch is refused while the one before it has to be sent again"));
        if (!second.error().definite &&
            second.error().code != ErrorCode::out_of_order_sequence_number)
          return second;
      }
      TRY(test_.pause(100ms));
    }
  }

  // Writes two records and returns the offset of the second record.
  ClientResult<std::int64_t> write_two() {
    const std::int64_t first = TRY(write_first());
    TRY(test_.pause(300ms));
    const std::int64_t second = TRY(transaction_.produce(1));
    TRY(test_.pause(300ms));
    TRY(test_.expect(TRY(transaction_.produce(0)) == first, "repeated-batch",
                     "a repeated batch gets its first offset"));
    TRY(test_.expect_refusal(
        transaction_.produce(3),
        {ErrorCode::out_of_order_sequence_number, ErrorCode::invalid_producer_epoch}, "gap",
        "a batch after a gap is refused"));
    return second;
  }

  ClientResult<> send_after_end(RawTransaction& zombie, bool has_committed) {
    TRY(test_.expect_refusal(zombie.produce(2),
                             {ErrorCode::invalid_producer_epoch, ErrorCode::transaction_abortable,
                              ErrorCode::invalid_txn_state},
                             "late-batch",
                             "a batch that comes after the end of its transaction is refused"));
    return test_.expect_refusal(zombie.end(!has_committed),
                                {ErrorCode::invalid_txn_state, ErrorCode::producer_fenced,
                                 ErrorCode::invalid_producer_epoch},
                                "other-end",
                                "a transaction that has ended cannot end in the other way");
  }

  ConformanceTest& test_;
  RawTransaction transaction_;
};

// Tests a plain commit together with a transactional commit. The later commit wins, no matter when
// the transaction ends.
class OffsetsTest {
 public:
  explicit OffsetsTest(ConformanceTest& test)
      : test_(test),
        partition_(test.state.partitions_of({}).front()),
        transaction_(test),
        coordinator_(test.cluster, client::CoordinatorKind::group, test.name) {
    outsider_.group_id = test.name;
  }

  ClientResult<> run() {
    TRY(transaction_.init(10min));
    for (std::int64_t offset = 1; offset <= steps || is_open_; ++offset) {
      const std::uint64_t step = offset > steps ? 2 : test_.random.below(3);
      if (step == 0) {
        TRY(commit_plainly(offset));
      } else if (step == 1 || !is_open_) {
        TRY(commit_in_transaction(offset));
      } else {
        TRY(end());
      }
      TRY(test_.pause(200ms));
      TRY(compare());
    }
    TRY(test_.pause(2s));
    return compare();
  }

 private:
  static constexpr std::int64_t steps = 6;

  ClientResult<> commit_plainly(std::int64_t offset) {
    const auto request =
        client::commit_request<protocol::OffsetCommitRequest>(outsider_, {{partition_, offset}});
    const auto version = static_cast<protocol::Version>(test_.random.between(2, 9));
    TRY(test_.once(coordinator_, request, version, client::FirstPartitionError()));
    committed_ = if_it_commits_ = offset;
    return {};
  }

  ClientResult<> commit_in_transaction(std::int64_t offset) {
    TRY(transaction_.commit_offsets(coordinator_,
                                    client::commit_request<protocol::TxnOffsetCommitRequest>(
                                        outsider_, {{partition_, offset}})));
    is_open_ = true;
    if_it_commits_ = offset;
    return {};
  }

  ClientResult<> end() {
    const bool commits = test_.random.chance({2, 3});
    TRY(transaction_.end(commits));
    is_open_ = false;
    committed_ = if_it_commits_ = commits ? if_it_commits_ : committed_;
    return test_.eventually("stable-offset", "an offset is stable after its transaction",
                            [this]() -> ClientResult<bool> {
                              TRY(fetch(true));
                              return true;
                            });
  }

  ClientResult<std::int64_t> fetch(bool stable) {
    protocol::OffsetFetchRequest request;
    request.group_id = test_.name;
    request.topics = {{partition_.topic, {partition_.partition}}};
    request.require_stable = stable;
    const auto error_of = [](const protocol::OffsetFetchResponse& response) {
      return response.error_code != ErrorCode::none ? response.error_code
                                                    : client::FirstPartitionError()(response);
    };
    const auto fetched = TRY(coordinator_.call(request, {test_.soon().deadline, 7}, error_of));
    return fetched.topics.at(0).partitions.at(0).committed_offset;
  }

  // The request for stable offsets comes first, because only that request makes the coordinator
  // confirm that it has not been replaced.
  ClientResult<> compare() {
    if (is_open_) {
      TRY(test_.expect_refusal(fetch(true), {ErrorCode::unstable_offset_commit}, "unstable-offset",
                               "an offset is not stable while a transaction may change it"));
    }
    const std::int64_t found = TRY(
        is_open_ ? fetch(false)
                 : test_.cluster.retrying(test_.soon().deadline, [this] { return fetch(true); }));
    return test_.expect(found == committed_, "offset",
                        "the last commit counts, which was " + std::to_string(committed_) +
                            "; it found " + std::to_string(found));
  }

  // These members never change.
  ConformanceTest& test_;
  const TopicPartition partition_;
  client::MemberIdentity outsider_;
  // These members change, and exist only in memory.
  RawTransaction transaction_;
  client::Coordinator coordinator_;
  std::int64_t committed_ = -1;
  std::int64_t if_it_commits_ = -1;
  bool is_open_ = false;
};

}  // namespace

ClientResult<> test_offsets(ConformanceTest& test) { return OffsetsTest(test).run(); }
ClientResult<> test_transaction(ConformanceTest& test) { return TransactionTest(test).run(); }

}  // namespace faultline::harness
