#include "harness/systems/broker/monitors/metadata/decision_monitor.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "base/random.h"
#include "base/text.h"
#include "broker/replica/trace_points.h"
#include "harness/systems/broker/explain/server_log.h"
#include "harness/systems/kafka/spec/like.h"
#include "harness/systems/kafka/spec/targets.h"

namespace faultline::harness {
namespace {

checkers::BrokerView view_of(const metadata::BrokerRecord& record) {
  std::uint64_t disk = 0;
  for (const Uuid& directory : record.directories) disk = hash_text(to_string(directory), disk);
  return {.node = record.broker_id,
          .epoch = record.broker_epoch,
          .disk = disk,
          .fenced = record.fenced,
          .shutting_down = record.shutting_down};
}

}  // namespace

DecisionMonitor::DecisionMonitor(WatchedCluster& cluster, const ViewMonitor& views,
                                 MovedReplicas& moved)
    : Monitor(cluster), views_(views), moved_(moved) {
  subscribe<MemberProposed>([this](const BrokerHost&, const MemberProposed& member) {
    vouched_for_.emplace(partition_in(member.directory), member.partition_epoch,
                         member.broker_epoch);
  });
}

// CommitMonitor is about to rely on the new metadata, and has to know of an unclean election.
void DecisionMonitor::spot_check(RunningServers servers) {
  if (views_.applied() == views_as_of_) return;
  cluster_.replicas().refresh(servers);
  look(servers);
}

void DecisionMonitor::look(RunningServers servers) {
  views_as_of_ = views_.applied();
  const bool is_exempt = !metadata_keep_promises(state_.scenario);
  has_gaps_ = has_gaps_ || is_exempt;
  if (state_.run.skips(
          is_exempt,
          "the controller's decisions in runs whose faults may destroy the quorum's log"))
    return;
  const raft::Core* furthest = nullptr;
  for (const RunningServer& server : servers) {
    const raft::Core& core = server.broker->quorum().core();
    if (furthest == nullptr || core.commit_index() > furthest->commit_index()) furthest = &core;
  }
  if (furthest == nullptr) return;

  if (furthest->commit_index() > last_) follow_to(*furthest, servers);
  for (const RunningServer& server : servers) {
    if (!server.has_replicas()) continue;
    check_damage(server);
    changes_.take(server, [&](const Partition& partition) {
      if (partition.leads()) check_belief(server.broker->node_id(), partition);
      return Recheck::if_changed;
    });
  }
}

void DecisionMonitor::follow_to(const raft::Core& furthest, RunningServers servers) {
  if (!started_ || furthest.log().base().index > last_) start_over(servers);
  if (!started_ || furthest.log().base().index > last_) return;
  while (last_ < furthest.commit_index()) follow(furthest.log().at(raft::Index(last_.value() + 1)));
}

void DecisionMonitor::start_over(RunningServers servers) {
  const control::MetadataLog* newest = nullptr;
  for (const RunningServer& server : servers) {
    const control::MetadataLog& metadata = server.broker->metadata();
    if (newest == nullptr || metadata.position().index > newest->position().index)
      newest = &metadata;
  }
  if (newest == nullptr || newest->position().index <= last_) return;

  if (state_.run.skips(started_,
                       "stretches of decisions that all servers had moved into a snapshot"))
    has_gaps_ = true;
  image_ = newest->image();
  last_ = newest->position().index;
  watch_.skipped();
  brokers_.clear();
  for (const auto& [id, broker] : image_.brokers()) brokers_[id] = view_of(broker);
  started_ = true;
}

void DecisionMonitor::follow(const raft::Entry& entry) {
  last_ = entry.at.index;
  const auto* command = std::get_if<raft::Command>(&entry.body);
  if (command == nullptr) return;
  const Result<std::vector<metadata::Record>> records = metadata::decode(command->data);
  if (!records) return;  // The servers that read this entry report the error.

  brokers_before_ = brokers_;
  registered_.clear();
  for (const metadata::Record& record : *records) take(record);
  for (const metadata::Record& record : *records) {
    if (const auto* partition = std::get_if<metadata::PartitionRecord>(&record))
      check_eligible({partition->topic_id, partition->partition});
  }
  for (const TopicIdPartition& id : std::set(with_elr_)) check_eligible(id);
  for (const std::int32_t id : registered_) {
    if (const metadata::BrokerRecord* broker = image_.broker(id)) check_registration(*broker);
  }
}

void DecisionMonitor::take(const metadata::Record& record) {
  if (const auto* partition = std::get_if<metadata::PartitionRecord>(&record))
    check_record(*partition);
  if (const auto* ids = std::get_if<metadata::ProducerIdsRecord>(&record)) {
    report(rule_sets::producer_ids, watch_.gave_producer_ids(ids->next_producer_id));
  }
  if (const auto* broker = std::get_if<metadata::BrokerRecord>(&record)) {
    const auto known = brokers_.find(broker->broker_id);
    if (known == brokers_.end() || known->second.epoch != broker->broker_epoch)
      registered_.push_back(broker->broker_id);
    brokers_[broker->broker_id] = view_of(*broker);
  }
  // The servers that read an invalid record report the error.
  static_cast<void>(image_.apply(record));
}

void DecisionMonitor::check_record(const metadata::PartitionRecord& record) {
  const metadata::TopicImage* topic = image_.topic(record.topic_id);
  const metadata::PartitionRecord* before = image_.partition(record.topic_id, record.partition);
  if (topic == nullptr || before == nullptr) return;  // The record creates the partition.

  checkers::PartitionView from = view_of(image_, topic->name, *before);
  checkers::PartitionView to = view_of(image_, topic->name, record);
  to.partition = state_.remade.subject({topic->name, record.partition}, record.topic_id);

  for (const std::int32_t node : from.replicas) {
    if (!replication::contains(to.replicas, node)) moved_.note_removed(to.partition, node);
  }
  for (const std::int32_t node : to.replicas) moved_.note_assigned(to.partition, node);

  const auto vouched_for = [&](std::int64_t broker_epoch) {
    return vouched_for_.contains(
        {{topic->name, record.partition}, from.partition_epoch, broker_epoch});
  };
  report(checkers::DecisionWatch::admitted(from, to, brokers_, vouched_for));
  if (to.recovering) elected_uncleanly_.insert(to.partition);

  // Kafka compares no logs. It elects a last known leader as soon as that one is back (KIP-966).
  if (is_like_kafka(state_.scenario) && replication::contains(from.last_known, to.leader))
    from.last_known = {to.leader};
  from.partition = to.partition = subject_with_id({topic->name, record.partition}, record.topic_id);
  report(rule_sets::partition_decisions,
         watch_.decided(from, to, brokers_, state_.allows_unclean_election(topic->name)));
}

void DecisionMonitor::check_eligible(const TopicIdPartition& id) {
  const metadata::PartitionRecord* const record = image_.partition(id.topic_id, id.partition);
  const bool had_elr = with_elr_.erase(id) > 0;
  if (record == nullptr || (record->elr.empty() && !had_elr)) return;
  if (!record->elr.empty()) with_elr_.insert(id);

  const std::string& topic = image_.topic(id.topic_id)->name;
  std::optional<std::size_t> minimum;
  for (const auto* values : {&image_.config(metadata::ConfigScope::broker, ""),
                             &image_.config(metadata::ConfigScope::topic, topic)}) {
    if (const auto value = values->find("min.insync.replicas"); value != values->end())
      minimum = integer_value<std::size_t>(value->second);
  }
  if (state_.run.skips(!minimum,
                       "eligible leaders of topics whose minimum is not in the metadata, because "
                       "brokers may differ on it"))
    return;

  checkers::PartitionView view = view_of(image_, topic, *record);
  view.partition = subject_with_id({topic, id.partition}, id.topic_id);
  report(rule_sets::eligible_sets, watch_.eligible(view, *minimum));
}

void DecisionMonitor::check_registration(const metadata::BrokerRecord& record) {
  std::vector<checkers::PartitionView> partitions;
  Registered& registered = to_be_asked_[record.broker_id];
  registered = {record.broker_epoch, {}};
  for (const auto& [id, topic] : image_.topics()) {
    for (const metadata::PartitionRecord& partition : topic.partitions) {
      if (!replication::contains(partition.replicas, record.broker_id)) continue;
      partitions.push_back(view_of(image_, topic.name, partition));
      registered.partitions[{id, partition.partition}] = partitions.back();
    }
  }

  const auto before = brokers_before_.find(record.broker_id);
  report(rule_sets::registrations,
         watch_.registered(before == brokers_before_.end() ? nullptr : &before->second,
                           view_of(record), partitions));
}

// A broker's registration must have reported all damage that the broker found when it opened its
// logs.
void DecisionMonitor::check_damage(const RunningServer& server) {
  if (state_.spec.like == Like::kafka_3) return;  // It trusts a broker after any restart.
  const auto asked = to_be_asked_.find(server.broker->node_id());
  if (asked == to_be_asked_.end() ||
      server.broker->lifecycle().epoch() != asked->second.broker_epoch)
    return;
  if (state_.run.skips(
          server.broker->lifecycle().fenced(),
          "damaged logs of fenced brokers, because they may be registering again to report more"))
    return;

  for (const TopicIdPartition& name : server.broker->replicas().damaged()) {
    const auto partition = asked->second.partitions.find({name.topic_id, name.partition});
    if (partition == asked->second.partitions.end()) continue;
    report(rule_sets::damaged_logs,
           checkers::DecisionWatch::reported_damage(asked->first, asked->second.broker_epoch,
                                                    partition->second));
  }
  to_be_asked_.erase(asked);
}

/// Checks a leader's view of the committed state against the controller's decisions.
void DecisionMonitor::check_belief(std::int32_t node, const Partition& partition) {
  const replication::PartitionState& committed = partition.leading()->isr().committed();
  std::int32_t& checked = believed_.try_emplace({node, partition.id()}, -1).first->second;
  if (std::exchange(checked, committed.partition_epoch) == committed.partition_epoch) return;

  checkers::PartitionView belief;
  belief.partition = subject_with_id(partition.topic_partition(), partition.topic_id());
  belief.leader = committed.leader;
  belief.leader_epoch = committed.leader_epoch;
  belief.partition_epoch = committed.partition_epoch;
  belief.isr = committed.isr;
  report(rule_sets::beliefs, watch_.believed(node, belief));
}

}  // namespace faultline::harness
