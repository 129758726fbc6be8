// A client that polls the metadata of brokers that the harness cannot look into. It knows the
// leaders a little late, so a fault at a role may hit the previous holder.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/client/metadata.h"
#include "harness/systems/kafka/run_state.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {

inline constexpr std::string_view observer_name = "observer";

class ProtocolView final : public ClusterView {
 public:
  /// Adds the node of the client.
  explicit ProtocolView(RunState& state);

  bool begin() override;
  void stop();
  std::vector<std::int32_t> ids_of(const Target& target) const override;
  Stability stability() override { return {}; }
  LivenessFailure not_converged() const override { return {}; }
  Uuid topic_id(const std::string&) const override { return {}; }
  std::optional<Uuid> sole_topic(const std::string&) const override { return {}; }
  std::vector<ServedLog> served_logs(const TopicPartition&) const override { return {}; }
  std::optional<std::int64_t> replica_lag(const TopicPartition&) const override { return {}; }
  /// Returns the leaders and ISRs of the scenario's partitions, with the times of a result.
  std::vector<reports::LogTimeline> timelines() const;
  std::vector<reports::Row> status() const override;

 private:
  void run(Env& env);
  bool knows_all_leaders() const;
  void poll_any_broker(Env& env);
  void poll_broker(Env& env, std::int32_t broker);
  void poll_quorum(Env& env);
  void note(const client::Metadata& told, std::optional<std::int32_t> informant);
  void add_to_timeline(const std::string& name, const client::PartitionMetadata& partition);

  RunState& state_;
  const sim::NodeId node_;
  /// The newest metadata with a leader, by topic and partition.
  std::map<std::string, std::map<std::int32_t, client::PartitionMetadata>, std::less<>> topics_;
  std::map<std::string, std::size_t, std::less<>> partition_counts_;
  std::map<std::string, std::vector<reports::Leadership>> leaders_;  // On the world's clock.
  std::int32_t controller_ = -1;
  std::int32_t controller_epoch_ = -1;
};

}  // namespace faultline::harness
