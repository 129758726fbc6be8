#include "harness/systems/kafka/run_state.h"

#include <algorithm>
#include <utility>

#include "broker/client/connection.h"
#include "harness/systems/kafka/cluster/program_brokers.h"
#include "harness/systems/kafka/cluster/secure_cluster.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"
#include "harness/systems/kafka/spec/topic_settings.h"
#include "harness/systems/kafka/subjects.h"
#include "harness/systems/kafka/workloads/old_versions.h"
#include "harness/systems/kafka/workloads/payload.h"
#include "harness/systems/kafka/workloads/record_number.h"

namespace faultline::harness {

namespace {

// Kafka clients wait up to a second between attempts, which is too long for a run of a few seconds.
constexpr BackoffConfig quick_backoff{10ms, 200ms};

}  // namespace

bool is_unlisted(const client::ClientError& error) {
  return error.is_transport() && error.transport == Errc::unsupported &&
         error.transport.detail.ends_with(client::no_common_version);
}

RunState::RunState(Run& of_run)
    : run(of_run),
      scenario(run.scenario),
      spec(spec_of(scenario)),
      seed(run.seed),
      world(run.world),
      disks_keep_written(!may_lose_unsynced(scenario)),
      sees_inside(!scenario.real && !has_program_brokers(scenario)),
      seen_inside(scenario.tolerate, findings_spelled_out),
      actions(spec.actions.size()) {}

checkers::PartitionIndex RunState::history_partition(const TopicPartition& partition) {
  if (remade.any()) return recorder.partition(remade.subject(partition));
  const auto [entry, added] = partition_ids.try_emplace(partition);
  if (added) entry->second = recorder.partition(partition);
  return entry->second;
}

checkers::PartitionIndex RunState::history_partition(const TopicPartition& partition,
                                                     const Uuid& topic_id) {
  return remade.any() ? recorder.partition(remade.subject(partition, topic_id))
                      : history_partition(partition);
}

checkers::LogRecord RunState::history_record(const client::ConsumerRecord& record) {
  const Bytes payload = payload_of(record);
  // Only the topic's settings excuse another timestamp than the producer's.
  const bool is_restamped =
      record.timestamp_is_append_time && has_append_time(scenario, record.partition.topic);
  const std::optional<std::int64_t> number =
      is_as_labelled(record, is_restamped) ? read_payload(payload) : std::nullopt;
  const checkers::PartitionIndex partition = history_partition(record.partition, record.topic_id);
  if (number) note_read(partition, *number);
  return {partition, record.offset, number ? *number : number_of_garbage(payload)};
}

std::vector<checkers::LogRecord> RunState::positions_in(const TopicPartition& partition,
                                                        std::int64_t offset) {
  const checkers::PartitionIndex newest = history_partition(partition);
  std::vector<checkers::LogRecord> records{{newest, offset}};
  if (!remade.any()) return records;
  for (const auto& [id, name] : recorder.history().topic_partitions) {
    if (id != newest && name == partition) records.push_back({id, offset});
  }
  return records;
}

// Producers address a topic by name. A record whose outcome was unknown when its topic was deleted
// may have reached the recreated topic. In that case, the record also counts as sent to the new
// topic.
void RunState::note_read(checkers::PartitionIndex partition, std::int64_t number) {
  const auto sent = sent_to.find(number);
  if (sent == sent_to.end() || sent->second.settled || sent->second.partition == partition) return;
  if (!strays.insert({partition, number}).second) return;
  const std::vector<checkers::LogRecord> records{{partition, checkers::no_offset, number}};
  recorder.invoke_send(new_process(recorder.history().names.sender(number)), now(), records);
}

void RunState::topic_goes(const std::string& topic, const std::string& node) {
  remade.goes(topic, node);
  const auto of_topic = [&](const auto& entry) { return entry.first.topic == topic; };
  for (const auto& [partition, offset] : deleted_below) {
    if (partition.topic != topic) continue;
    std::int64_t& required_from = entered_at[history_partition(partition)];
    required_from = std::max(required_from, offset);
  }
  std::erase_if(acknowledged, of_topic);
  std::erase_if(deleted_below, of_topic);
  std::erase_if(requested_below, of_topic);
  std::erase_if(gone_below, of_topic);
}

std::string RunState::node_of(std::int32_t broker) const {
  for (const auto& [node, id] : stated_ids) {
    if (id == broker) return node;
  }
  return broker_called(broker);
}

std::int32_t RunState::id_of(const std::string& server) const {
  const auto stated = stated_ids.find(server);
  return stated == stated_ids.end() ? server_id(server) : stated->second;
}

std::int32_t RunState::new_process(const std::string& client) {
  recorder.names().processes[next_process] = client;
  return next_process++;
}

void RunState::name_sender(std::uint32_t number, const std::string& client) {
  recorder.names().senders[record_number(number, 0)] = client;
}

bool RunState::has_lost_cluster() const {
  return !is_cluster(scenario) && world.faults().count_of(sim::FaultKind::wipe) > 0;
}

// Each finding gets the period in which to look for its causes: the last few seconds, or the whole
// run for a finding of the final audit.
void RunState::report(std::vector<checkers::Finding> findings) {
  if (findings.empty() || run.is_beyond_fault_model()) return;
  if (run.skips(has_lost_cluster(),
                "findings after the wipe of a sole broker, because its new cluster uses all "
                "numbers again")) {
    std::erase_if(findings, [](const checkers::Finding& finding) {
      return finding.anomaly != checkers::anomaly::acknowledged_not_durable;
    });
  }
  for (checkers::Finding& finding : findings) {
    finding.seen =
        checkers::Sighting{auditing ? Time{} : after(now(), -sighting_background), now()};
  }
  seen_inside.add(std::move(findings));
}

void RunState::report(const checkers::RuleSet& set, std::vector<checkers::Finding> findings,
                      std::uint64_t things) {
  run.count(set, things);
  report(std::move(findings));
}

void RunState::check_error(const std::string& node, const client::ClientError& error) {
  if (is_unlisted(error) && has_program_brokers(scenario)) return;
  const bool unforeseen = error.code == protocol::ErrorCode::unknown_server_error;
  const bool nonsense = error.is_transport() &&
                        (error.transport == Errc::malformed ||
                         error.transport == Errc::unsupported || error.transport == Errc::internal);
  if (unforeseen || nonsense) unexpected_error_at(node, error);
}

void RunState::unexpected_error_at(const std::string& node, const client::ClientError& error,
                                   const std::string& context) {
  const std::string_view code =
      error.is_transport() ? to_string(error.transport.code) : to_string(error.code);
  unexpected_error(node, "client-error/" + std::string(code), context + to_string(error));
}

std::vector<TopicPartition> RunState::partitions_of(const std::vector<std::string>& topics) const {
  std::vector<TopicPartition> partitions;
  for (const Topic& topic : spec_of(scenario).topics) {
    if (!topics.empty() && std::find(topics.begin(), topics.end(), topic.name) == topics.end())
      continue;
    for (std::int64_t i = 0; i < topic.partitions.high; ++i)
      partitions.push_back({topic.name, static_cast<std::int32_t>(i)});
  }
  return partitions;
}

client::ClusterConfig RunState::cluster_config(const std::string& client_id,
                                               Duration request_timeout) const {
  client::ClusterConfig config;
  for (const std::string& broker : broker_names(scenario))
    config.bootstrap.push_back({broker, broker_port});
  config.connection.client_id = client_id;
  config.connection.request_timeout = request_timeout;
  config.connection.setup_timeout = request_timeout;
  if (security != nullptr) config.connection.security = security->super_user();
  config.retry = quick_backoff;
  config.reconnect = quick_backoff;
  config.auto_create_topics_allowed = false;
  return config;
}

client::ClusterConfig RunState::application_config(const std::string& client_id,
                                                   Duration request_timeout) const {
  client::ClusterConfig config = cluster_config(client_id, request_timeout);
  if (spec.old_versions)
    sample_versions(config.connection, client_source(client_id).stream("versions"));

  if (!is_like_kafka(scenario)) return config;
  const client::ClusterConfig java;
  config.connection.setup_timeout = java.connection.setup_timeout;
  config.retry = java.retry;
  config.reconnect = java.reconnect;
  config.like_java = true;
  return config;
}

std::vector<std::string_view> RunState::topic_values(std::string_view topic, std::string_view key,
                                                     std::string_view broker_key,
                                                     std::string_view standard) const {
  if (const auto made = made_topics.find(topic); made != made_topics.end()) {
    if (const auto own = made->second.find(std::string(key)); own != made->second.end())
      return {own->second};
  }
  return harness::topic_values(scenario, topic, key, broker_key, standard);
}

bool RunState::syncs(const std::string& topic) const {
  // A test's topic may have had a different flush.messages value earlier.
  const auto made = made_topics.find(topic);
  return harness::syncs(scenario, topic) &&
         (made == made_topics.end() || !made->second.contains("flush.messages"));
}

std::int32_t RunState::min_insync_replicas(const std::string& topic) const {
  return harness::min_insync_replicas(scenario, topic);
}

bool RunState::allows_unclean_election(const std::string& topic) const {
  if (!made_topics.contains(topic)) return may_elect_uncleanly(scenario, topic);
  constexpr std::string_view key = "unclean.leader.election.enable";
  return topic_values(topic, key, key, "false").front() == "true";
}

}  // namespace faultline::harness
