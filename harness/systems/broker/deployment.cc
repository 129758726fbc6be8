#include "harness/systems/broker/deployment.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "broker/coordinator/trace_points.h"
#include "broker/log/trace_points.h"
#include "broker/replica/trace_points.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/broker/faults/damage_guard.h"
#include "harness/systems/broker/liveness/majority_proof.h"
#include "harness/systems/broker/memory_view.h"
#include "harness/systems/broker/monitors/abstract_states.h"
#include "harness/systems/broker/monitors/cluster_monitor.h"
#include "harness/systems/broker/monitors/coordinators/transaction_monitor.h"
#include "harness/systems/broker/monitors/logs/log_monitor.h"
#include "harness/systems/broker/monitors/logs/refusal_monitor.h"
#include "harness/systems/broker/monitors/logs/retention_monitor.h"
#include "harness/systems/broker/monitors/metadata/histories.h"
#include "harness/systems/broker/monitors/snapshot.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/rule_sets.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"
#include "quorum/node/trace_points.h"

namespace faultline::harness {
namespace {

constexpr Duration audit_restart = 10ms;
constexpr Duration audit_time = 5s;

class BrokerDeployment final : public KafkaDeployment, public BrokerInsides {
 public:
  explicit BrokerDeployment(Run& run)
      : KafkaDeployment(std::make_unique<BrokerState>(run)),
        world_(run.world),
        spec_(spec_of(run.scenario)),
        state_(static_cast<BrokerState&>(state())),
        monitor_(state_),
        cluster_monitor_(state_),
        retention_(state_) {
    // Servers are the first nodes of the world.
    broker_on = [this](sim::NodeId node) {
      return node.value() < hosts_.size() ? hosts_[node.value()]->broker() : nullptr;
    };

    state_.share_listener = &share_listener;
    state_.led_epochs.emplace();
    state_.running_servers = [this] { return brokers_.running(); };
    world_.on_event([this](const sim::TraceEvent& traced) {
      log_trace_event(state_, traced);
      if (const auto batch = event_in<BatchOutOfOrder>(traced)) check_refusal(traced.node, *batch);
      if (const auto change = event_in<quorum::LeaderChanged>(traced); change && change->leads)
        check_election();
      if (const auto began = event_in<BeganLeading>(traced)) {
        std::int32_t& newest = (*state_.led_epochs)[std::string(began->partition)];
        newest = std::max(newest, began->epoch);
      }
      if (traced.point != nullptr) check_retention(traced);
    });
    world_.on_points({&coordinator::trace_offsets_expired},
                     [this](const sim::TraceEvent&) { state_.expired.offsets = true; });
    world_.on_points({&coordinator::trace_group_expired},
                     [this](const sim::TraceEvent&) { state_.expired.groups = true; });
    world_.on_points({&ProducersExpired::point},
                     [this](const sim::TraceEvent&) { state_.expired.producers = true; });

    if (state_.has_invariants) {
      world_.on_points({&ProducersExpired::point}, [this](const sim::TraceEvent& traced) {
        // No producer can have been idle for longer than the run, unless a clock is fast.
        const ProducersExpired expiry = *event_in<ProducersExpired>(traced);
        if (has_wrong_clocks(run_.scenario) || (traced.at - Time{}) / 1ms >= expiry.age_ms)
          state_.with_expired_producers.emplace(expiry.directory);
      });
      world_.on_points(ProcessMonitor::points(), [this](const sim::TraceEvent& traced) {
        hosts_.at(traced.node.value())->take(traced);
      });
      world_.on_points(
          {&WatermarkMoved::point, &LogCheckpointed::point, &MemberProposed::point,
           &BeganLeading::point, &CutOrdered::point, &CutFinished::point, &OffsetAnswered::point},
          [this](const sim::TraceEvent& traced) {
            if (const auto began = event_in<BeganLeading>(traced)) check_soon(began->partition);
            if (const auto order = event_in<CutOrdered>(traced)) check_cut(traced.node, *order);
            if (const auto cut = event_in<CutFinished>(traced)) check_soon(cut->partition);
            if (const auto answer = event_in<OffsetAnswered>(traced))
              check_deletion(traced.node, *answer);
            if (const auto moved = event_in<WatermarkMoved>(traced)) {
              std::int64_t& highest = state_.highest_watermarks[std::string(moved->directory)];
              highest = std::max(highest, moved->watermark);
              check_soon(moved->directory);
            }
            if (const auto saved = event_in<LogCheckpointed>(traced)) check_soon(saved->directory);
            if (const auto member = event_in<MemberProposed>(traced)) {
              state_.vouched_for.emplace(partition_in(member->directory), member->partition_epoch,
                                         member->broker_epoch);
            }
          });
    }
    // Kafka does not defer the batch after a refused one.
    if ((state_.has_invariants || is_broker_suspected()) && !is_like_kafka(run_.scenario)) {
      world_.on_points({&BatchRefused::point, &BatchOutOfOrder::point},
                       [this](const sim::TraceEvent& traced) { check_order(traced); });
    }

    if (spec_.cluster.secure) state_.security = &security_.emplace(world_);
    state_.view = &view_;
    add_servers();
    add_clients(brokers_);
    if (spec_.liveness.core != CoreKind::all) core_.emplace(state_, hosts_, clients().senders());
    world_.set_damage_filter([this](sim::NodeId node, std::string_view path, sim::FaultKind kind) {
      return damage_guard_.allows(*hosts_.at(node.value()), path, kind);
    });
  }

  void start_workload() override {
    KafkaDeployment::start_workload();
    at_work_ = true;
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
      return histories_.settle();
    if (!majority_has_failed_) catch_up();
  }

  // Cuts the power of all servers once more, and checks what they recover.
  void audit() override {
    at_work_ = false;
    state_.auditing = true;
    proved_ = world_.now();
    if (run_.is_beyond_fault_model()) return;

    run_.events.add_phase(audit_phase, "the audit: all servers lose power once more");
    if (!state_.checks_invariants()) return;
    check_producers();
    if (is_like_kafka(run_.scenario)) return;  // Kafka does not survive that power loss.

    std::uint64_t starts = 0;
    cluster_monitor_.before_power_loss(brokers_.running());
    for (const auto& host : hosts_) {
      starts += host->starts() + 1;
      host->before_end();
      world_.crash(host->node());
      world_.restart(host->node(), audit_restart);
    }

    run_.wait_until([&] { return brokers_.starts() >= starts && brokers_.are_ready(); },
                    within(audit_time));
    if (is_cluster(run_.scenario)) cluster_monitor_.check_recovered(monitor_.recovered());
    check_freed();
  }

  void check() override {
    brokers_.check();
    std::vector<Metric>& metrics = run_.result.metrics;
    metrics.push_back({"monitor_checks", "checks of logs", monitor_.checks()});
    metrics.push_back({"records_looked_up", "acknowledged records looked up in recovered logs",
                       monitor_.records_looked_up() + cluster_monitor_.records_looked_up()});
    if (security_) {
      metrics.push_back(
          {"access_passed", "users' attempts that passed", security_->attempts_passed});
      metrics.push_back(
          {"access_refused", "users' attempts that were refused", security_->attempts_refused});
    }

    std::ranges::move(cluster_monitor_.votes().examined(),
                      std::back_inserter(run_.result.examined));
    if (core_ && is_set_up()) core_->add_to(run_.result);

    Evidence seen = evidence();
    seen.changes = retention_.changes();
    if (core_) seen.core_failure = core_->failure();
    seen.lost_quorum = brokers_.lost_quorum();
    seen.proof.at = std::min(proved_, world_.now());
    conclude(seen);
  }

  void report_unexpected_errors() override {
    KafkaDeployment::report_unexpected_errors();
    if (gap_in_program_) run_.report(*std::exchange(gap_in_program_, std::nullopt));
  }

  void before_end(const std::string& node) override {
    KafkaDeployment::before_end(node);
    if (!state_.checks_invariants()) return;
    cluster_monitor_.check(brokers_.running());
    for (const auto& host : hosts_) {
      if (host->name() == node) host->before_end();
    }
  }

  void on_fault(const FaultSpec& fault, const std::string& node) override {
    KafkaDeployment::on_fault(fault, node);
    const bool has_new_disk =
        fault.kind == FaultKind::wipe ||
        (is_of_operator(fault.kind) && fault.kind != FaultKind::force_recovery);
    if (!has_new_disk) return;

    histories_.forget(node);
    monitor_.forget(server_id(node));
    // An operator recreates the topics that a single broker has lost. In a cluster, the quorum
    // still knows the topics.
    if (!is_cluster(run_.scenario)) clients().create_topics_again(fault.restart_after->low);
  }

  // Log changes and elections do not wait for a tick. They are checked as soon as they happen.
  void on_tick() override {
    for (const auto& host : hosts_) host->tick();
    histories_.tick();
    if (run_.is_beyond_fault_model()) fetches_.check(hosts_, histories_);
    if (state_.stopping && is_like_kafka(run_.scenario)) forgive_lost_records();
    if (!state_.checks_invariants()) return;
    cluster_monitor_.check(brokers_.running());
    const bool is_stable = state_.stopping || (!core_ && run_.faults_in_force().empty());
    transactions_.check(state_, brokers_.running(), is_stable);
  }

  std::vector<std::uint64_t> abstract_states() const override {
    std::vector<std::uint64_t> states = states_of(snapshot_of(state_, brokers_.running()));
    states.insert(states.end(), state_.coordinator_states.begin(), state_.coordinator_states.end());
    return states;
  }

 private:
  void add_servers() {
    for (Server& server : *plan_cluster(run_.scenario, state_.seed)) {
      const BrokerHost& host =
          brokers_.add(std::make_unique<BrokerHost>(state_, monitor_, cluster_monitor_.votes(),
                                                    histories_, log_erasures_, std::move(server)));
      if (state_.has_invariants) erasures_.watch(host.node());
      state_.recorder.names().nodes[host.node_id()] = host.name();
    }
  }

  Time within(Duration time) const { return after(world_.now(), time); }

  // Caps the offsets that groups must reach at the leader's log end, because a group cannot read
  // lost records. The final reads report those losses.
  void forgive_lost_records() {
    for (const RunningServer& server : brokers_.running()) {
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

  void check_refusal(sim::NodeId node, const BatchOutOfOrder& batch) {
    if (!state_.checks_invariants()) return;
    for (const auto& host : hosts_) {
      if (host->node() == node && host->broker() != nullptr)
        monitor_.check_refusal(*host->broker(), batch);
    }
  }

  bool is_broker_suspected() const {
    return !spec_.programs.empty() && spec_.programs.front().suspect == Suspect::broker;
  }

  void check_order(const sim::TraceEvent& traced) {
    BrokerHost& host = *hosts_.at(traced.node.value());
    const RefusalMonitor::Process process{host.node_id(), host.starts()};
    if (const auto refused = event_in<BatchRefused>(traced)) {
      run_.count(rule_sets::retriable_refusals);
      refusals_.note(process, *refused, world_.now());
    }

    const auto batch = event_in<BatchOutOfOrder>(traced);
    if (!batch || host.broker() == nullptr) return;
    std::optional<checkers::Finding> gap =
        refusals_.check(process, *host.broker(), *batch, world_.now());
    if (!gap) return;
    if (state_.has_invariants) return state_.report({*std::move(gap)});
    if (!gap_in_program_ && std::ranges::count(run_.scenario.tolerate, gap->anomaly) == 0)
      gap_in_program_ = std::move(gap);
  }

  // Most invalid states last only a millisecond, until the next sync or response. So the check runs
  // right after each turn in which a node changes state that other nodes rely on.
  void check_soon(std::string_view directory) {
    if (!at_work_ || !state_.checks_invariants()) return;
    if (moved_.empty()) world_.schedule(world_.now(), [this] { check_changed_logs(); });
    moved_.emplace(directory);
  }

  void check_deletion(sim::NodeId node, const OffsetAnswered& answer) {
    if (answer.claim != OffsetAnswered::deleted) return;
    const auto found = broker_on(node)->replicas().partition(answer.topic, answer.partition);
    if (!found) return;
    // The name may be that of a recreated topic by now, whose log starts earlier.
    std::int64_t& start = state_.confirmed_starts[(*found)->id()];
    start = std::max(start, std::min(answer.end, (*found)->log_start_offset()));
    check_soon((*found)->name());
  }

  // The other rules skip a replica during its truncation, which also lowers its watermark.
  void check_cut(sim::NodeId node, const CutOrdered& order) {
    if (order.cause != CutOrdered::leader || order.from == 0) return;
    const TopicPartition name = partition_in(order.directory);
    const auto found = broker_on(node)->replicas().partition(name.topic, name.partition);
    if (run_.skips(!found || !(*found)->being_cut() || !state_.keeps_committed(name.topic),
                   "truncations in topics that may lose committed records, or were deleted"))
      return;
    run_.count(rule_sets::log_steps);
    if (order.from >= (*found)->high_watermark()) return;
    state_.report(
        {{.anomaly = std::string(checkers::anomaly::watermark_went_back),
          .subject = name,
          .sentence = checkers::say("{} truncates {} at offset {}, below its own high watermark {}",
                                    checkers::part::Node{broker_on(node)->node_id()},
                                    to_string(name), checkers::part::Offset{order.from},
                                    checkers::part::Offset{(*found)->high_watermark()}),
          .variant = "truncation"}});
  }

  void check_changed_logs() {
    const std::vector<RunningServer> servers = brokers_.running();
    for (const std::string& log : std::exchange(moved_, {}))
      cluster_monitor_.check_one(partition_in(log), servers, monitor_);
  }

  void check_retention(const sim::TraceEvent& traced) {
    for (const auto& host : hosts_) {
      if (host->node() == traced.node)
        retention_.take_note(host->node_id(), host->broker(), traced);
    }
  }

  // Schedules a check right after an election, because the quorum's leader may change several times
  // between two ticks.
  void check_election() {
    if (!at_work_ || !state_.checks_invariants() || !is_cluster(run_.scenario)) return;
    world_.schedule(world_.now(), [this] { cluster_monitor_.check(brokers_.running()); });
  }

  // Checks, once the cluster is idle, that each replica's producer state matches its log.
  void check_producers() {
    for (const auto& host : hosts_) host->check_producers();
    const auto is_checking = [](const auto& host) { return host->is_checking(); };
    run_.wait_until([&] { return std::ranges::none_of(hosts_, is_checking); }, within(audit_time));
  }

  // This runs after the audit's restart, because a removal that has failed waits for the next
  // start. A disk that damages files may have destroyed the evidence of a deletion, and the broker
  // then has to keep the log.
  void check_freed() {
    const auto damages = [](const FaultSpec& fault) { return destroys_data(fault.kind); };
    if (!brokers_.are_ready() || std::ranges::any_of(run_.scenario.faults, damages)) return;
    std::vector<LogErasureMonitor::Disks> brokers;
    for (const auto& host : hosts_) {
      if (!host->lacks_directory()) brokers.push_back(host->disks());
    }
    log_erasures_.check_freed(brokers, within(audit_time));
  }

  // These members never change.
  sim::World& world_;
  const KafkaSpec& spec_;
  BrokerState& state_;
  // These members change, and exist only in memory.
  std::optional<SecureCluster> security_;
  LogMonitor monitor_;
  ClusterMonitor cluster_monitor_;
  RetentionMonitor retention_;
  TransactionMonitor transactions_;
  HistoryMonitor histories_{run_, [this] { return quorum_servers(hosts_); }};
  ErasureMonitor erasures_{run_};
  LogErasureMonitor log_erasures_{run_, erasures_};
  FetchMonitor fetches_;
  RefusalMonitor refusals_;
  // The first sequence gap found. It is kept here because a run with a program does not call the
  // cluster's check().
  std::optional<checkers::Finding> gap_in_program_;
  SimulatedBrokers brokers_{
      run_, [this](BrokerHost& host) { return damage_guard_.allows_directory_loss(host); }};
  const Hosts& hosts_ = brokers_.hosts();
  MemoryView view_{state_, brokers_};
  DamageGuard damage_guard_{state_, hosts_};
  std::optional<CoreProof> core_;
  std::set<std::string> moved_;  // The logs that have changed since they were last checked.
  Time proved_ = no_deadline;
  bool majority_has_failed_ = false;
  bool at_work_ = false;  // This flag is true from the start of the first client until the audit.
};

}  // namespace

BrokerInsides& BrokerInsides::of(Deployment& deployment) {
  static BrokerInsides none;
  auto* const own = dynamic_cast<BrokerDeployment*>(&deployment.of_servers());
  return own != nullptr ? *own : none;
}

std::unique_ptr<Deployment> deploy_simulated_brokers(Run& run) {
  return std::make_unique<BrokerDeployment>(run);
}

}  // namespace faultline::harness
