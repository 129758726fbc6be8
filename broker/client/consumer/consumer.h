// Consumer: reads the partitions that are assigned to it, each from a given position.
//
// Fetches run in the background, one at a time per broker, while the user processes the result of
// poll(). A broker's next fetch starts once all its earlier records have been delivered. Fetches go
// to the leader, or to a nearby replica that the leader selects (client.rack). A consumer of many
// partitions uses fetch sessions, in which idle partitions cost nothing (consumer_sessions.cc).
//
// Each fetch carries the leader epoch of the last record read, so the broker can detect that its
// log has lost consumed records (KIP-320). The position then rewinds to the point of divergence. If
// `offset_reset` is `none`, the user gets an error instead. GroupConsumer adds group membership.
//
// - Transient errors, such as broken connections and leader changes, are retried. Polled::retrying
//   holds the most recent one.
// - Permanent partition errors are reported in Polled::errors. A batch with a bad checksum is
//   reported as an error at its offset, and the next poll fetches it again.
// - Control batches are skipped. With read_committed, aborted transactions are skipped too.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "broker/client/cluster.h"
#include "broker/client/consumer/consumer_config.h"
#include "broker/client/consumer/fetch_session.h"
#include "broker/client/consumer/fetched.h"
#include "broker/client/offsets.h"
#include "broker/client/record.h"
#include "broker/protocol/messages/fetch.h"

namespace faultline::client {

/// A position in a partition, as the user gives it.
struct Position {
  enum class Kind : std::uint8_t { offset, time, earliest, latest };
  Kind kind = Kind::latest;
  std::int64_t value = 0;  // An offset, or a Unix time in milliseconds.

  static Position offset(std::int64_t offset) { return {Kind::offset, offset}; }
  /// The first record at or after the timestamp, or the end if there is none.
  static Position time(std::int64_t timestamp_ms) { return {Kind::time, timestamp_ms}; }
  static Position earliest() { return {Kind::earliest, 0}; }
  static Position latest() { return {Kind::latest, 0}; }
};

struct PartitionError {
  TopicPartition partition;
  /// The offset at which the error occurred, or -1 if the position was not known yet.
  std::int64_t position = -1;
  ClientError error;
};

struct Polled {
  std::vector<ConsumerRecord> records;  // The records of each partition are in order.
  std::vector<PartitionError> errors;
  /// The last transient error, for diagnostics only. The consumer retries by itself.
  std::optional<ClientError> retrying;
};

class Consumer {
 public:
  /// Requires: config.validate() succeeds, and `env` outlives this object. `name` distinguishes two
  /// consumers on the same node.
  Consumer(const Env& env, ConsumerConfig config, std::string_view name = "consumer");
  Consumer(const Consumer&) = delete;
  Consumer& operator=(const Consumer&) = delete;

  /// Reads exactly these partitions from now on. Previously assigned partitions keep their
  /// position. New partitions start according to `offset_reset`, unless seek() is called.
  void assign(const std::vector<TopicPartition>& partitions);
  /// Continues at `target`, and drops records that were fetched ahead. Requires: the partition is
  /// assigned.
  void seek(const TopicPartition& partition, Position target);

  /// Returns records as soon as there are any. Suspends for at most `wait_max`, and returns no
  /// records after that time.
  /// Errors: cancelled.
  ClientResult<Polled> poll(Duration wait_max, std::size_t records_max = 500);
  /// Lets a poll() that is waiting return now.
  void wake() {
    poll_ends_ = {};
    arrived_.notify_all();
  }

  /// Returns the next offset that poll() will hand out, or nothing while the partition's Position
  /// is not yet resolved to an offset.
  /// Requires: the partition is assigned.
  std::optional<std::int64_t> position(const TopicPartition& partition) const;
  /// Resolves every Position to an offset now. Suspends. Errors: the error of the first partition
  /// that fails; timed_out; cancelled.
  ClientResult<> resolve_positions(Time deadline);
  /// Returns the high watermark from the last fetch response, if there is one. With read_committed,
  /// returns the last stable offset instead.
  std::optional<std::int64_t> known_end(const TopicPartition& partition) const;

  /// Returns the end offsets of partitions, assigned or not. Suspends. Errors: the first
  /// partition's; timed_out; cancelled.
  ClientResult<std::map<TopicPartition, std::int64_t>> end_offsets(
      const std::vector<TopicPartition>& partitions, Time deadline);
  ClientResult<std::map<TopicPartition, std::int64_t>> beginning_offsets(
      const std::vector<TopicPartition>& partitions, Time deadline);
  /// The first record at or after each time (milliseconds since 1970); FoundOffset::offset is -1
  /// where there is none.
  ClientResult<std::map<TopicPartition, FoundOffset>> offsets_for_times(
      const std::map<TopicPartition, std::int64_t>& times, Time deadline);

  /// Returns all partitions of a topic. Suspends. Errors: UNKNOWN_TOPIC_OR_PARTITION and others,
  /// which are returned at the deadline.
  ClientResult<std::vector<TopicPartition>> partitions_of(const std::string& topic, Time deadline);

  /// While `allows` returns false, a partition whose leader has changed since its last fetch is not
  /// read.
  void ask_before_new_leader(std::function<bool()> allows) {
    allows_new_leader_ = std::move(allows);
  }

  /// `jumped` is called whenever "latest" has become an offset, with the position before or -1. It
  /// must not suspend.
  using JumpListener =
      std::function<void(const TopicPartition&, std::int64_t from, std::int64_t to)>;
  void on_jump_to_end(JumpListener jumped) { jumped_ = std::move(jumped); }

 private:
  struct Partition {
    std::optional<Position> target;  // A requested position that is not yet resolved to an offset.
    /// The position is valid once `target` is empty. If offset_reset is none, the position is -1
    /// until seek() is called.
    std::int64_t position = -1;
    /// The leader epoch of the record before the position, or -1 if no record has been read.
    std::int32_t last_epoch = -1;
    std::int32_t leader_epoch = -1;  // The leader epoch of the last successful fetch.
    // A number that changes with each seek, so that responses to older requests can be dropped.
    std::uint64_t assignment = 0;
    bool preparing = false;  // Whether a fiber is looking for the leader or resolving `target`.
    FetchedBatches fetched;
    Uuid topic_id;  // The topic id of the fetched batches.
    std::int64_t end = -1;
    std::int32_t near =
        -1;  // The same-rack replica named by the leader of `near_epoch`, valid until `near_until`.
    std::int32_t near_epoch = -1;
    Time near_until{};
    /// After a same-rack replica fails, fetches omit the rack until this time.
    Time far_until{};
    std::uint32_t failures = 0;  // The number of consecutive failures.
    Time not_before{};
    std::optional<ClientError> error;  // The error that the next poll() reports.
  };
  using Asked = AskedPartition;

  Polled take(std::size_t records_max);
  Position reset_position() const;
  void arrive(Partition& partition, const TopicPartition& name, std::int64_t offset);
  Partition* still_asked(const TopicPartition& partition, std::uint64_t assignment);
  void fail(Partition& partition, const TopicPartition& name, ClientError error);

  // consumer_fetch.cc
  Time start_fetches();
  void renew_metadata(const std::string& topic);
  void prepare(const TopicPartition& partition, std::uint64_t assignment);
  ClientResult<std::int64_t> resolve(const TopicPartition& partition, Position target,
                                     Time deadline);
  protocol::FetchRequest request_for(const std::vector<Asked>& asked,
                                     const FetchSession::Round& round) const;
  void fetch(std::int32_t broker, const std::vector<Asked>& asked,
             const FetchSession::Round& round);
  void fail_fetch(FetchSession& session, const std::vector<Asked>& asked,
                  const FetchSession::Round& round, const ClientError& error);
  void accept(std::int32_t broker, const Asked& asked,
              const protocol::FetchResponse::Topic::Partition& said);
  void accept_divergence(Partition& partition, const TopicPartition& name,
                         const protocol::FetchResponse::Topic::Partition::EpochEndOffset& parts_at);
  ClientResult<std::map<TopicPartition, std::int64_t>> ends(
      const std::vector<TopicPartition>& partitions, std::int64_t which, Time deadline);

  // consumer_sessions.cc
  const Partition* find(const TopicPartition& name) const;
  void end_session(FetchSession& session);
  void end_sessions();
  void end_outdated_sessions(Time now);
  bool try_to_rest(std::int32_t broker, const Asked& asked, const Partition& partition, Time now);
  void update_sessions(const std::map<TopicPartition, std::int32_t>& resting,
                       std::map<std::int32_t, std::vector<Asked>>& by_broker);

  // These members never change.
  Clock& clock_;
  Trace& trace_;
  const ConsumerConfig config_;
  // These members change, and exist only in memory.
  Cluster cluster_;
  // Each assigned partition is in one of these two maps. A poll looks only at the first.
  std::map<TopicPartition, Partition> partitions_;
  std::map<TopicPartition, Partition> at_rest_;
  std::map<std::int32_t, FetchSession> sessions_;  // By broker.
  Time rest_ends_ = no_deadline;
  std::uint64_t metadata_changes_ = 0;         // The sessions began after this many changes.
  std::optional<TopicPartition> served_last_;  // The next poll() begins after this partition.
  std::map<std::int32_t, TopicPartition>
      fed_last_;  // A broker's next fetch begins after the partition that last got records.
  std::set<std::int32_t> fetching_;  // The brokers with a fetch in flight.
  std::set<std::string> renewing_;   // The topics whose metadata are being asked for.
  std::uint64_t last_assignment_ = 0;
  std::optional<ClientError> retrying_;
  std::function<bool()> allows_new_leader_;  // This callback may be empty.
  JumpListener jumped_;                      // So may this one.
  Time poll_ends_{};
  Condition arrived_;
  TaskGroup tasks_;
};

}  // namespace faultline::client
