// ClusterImage: the state of the cluster after a number of metadata records.
//
// The controller and the brokers build their images from the same records in the same order, so two
// images with the same number of applied records are equal. Broker sessions are not part of the
// image. Only the active controller tracks them.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "broker/metadata/records.h"
#include "broker/security/acl/table.h"

namespace faultline::metadata {

using replication::contains;
/// The level of each feature that is on.
using FeatureLevels = std::map<std::string, std::int16_t, std::less<>>;
using ConfigValues = std::map<std::string, std::string, std::less<>>;

/// Orders topic names, treating '.' and '_' as equal. Other tools conflate these characters in
/// metrics and file names, so two topic names must not differ only in them.
struct SimilarNames {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const;
};

struct TopicImage {
  Uuid id;
  std::string name;
  std::vector<PartitionRecord> partitions;  // The partitions, in index order.
};

class ClusterImage {
 public:
  /// Applies the next record.
  /// Errors: corrupt, if the record is inconsistent with earlier records. The image is then
  /// unchanged. The controller never writes such a record.
  Result<> apply(const Record& record);

  /// Returns how many records were applied since the cluster began, which is also the number of the
  /// next record.
  std::int64_t applied() const { return applied_; }

  const std::map<BrokerId, BrokerRecord>& brokers() const { return brokers_; }
  /// Returns a version number for the brokers: two images with the same number have the same
  /// brokers. It is at least the value that applied() had after the last change to a broker.
  std::int64_t brokers_as_of() const { return brokers_as_of_; }
  const BrokerRecord* broker(BrokerId id) const;
  bool active(BrokerId id) const;

  const std::map<Uuid, TopicImage>& topics() const { return topics_; }
  const std::map<std::string, Uuid, SimilarNames>& topic_ids() const { return topic_ids_; }
  /// Like brokers_as_of(). topics_as_of() tracks added or removed topics and partitions;
  /// removals_as_of() tracks only removals.
  std::int64_t topics_as_of() const { return topics_as_of_; }
  std::int64_t removals_as_of() const { return removals_as_of_; }
  /// Returns whether this image has seen the topic being deleted. Snapshots do not hold that, and
  /// only the latest deletions are remembered. The absence of a topic proves nothing, because the
  /// metadata may come from a backup that is older than the topic.
  bool was_deleted(const Uuid& topic) const { return deleted_.contains(topic); }
  /// Takes over the deletions of `earlier`, and counts its topics that this image lacks as deleted.
  /// Requires: `earlier` is an earlier state of the same history.
  void note_deletions_since(const ClusterImage& earlier);
  const TopicImage* topic(const Uuid& id) const;
  const TopicImage* topic(std::string_view name) const;
  /// Returns the topic whose name equals `name`, or differs from it only in '.' and '_'.
  const TopicImage* similar_topic(std::string_view name) const;
  const PartitionRecord* partition(const Uuid& topic, std::int32_t index) const;

  /// Returns the values that were set for the resource, without defaults.
  const ConfigValues& config(ConfigScope scope, std::string_view name) const;
  const std::map<std::pair<ConfigScope, std::string>, ConfigValues>& configs() const {
    return configs_;
  }

  std::int64_t next_producer_id() const { return producer_ids_.next_producer_id; }
  const ProducerIdsRecord& producer_ids() const { return producer_ids_; }

  const FeatureLevels& features() const { return features_; }

  /// The key is the user and the mechanism.
  using ScramCredentials = std::map<std::pair<std::string, std::int8_t>, ScramRecord>;
  const ScramCredentials& scram_credentials() const { return scram_credentials_; }

  const acl::Table& acls() const { return acls_; }
  /// Works like brokers_as_of(), but for ACLs.
  std::int64_t acls_as_of() const { return acls_as_of_; }

  const QuotaTables& quotas() const { return quotas_; }
  const QuotaTable& quotas(QuotaKind kind) const { return quotas_[static_cast<std::size_t>(kind)]; }
  /// Works like brokers_as_of(), but for quotas.
  std::int64_t quotas_as_of() const { return quotas_as_of_; }

  /// Returns the records that rebuild this image from an empty image.
  std::vector<Record> snapshot() const;
  /// Errors: corrupt.
  static Result<ClusterImage> from_snapshot(const std::vector<Record>& records);

  bool operator==(const ClusterImage& other) const;

  /// Returns the broken invariants, both within single records (records.h) and between records;
  /// empty if there are none.
  std::vector<std::string> broken_invariants() const;

 private:
  using ConfigName = std::pair<ConfigScope, std::string>;

  void note_deleted(const Uuid& topic);
  Result<> take(const SnapshotRecord& record);
  Result<> take(const BrokerRecord& record);
  Result<> take(const RemoveBrokerRecord& record);
  Result<> take(const TopicRecord& record);
  Result<> take(const RemoveTopicRecord& record);
  Result<> take(const PartitionRecord& record);
  Result<> take(const ConfigRecord& record);
  Result<> take(const ProducerIdsRecord& record);
  Result<> take(const FeatureRecord& record);
  Result<> take(const ScramRecord& record);
  Result<> take(const AclRecord& record);
  Result<> take(const ClientQuotaRecord& record);

  std::int64_t applied_ = 0;
  std::map<BrokerId, BrokerRecord> brokers_;
  std::int64_t brokers_as_of_ = 0;
  std::map<Uuid, TopicImage> topics_;
  std::int64_t topics_as_of_ = 0;
  std::int64_t removals_as_of_ = 0;
  std::set<Uuid> deleted_;
  std::deque<Uuid> deleted_in_order_;
  std::map<std::string, Uuid, SimilarNames> topic_ids_;
  std::map<ConfigName, ConfigValues> configs_;
  ProducerIdsRecord producer_ids_;
  FeatureLevels features_;
  ScramCredentials scram_credentials_;
  acl::Table acls_;
  std::int64_t acls_as_of_ = 0;
  QuotaTables quotas_;
  std::int64_t quotas_as_of_ = 0;
};

}  // namespace faultline::metadata
