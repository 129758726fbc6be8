// ProtocolView knows a cluster as a client can: from ApiVersions, Metadata, DescribeQuorum and
// FindCoordinator. It polls, so a fault at a role may hit the previous holder.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/cluster.h"
#include "harness/run/servers.h"
#include "harness/systems/kafka/run_state.h"

namespace faultline::harness {

inline constexpr std::string_view observer_name = "observer";

class ProtocolView final : public ClusterView {
 public:
  /// Adds the node of its client.
  ProtocolView(RunState& state, const Servers& servers);

  bool begin() override;
  std::vector<std::int32_t> ids_of(const Target& target) const override;
  bool lists(protocol::ApiKey request, std::optional<protocol::Version> version) const override;
  void refresh(client::Admin& admin) override;
  Stability stability() override;
  LivenessFailure not_converged() const override;
  Uuid topic_id(const std::string& name) const override { return topic_ids_.at(name); }
  std::optional<Uuid> sole_topic(const std::string& name) const override;
  std::vector<ServedLog> served_logs(const TopicPartition& partition) const override;
  std::optional<std::int64_t> replica_lag(const TopicPartition&) const override { return {}; }
  std::vector<reports::Row> status() const override;

  /// Returns the leaders and ISRs of the scenario's partitions, with the times of a result.
  std::vector<reports::LogTimeline> timelines() const;

 private:
  /// The last two answers of one broker.
  struct Answers {
    client::Metadata last;
    client::Metadata before;
  };

  void run(Env& env);
  bool has_target(Target::Kind kind) const;
  client::ClientResult<client::Metadata> ask(client::Cluster& cluster, std::int32_t broker);
  void poll_broker(Env& env, std::int32_t broker);
  void poll_controller(Env& env);
  void poll_coordinators(Env& env);
  void note(const client::Metadata& told, std::int32_t informant);
  void add_to_timeline(const std::string& name, const client::PartitionMetadata& partition);
  const client::PartitionMetadata* newest(const TopicPartition& partition) const;
  bool knows_all_roles() const;

  RunState& state_;
  const Servers& servers_;
  const sim::NodeId node_;
  std::map<protocol::ApiKey, std::pair<protocol::Version, protocol::Version>> versions_;
  std::map<std::int32_t, Answers> answers_;
  /// The newest metadata with a leader, and when that was told.
  std::map<TopicPartition, std::pair<client::PartitionMetadata, Time>> partitions_;
  std::map<std::string, Uuid> topic_ids_;
  std::map<std::string, std::vector<reports::Leadership>> leaders_;  // On the world's clock.
  std::map<std::pair<Target::Kind, std::string>, std::int32_t> coordinators_;
  std::int32_t controller_ = -1;
  std::int32_t controller_epoch_ = -1;
  bool is_at_rest_ = false;  // As of the last refresh().
};

}  // namespace faultline::harness
