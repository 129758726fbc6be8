#include "harness/systems/broker/deployment.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/cluster/simulated_brokers.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/broker/faults/damage_guard.h"
#include "harness/systems/broker/liveness/majority_proof.h"
#include "harness/systems/broker/memory_view.h"
#include "harness/systems/broker/monitors/monitors.h"
#include "harness/systems/broker/monitors/watched_cluster.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {
namespace {

constexpr Duration audit_restart = 10ms;
constexpr Duration audit_time = 5s;

class BrokerDeployment final : public KafkaDeployment, public BrokerInsides {
 public:
  BrokerDeployment(Run& run, MonitorScope scope)
      : KafkaDeployment(std::make_unique<BrokerState>(run)),
        world_(run.world),
        spec_(spec_of(run.scenario)),
        state_(static_cast<BrokerState&>(state())),
        watched_(state_, hosts_, damage_guard_.ledger(), scope) {
    broker_on = [this](sim::NodeId node) {
      const BrokerHost* const host = watched_.host_on(node);
      return host == nullptr ? nullptr : host->broker();
    };
    if (run.events.has_listener())
      world_.on_event([this](const sim::TraceEvent& traced) { log_trace_event(state_, traced); });

    if (spec_.cluster.secure) state_.security = &security_.emplace(world_);
    state_.view = &view_;
    add_servers();
    add_clients(brokers_);
    if (spec_.liveness.core != CoreKind::all) core_.emplace(watched_, clients().senders());
    world_.set_damage_filter([this](sim::NodeId node, std::string_view path, sim::FaultKind kind) {
      return damage_guard_.allows(*hosts_.at(node.value()), path, kind);
    });
  }

  void start_workload() override {
    KafkaDeployment::start_workload();
    watched_.set_at_work(true);
  }

  void stop_workload() override {
    clients().note_end_of_workload();
    for (const auto& host : hosts_) host->heal();
    if (core_) {  // The clients keep working during this phase.
      run_.events.add_phase("phase.majority", "a majority heals, the rest is frozen");
      core_->sample();
      run_.heal();
      majority_has_failed_ = !core_->run();
    }
    clients().stop();
    if (core_) core_->thaw();
  }

  void settle() override {
    if (run_.skips(
            run_.is_beyond_fault_model(),
            "the invariants in runs beyond the fault model, because they need not hold there"))
      return monitors_.settle_histories();
    if (!majority_has_failed_) catch_up();
  }

  // Cuts the power of all servers once more, and checks what they recover.
  void audit() override {
    watched_.set_at_work(false);
    state_.auditing = true;
    proved_ = world_.now();
    if (run_.is_beyond_fault_model()) return;

    run_.events.add_phase(audit_phase, "the audit: all servers lose power once more");
    if (!state_.checks_invariants()) return;
    check_at_rest();
    if (is_like_kafka(run_.scenario)) return;  // Kafka does not survive that power loss.

    std::uint64_t starts = 0;
    watched_.before_power_loss();
    for (const auto& host : hosts_) {
      starts += host->starts() + 1;
      world_.crash(host->node());
      world_.restart(host->node(), audit_restart);
    }

    run_.wait_until([&] { return brokers_.starts() >= starts && brokers_.are_ready(); },
                    within(audit_time));
    watched_.after_power_loss();
  }

  void check() override {
    brokers_.check();
    monitors_.add_to(run_.result);
    std::vector<Metric>& metrics = run_.result.metrics;
    if (security_) {
      metrics.push_back(
          {"access_passed", "users' attempts that passed", security_->attempts_passed});
      metrics.push_back(
          {"access_refused", "users' attempts that were refused", security_->attempts_refused});
    }

    if (core_ && is_set_up()) core_->add_to(run_.result);

    Evidence seen = evidence();
    seen.changes = monitors_.log_changes();
    if (core_) seen.core_failure = core_->failure();
    seen.lost_quorum = brokers_.lost_quorum();
    seen.proof.at = std::min(proved_, world_.now());
    conclude(seen);
  }

  void report_unexpected_errors() override {
    KafkaDeployment::report_unexpected_errors();
    if (std::optional<checkers::Finding> gap = monitors_.take_gap()) run_.report(*std::move(gap));
  }

  void before_end(const std::string& node) override {
    KafkaDeployment::before_end(node);
    watched_.before_end(brokers_.host_named(node));
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    KafkaDeployment::on_fault(fault, node);
    const bool has_new_disk =
        fault.kind == FaultKind::wipe ||
        (is_of_operator(fault.kind) && fault.kind != FaultKind::force_recovery);
    if (!has_new_disk) return;

    if (const BrokerHost* const host = brokers_.host_named(node)) watched_.wiped(*host);
    // An operator recreates the topics that a single broker has lost. In a cluster, the quorum
    // still knows the topics.
    if (!is_cluster(run_.scenario)) clients().create_topics_again(fault.restart_after->low);
  }

  void on_tick() override {
    watched_.tick();
    for (const auto& host : hosts_) host->tick();
    if (state_.stopping && is_like_kafka(run_.scenario)) forgive_lost_records();
  }

  std::vector<std::uint64_t> abstract_states() const override {
    return monitors_.abstract_states();
  }

 private:
  void add_servers() {
    for (Server& server : *plan_cluster(run_.scenario, state_.seed)) {
      const BrokerHost& host =
          brokers_.add(std::make_unique<BrokerHost>(state_, watched_, std::move(server)));
      state_.recorder.names().nodes[host.node_id()] = host.name();
    }
  }

  Time within(Duration time) const { return after(world_.now(), time); }

  // Caps the offsets that groups must reach at the leader's log end, because a group cannot read
  // lost records. The final reads report those losses.
  void forgive_lost_records() {
    for (const RunningServer& server : watched_.running()) {
      if (!server.broker->config().has_broker_role()) continue;
      for (auto& [group, partitions] : state_.groups.required) {
        for (auto& [partition, offset] : partitions) {
          const metadata::TopicImage* topic = server.broker->image().topic(partition.topic);
          if (topic == nullptr) continue;
          const auto replica = server.broker->replicas().partition(topic->id, partition.partition);
          if (replica && (*replica)->leads())
            offset = std::min(offset, (*replica)->log_end_offset());
        }
      }
    }
  }

  void check_at_rest() {
    for (const auto& host : hosts_) host->check_at_rest();
    const auto is_checking = [](const auto& host) { return host->is_checking(); };
    run_.wait_until([&] { return std::ranges::none_of(hosts_, is_checking); }, within(audit_time));
  }

  // These members never change.
  sim::World& world_;
  const KafkaSpec& spec_;
  BrokerState& state_;
  // These members change, and exist only in memory.
  std::optional<SecureCluster> security_;
  SimulatedBrokers brokers_{
      run_, [this](BrokerHost& host) { return damage_guard_.allows_directory_loss(host); }};
  const Hosts& hosts_ = brokers_.hosts();
  DamageGuard damage_guard_{state_, hosts_};
  WatchedCluster watched_;
  Monitors monitors_{watched_, share_listener};
  MemoryView view_{watched_, brokers_};
  std::optional<CoreProof> core_;
  Time proved_ = no_deadline;
  bool majority_has_failed_ = false;
};

}  // namespace

BrokerInsides& BrokerInsides::of(Deployment& deployment) {
  static BrokerInsides none;
  auto* const own = dynamic_cast<BrokerDeployment*>(&deployment.of_servers());
  return own != nullptr ? *own : none;
}

std::unique_ptr<Deployment> deploy_simulated_brokers(Run& run, MonitorScope scope) {
  return std::make_unique<BrokerDeployment>(run, scope);
}

}  // namespace faultline::harness
