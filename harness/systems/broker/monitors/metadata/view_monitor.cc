#include "harness/systems/broker/monitors/metadata/view_monitor.h"

#include <iterator>
#include <utility>
#include <vector>

#include "checkers/invariants/partition_finding.h"

namespace faultline::harness {

checkers::Subject subject_with_id(const TopicPartition& partition, const Uuid& topic_id) {
  return {to_string(partition) + " (" + to_string(topic_id) + ")", partition};
}

checkers::PartitionView view_of(const metadata::ClusterImage& image, const std::string& topic,
                                const metadata::PartitionRecord& record) {
  std::vector<std::int32_t> fenced;
  for (const std::int32_t replica : record.replicas) {
    const metadata::BrokerRecord* broker = image.broker(replica);
    if (broker != nullptr && broker->fenced) fenced.push_back(replica);
  }
  return {.partition = TopicPartition{topic, record.partition},
          .leader = record.leader,
          .leader_epoch = record.leader_epoch,
          .partition_epoch = record.partition_epoch,
          .replicas = record.replicas,
          .isr = record.isr,
          .elr = record.elr,
          .last_known = record.last_known_elr,
          .fenced = std::move(fenced),
          .recovering = record.recovering};
}

const checkers::PartitionView* ViewMonitor::find(const TopicIdPartition& id) const {
  const auto decided = partitions_.find(id);
  return decided == partitions_.end() ? nullptr : &decided->second.view;
}

bool ViewMonitor::is_registered(const Broker& broker) const {
  const auto epoch = broker_epochs_.find(broker.node_id());
  return epoch != broker_epochs_.end() && epoch->second == broker.lifecycle().epoch();
}

void ViewMonitor::follow(RunningServers servers) {
  const metadata::ClusterImage* const image = newest_image(servers);
  if (image == nullptr || image->applied() <= applied_) return;
  applied_ = image->applied();
  if (state_.run.events.has_listener()) tell_standings(*image);
  const bool checks_all = follow_brokers(*image) || !cluster_.skips_unchanged();

  removals_ += std::erase_if(partitions_, [&](const auto& entry) {
    return image->topic(entry.first.topic_id) == nullptr;
  });
  auto next = partitions_.begin();
  for (const auto& [id, topic] : image->topics()) {
    for (const metadata::PartitionRecord& record : topic.partitions) {
      const auto entry = partitions_.try_emplace(next, {id, record.partition});
      next = std::next(entry);
      Decided& decided = entry->second;
      if (checks_all || decided.recheck == Recheck::always || decided.record != record)
        check(*image, topic, record, decided);
    }
  }
}

/// Returns whether other brokers are fenced than before.
bool ViewMonitor::follow_brokers(const metadata::ClusterImage& image) {
  const std::set<std::int32_t> before = std::exchange(fenced_, {});
  for (const auto& [id, broker] : image.brokers()) {
    broker_epochs_[id] = broker.broker_epoch;
    if (broker.fenced) fenced_.insert(id);
  }
  return fenced_ != before;
}

void ViewMonitor::check(const metadata::ClusterImage& image, const metadata::TopicImage& topic,
                        const metadata::PartitionRecord& record, Decided& decided) {
  checkers::PartitionView view = view_of(image, topic.name, record);
  view.partition = state_.remade.subject({topic.name, record.partition}, topic.id);
  if (view.recovering) elected_uncleanly_.insert(view.partition);
  const bool is_broken = report(rule_sets::views, checkers::check_view(view));

  const bool is_new = decided.as_of < 0;
  if (!is_new) report(rule_sets::view_steps, checkers::check_view_progress(decided.view, view));
  if (is_new || decided.view.leader_epoch != view.leader_epoch || decided.view.isr != view.isr)
    tell_leader(view);
  // The rules of steps need a second look, also at a partition that never changes.
  decided = {record, std::move(view), applied_, Recheck{is_broken || is_new}};
}

void ViewMonitor::tell_leader(const checkers::PartitionView& view) const {
  if (!state_.run.events.has_listener()) return;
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

void ViewMonitor::tell_standings(const metadata::ClusterImage& image) {
  for (const auto& [id, broker] : image.brokers()) {
    const char* unfenced = broker.shutting_down ? "shutting down" : "active";
    const char* standing = broker.fenced ? "fenced" : unfenced;
    if (std::exchange(standings_[id], standing) == standing) continue;
    const std::string text = state_.recorder.history().names.node(id) + " is " + standing +
                             ", with broker epoch " + std::to_string(broker.broker_epoch);
    state_.run.events.add({"metadata.broker", "metadata", text, {}, Weight::detail});
  }
}

}  // namespace faultline::harness
