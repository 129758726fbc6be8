#include "harness/systems/broker/monitors/cluster_monitor.h"

#include <algorithm>
#include <variant>

#include "base/random.h"
#include "broker/coordinator/common/key_partition.h"
#include "broker/metadata/topic_name.h"
#include "checkers/invariants/partition_finding.h"
#include "harness/systems/broker/cluster/cluster_plan.h"
#include "harness/systems/broker/faults/replaceable.h"
#include "harness/systems/broker/monitors/logs/compacted_replica.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/server_settings.h"
#include "sim/hash.h"

namespace faultline::harness {
namespace {

// Only this many recent entries of the quorum's log are compared. Older entries have already been
// compared many times.
constexpr std::int64_t entries_compared = 64;

std::uint64_t digest_of(const raft::Entry& entry) {
  std::uint64_t digest = entry.body.index();
  if (const auto* command = std::get_if<raft::Command>(&entry.body))
    digest = sim::hash_bytes(command->data.bytes(), digest);
  if (const auto* changed = std::get_if<raft::VotersChanged>(&entry.body)) {
    for (const raft::Voter& voter : changed->voters) {
      digest =
          hash_text(voter.endpoint, digest ^ voter.key.directory.high ^ voter.key.directory.low);
    }
  }
  return digest;
}

checkers::QuorumSnapshot snapshot_of(const RunningServer& server) {
  const raft::Core& core = server.broker->quorum().core();
  checkers::QuorumSnapshot snapshot;
  snapshot.node = server.broker->node_id();
  snapshot.incarnation = server.incarnation;
  snapshot.term = core.term().value();
  snapshot.leader = core.leads();
  snapshot.commit_index = core.commit_index().value();

  const std::int64_t last = core.log().last().index.value();
  snapshot.first_index = std::max(core.log().base().index.value(), last - entries_compared) + 1;
  for (std::int64_t index = snapshot.first_index; index <= last; ++index) {
    const raft::Entry& entry = core.log().at(raft::Index(index));
    snapshot.entries.push_back({entry.at.term.value(), digest_of(entry)});
  }
  return snapshot;
}

// Returns a fingerprint of the quorum's state. While it is unchanged, the quorum need not be
// checked again.
std::vector<std::int64_t> positions_of(std::span<const RunningServer> servers) {
  std::vector<std::int64_t> positions;
  positions.reserve(servers.size() * 9);
  for (const RunningServer& server : servers) {
    const raft::Core& core = server.broker->quorum().core();
    positions.insert(positions.end(),
                     {server.broker->node_id(), static_cast<std::int64_t>(server.incarnation),
                      core.term().value(), core.leads() ? 1 : 0, core.commit_index().value(),
                      core.durable_index().value(), core.log().base().index.value(),
                      core.log().last().index.value(), core.log().last().term.value()});
  }
  return positions;
}

/// Returns the server that leads the quorum. If two servers believe that they lead, the newer term
/// wins.
const RunningServer* active_controller(std::span<const RunningServer> servers) {
  const RunningServer* active = nullptr;
  for (const RunningServer& server : servers) {
    const raft::Core& core = server.broker->quorum().core();
    if (core.leads() && (active == nullptr || core.term() > active->broker->quorum().core().term()))
      active = &server;
  }
  return active;
}

/// Returns whether the node is a leader that has committed nothing in its term.
bool committed_nothing(const raft::Core& core) {
  const auto* leader = std::get_if<raft::Leader>(&core.role());
  return leader != nullptr && core.commit_index() < leader->first;
}

std::vector<std::int32_t> coordinator_of(const Target& target,
                                         const metadata::ClusterImage& image) {
  const bool of_group = target.kind == Target::Kind::group_coordinator;
  const metadata::TopicImage* topic =
      image.topic(of_group ? metadata::offsets_topic : metadata::transactions_topic);
  if (topic == nullptr || topic->partitions.empty()) return {};
  const std::int32_t index = coordinator::partition_of_key(target.key, topic->partitions.size());
  const std::int32_t leader = topic->partitions[static_cast<std::size_t>(index)].leader;
  return leader < 0 ? std::vector<std::int32_t>{} : std::vector{leader};
}

}  // namespace

ClusterMonitor::ClusterMonitor(BrokerState& state)
    : state_(state),
      commits_(state),
      decisions_(state),
      votes_([&state](std::vector<checkers::Finding> findings) {
        state.report(std::move(findings));
      }) {}

void ClusterMonitor::check(std::span<const RunningServer> servers) {
  check_newest(servers);
  state_.report(metadata_.check(state_.run, servers));
  for (const RunningServer& server : servers) {
    if (server.broker->config().has_broker_role()) check_broker(server);
  }
  check_quorum(servers);
  check_decisions(servers);
  state_.report(commits_.check(servers, decided_));
}

void ClusterMonitor::check_one(const TopicPartition& partition,
                               std::span<const RunningServer> servers, LogMonitor& logs) {
  const std::int64_t before = applied_;
  const metadata::ClusterImage* image = check_newest(servers);
  if (applied_ != before) check_decisions(servers);
  const metadata::TopicImage* topic = image == nullptr ? nullptr : image->topic(partition.topic);
  if (topic == nullptr) return;

  std::vector<CommitMonitor::RunningReplica> running;
  for (const RunningServer& server : servers) {
    if (!server.broker->config().has_broker_role()) continue;
    const auto found = server.broker->replicas().partition(topic->id, partition.partition);
    if (!found || is_being_cut(state_, **found)) continue;
    logs.check_one(server.broker->node_id(), server.incarnation, *found);
    running.push_back({&server, *found});
  }
  state_.report(commits_.check_one({topic->id, partition.partition}, running, decided_));
}

// Checks and returns the newest metadata. Returns nullptr if no process is running.
const metadata::ClusterImage* ClusterMonitor::check_newest(std::span<const RunningServer> servers) {
  const metadata::ClusterImage* image = newest_image(servers);
  if (image == nullptr || image->applied() <= applied_) return image;
  applied_ = image->applied();
  note_standings(*image);
  check_views(*image);
  return image;
}

void ClusterMonitor::check_decisions(std::span<const RunningServer> servers) {
  state_.report(decisions_.check(servers));
  decided_.elected_uncleanly.insert(decisions_.elected_uncleanly().begin(),
                                    decisions_.elected_uncleanly().end());
  decided_.has_gaps = decisions_.has_gaps();
}

void ClusterMonitor::check_views(const metadata::ClusterImage& image) {
  decided_.fenced.clear();
  for (const auto& [id, broker] : image.brokers()) {
    decided_.broker_epochs[id] = broker.broker_epoch;
    if (broker.fenced) decided_.fenced.insert(id);
  }

  std::erase_if(decided_.partitions,
                [&](const auto& entry) { return image.topic(entry.first.topic_id) == nullptr; });
  for (const auto& [id, topic] : image.topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions) {
      checkers::PartitionView view = view_of(image, topic.name, record);
      view.partition = state_.remade.subject({topic.name, record.partition}, id);
      if (view.recovering) decided_.elected_uncleanly.insert(view.partition);
      state_.report(rule_sets::views, checkers::check_view(view));
      const auto [before, is_new] = decided_.partitions.try_emplace({id, record.partition});
      if (!is_new)
        state_.report(rule_sets::view_steps, checkers::check_view_progress(before->second, view));
      if (is_new || before->second.leader_epoch != view.leader_epoch ||
          before->second.isr != view.isr)
        note(view);
      before->second = std::move(view);
    }
  }
}

void ClusterMonitor::check_broker(const RunningServer& server) {
  Broker& broker = *server.broker;
  if (broker.lifecycle().epoch() >= 0)
    state_.report(rule_sets::brokers, watch_.observe_broker(broker.node_id(), server.incarnation,
                                                            broker.lifecycle().epoch()));

  const auto known = decided_.broker_epochs.find(broker.node_id());
  const bool is_current_registration =
      known != decided_.broker_epochs.end() && known->second == broker.lifecycle().epoch();
  if (is_current_registration && !decided_.fenced.contains(broker.node_id()))
    state_.report(
        rule_sets::unfenced_brokers,
        checkers::check_unfenced(broker.node_id(), known->second, broker.replicas().applied()));

  check_roles(broker);
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    if (!partition->leads()) continue;
    checkers::ReplicaSnapshot replica;
    replica.node = broker.node_id();
    replica.leads = true;
    replica.leader_epoch = partition->leader_epoch();
    state_.report(
        rule_sets::leaders,
        watch_.observe_leader(subject_with_id(partition->topic_partition(), partition->topic_id()),
                              replica));
  }
}

/// Checks that the broker's replicas have the leaders and settings that its metadata specifies.
void ClusterMonitor::check_roles(Broker& broker) {
  const metadata::ClusterImage& image = broker.image();
  if (state_.run.skips(
          broker.replicas().applied() != image.applied(),
          "roles of brokers that were carrying out new metadata, because they claim nothing yet"))
    return;
  for (const std::shared_ptr<Partition>& partition : broker.replicas().partitions()) {
    checkers::CarriedOut replica;
    replica.node = broker.node_id();
    replica.partition = partition->topic_partition();
    replica.applied = image.applied();
    if (const auto* record = image.partition(partition->topic_id(), partition->id().partition)) {
      replica.decided = {record->leader, record->leader_epoch};
    }
    if (partition->leader_epoch() != replication::no_epoch)
      replica.held = {partition->leader(), partition->leader_epoch()};

    for (const auto& [key, value] :
         image.config(metadata::ConfigScope::topic, partition->topic_partition().topic)) {
      // A broker keeps the lists of throttled replicas once for each topic, not in its partitions.
      if (const auto* known = topic_config_table().find(key);
          known != nullptr && !key.ends_with(".throttled.replicas")) {
        // "05000" and "5000" are the same value.
        TopicConfig told = partition->config();
        const bool is_legal = topic_config_table().set(told, key, value).has_value();
        replica.settings.push_back({key, is_legal ? topic_config_table().get(told, *known) : value,
                                    topic_config_table().get(partition->config(), *known)});
      }
    }

    if (partition->configured()) {
      const LogConfig& in_force = partition->log().config();
      const TopicConfig& told = partition->config();
      replica.settings.push_back({"segment.bytes", std::to_string(told.segment_bytes),
                                  std::to_string(in_force.segment_bytes)});
      replica.settings.push_back({"retention.bytes",
                                  std::to_string(std::max<std::int64_t>(told.retention_bytes, -1)),
                                  std::to_string(in_force.retention_bytes)});
    }

    state_.report(rule_sets::roles, checkers::check_carried_out(replica));
  }
}

void ClusterMonitor::note(const checkers::PartitionView& view) const {
  const checkers::Names& names = state_.recorder.history().names;
  const auto list = [&](const std::vector<std::int32_t>& brokers) {
    return to_text(checkers::list_of(brokers), names);
  };
  const std::string leader = view.leader < 0 ? "no broker" : names.node(view.leader);
  const std::string text = leader + " leads " + view.partition.name + " in leader epoch " +
                           std::to_string(view.leader_epoch) + ", ISR: " + list(view.isr) +
                           (view.elr.empty() ? "" : ", ELR: " + list(view.elr));
  state_.run.events.add({"metadata.partition", "metadata", text, {view.partition}, Weight::detail});
}

void ClusterMonitor::note_standings(const metadata::ClusterImage& image) {
  for (const auto& [id, broker] : image.brokers()) {
    const char* unfenced = broker.shutting_down ? "shutting down" : "active";
    const std::string standing = broker.fenced ? "fenced" : unfenced;
    std::string& before = standings_[id];
    if (before == standing) continue;
    before = standing;
    const std::string text = state_.recorder.history().names.node(id) + " is " + standing +
                             ", with broker epoch " + std::to_string(broker.broker_epoch);
    state_.run.events.add({"metadata.broker", "metadata", text, {}, Weight::detail});
  }
}

// A restarted process may forget a term that it never sent to another node. It may also forget that
// other nodes had committed an entry.
void ClusterMonitor::forget_volatile(QuorumMark& mark) {
  mark.snapshot.term = 0;
  mark.snapshot.commit_index = std::min(mark.snapshot.commit_index, mark.durable_index);
}

void ClusterMonitor::check_quorum(std::span<const RunningServer> servers) {
  std::vector<std::int64_t> positions = positions_of(servers);
  if (positions == quorum_positions_) return;
  quorum_positions_ = std::move(positions);

  std::vector<checkers::QuorumSnapshot> nodes;
  for (const RunningServer& server : servers) {
    nodes.push_back(snapshot_of(server));
    state_.report(rule_sets::quorum_nodes, elections_.observe(nodes.back()));
    // A node that has lost its directory counts as a different node.
    QuorumMark& before = quorum_[server.name + " " + to_string(server.broker->directory_id())];
    if (before.snapshot.incarnation != 0) {
      if (state_.run.skips(state_.damage.affected_quorum(server.broker->node_id()),
                           "commit indexes of nodes with damaged quorum files, because they may "
                           "have lost their logs"))
        before.durable_index = 0;
      if (before.snapshot.incarnation != server.incarnation) forget_volatile(before);
      state_.report(rule_sets::quorum_steps,
                    checkers::check_quorum_progress(before.snapshot, nodes.back()));
    }
    before = {nodes.back(), server.broker->quorum().core().durable_index().value()};
  }
  state_.report(rule_sets::quorum_logs, checkers::check_quorum(nodes), nodes.size() > 1 ? 1 : 0);
}

void ClusterMonitor::before_power_loss(std::span<const RunningServer> servers) {
  check(servers);
  for (const RunningServer& server : servers) {
    if (!server.broker->config().has_broker_role()) continue;
    for (const std::shared_ptr<Partition>& partition : server.broker->replicas().partitions()) {
      const TopicIdPartition key = partition->id();
      watermarks_[key][server.broker->node_id()] = partition->high_watermark();
      if (knows_what_is_committed(key, server.broker->node_id(), *partition)) {
        acknowledged_[key] =
            state_.acknowledged_in(*decided_.partitions.at(key).partition.partition);
      }
    }
  }
}

// Returns whether this replica's high watermark covers all acknowledged records. That is certain
// only for an established leader: followers learn of commits later than producers do, and a new
// leader may not know the latest watermark yet.
bool ClusterMonitor::knows_what_is_committed(const TopicIdPartition& key, std::int32_t node,
                                             const Partition& partition) const {
  const auto view = decided_.partitions.find(key);
  const bool leads =
      view != decided_.partitions.end() && view->second.leader == node && partition.leads();
  return leads && partition.leading()->latest_offset_known();
}

void ClusterMonitor::check_recovered(const LogMonitor::RecoveredLogs& recovered) {
  for (const auto& [key, watermarks] : watermarks_) check_partition(key, recovered);
}

void ClusterMonitor::check_partition(const TopicIdPartition& key,
                                     const LogMonitor::RecoveredLogs& recovered) {
  const auto view = decided_.partitions.find(key);
  const auto topic = recovered.find(key.topic_id);
  if (view == decided_.partitions.end() || topic == recovered.end()) return;
  const std::string& name = view->second.partition.partition->topic;
  const auto logs = topic->second.find(key.partition);
  if (logs == topic->second.end() || is_unsynced(state_, name)) return;

  std::vector<checkers::ReplicaSnapshot> replicas;
  for (const auto& [node, log] : logs->second) {
    const auto watermark = watermarks_.at(key).find(node);
    if (watermark == watermarks_.at(key).end()) continue;
    if (state_.run.skips(log.log_end < watermark->second &&
                             state_.damage.affected_log(*view->second.partition.partition, node),
                         "replicas that found damage at their last start, because they are about "
                         "to fetch it again"))
      continue;

    checkers::ReplicaSnapshot& replica = replicas.emplace_back();
    replica.node = node;
    replica.log_start = log.log_start;
    replica.high_watermark = watermark->second;
    replica.records = log.records;
    replica.durable = log.records;
  }

  checkers::ReplicationRules rules;
  rules.unclean_election = state_.allows_unclean_election(name);
  verify_compacted(key, logs->second, replicas);
  state_.report(rule_sets::recovered_partitions,
                checkers::check_replication(view->second, replicas, rules));

  const auto acknowledged = acknowledged_.find(key);
  if (state_.run.skips(
          acknowledged == acknowledged_.end(),
          "acknowledged records at the last power loss, because no leader knew what was committed"))
    return;
  state_.run.count(rule_sets::replicated_records, acknowledged->second.size());
  records_looked_up_ += acknowledged->second.size();
  std::int64_t highest = 0;
  for (const auto& [node, watermark] : watermarks_.at(key)) highest = std::max(highest, watermark);
  state_.report(checkers::check_acknowledged_committed(view->second, highest, replicas,
                                                       acknowledged->second));
}

// Compares the replicas of a compacted partition by key. The other rules then see only the offsets
// that no replica has removed.
void ClusterMonitor::verify_compacted(const TopicIdPartition& key,
                                      const std::map<std::int32_t, LogMonitor::Recovered>& logs,
                                      std::vector<checkers::ReplicaSnapshot>& replicas) {
  const checkers::PartitionView& view = decided_.partitions.at(key);
  std::vector<checkers::CompactedReplica> in_sync;
  std::int64_t committed_end = 0;
  for (const checkers::ReplicaSnapshot& replica : replicas) {
    const std::optional<checkers::CompactedReplica>& compacted = logs.at(replica.node).compacted;
    if (!compacted) return;
    committed_end = std::max(committed_end, replica.high_watermark);
    if (checkers::contains(view.isr, replica.node)) in_sync.push_back(*compacted);
    if (acknowledged_.contains(key)) leave_out_removed(acknowledged_.at(key), *compacted);
    for (checkers::ReplicaSnapshot& any : replicas) {
      leave_out_removed(any.records, *compacted);
      leave_out_removed(any.durable, *compacted);
    }
  }

  if (state_.run.skips(
          state_.allows_unclean_election(view.partition.partition->topic),
          "compacted replicas of topics with unclean elections, because they may differ"))
    return;
  state_.report(checkers::check_compacted(view.partition, in_sync, committed_end));
}

const metadata::ClusterImage* newest_image(std::span<const RunningServer> servers) {
  const metadata::ClusterImage* newest = nullptr;
  for (const RunningServer& server : servers) {
    const metadata::ClusterImage& image = server.broker->image();
    if (newest == nullptr || image.applied() > newest->applied()) newest = &image;
  }
  return newest;
}

std::vector<std::int32_t> ids_of(const Target& target, std::span<const RunningServer> servers,
                                 const DamageLedger& damage) {
  const bool next = target.kind == Target::Kind::next_controller;
  if (next || target.kind == Target::Kind::active_controller) {
    const RunningServer* active = active_controller(servers);
    const bool found =
        active != nullptr && (!next || committed_nothing(active->broker->quorum().core()));
    return found ? std::vector{active->broker->node_id()} : std::vector<std::int32_t>{};
  }

  const metadata::ClusterImage* image = newest_image(servers);
  if (image == nullptr) return {};
  if (!target.key.empty()) return coordinator_of(target, *image);
  if (target.kind == Target::Kind::replaceable_broker) {
    const std::vector<std::int32_t> all = replaceable_brokers(*image, servers, damage);
    // Vary the choice, so that the first candidate is not always picked.
    return all.empty() ? all
                       : std::vector{all[static_cast<std::size_t>(image->applied()) % all.size()]};
  }

  for (const auto& [id, topic] : image->topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions) {
      if (topic.name + "-" + std::to_string(record.partition) != target.partition) continue;
      if (target.kind == Target::Kind::leader) {
        return record.leader < 0 ? std::vector<std::int32_t>{} : std::vector{record.leader};
      }
      std::vector<std::int32_t> followers = record.replicas;
      std::erase(followers, record.leader);
      if (target.kind == Target::Kind::follower && !followers.empty()) followers.resize(1);
      return followers;
    }
  }
  return {};
}

LivenessFailure not_converged(std::span<const TopicPartition> partitions,
                              std::span<const RunningServer> servers,
                              const std::function<bool(std::int32_t broker)>& counts) {
  const metadata::ClusterImage* image = newest_image(servers);
  if (image == nullptr) return {"no-metadata", "no process runs that knows the cluster's metadata"};
  for (const TopicPartition& partition : partitions) {
    const metadata::TopicImage* topic = image->topic(partition.topic);
    if (topic == nullptr) return {"no-topic", "there is no topic " + partition.topic};
    const metadata::PartitionRecord& record =
        topic->partitions.at(static_cast<std::size_t>(partition.partition));

    if (record.leader < 0)
      return {"leaderless", to_string(partition) + " has no leader", partition};
    const auto wanted = std::count_if(record.replicas.begin(), record.replicas.end(), counts);
    const auto in_sync = std::count_if(record.isr.begin(), record.isr.end(), counts);
    if (in_sync != wanted) {
      return {"out-of-sync",
              to_string(partition) + " has " + std::to_string(in_sync) + " of " +
                  std::to_string(wanted) + " replicas in sync",
              partition};
    }
  }
  return {};
}

LivenessFailure not_as_asked(const Scenario& scenario, std::span<const TopicPartition> partitions,
                             std::span<const RunningServer> servers) {
  const metadata::ClusterImage* image = newest_image(servers);
  for (const TopicPartition& partition : partitions) {
    const auto& record =
        image->topic(partition.topic)->partitions.at(static_cast<std::size_t>(partition.partition));
    const auto topic = std::ranges::find(spec_of(scenario).topics, partition.topic, &Topic::name);
    const auto wanted = static_cast<std::size_t>(replication_of(scenario, *topic));
    const auto moves_it = [&](const TimedAction& action) {
      return partition_of(action) == partition && action.replicas.size() == record.replicas.size();
    };
    if (record.replicas.size() != wanted &&
        std::ranges::none_of(spec_of(scenario).actions, moves_it)) {
      return {"replica-count",
              to_string(partition) + " has " + std::to_string(record.replicas.size()) +
                  " replicas, and was to have " + std::to_string(wanted),
              partition};
    }
    if (record.leader != record.replicas.front() && restores_preferred_leaders(scenario))
      return {"preferred-leader", to_string(partition) + " is not led by its preferred leader",
              partition};
  }
  return {};
}

}  // namespace faultline::harness
