#include "harness/systems/broker/cluster/cluster_plan.h"

#include <algorithm>

#include "broker/controller/users.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/spec/differences.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"

namespace faultline::harness {
namespace {

Uuid sample_id(const RandomSource& source, std::string_view name) {
  RandomStream random = source.stream(name);
  const std::uint64_t high = random.next();
  const std::uint64_t low = random.next();
  return Uuid::of(high, low);
}

// Each switch is a row of kafka_differences().
OwnFeatures own_features(const Scenario& scenario) {
  const Like like = spec_of(scenario).like;
  if (like == Like::faultline) return {};
  return {.fast_failover = false,
          .eligible_leaders = like == Like::kafka_4,
          .compares_logs = false,
          .confirms_offsets = false,
          .syncs_internal_topics = false,
          .defers_after_refusal = false,
          .has_retention_grace = !imitates_silent_losses(scenario),
          .stores_share_start = !imitates_silent_losses(scenario)};
}

// Sets the listeners, the mechanism and the authorizer of a server, and its first user.
Result<> plan_security(Server& server) {
  server.config.listeners.insert(0, "SASL_SSL://");
  server.config.advertised_listeners.insert(0, "SASL_SSL://");
  for (const auto& [key, value] : security_settings()) TRY(set_property(server.config, key, value));
  const auto& [salt, iterations, salted] = salted_super_password();
  server.format->first_users = {
      controller::record_of({.user = super_user_name,
                             .mechanism = static_cast<std::int8_t>(super_user_mechanism),
                             .iterations = iterations,
                             .salt = Blob(salt.begin(), salt.end()),
                             .salted_password = Blob(salted.begin(), salted.end())})
          .value()};
  return {};
}

class Plan {
 public:
  Plan(const Scenario& scenario, std::uint64_t seed)
      : scenario_(scenario),
        ids_(RandomSource(seed).child("cluster ids")),
        voters_(voter_names(scenario)),
        settings_(server_settings(scenario)) {}

  Result<std::vector<Server>> run() const {
    std::vector<Server> servers;
    for (const std::string& name : server_names(scenario_)) servers.push_back(TRY(server(name)));
    return servers;
  }

 private:
  bool is_voter(const std::string& name) const {
    return std::find(voters_.begin(), voters_.end(), name) != voters_.end();
  }

  static std::string quorum_address(const std::string& name) {
    return name + ":" + std::to_string(controller_port);
  }

  Result<Server> server(const std::string& name) const {
    Server server{.name = name, .config = {}, .format = {}};
    BrokerConfig& config = server.config;
    config.node_id = server_id(name);
    config.listeners = "0.0.0.0:" + std::to_string(broker_port);
    config.advertised_listeners = name + ":" + std::to_string(broker_port);
    if (is_broker(name)) config.rack = rack_of(scenario_, name);
    config.own = own_features(scenario_);

    // Accept any future timestamp. A fault can permanently set a clock back by days, and that
    // broker would otherwise refuse every record for the rest of the run.
    if (!limits_future_timestamps(scenario_))
      config.topic_defaults.message_timestamp_after_max_ms = INT64_MAX;
    // Disable the reserve on unlimited disks. A `disk_full` fault gives such a disk a temporary
    // limit, and a node that starts during the fault would size its reserve by that limit.
    if (scenario_.disk.capacity_bytes == 0) config.disk_reserve_bytes = 0;

    fit_coordinators(config);
    if (is_cluster(scenario_)) {
      join(server);
      if (spec_of(scenario_).cluster.secure) TRY(plan_security(server));
    }

    for (const auto& [key, value] : settings_) TRY(apply_server_setting(config, key, value.text));
    TRY(config.validate());
    return server;
  }

  // Keeps the internal topics small, because each of their partitions costs as much as a partition
  // of the scenario's topics.
  void fit_coordinators(BrokerConfig& config) const {
    const auto replicas = static_cast<std::int16_t>(replication_of(scenario_, Topic()));
    config.offsets_topic_num_partitions = config.transaction_state_log_num_partitions = 2;
    config.offsets_topic_replication_factor = config.transaction_state_log_replication_factor =
        replicas;
    config.transaction_state_log_min_isr = std::min<std::int16_t>(replicas, 2);
  }

  // Configures the server's roles, quorum addresses and storage format for a multi-node cluster.
  void join(Server& server) const {
    BrokerConfig& config = server.config;
    const char* broker_roles = is_voter(server.name) ? "broker,controller" : "broker";
    config.process_roles = is_broker(server.name) ? broker_roles : "controller";
    config.cluster_id = to_string(sample_id(ids_, "cluster"));
    std::ranges::copy(sample_id(ids_, "cluster key").bytes,
                      config.cluster_key.emplace().secret.begin());
    if (is_voter(server.name))
      config.controller_listeners = "0.0.0.0:" + std::to_string(controller_port);

    std::vector<raft::Voter> voters;
    for (const std::string& voter : voters_) {
      std::string& all = config.controller_quorum_bootstrap_servers;
      all +=
          (all.empty() ? "" : ",") + std::to_string(server_id(voter)) + "@" + quorum_address(voter);
      voters.push_back({.key = replica_key(server_id(voter), sample_id(ids_, voter)),
                        .endpoint = quorum_address(voter)});
    }
    server.format = format_among(raft::VoterSet(std::move(voters)), config.node_id,
                                 config.cluster_id, sample_id(ids_, server.name));
  }

  const Scenario& scenario_;
  const RandomSource ids_;
  const std::vector<std::string> voters_;
  const ConfigMap settings_;
};

}  // namespace

Result<std::vector<Server>> plan_cluster(const Scenario& scenario, std::uint64_t seed) {
  return Plan(scenario, seed).run();
}

}  // namespace faultline::harness
