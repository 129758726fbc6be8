// Verification: writes and reads through a running Kafka-compatible cluster, and records a history
// for the log's checkers.
//
// It uses only Kafka's protocol and `Env`, so tests can run it in the simulator. Its clients are
// those of a scenario (load.h).
//
// Call the member functions in declaration order. Each one suspends, and returns early if its fiber
// is cancelled. stop() and remove() may be called after a failed step.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/verify/recording.h"
#include "harness/systems/kafka/verify/retention.h"

namespace faultline::harness::verify {

/// A topic or a group that was made for the verification.
struct Resource {
  std::string kind;  // The kind is "topic" or "group".
  std::string name;
  std::string error{};  // The reason why the resource could not be removed.
};

struct FinalRead {
  std::vector<TopicPartition> unread{};  // The partitions that were not read to their end.
  std::string last_error{};              // The last error from an unread partition.
  std::vector<TrimmedLog> trimmed{};
};

class Verification {
 public:
  /// Requires: plan.cluster is valid; `env` outlives this.
  Verification(Env& env, Plan plan);

  /// Discovers the brokers, and chooses the partition count and replication factor if the plan has
  /// none. Returns: the number of brokers.
  client::ClientResult<std::size_t> connect();
  /// Returns the cluster's errors, such as TOPIC_AUTHORIZATION_FAILED or
  /// INVALID_REPLICATION_FACTOR.
  client::ClientResult<> create_topics();
  /// Returns the topic's value for each of `keys` that the cluster reports.
  std::map<std::string, std::string> topic_settings(const std::vector<std::string>& keys);
  /// Starts the clients, and waits until each has completed an operation successfully. The
  /// history's clock starts at the first write.
  /// Errors: invalid_argument (the cluster denied a client access), timed_out, cancelled. The error
  /// detail identifies the client.
  Result<> start();
  /// Ends the writer and the readers. It does not suspend.
  void end_load();
  /// Ends the load, and waits until each group has committed all records of the topic.
  /// Errors: timed_out; cancelled. The detail names the group.
  Result<> let_groups_catch_up();
  /// Waits until the clients have finished their operations.
  void stop();
  /// Tries until Plan::wait_max has passed.
  FinalRead read_to_end();
  /// Removes the groups and the topics. Returns: those that may still exist.
  std::vector<Resource> remove();

  const Plan& plan() const { return plan_; }
  const std::vector<Resource>& made() const { return made_; }
  Recording& recording() { return recording_; }

 private:
  Result<> wait_for_leaders(Time deadline);
  Result<> form_groups(Time deadline);
  Result<> wait_until(const std::function<std::string()>& laggard, const char* complaint,
                      Time deadline);
  void spawn(const std::string& name, const std::function<void(Env&)>& body);
  /// Spawns a producer or a member.
  template <class Kind>
  void spawn(const std::string& name, const Kind& spec, std::int64_t index,
             void (*body)(Env&, WorkloadState&, const Kind&, MemberLife&));
  void watch_leaders();
  TopicSettings settings_of(const std::string& topic, const std::vector<std::string>& keys);
  /// Returns false if the start of the log cannot be found out.
  bool note_log_start(const TopicPartition& partition, FinalRead& result);

  Plan plan_;
  Scenario load_;
  Recording recording_;
  client::Admin admin_;
  std::vector<Resource> made_;
  std::vector<std::string> started_;  // The names of the clients.
  std::set<std::string> running_;
  std::uint32_t senders_ = Recording::writer_number + 1;
  std::map<std::string, TopicSettings> retention_at_end_;  // By topic.
  TaskGroup clients_;
  TaskGroup observers_;
};

}  // namespace faultline::harness::verify
