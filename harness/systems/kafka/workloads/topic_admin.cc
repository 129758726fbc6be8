#include "harness/systems/kafka/workloads/topic_admin.h"

#include <algorithm>

#include "harness/systems/kafka/workloads/setup_load.h"
#include "runtime/sync.h"

namespace faultline::harness {
namespace {

using client::ClientResult;

// A retried request may take effect twice, and the duplicate may arrive at any later time. The
// expected value of a setting would then be unknown.
client::ClusterConfig without_retries(client::ClusterConfig config) {
  const Duration never = 10 * config.connection.request_timeout;
  config.retry = {never, never};
  return config;
}

ClientResult<> outcome_for(const TopicPartition& partition,
                           const ClientResult<client::PartitionOutcomes>& outcomes) {
  if (!outcomes) return outcomes.error();
  const auto own = outcomes->find(partition);
  return own == outcomes->end() ? ClientResult<>() : own->second;
}

}  // namespace

TopicAdmin::TopicAdmin(Env& env, RunState& state, const std::string& node)
    : config(state.cluster_config(node, state.own_timeout())),
      admin(env, config, "admin"),
      admin_once(env, without_retries(config), "once"),
      env_(env),
      state_(state),
      node_(node) {}

Time TopicAdmin::deadline() const { return after(env_.clock.now(), state_.own_timeout()); }

ClientResult<std::int64_t> TopicAdmin::offset_of(const TopicPartition& partition,
                                                 std::int64_t which) {
  const auto found = TRY(admin.offsets({{partition, which}}, deadline()));
  return TRY(found.at(partition)).offset;
}

// The records may be deleted as soon as the request is sent, whatever the response says.
ClientResult<> TopicAdmin::delete_records(
    const TopicPartition& partition,
    const std::function<std::int64_t(std::int64_t, std::int64_t)>& choose) {
  const std::optional<std::uint64_t> life = state_.remade.life(partition.topic);
  const ClientResult<std::int64_t> start = offset_of(partition, client::earliest_offset);
  const ClientResult<std::int64_t> end = offset_of(partition, client::latest_offset);
  if (!start || !end) return start ? end.error() : start.error();
  if (*end <= *start)
    return client::ClientError(protocol::ErrorCode::offset_not_available, "the log is empty");

  const std::int64_t offset = choose(*start, *end);
  state_.note_requested_deletion(partition, offset);
  TRY(admin.delete_records(partition, offset, deadline()));

  // The request may have reached either the old or the new topic with this name.
  if (!life || state_.remade.life(partition.topic) != life) return {};
  state_.note_confirmed_deletion(partition, offset);
  return {};
}

ClientResult<> TopicAdmin::reassign(
    const std::map<TopicPartition, std::optional<std::vector<std::int32_t>>>& targets) {
  const auto outcomes = admin.alter_reassignments(targets, deadline());
  for (const auto& [partition, replicas] : targets) TRY(outcome_for(partition, outcomes));
  return {};
}

ClientResult<> TopicAdmin::elect_leader(const TopicPartition& partition,
                                        protocol::ElectionType type) {
  return outcome_for(partition, admin.elect_leaders(type, std::vector{partition}, deadline()));
}

ClientResult<> TopicAdmin::alter_config(const std::string& topic,
                                        const std::vector<client::ConfigChange>& changes) {
  std::vector<std::size_t> numbers;
  for (const client::ConfigChange& change : changes)
    numbers.push_back(state_.settings.begun(topic, change.name, *change.value, env_.clock.now()));
  ClientResult<> changed =
      admin_once.change_configs({client::ResourceType::topic, topic}, changes, deadline());

  auto outcome = SettingChanges::Outcome::confirmed;
  if (!changed)
    outcome = changed.error().definite ? SettingChanges::Outcome::refused
                                       : SettingChanges::Outcome::unknown;
  for (const std::size_t number : numbers) state_.settings.ended(number, outcome, env_.clock.now());
  return changed;
}

ClientResult<> TopicAdmin::recreate_topic(const std::string& topic) {
  const std::optional<Uuid> id = state_.remade.standing(topic);
  if (!id) return client::ClientError(protocol::ErrorCode::leader_not_available, topic);
  state_.topic_goes(topic, node_);
  remake_topic(env_, state_, admin, node_, topic, *id);
  return {};
}

bool TopicAdmin::remove_settings(const std::string& broker, const std::vector<std::string>& keys) {
  constexpr Duration retry_pause = 100ms;
  std::vector<client::ConfigChange> changes;
  for (const std::string& key : keys)
    changes.push_back({client::ConfigChange::Operation::remove, key, std::nullopt});
  for (;;) {
    const ClientResult<> removed =
        admin.change_configs({client::ResourceType::broker, broker}, changes, deadline());
    if (removed || !may_pass(removed.error())) return true;
    if (!sleep_until(after(env_.clock.now(), retry_pause))) return false;
  }
}

}  // namespace faultline::harness
