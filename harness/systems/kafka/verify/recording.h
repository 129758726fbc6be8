// A Recording holds what the clients of one verification share: the history, its clock, and each
// client's progress.
//
// The clients run as fibers of one node, so the order of their calls is the order of the history's events.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "broker/client/consumer/consumer_config.h"
#include "broker/client/error.h"
#include "broker/client/producer/delivery.h"
#include "broker/client/producer/producer_config.h"
#include "checkers/history.h"
#include "harness/systems/kafka/verify/plan.h"
#include "runtime/env.h"

namespace faultline::harness::verify {

/// The records of a poll, in the history's format.
struct PolledRecords {
  std::vector<checkers::LogRecord> records;
  std::vector<checkers::RecordAttributes> attributes;
};

/// A client that writes: its process in the history, and the number of its next record.
struct Sender {
  std::string name;
  std::int32_t process = 0;
  std::int64_t next_value = 0;
};

/// A change of a partition's leader, as the cluster's metadata have shown it.
struct LeaderChange {
  Time at{};
  TopicPartition partition;
  std::int32_t leader = -1;  // -1: none
};

/// "broker 2 leads partition 0".
std::string change_text(const LeaderChange& change);

class Recording {
 public:
  /// Requires: both outlive this.
  Recording(Env& environment, const Plan& of_run) : env(environment), plan(of_run) {}

  /// The time of the history. It stays at zero until begin_load().
  Time now() const { return began_ ? Time(env.clock.now() - *began_) : Time{}; }
  void begin_load() { began_ = env.clock.now(); }
  /// Returns the deadline for a call that begins now, on the node's clock.
  Time deadline() const { return after(env.clock.now(), plan.timeout()); }
  /// Suspends. Returns: false if the fiber is cancelled.
  bool sleep(Duration time) const;

  std::vector<TopicPartition> partitions_of(const std::string& topic) const;
  /// In the history the partition is called Plan::short_name().
  checkers::PartitionIndex index_of(const TopicPartition& partition);
  client::ProducerConfig producer_config() const;
  /// Configures a consumer that has no position unless it is given one. From the copy topic it
  /// reads only committed records.
  client::ConsumerConfig consumer_config(const std::string& topic) const;

  std::int32_t new_process(const std::string& name);
  Sender new_sender(const std::string& name);
  /// The sender's next record, for the history and for a producer.
  std::pair<checkers::LogRecord, client::ProducerRecord> new_record(Sender& sender, const TopicPartition& partition);
  void complete_send(const Sender& sender, checkers::OperationId send,
                     const client::ClientResult<client::Acknowledgement>& result);
  /// A payload that no client has sent gets a value that the checkers know as garbage.
  void add_polled(std::span<const client::ConsumerRecord> polled, PolledRecords& to);
  /// An assign, a seek or a subscribe that takes no time. `group` may be empty.
  void record_positioning(checkers::OperationKind kind, std::int32_t process, std::span<const checkers::LogRecord> partitions,
                          const std::string& group = {});
  /// Lists the partitions with their offsets. A partition that is not in `offsets` gets no_offset.
  std::vector<checkers::LogRecord> listed(const client::PartitionSet& partitions, const client::Offsets& offsets = {});

  void note_commit(const std::string& group, const client::Offsets& offsets);
  /// Counts an error of the client called `name`. Returns: its text.
  std::string note(const std::string& name, const client::ClientError& error);

  /// An estimate of the memory that the history takes, together with its check and its page.
  std::uint64_t memory_bytes() const;

  // Constant after construction.
  Env& env;
  const Plan& plan;
  // Volatile.
  checkers::HistoryRecorder recorder;
  bool load_has_ended = false;                       // the writer returns, and the groups catch up
  bool stopping = false;                             // the clients finish their operations and return
  std::set<std::string> without_success;             // clients that have not had their first success yet
  std::map<std::string, std::size_t> owned;          // how many partitions each member of a group has
  std::map<std::string, client::Offsets> committed;  // by group, as far as its members know
  std::map<std::string, std::string> last_errors;    // by client
  std::optional<std::string> denied;                 // the first error that says that a client cannot work on this cluster
  std::map<std::string, std::uint64_t> errors;       // how often clients got each kind
  std::vector<LeaderChange> leader_changes;
  std::uint64_t acknowledged = 0;  // sends
  std::uint64_t failed = 0;        // sends, the indefinite ones included
  std::uint64_t waiting = 0;       // sends

 private:
  std::optional<Time> began_;
  std::int32_t processes_ = 0;
  std::uint32_t senders_ = 0;
};

}  // namespace faultline::harness::verify
