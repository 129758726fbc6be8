// The workload of the [[topic]] tables. Its node creates and grows the topics, and runs the set-up
// of all other workloads. Its promises say what may expire from the topics.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/client/admin/admin.h"
#include "harness/programs/program_node.h"
#include "harness/systems/kafka/expiries.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/topics/compacted_topics.h"
#include "harness/systems/kafka/topics/retained_topics.h"
#include "harness/systems/kafka/workloads/retrying_admin.h"
#include "harness/systems/kafka/workloads/scenario_clients.h"
#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

// A sole broker may advertise anything that leads to it.
void note_ids(RunState& state, const client::Metadata& told) {
  const NodeNames brokers = broker_names(state.scenario);
  for (const auto& [id, endpoint] : told.brokers) {
    for (std::size_t i = 0; i < brokers.size(); ++i) {
      if (endpoint.host == brokers[i] || endpoint.host == address_text(i) ||
          (brokers.size() == 1 && told.brokers.size() == 1))
        state.note_id(brokers[i], id);
    }
  }
}

// A program may accept connections before all brokers have registered, and a topic would then get
// too few replicas. Brokers that never list each other would look like one that forgets things.
// Registering is a part of the start, so it may take as long as that.
bool await_brokers(Env& env, RunState& state, client::Cluster& cluster) {
  const std::int64_t wanted = state.spec.cluster.brokers.high;
  std::optional<std::int64_t> listed;
  const Time deadline = after(env.clock.now(), *state.traits.registration_time);
  do {
    const auto told = cluster.describe(std::vector<std::string>(), deadline);
    if (!told) continue;
    note_ids(state, *told);
    listed = std::ssize(told->brokers);
    if (listed >= wanted) return true;
  } while (env.clock.now() < deadline && sleep_until(after(env.clock.now(), between_attempts)));

  if (!listed) return true;  // The creation of a topic reports why there is no response.
  state.errors.refuse_set_up("Metadata lists " + std::to_string(*listed) + " of the " +
                             std::to_string(wanted) +
                             " brokers, so they have not formed one cluster");
  return false;
}

class TopicsWorkload final : public Workload {
 public:
  explicit TopicsWorkload(ScenarioClients& clients)
      : Workload(clients), node_(state_.run.add_node("setup", [this](Env& env) { run(env); })) {}

  bool await_set_up() override {
    state_.world.restart(node_, Duration{});
    // Each topic has the whole bound, because they are made one after the other.
    const Duration bound =
        state_.traits.registration_time.value_or(0s) + catch_up_bound(state_.scenario);
    stepped_at_ = state_.now();
    const auto has_ended = [&] {
      return is_done_ || !state_.errors.set_up_refusal().empty() ||
             state_.now() >= after(stepped_at_, bound);
    };
    state_.run.wait_until(has_ended, no_deadline);
    return is_done_;
  }

  // A topic that an operator recreates has to be told from its predecessor.
  void start() override {
    if (!any_admin_does(state_.scenario, AdminAction::recreate_topic)) return;
    for (const Topic& topic : state_.spec.topics)
      state_.remade.stands(topic.name, state_.view->topic_id(topic.name));
  }

  void on_lost_cluster(Duration delay) override {
    state_.world.kill(node_);
    state_.world.restart(node_, delay);
  }

  void promise(checkers::LogPromises& promises) const override {
    promise_expiries(state_, promises);
    promise_retention(state_, promises);
    promise_compaction(state_, promises);
  }

  std::vector<Minimum> minimums() const override {
    return {{"topics were made again", state_.remade.count(), state_.spec.checks.min_recreated}};
  }

 private:
  void run(Env& env) {
    // No fault hits this node, so its clock is right.
    state_.stamps.note_true_clock(env.clock.wall_now() - state_.now().time_since_epoch());

    client::Admin admin(env, state_.cluster_config("setup", state_.own_timeout()));
    if (state_.traits.registration_time && !await_brokers(env, state_, admin.cluster())) return;
    RetryingAdmin retrying(env, state_, admin, "setup", [this] { stepped_at_ = state_.now(); });
    for (const Topic& topic : state_.spec.topics) {
      if (!create(retrying, topic)) return;
    }
    for (const auto& workload : clients_.workloads()) {
      if (!workload->set_up(retrying)) return;
    }
    is_done_ = true;

    TaskGroup growing(env.tasks);
    for (const Topic& topic : state_.spec.topics) {
      if (first_partitions_of(topic) < topic.partitions.high)
        growing.spawn("setup.grow", [&] { grow(retrying, topic); });
    }
    growing.join();
  }

  bool create(RetryingAdmin& retrying, const Topic& topic) {
    const client::NewTopic wanted = new_topic(state_.scenario, topic);
    if (!retrying.create({"create " + topic.name, protocol::ErrorCode::topic_already_exists},
                         wanted))
      return false;
    retrying.note_step();
    const Time now = retrying.env().clock.now();
    for (const auto& [key, value] : wanted.configs) {
      const std::size_t setting = state_.settings.begun(topic.name, key, value, now);
      state_.settings.ended(setting, SettingChanges::Outcome::confirmed, now);
    }
    return true;
  }

  // The partitions that no action has added come at the end, so that the final checks find all.
  void grow(RetryingAdmin& retrying, const Topic& topic) {
    const auto is_due = [&] {
      return topic.grows_at && state_.began() != Time{} &&
             state_.now() >= after(state_.began(), *topic.grows_at);
    };
    while (!state_.stopping && !is_due()) {
      if (!sleep_until(after(retrying.env().clock.now(), between_attempts))) return;
    }

    const auto total = static_cast<std::int32_t>(topic.partitions.high);
    clients_.before_growth(topic.name, total);
    const AdminRequest request{"add a partition to " + topic.name,
                               protocol::ErrorCode::invalid_partitions,
                               protocol::ErrorCode::invalid_replication_factor};
    retrying.until_done(request, [&](Time deadline) {
      return retrying.admin().create_partitions(topic.name, total, deadline);
    });
  }

  const sim::NodeId node_;
  Time stepped_at_{};  // When the last topic or share group was made.
  bool is_done_ = false;
};

}  // namespace

std::unique_ptr<Workload> make_topics_workload(ScenarioClients& clients) {
  return std::make_unique<TopicsWorkload>(clients);
}

}  // namespace faultline::harness
