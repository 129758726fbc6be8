// TopicAdmin changes the scenario's topics, and tells the checks what it may have changed. Both the
// random admins and the [[action]] tables use it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

/// Returns whether a later attempt may succeed.
inline bool may_pass(const client::ClientError& error) {
  return error.retriable() || error.is_transport();
}

/// Each function makes one attempt, and suspends.
class TopicAdmin {
 public:
  TopicAdmin(Env& env, RunState& state, const std::string& node);

  Time deadline() const;
  /// `which` is client::earliest_offset or client::latest_offset.
  client::ClientResult<std::int64_t> offset_of(const TopicPartition& partition, std::int64_t which);
  /// `choose` gets the start and the end of the log, and returns the first offset to keep. Errors:
  /// OFFSET_NOT_AVAILABLE if the log is empty.
  client::ClientResult<> delete_records(
      const TopicPartition& partition,
      const std::function<std::int64_t(std::int64_t start, std::int64_t end)>& choose);
  /// A partition without replicas has its move cancelled. Errors: that of the first partition.
  client::ClientResult<> reassign(
      const std::map<TopicPartition, std::optional<std::vector<std::int32_t>>>& targets);
  client::ClientResult<> elect_leader(const TopicPartition& partition, protocol::ElectionType type);
  client::ClientResult<> alter_config(const std::string& topic,
                                      const std::vector<client::ConfigChange>& changes);
  /// Returns only when the new topic stands. Errors: LEADER_NOT_AVAILABLE while another admin is at
  /// the same work.
  client::ClientResult<> recreate_topic(const std::string& topic);
  /// Retries until the brokers have dropped these dynamic settings. An empty `broker` means those
  /// of the whole cluster. Returns false if the process ends first.
  bool remove_settings(const std::string& broker, const std::vector<std::string>& keys);

  const client::ClusterConfig config;
  client::Admin admin;
  client::Admin admin_once;  // This client never retries.

 private:
  Env& env_;
  RunState& state_;
  const std::string& node_;
};

}  // namespace faultline::harness
