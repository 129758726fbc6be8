// A Recording is the WorkloadState of one verification. It knows nothing about the cluster's faults
// and settings, so it counts the errors of its clients and reports none as unexpected.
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

#include "harness/systems/kafka/clients/end_reader.h"
#include "harness/systems/kafka/clients/member_life.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "harness/systems/kafka/verify/plan.h"
#include "runtime/env.h"

namespace faultline::harness::verify {

/// A change of a partition's leader, as the cluster's metadata have shown it.
struct LeaderChange {
  Time at{};
  TopicPartition partition;
  std::int32_t leader = -1;  // The value is -1 if there is no leader.
};

/// Returns text such as "broker 2 leads partition 0".
std::string change_text(const LeaderChange& change);

bool is_lack_of_right(protocol::ErrorCode code);

/// What the clients have achieved, by the history so far.
struct Achieved {
  std::uint64_t acknowledged = 0;  // The number of acknowledged sends.
  std::uint64_t failed = 0;        // The number of failed sends, including indefinite sends.
  std::uint64_t waiting = 0;       // The number of sends in flight.
  std::set<checkers::PartitionIndex> written;  // The partitions that have acknowledged a send.
  /// The consumers that have read a record, and the members that have committed one.
  std::set<std::string> working;
  std::map<std::string, std::size_t> owned;  // The number of partitions of each member.
};

class Recording final : public WorkloadState {
 public:
  /// The number of the writer among the senders of records (record_number.h).
  static constexpr std::uint32_t writer_number = 0;

  /// Requires: all arguments outlive this object.
  Recording(Env& environment, const Plan& of_run, const Scenario& load)
      : WorkloadState(load, environment.random, BrokersOf::user), env(environment), plan(of_run) {}

  /// Returns the time in the history, which stays at zero until begin_load().
  Time now() const override { return began_ ? Time(env.clock.now() - *began_) : Time{}; }
  Time began() const override { return Time{}; }
  void begin_load() { began_ = env.clock.now(); }
  Duration own_timeout() const override { return plan.timeout(); }
  /// Returns the deadline for a call that begins now, on the node's clock.
  Time deadline() const { return after(env.clock.now(), plan.timeout()); }
  /// Suspends. Returns: false if the fiber is cancelled.
  bool sleep(Duration time) const;

  /// All clients have the user's settings, including the client id, which quotas depend on.
  client::ClusterConfig cluster_config(const std::string& /*client_id*/,
                                       Duration /*request_timeout*/) const override {
    return plan.cluster;
  }

  /// A drill cannot be repeated, so no commit may hide the loss of the one before.
  bool checks_each_commit() const override { return true; }
  bool skips_unreadable_records() const override { return false; }

  /// In the history the partition is called Plan::short_name().
  checkers::PartitionIndex history_partition(const TopicPartition& partition) override;
  /// Checks only the value, because a cluster may be set up to replace timestamps or add headers.
  checkers::LogRecord history_record(const client::ConsumerRecord& record) override;

  void check_error(const std::string& node, const client::ClientError& error) override;
  void note_retry(const std::string& node, const client::ClientError& error) override {
    check_error(node, error);
  }
  void unexpected_error(const std::string& /*node*/, std::string variant,
                        std::string /*what*/) override {
    ++errors[variant];
  }

  const Achieved& achieved();
  /// Estimates the memory needed for the history, its check and its report.
  std::uint64_t memory_bytes() const;

  // These members never change.
  Env& env;
  const Plan& plan;
  // These members change, and exist only in memory.
  std::map<std::string, std::string> last_errors;  // The last error of each client.
  /// The first error that shows that a client cannot work on this cluster.
  std::optional<std::string> denied;
  /// The number of times that clients got each kind of error.
  std::map<std::string, std::uint64_t> errors;
  std::vector<LeaderChange> leader_changes;
  /// How often the metadata have shown a new leader epoch or another ISR of a partition.
  std::uint64_t partition_changes = 0;
  bool lacks_right = false;  // Whether any client has got an error of authorization.
  EndReader end_reader{*this};
  std::map<std::string, MemberLife> members;  // Of the writer and of the groups, by name.

 private:
  void count(const checkers::LogOperation& completed);

  std::optional<Time> began_;
  Achieved achieved_;
  std::size_t operations_seen_ = 0;
  std::vector<std::size_t> uncounted_;  // The operations seen that had not completed.
};

}  // namespace faultline::harness::verify
