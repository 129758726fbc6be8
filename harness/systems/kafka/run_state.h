// The state that all parts of a run share. To that of the workloads it adds the simulated world,
// the view of the cluster, and what the checks have seen. Each member has several users: state of
// one workload belongs to that workload (workloads/workload.h).
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/client/config.h"
#include "broker/client/error.h"
#include "broker/client/record.h"
#include "checkers/finding_list.h"
#include "harness/run/run.h"
#include "harness/run/servers.h"
#include "harness/systems/kafka/client_errors.h"
#include "harness/systems/kafka/clients/workload_state.h"
#include "harness/systems/kafka/cluster/cluster_view.h"
#include "harness/systems/kafka/rule_sets.h"
#include "harness/systems/kafka/spec/spec.h"
#include "harness/systems/kafka/topics/deletions.h"
#include "harness/systems/kafka/topics/setting_changes.h"
#include "sim/world.h"

namespace faultline::harness {

/// Returns whether the client did not send a request, because the broker does not list it.
bool is_unlisted(const client::ClientError& error);

class SecureCluster;

struct RunState : WorkloadState, Deletions {
  explicit RunState(Run& of_run);

  Time now() const override { return world.now(); }
  Time began() const override { return run.began(); }
  Duration within_workload(Duration pause) const override;
  /// It has room for eight round trips, because a request may need a connection, a login and a
  /// replication.
  Duration own_timeout() const override {
    return std::max<Duration>(2s, 16 * scenario.network.latency.high);
  }
  /// Returns whether a sole broker has been wiped. It then begins another cluster, in which epochs,
  /// offsets and producer ids begin again.
  bool has_lost_cluster() const;
  /// Notes that `node` is about to delete and recreate the topic, which invalidates what is known
  /// about the topic.
  void topic_goes(const std::string& topic, const std::string& node);
  /// Return a server's node and its id. Our "broker-N" has the id N, but a program may have
  /// another.
  std::string node_of(std::int32_t broker) const;
  std::int32_t id_of(const std::string& server) const;
  /// Notes the id that Metadata has given for a program.
  void note_id(const std::string& server, std::int32_t id) { stated_ids_[server] = id; }
  /// Returns how far the run's clock may be behind that of real servers.
  Duration clock_lag() const { return servers_ == nullptr ? Duration{} : servers_->clock_lag(); }
  /// Requires: `servers` outlive the run.
  void follow_clock_of(const Servers& servers) { servers_ = &servers; }
  void unexpected_error(const std::string& node, std::string variant, std::string what) override {
    errors.add({now(), node, std::move(variant), std::move(what)});
  }
  /// Records an unexpected error that a client got. `context` begins the sentence.
  void unexpected_error_at(const std::string& node, const client::ClientError& error,
                           const std::string& context = {});
  /// Records the findings of a white-box check that has just run.
  void report(std::vector<checkers::Finding> findings);
  /// Records the findings, and counts that the rules of `set` were applied to `things` items.
  void report(const checkers::RuleSet& set, std::vector<checkers::Finding> findings,
              std::uint64_t things = 1);
  void check_error(const std::string& node, const client::ClientError& error) override;
  void check_coordinator_error(const std::string& node, const client::ClientError& error) override;
  /// Notes a call of a workload's client, and checks its error code (error_table.h).
  void observe(const std::string& node, const client::ObservedCall& call);
  client::ClusterConfig cluster_config(const std::string& client_id,
                                       Duration request_timeout) const override;
  /// Like cluster_config(), for a client whose calls go to observe().
  client::ClusterConfig observed_config(const std::string& client_id, Duration request_timeout);
  client::ClusterConfig application_config(const std::string& client_id,
                                           Duration request_timeout) override;
  bool lists(protocol::ApiKey request) const override { return view->lists(request); }
  bool needs_sizes() const override;
  bool may_be_deleted(const TopicPartition& partition, std::int64_t offset) const override;
  /// Returns whether the topic syncs records before it acknowledges them.
  bool syncs(std::string_view topic) const { return topics[topic].syncs; }
  std::int32_t min_insync_replicas(std::string_view topic) const {
    return topics[topic].min_insync_replicas;
  }
  bool allows_unclean_election(std::string_view topic) const {
    return topics[topic].allows_unclean_election;
  }

  /// Like the function of topic_settings.h, but it also knows the topics that clients have made.
  std::vector<std::string_view> topic_values(std::string_view topic, std::string_view key,
                                             std::string_view broker_key,
                                             std::string_view standard) const;

  // White-box checks run ten times a second, and the fault that led to a finding usually lasted
  // some seconds.
  static constexpr Duration sighting_background = 5s;
  /// The number of findings per anomaly that are reported in full.
  static constexpr std::uint32_t findings_spelled_out = 8;

  // These members never change.
  Run& run;
  const std::uint64_t seed;
  sim::World& world;
  const TopicTable::Made& made_topics = topics.made();
  // The deployment sets these before any node runs.
  ClusterView* view = nullptr;
  SecureCluster* security = nullptr;  // This pointer is set only with `cluster.secure`.

  // The workloads and the monitors both write these.
  ClientErrors errors;
  /// The times in these findings count from the start of the run.
  checkers::FindingList seen_inside;
  SettingChanges settings;

  // One side tells the other these facts.
  /// When an admin last asked for a server to become a voter, by server id. The server may become a
  /// voter for as long as the request may be in flight.
  std::map<std::int32_t, Time> asked_to_vote;
  /// The brokers that wait for add_broker. Their processes exit as soon as they start.
  std::set<std::string> absent_brokers;
  /// The kinds of state that a simulated broker has reported as expired.
  struct {
    bool offsets = false;
    bool groups = false;
    bool producers = false;
  } expired;
  /// The highest epoch in which a broker has led each partition, by the partition's name. It is
  /// unset if the brokers cannot be looked into.
  std::optional<std::map<std::string, std::int32_t>> led_epochs;
  /// Whether the final audit, after the last power loss of all servers, has begun.
  bool auditing = false;

 private:
  const Servers* servers_ = nullptr;
  std::map<std::string, std::int32_t> stated_ids_;
};

}  // namespace faultline::harness
