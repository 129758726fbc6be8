#include "harness/systems/broker/monitors/metadata/metadata_monitor.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "sim/hash.h"

namespace faultline::harness {
namespace {

// Each check inspects only this many images. A hundred processes may receive every change, and not
// all need to be checked each time.
constexpr std::size_t images_per_check = 8;

// Queries the image item by item instead of using its snapshot, because the snapshot itself may
// omit something.
std::uint64_t digest_without_partitions(const metadata::ClusterImage& image) {
  using metadata::ConfigScope;
  std::vector<metadata::Record> contents{image.producer_ids()};
  const auto add_settings = [&](ConfigScope scope, const std::string& name) {
    for (const auto& [key, value] : image.config(scope, name))
      contents.emplace_back(metadata::ConfigRecord{scope, name, key, value});
  };

  add_settings(ConfigScope::broker, "");
  for (const auto& [name, level] : image.features())
    contents.emplace_back(metadata::FeatureRecord{name, level});
  for (std::size_t index = 0; index < metadata::quota_kind_count; ++index) {
    const auto kind = static_cast<metadata::QuotaKind>(index);
    for (const auto& [entity, value] : image.quotas(kind))
      contents.emplace_back(metadata::ClientQuotaRecord{kind, entity, value});
  }

  for (const auto& [id, broker] : image.brokers()) {
    contents.emplace_back(broker);
    add_settings(ConfigScope::broker, std::to_string(id));
  }

  for (const auto& [id, topic] : image.topics()) {
    contents.emplace_back(metadata::TopicRecord{id, topic.name});
    add_settings(ConfigScope::topic, topic.name);
  }
  return sim::hash_bytes(metadata::encode(contents).bytes());
}

std::uint64_t digest_of_partitions(const metadata::TopicImage& topic) {
  const std::vector<metadata::Record> records(topic.partitions.begin(), topic.partitions.end());
  return sim::hash_bytes(metadata::encode(records).bytes());
}

template <class OfPartitions>
std::uint64_t image_digest(const metadata::ClusterImage& image, OfPartitions of_partitions) {
  std::uint64_t digest = digest_without_partitions(image);
  for (const auto& [id, topic] : image.topics()) digest = mix64(digest, of_partitions(topic));
  return digest;
}

// Returns the image that another process would have after restoring this snapshot.
Result<metadata::ClusterImage> restored_from(const std::vector<metadata::Record>& snapshot) {
  return metadata::ClusterImage::from_snapshot(TRY(metadata::decode(metadata::encode(snapshot))));
}

}  // namespace

void MetadataMonitor::look(RunningServers servers) {
  std::size_t looked = 0;
  for (std::size_t i = 0; i < servers.size() && looked < images_per_check; ++i) {
    const RunningServer& server = servers[(first_ + i) % servers.size()];
    const ImageVersion now = ImageVersion::of(server);
    if (std::exchange(seen_[server.index], now) == now) continue;
    // If a cluster's only broker restarts with an empty disk, it creates a new cluster.
    if (std::exchange(cluster_id_, server.broker->cluster_id()) != server.broker->cluster_id())
      watch_ = {};
    ++looked;
    check(server.broker->node_id(), server.broker->image());
  }
  ++first_;
}

// Processes that have applied the same number of records must have the same metadata. So only the
// first such image is checked in full, and the others are compared with it.
void MetadataMonitor::check(std::int32_t node, const metadata::ClusterImage& image) {
  follow_topics(image);
  const auto known_digest = [this](const auto& topic) { return topics_.at(topic.id).digest; };
  const checkers::MetadataSnapshot now{
      .node = node, .applied = image.applied(), .digest = image_digest(image, known_digest)};
  if (watch_.knows(now.applied)) {
    report(rule_sets::image_copies, watch_.observe(now));
    return;
  }
  watch_.observe(now);

  std::vector<checkers::Finding> findings;
  if (!cluster_.skips_unchanged() || !do_changes_pass(image)) {
    const Result<metadata::ClusterImage> restored = restored_from(image.snapshot());
    findings =
        checkers::check_metadata(now, image.broken_invariants(),
                                 restored ? image_digest(*restored, digest_of_partitions) : 0);
  }
  for (auto& [id, topic] : topics_) topic.has_passed = findings.empty();
  report(rule_sets::images, std::move(findings));
}

// Makes `topics_` those of the image.
void MetadataMonitor::follow_topics(const metadata::ClusterImage& image) {
  if (!cluster_.skips_unchanged()) topics_.clear();
  std::erase_if(topics_, [&](const auto& known) { return !image.topics().contains(known.first); });
  // The rules of a partition read the brokers too.
  const bool has_same_brokers = brokers_ == image.brokers();
  if (!has_same_brokers) brokers_ = image.brokers();
  for (const auto& [id, topic] : image.topics()) {
    const auto [entry, is_new] = topics_.try_emplace(id);
    KnownTopic& known = entry->second;
    if (is_new || known.partitions != topic.partitions)
      known = {topic.partitions, digest_of_partitions(topic)};
    if (!has_same_brokers) known.has_passed = false;
  }
}

// Applies the rules of check() to the image without the partitions that have passed them before.
bool MetadataMonitor::do_changes_pass(const metadata::ClusterImage& image) const {
  std::size_t passed = 0;
  for (const auto& [id, topic] : topics_) passed += topic.has_passed ? topic.partitions.size() : 0;
  std::vector<metadata::Record> snapshot = image.snapshot();
  const std::size_t left_out = std::erase_if(snapshot, [&](const metadata::Record& record) {
    const auto* const partition = std::get_if<metadata::PartitionRecord>(&record);
    if (partition == nullptr) return false;
    const auto* const held = image.partition(partition->topic_id, partition->partition);
    return held != nullptr && topics_.at(partition->topic_id).has_passed && *held == *partition;
  });

  const Result<metadata::ClusterImage> restored = restored_from(snapshot);
  if (left_out != passed || !restored || restored->brokers() != brokers_ ||
      digest_without_partitions(*restored) != digest_without_partitions(image))
    return false;
  const auto is_restored = [&](const auto& known) {
    return known.second.has_passed ||
           restored->topics().at(known.first).partitions == known.second.partitions;
  };
  return std::ranges::all_of(topics_, is_restored) && restored->broken_invariants().empty();
}

}  // namespace faultline::harness
