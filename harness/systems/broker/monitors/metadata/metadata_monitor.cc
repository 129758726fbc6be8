#include "harness/systems/broker/monitors/metadata/metadata_monitor.h"

#include <utility>

#include "sim/hash.h"

namespace faultline::harness {
namespace {

// Each check inspects only this many images. A hundred processes may receive every change, and not
// all need to be checked each time.
constexpr std::size_t images_per_check = 8;

// Queries the image item by item instead of using its snapshot, because the snapshot itself may
// omit something.
std::vector<metadata::Record> contents_of(const metadata::ClusterImage& image) {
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
    contents.insert(contents.end(), topic.partitions.begin(), topic.partitions.end());
    add_settings(ConfigScope::topic, topic.name);
  }
  return contents;
}

std::uint64_t digest_of(const metadata::ClusterImage& image) {
  return sim::hash_bytes(metadata::encode(contents_of(image)).bytes());
}

// Returns the digest that another process would have after restoring a snapshot of `image`.
std::uint64_t restored_digest(const metadata::ClusterImage& image) {
  const Result<std::vector<metadata::Record>> records =
      metadata::decode(metadata::encode(image.snapshot()));
  if (!records) return 0;
  const Result<metadata::ClusterImage> restored = metadata::ClusterImage::from_snapshot(*records);
  return restored ? digest_of(*restored) : 0;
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
  const checkers::MetadataSnapshot now{
      .node = node, .applied = image.applied(), .digest = digest_of(image)};
  if (watch_.knows(now.applied)) {
    report(rule_sets::image_copies, watch_.observe(now));
    return;
  }
  watch_.observe(now);
  report(rule_sets::images,
         checkers::check_metadata(now, image.broken_invariants(), restored_digest(image)));
}

}  // namespace faultline::harness
