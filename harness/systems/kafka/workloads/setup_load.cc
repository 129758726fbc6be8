#include "harness/systems/kafka/workloads/setup_load.h"

#include <algorithm>
#include <optional>

#include "harness/systems/kafka/workloads/retrying_admin.h"
#include "runtime/sync.h"

namespace faultline::harness {

void remake_topic(Env& env, RunState& state, client::Admin& admin, const std::string& node,
                  const std::string& name, const Uuid& id) {
  RetryingAdmin retrying(env, state, admin, node);
  const AdminRequest gone{"delete " + name, protocol::ErrorCode::unknown_topic_id};
  if (!retrying.until_done(gone, [&](Time deadline) { return admin.delete_topic(id, deadline); }))
    return;

  const auto topic = std::ranges::find(state.spec.topics, name, &Topic::name);
  const client::NewTopic wanted = new_topic(state.scenario, *topic);
  // While all brokers are fenced, a new partition cannot get a leader.
  const AdminRequest there{"create " + name, protocol::ErrorCode::topic_already_exists,
                           protocol::ErrorCode::invalid_replication_factor};
  if (!retrying.create(there, wanted)) return;

  for (;;) {
    const std::optional<Uuid> sole = state.view->sole_topic(name);
    if (sole && *sole != id) return state.remade.stands(name, *sole);
    if (!sleep_until(after(env.clock.now(), between_attempts))) return;
  }
}

void run_metadata_changes(Env& env, RunState& state, std::int16_t replication, bool& done) {
  client::Admin admin(env, state.cluster_config("core-admin", state.own_timeout()));
  RetryingAdmin retrying(env, state, admin, "core-admin");
  const client::NewTopic topic{
      .name = "core-proof", .partitions = 1, .replication_factor = replication, .configs = {}};
  // Brokers that are slow to find a new controller are briefly fenced, and a new partition may get
  // no leader during that time.
  const AdminRequest there{"create " + topic.name, protocol::ErrorCode::topic_already_exists,
                           protocol::ErrorCode::invalid_replication_factor};
  if (!retrying.create(there, topic)) return;

  const AdminRequest gone{"delete " + topic.name, protocol::ErrorCode::unknown_topic_or_partition};
  done = retrying.until_done(
      gone, [&](Time deadline) { return admin.delete_topic(topic.name, deadline); });
}

}  // namespace faultline::harness
