#include "harness/systems/kafka/cluster/program_brokers.h"

#include <algorithm>

#include "harness/programs/server_programs.h"
#include "harness/systems/kafka/cluster/cluster_plan.h"
#include "harness/systems/kafka/findings.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

constexpr Duration role_refresh_interval = 500ms;

TemplateNames broker_template_names(const Scenario& scenario) {
  std::string config;
  for (const auto& [key, value] : spec_of(scenario).cluster.config)
    config += key + "=" + value.text + "\n";
  return {{{"peers", broker_names(scenario)}, {"voters", voter_names(scenario)}},
          {{"config", config}}};
}

class ProgramBrokers final : public KafkaDeployment {
 public:
  explicit ProgramBrokers(Run& run) : run_(run), state_(run), retention_(state_), servers_(run) {
    broker_on = [](sim::NodeId) { return nullptr; };
    servers_.add(state_.spec.cluster.program, broker_template_names(run.scenario));
    clients_.emplace(state_);
    observer_ = run.add_node("observer", [this](Env& env) { follow_leaders(env); });
  }

  bool set_up() override {
    are_ready_ = servers_.await_ready();
    if (!are_ready_ || !clients_->create_topics()) return false;
    run_.world.restart(observer_, Duration{});
    const auto all_lead = [this] { return partitions_.size() == state_.partitions_of({}).size(); };
    return is_set_up_ =
               run_.wait_until(all_lead, after(state_.now(), catch_up_bound(run_.scenario)));
  }

  void stop_workload() override {
    clients_->note_end_of_workload();
    clients_->stop();
    run_.world.kill(observer_);
  }

  void settle() override {
    servers_.await_ready();
    clients_->finish(after(state_.now(), catch_up_bound(run_.scenario)));
  }

  void check() override {
    servers_.check();
    if (!are_ready_) return;
    collect_findings(state_, {.clients = *clients_,
                              .retention = retention_,
                              .not_converged = {},
                              .core_failure = {},
                              .proof = {run_.began(), state_.now()},
                              .set_up = is_set_up_});
  }

  void report_unexpected_errors() override { harness::report_unexpected_errors(state_); }
  void on_fault(const FaultSpec& fault, const std::string& node) override {
    servers_.on_fault(fault, node);
  }
  std::vector<reports::Row> status() const override { return servers_.status(); }

  std::string server_with_id(std::int32_t id) const override {
    return "broker-" + std::to_string(id);
  }

  NodeNames resolve(std::string_view role) const override {
    const Target target = *parse_target(role);
    const client::PartitionMetadata& partition = partitions_.at(target.partition);
    NodeNames names;
    for (const std::int32_t id : partition.replicas) {
      const bool is_meant = (id == partition.leader) == (target.kind == Target::Kind::leader);
      const std::string name = "broker-" + std::to_string(id);
      if (is_meant && std::ranges::count(run_.topology.servers, name) > 0) names.push_back(name);
    }
    if (target.kind == Target::Kind::follower) names.resize(std::min<std::size_t>(names.size(), 1));
    return names;
  }

 private:
  // Polls the metadata to track each partition's leader. The highest leader epoch wins, because an
  // isolated broker reports stale leaders.
  void follow_leaders(Env& env) {
    client::Cluster cluster(env, state_.cluster_config("observer", role_refresh_interval),
                            "observer");
    do {
      const client::ClientResult<client::Metadata> told =
          cluster.describe(std::nullopt, after(env.clock.now(), role_refresh_interval));
      for (const TopicPartition& name :
           told ? state_.partitions_of({}) : std::vector<TopicPartition>()) {
        const auto topic = told->topics.find(name.topic);
        if (topic == told->topics.end() || !topic->second.partitions.contains(name.partition))
          continue;
        const client::PartitionMetadata& partition = topic->second.partitions.at(name.partition);
        if (partition.leader < 0) continue;

        client::PartitionMetadata& known =
            partitions_.try_emplace(to_string(name), partition).first->second;
        if (partition.leader_epoch <= known.leader_epoch) continue;
        known = partition;
        run_.events.add(
            {"partition.leader",
             "broker-" + std::to_string(known.leader),
             "leads " + to_string(name) + " in leader epoch " + std::to_string(known.leader_epoch),
             {name}});
      }
    } while (sleep_until(after(env.clock.now(), role_refresh_interval)));
  }

  // These members never change.
  Run& run_;
  sim::NodeId observer_ = sim::no_node;
  // These members change, and exist only in memory.
  RunState state_;
  RetentionMonitor retention_;  // This monitor receives no events from external brokers.
  ServerPrograms servers_;
  std::optional<ScenarioClients> clients_;
  // Each partition's last metadata that had a leader, keyed by partition name.
  std::map<std::string, client::PartitionMetadata> partitions_;
  bool are_ready_ = false;
  bool is_set_up_ = false;
};

}  // namespace

void check_program_brokers(const Scenario& scenario, Problems& problems) {
  if (!has_program_brokers(scenario) || !problems.all_was_read()) return;

  const KafkaSpec& spec = spec_of(scenario);
  const Cluster& cluster = spec.cluster;
  check_program(cluster.program, true, broker_template_names(scenario), "cluster.program",
                problems);
  if (!is_like_kafka(scenario))
    problems.add("cluster.program",
                 "set like = \"kafka-4\" or \"kafka-3\", so that the clients wait as long as real "
                 "brokers take");

  const auto refuse = [&](bool is_used, const std::string& path) {
    if (is_used)
      problems.add(path,
                   "this setting needs Faultline's own broker, but the brokers are a program");
  };
  refuse(cluster.dedicated_controllers.high, "cluster.dedicated_controllers");
  refuse(cluster.racks.high > 0, "cluster.racks");
  refuse(cluster.directories.high > 1, "cluster.directories");
  refuse(cluster.secure, "cluster.secure");
  refuse(!cluster.first_config.empty(), "cluster.first_config");
  refuse(spec.spare_last_copy, "disk.spare_last_copy");
  refuse(spec.liveness.core != CoreKind::all, "liveness.core");
  refuse(!spec.properties.empty(), "property");
  refuse(!scenario.bugs.empty(), "bugs");
  refuse(any_admin_does(scenario, AdminAction::recreate_topic) ||
             any_admin_does(scenario, AdminAction::change_voters),
         "admin");
}

std::unique_ptr<KafkaDeployment> deploy_program_brokers(Run& run) {
  return std::make_unique<ProgramBrokers>(run);
}

}  // namespace faultline::harness
