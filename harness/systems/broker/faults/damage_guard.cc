#include "harness/systems/broker/faults/damage_guard.h"

#include <algorithm>

#include "broker/log/checkpoint/log_checkpoint.h"
#include "broker/metadata/topic_name.h"
#include "broker/node/format.h"
#include "broker/replica/partition_directories.h"
#include "harness/systems/broker/faults/replaceable.h"
#include "harness/systems/broker/monitors/watched_cluster.h"
#include "harness/systems/broker_disks/second_disk.h"
#include "harness/systems/kafka/spec/topic_settings.h"

namespace faultline::harness {
namespace {

std::shared_ptr<Partition> running_replica(const BrokerHost& host,
                                           const metadata::PartitionRecord& record) {
  Broker* const broker = host.broker();
  if (broker == nullptr || !broker->config().has_broker_role()) return nullptr;
  const auto found = broker->replicas().partition(record.topic_id, record.partition);
  return found && !(*found)->being_cut() && !(*found)->log().fenced() ? *found : nullptr;
}

// The name alone does not tell, because the draft of a repaired segment has the same.
bool is_summary_of_open_log(const BrokerHost& host, std::string_view path) {
  Broker* const broker = host.broker();
  if (!is_summary_path(path) || broker == nullptr || !broker->config().has_broker_role())
    return false;
  const Partition* const replica = replica_in(*broker, parent_path(path));
  return replica != nullptr &&
         std::ranges::any_of(replica->log().segments().all(), [&](const SegmentPtr& segment) {
           return summary_path_of(segment->path) == path;
         });
}

}  // namespace

bool DamageGuard::allows(const BrokerHost& host, std::string_view path, sim::FaultKind kind) {
  const bool guards = state_.spec.spare_last_copy && kind != sim::FaultKind::lying_sync;
  if (path.starts_with(second_disk_prefix)) {
    path.remove_prefix(path.find('/') + 1);
    // Spare the directory's identity. The directory faults already cover its loss.
    if (parent_path(path).empty()) return false;
  }

  if (is_summary_of_open_log(host, path)) return true;
  const std::string_view directory = parent_path(path);
  if (const std::optional<TopicPartition> partition = parse_partition_directory(directory)) {
    if (guards && !has_other_copy(host, *partition)) return false;
    if (guards && !keeps_redundant_file(host, *partition, path.substr(directory.size() + 1)))
      return false;
    ledger_.logs[*partition].insert(host.node_id());
  } else if (directory == "quorum") {
    const bool is_promises = path.starts_with("quorum/promises");
    if (guards) {
      if (!quorum_survives(host)) return false;
      if (!is_promises && !has_promises(host)) return false;
      if (!keeps_other_copy(host, "quorum", is_promises)) return false;
    }
    ledger_.quorum.insert(host.node_id());
  } else if (path == extents_file) {
    if (guards && (needs_extents(host) || !keeps_other_copy(host, extents_file, true)))
      return false;
    ledger_.extents.insert(host.node_id());
  } else if (guards && (path.starts_with(meta_file) || path.starts_with(meta_copy_file))) {
    // On a new disk, the copy may not be written yet.
    const bool has_both = state_.world.faults().count_of(sim::FaultKind::wipe) == 0;
    return has_both && keeps_other_copy(host, "identity", path.starts_with(meta_file));
  }
  return true;
}

bool DamageGuard::allows_directory_loss(const BrokerHost& host) {
  Broker* const broker = host.broker();
  if (broker == nullptr || !broker->config().has_broker_role() || !is_cluster(state_.scenario))
    return false;

  LogDirectories& directories = broker->log_directories();
  std::vector<TopicPartition> lost;
  for (const std::shared_ptr<Partition>& partition : broker->replicas().partitions()) {
    if (directories.home_of(partition->id()) == &directories.first()) continue;
    if (!has_other_copy(host, partition->topic_partition())) return false;
    lost.push_back(partition->topic_partition());
  }

  // The contents of logs that are not open are unknown.
  if (directories.all().size() == 1 || directories.noted_logs().size() != lost.size()) return false;
  for (const TopicPartition& partition : lost) ledger_.logs[partition].insert(host.node_id());
  return true;
}

/// Allows damage to only one file of a redundant pair. The first call decides which file that is.
bool DamageGuard::keeps_other_copy(const BrokerHost& host, std::string_view pair, bool first) {
  return damaged_copies_.try_emplace({host.node_id(), std::string(pair)}, first).first->second ==
         first;
}

// A log has its leader epochs twice: in the epoch file and in the batches. It also has its durable
// end twice: in its checkpoint and in the node's extents file. If both copies are damaged, the log
// may be beyond repair. That matters only if no other replica can lead instead.
bool DamageGuard::keeps_redundant_file(const BrokerHost& host, const TopicPartition& partition,
                                       std::string_view file) {
  if (commits_on_two(partition.topic)) return true;
  if (file.ends_with(draft_suffix)) file.remove_suffix(draft_suffix.size());
  if (file.starts_with(checkpoint_file)) return keeps_other_copy(host, extents_file, false);
  const bool is_epoch_file = file.starts_with(epoch_file);
  if (!is_epoch_file && !SegmentName::parse(file)) return true;
  return keeps_other_copy(host, to_string(partition), is_epoch_file);
}

// Without the extents, the remains of a failed sync look like damage to synced records. A replica
// that has committed alone then rightly waits for an operator. Replicas move, so any topic counts.
bool DamageGuard::needs_extents(const BrokerHost& host) const {
  const auto may_fail_its_syncs = [&](const FaultSpec& fault) {
    const auto is_named = [&](const auto& other) {
      return other.get() != &host && other->name() == fault.node;
    };
    return fault.kind == FaultKind::sync_error && std::ranges::none_of(hosts_, is_named);
  };
  return std::ranges::any_of(state_.scenario.faults, may_fail_its_syncs) &&
         std::ranges::any_of(state_.spec.topics,
                             [&](const Topic& topic) { return !commits_on_two(topic.name); });
}

// Returns whether the host certainly has intact persistent Raft state. A new disk has none until
// its first startup has finished, and a failed write may tear that state.
bool DamageGuard::has_promises(const BrokerHost& host) const {
  const bool may_be_new =
      host.broker() == nullptr && state_.world.faults().count_of(sim::FaultKind::wipe) > 0;
  return !may_be_new &&
         std::ranges::count(state_.scenario.faults, FaultKind::write_error, &FaultSpec::kind) == 0;
}

// Returns whether the quorum tolerates damage to this host's quorum files. It does not if the
// scenario requires progress from a bare majority, or if the voter set may shrink to the damaged
// voter.
bool DamageGuard::quorum_survives(const BrokerHost& host) const {
  const Scenario& scenario = state_.scenario;
  if (!is_cluster(scenario) || any_admin_does(scenario, AdminAction::change_voters)) return false;
  const std::vector<std::string> voters = voter_names(scenario);
  if (std::ranges::count(voters, host.name()) == 0) return true;
  const auto is_other_victim = [&](const std::string& voter) {
    return voter != host.name() && ledger_.affected_quorum(server_id(voter));
  };
  return voters.size() >= 3 && spec_of(scenario).liveness.core == CoreKind::all &&
         std::ranges::none_of(voters, is_other_victim);
}

/// Returns whether, throughout the run, each record of the topic is on two disks when it is
/// committed.
bool DamageGuard::commits_on_two(const std::string& topic) const {
  const Scenario& scenario = state_.scenario;
  const bool minimum_changes =
      minimum_may_change(scenario) && spec_of(scenario).liveness.core == CoreKind::all;
  return state_.min_insync_replicas(topic) >= 2 &&
         (!minimum_changes || metadata::is_internal_topic(topic));
}

/// Returns whether another replica has every record that the host's replica could commit.
bool DamageGuard::has_other_copy(const BrokerHost& host, const TopicPartition& partition) const {
  const auto victims = ledger_.logs.find(partition);
  if (victims != ledger_.logs.end() && !victims->second.contains(host.node_id())) return false;
  if (!state_.syncs(partition.topic) || state_.allows_unclean_election(partition.topic))
    return false;

  const metadata::ClusterImage* image = newest_image(running_servers(hosts_));
  const metadata::TopicImage* topic = image == nullptr ? nullptr : image->topic(partition.topic);
  const metadata::PartitionRecord* record =
      topic == nullptr ? nullptr : image->partition(topic->id, partition.partition);
  if (record == nullptr || record->replicas.size() - record->adding.size() < 2) return false;

  const bool on_two = commits_on_two(partition.topic);
  if (on_two && state_.world.faults().count_of(sim::FaultKind::wipe) == 0) return true;

  // This replica may later commit records alone. Its log must then be repaired, which may be
  // impossible from the other replica's compacted batches.
  const std::shared_ptr<Partition> own = running_replica(host, *record);
  if (own == nullptr || own->leader_epoch() != record->leader_epoch) return false;
  if (own->config().compacts() && !on_two) return false;
  return std::ranges::any_of(hosts_, [&](const auto& other) {
    const std::shared_ptr<Partition> copy =
        other.get() == &host ? nullptr : running_replica(*other, *record);
    return copy != nullptr && replication::contains(record->isr, other->node_id()) &&
           has_whole_log(*copy, *own);
  });
}

}  // namespace faultline::harness
