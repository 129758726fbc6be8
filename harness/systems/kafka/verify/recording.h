// A Recording holds what the clients of one verification share: the history, its clock, and each
// client's progress.
//
// The clients run as fibers of one node, so the order of their calls is the order of the history's
// events.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "broker/client/consumer/consumer_config.h"
#include "broker/client/producer/producer_config.h"
#include "harness/systems/kafka/verify/plan.h"
#include "harness/systems/kafka/workloads/client_history.h"
#include "harness/systems/kafka/workloads/end_reader.h"
#include "runtime/env.h"

namespace faultline::harness::verify {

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
  std::int32_t leader = -1;  // The value is -1 if there is no leader.
};

/// Returns text such as "broker 2 leads partition 0".
std::string change_text(const LeaderChange& change);

class Recording final : public ClientHistory {
 public:
  /// Requires: both arguments outlive this object.
  Recording(Env& environment, const Plan& of_run) : env(environment), plan(of_run) {}

  /// Returns the time in the history, which stays at zero until begin_load().
  Time now() const override { return began_ ? Time(env.clock.now() - *began_) : Time{}; }
  void begin_load() { began_ = env.clock.now(); }
  /// Returns the deadline for a call that begins now, on the node's clock.
  Time deadline() const { return after(env.clock.now(), plan.timeout()); }
  /// Suspends. Returns: false if the fiber is cancelled.
  bool sleep(Duration time) const;

  std::vector<TopicPartition> partitions_of(const std::string& topic) const;
  /// In the history the partition is called Plan::short_name().
  checkers::PartitionIndex history_partition(const TopicPartition& partition) override;
  checkers::LogRecord history_record(const client::ConsumerRecord& record) override;
  client::ProducerConfig producer_config() const;
  /// Configures a consumer that has no position unless it is given one. From the copy topic it
  /// reads only committed records.
  client::ConsumerConfig consumer_config(const std::string& topic) const;

  std::int32_t new_process(const std::string& name);
  Sender new_sender(const std::string& name);
  /// Returns the sender's next record in two forms, one for the history and one for a producer.
  std::pair<checkers::LogRecord, client::ProducerRecord> new_record(
      Sender& sender, const TopicPartition& partition);
  void complete_send(const Sender& sender, checkers::OperationId send,
                     const client::ClientResult<client::Acknowledgement>& result);

  void note_commit(const std::string& group, const client::Offsets& offsets);
  /// Counts an error of the client called `name`. Returns: its text.
  std::string note(const std::string& name, const client::ClientError& error);

  /// Estimates the memory needed for the history, its check and its report.
  std::uint64_t memory_bytes() const;

  // These members never change.
  Env& env;
  const Plan& plan;
  // These members change, and exist only in memory.
  bool load_has_ended = false;  // If this is set, the writer returns and the groups catch up.
  bool stopping = false;        // If this is set, the clients finish their operations and return.
  /// The clients that have not had a successful operation yet.
  std::set<std::string> without_success;
  /// The number of partitions that each group member owns.
  std::map<std::string, std::size_t> owned;
  /// Each group's committed offsets, as far as its members know them.
  std::map<std::string, client::Offsets> committed;
  std::map<std::string, std::string> last_errors;  // The last error of each client.
  /// The first error that shows that a client cannot work on this cluster.
  std::optional<std::string> denied;
  /// The number of times that clients got each kind of error.
  std::map<std::string, std::uint64_t> errors;
  std::vector<LeaderChange> leader_changes;
  EndReader end_reader{*this};
  std::uint64_t acknowledged = 0;  // The number of acknowledged sends.
  std::uint64_t failed = 0;        // The number of failed sends, including indefinite sends.
  std::uint64_t waiting = 0;       // The number of sends in flight.

 private:
  std::optional<Time> began_;
  std::int32_t processes_ = 0;
  std::uint32_t senders_ = 0;
};

}  // namespace faultline::harness::verify
