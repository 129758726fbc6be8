// Gives the settings of each [[share_group]] to the brokers.
#include <algorithm>

#include "base/text.h"
#include "broker/client/admin/admin_quotas.h"
#include "broker/metadata/topic_name.h"
#include "harness/systems/kafka/shares/share_load.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "harness/systems/kafka/workloads/retrying_admin.h"

namespace faultline::harness {
namespace {

std::vector<client::ConfigChange> share_settings(const RunState& state, const ShareGroup& spec) {
  const Scenario& scenario = state.scenario;
  std::vector<client::ConfigChange> changes;
  const auto set = [&](const char* name, const std::string& value) {
    changes.push_back({.name = name, .value = value});
  };
  const ClientTimes times = times_of(scenario, spec);
  set("share.session.timeout.ms", std::to_string(times.session / 1ms));
  set("share.heartbeat.interval.ms", std::to_string(times.heartbeat / 1ms));
  set("share.record.lock.duration.ms", std::to_string(lock_duration_of(scenario, spec) / 1ms));
  const bool has_own_limits = state.traits.has_limits_for_each_share_group;
  if (spec.delivery_limit || has_own_limits)
    set("share.delivery.count.limit", std::to_string(delivery_limit_of(scenario, spec)));
  if (spec.max_locks || has_own_limits)
    set("share.partition.max.record.locks", std::to_string(max_locks_of(scenario, spec)));
  set("share.auto.offset.reset", spec.reset == StartAt::latest ? "latest" : "earliest");
  set("share.isolation.level", spec.read_committed ? "read_committed" : "read_uncommitted");
  if (!spec.dead_letters) return changes;
  set("errors.deadletterqueue.topic.name", dead_letter_topic(spec));
  set("errors.deadletterqueue.copy.record.enable", "true");
  return changes;
}

// Makes one attempt to set the group's settings. It succeeds once all brokers know them.
client::ClientResult<> configure_share_group(Env& env, RunState& state, const ShareGroup& spec) {
  // Each request has its own time: on a slow network, all of them together exceed any one timeout.
  const auto deadline = [&] { return after(env.clock.now(), state.attempt_timeout()); };
  const client::ConfigResource group{client::ResourceType::group, spec.name};
  const std::vector<client::ConfigChange> changes = share_settings(state, spec);
  client::ClusterConfig config = state.cluster_config("setup", state.own_timeout());
  client::Admin writer(env, config);
  for (std::int64_t i = 0; spec.byte_rate > 0 && i < spec.count; ++i) {
    const protocol::AlterClientQuotasRequest::Entry quota{
        {{"client-id", spec.name + "-" + std::to_string(i)}},
        {{"consumer_byte_rate", static_cast<double>(spec.byte_rate), false}}};
    TRY(client::QuotaAdmin(writer).alter(quota, deadline()));
  }
  TRY(writer.change_configs(group, changes, deadline()));

  for (const Endpoint& broker : std::exchange(config.bootstrap, {})) {
    if (state.absent_brokers.contains(broker.host)) continue;
    config.bootstrap = {broker};
    client::Admin admin(env, config);
    std::size_t known = 0;
    const auto entries = TRY(admin.describe_configs(group, deadline()));
    for (const client::ConfigEntry& entry : entries) {
      for (const client::ConfigChange& change : changes)
        known += change.name == entry.name && change.value == entry.value ? 1 : 0;
    }
    if (known < changes.size()) return Error(Errc::timed_out, "a broker has older settings");
  }
  return {};
}

}  // namespace

bool may_lose_share_state(const RunState& state) {
  return state.topics[metadata::offsets_topic].may_lose_committed;
}

checkers::ShareGroupHistory& history_of(RunState& state, const ShareGroup& spec) {
  return state.recorder.shares().groups.at(
      static_cast<std::size_t>(&spec - state.spec.share_groups.data()));
}

bool set_up_share_group(RetryingAdmin& admin, RunState& state, const ShareGroup& spec) {
  const AdminRequest request{"set up " + spec.name, protocol::ErrorCode::topic_already_exists};
  if (spec.dead_letters) {
    client::NewTopic wanted =
        new_topic(state.scenario, {.name = dead_letter_topic(spec), .config = {}});
    wanted.configs = {{"errors.deadletterqueue.group.enable", "true"},
                      {"retention.ms", "-1"},
                      {"retention.bytes", "-1"}};
    state.topics.note_made(wanted.name, wanted.configs);
    if (!admin.create(request, wanted)) return false;
  }
  return admin.until_done(request,
                          [&](Time) { return configure_share_group(admin.env(), state, spec); });
}

// A dead member keeps its partitions until its session has ended, and its records until their
// locks have expired. The others get them with the next assignment, at their next heartbeats.
Duration drain_timeout(const RunState& state, const ShareGroup& spec) {
  const Scenario& scenario = state.scenario;
  const ClientTimes times = times_of(scenario, spec);
  const Duration assignment = std::min<Duration>(
      1ms * server_range(scenario, "group.share.assignment.interval.ms").high, 10min);
  // Kafka assigns a partition only once its state exists. If a fault interrupts the creation, it
  // tries again after this interval.
  Duration initialization = state.traits.share_state_retry;
  const ConfigMap& stated = spec_of(scenario).cluster.config;
  if (const auto retry = stated.find("group.share.initialize.retry.interval.ms");
      retry != stated.end())
    initialization = 1ms * integer_value<std::int32_t>(retry->second.text).value_or(0);
  return initialization + times.session + assignment + times.heartbeat + times.request +
         2 * lock_duration_of(scenario, spec) + 10s;
}

}  // namespace faultline::harness
