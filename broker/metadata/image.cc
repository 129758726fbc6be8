// A record of a partition with three replicas takes some 70 bytes, where a change of its leader
// would take 10; elections are rare beside produced data. A record that does not fit what came
// before is corrupt, because the controller never makes one.
#include "broker/metadata/image.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>

namespace faultline::metadata {

namespace {

Error misfit(const Record& record, std::string_view why) {
  return Error(Errc::corrupt, fmt::format("metadata record {}: {}", to_string(record), why));
}

}  // namespace

bool SimilarNames::operator()(std::string_view a, std::string_view b) const {
  // Names often share a prefix, so skip it in large steps.
  for (constexpr std::size_t step = 16; a.size() > step && b.starts_with(a.substr(0, step));) {
    a.remove_prefix(step);
    b.remove_prefix(step);
  }
  const auto folded = [](char letter) { return letter == '.' ? '_' : letter; };
  return std::ranges::lexicographical_compare(a, b, {}, folded, folded);
}

Result<> ClusterImage::apply(const Record& record) {
  TRY(std::visit([&](const auto& body) { return take(body); }, record));
  ++applied_;
  return {};
}

Result<> ClusterImage::take(const SnapshotRecord& record) {
  return misfit(record, "only a snapshot begins with it");
}

Result<> ClusterImage::take(const BrokerRecord& record) {
  const BrokerRecord* known = broker(record.broker_id);
  if (known != nullptr && record.broker_epoch < known->broker_epoch)
    return misfit(record, "its epoch goes back");
  brokers_[record.broker_id] = record;
  brokers_as_of_ = applied_ + 1;
  return {};
}

Result<> ClusterImage::take(const RemoveBrokerRecord& record) {
  if (brokers_.erase(record.broker_id) == 0) return misfit(record, "there is no such broker");
  brokers_as_of_ = applied_ + 1;
  return {};
}

Result<> ClusterImage::take(const TopicRecord& record) {
  if (topic(record.topic_id) != nullptr || similar_topic(record.name) != nullptr)
    return misfit(record, "there is such a topic already");
  topics_.emplace(record.topic_id, TopicImage{record.topic_id, record.name, {}});
  topic_ids_.emplace(record.name, record.topic_id);
  topics_as_of_ = applied_ + 1;
  return {};
}

Result<> ClusterImage::take(const RemoveTopicRecord& record) {
  const auto found = topics_.find(record.topic_id);
  if (found == topics_.end()) return misfit(record, "there is no such topic");
  topic_ids_.erase(found->second.name);
  configs_.erase({ConfigScope::topic, found->second.name});
  topics_.erase(found);
  note_deleted(record.topic_id);
  topics_as_of_ = removals_as_of_ = applied_ + 1;
  return {};
}

void ClusterImage::note_deleted(const Uuid& topic) {
  constexpr std::size_t deletions_kept_max = 50'000;
  if (deleted_.insert(topic).second) deleted_in_order_.push_back(topic);
  if (deleted_in_order_.size() <= deletions_kept_max) return;
  deleted_.erase(deleted_in_order_.front());
  deleted_in_order_.pop_front();
}

void ClusterImage::note_deletions_since(const ClusterImage& earlier) {
  for (const Uuid& id : earlier.deleted_in_order_) note_deleted(id);
  for (const auto& [id, unused] : earlier.topics_) {
    if (topic(id) == nullptr) note_deleted(id);
  }
}

Result<> ClusterImage::take(const PartitionRecord& record) {
  const auto found = topics_.find(record.topic_id);
  if (found == topics_.end()) return misfit(record, "there is no such topic");
  std::vector<PartitionRecord>& partitions = found->second.partitions;
  if (record.partition < 0 || static_cast<std::size_t>(record.partition) > partitions.size()) {
    return misfit(record, "partitions are numbered without gaps");
  }

  const auto index = static_cast<std::size_t>(record.partition);
  if (index == partitions.size()) {
    partitions.push_back(record);
    topics_as_of_ = applied_ + 1;
    return {};
  }

  PartitionRecord& known = partitions[index];
  if (record.partition_epoch <= known.partition_epoch)
    return misfit(record, "its partition epoch does not grow");
  if (record.leader_epoch < known.leader_epoch) return misfit(record, "its leader epoch goes back");
  known = record;
  return {};
}

Result<> ClusterImage::take(const ConfigRecord& record) {
  const ConfigName name{record.scope, record.name};
  if (record.value.has_value()) {
    configs_[name].insert_or_assign(record.key, *record.value);
    return {};
  }
  const auto found = configs_.find(name);
  if (found == configs_.end() || found->second.erase(record.key) == 0)
    return misfit(record, "it was not set");
  if (found->second.empty()) configs_.erase(found);
  return {};
}

Result<> ClusterImage::take(const ProducerIdsRecord& record) {
  if (record.next_producer_id < next_producer_id()) return misfit(record, "producer ids go back");
  producer_ids_ = record;
  return {};
}

Result<> ClusterImage::take(const FeatureRecord& record) {
  if (record.name.empty() || record.level < 0)
    return misfit(record, "a feature has a name and a level");
  if (record.level > 0) {
    features_.insert_or_assign(record.name, record.level);
  } else if (features_.erase(record.name) == 0) {
    return misfit(record, "it was not on");
  }
  return {};
}

Result<> ClusterImage::take(const ScramRecord& record) {
  if (record.iterations > 0) {
    scram_credentials_.insert_or_assign({record.user, record.mechanism}, record);
  } else if (scram_credentials_.erase({record.user, record.mechanism}) == 0) {
    return misfit(record, "there is no such credential");
  }
  return {};
}

Result<> ClusterImage::take(const AclRecord& record) {
  if (const Outcome<> legal = acl::check(record.binding); !legal)
    return misfit(record, legal.error().message);
  const bool changed = record.removed ? acls_.remove(record.binding) : acls_.add(record.binding);
  if (!changed) return misfit(record, "it changes nothing");
  acls_as_of_ = applied_ + 1;
  return {};
}

Result<> ClusterImage::take(const ClientQuotaRecord& record) {
  const auto kind = static_cast<std::uint8_t>(record.kind);
  if (kind >= quotas_.size()) return misfit(record, "there is no such kind of quota");
  if (!std::isfinite(record.value) || record.value < 0)
    return misfit(record, "a quota is a positive number");
  if (record.value > 0) {
    quotas_[kind].insert_or_assign(record.entity, record.value);
  } else if (quotas_[kind].erase(record.entity) == 0) {
    return misfit(record, "it was not set");
  }
  quotas_as_of_ = applied_ + 1;
  return {};
}

const BrokerRecord* ClusterImage::broker(BrokerId id) const {
  const auto found = brokers_.find(id);
  return found == brokers_.end() ? nullptr : &found->second;
}

bool ClusterImage::active(BrokerId id) const {
  const BrokerRecord* found = broker(id);
  return found != nullptr && found->active();
}

const TopicImage* ClusterImage::topic(const Uuid& id) const {
  const auto found = topics_.find(id);
  return found == topics_.end() ? nullptr : &found->second;
}

const TopicImage* ClusterImage::topic(std::string_view name) const {
  const TopicImage* found = similar_topic(name);
  return found == nullptr || found->name != name ? nullptr : found;
}

const TopicImage* ClusterImage::similar_topic(std::string_view name) const {
  const auto found = topic_ids_.find(name);
  return found == topic_ids_.end() ? nullptr : topic(found->second);
}

const PartitionRecord* ClusterImage::partition(const Uuid& topic_id, std::int32_t index) const {
  const TopicImage* found = topic(topic_id);
  if (found == nullptr || index < 0 || static_cast<std::size_t>(index) >= found->partitions.size())
    return nullptr;
  return &found->partitions[static_cast<std::size_t>(index)];
}

const ConfigValues& ClusterImage::config(ConfigScope scope, std::string_view name) const {
  static const ConfigValues none;
  const auto found = configs_.find({scope, std::string(name)});
  return found == configs_.end() ? none : found->second;
}

std::vector<Record> ClusterImage::snapshot() const {
  // Growing the list would take longer than filling it.
  std::size_t count =
      2 + brokers_.size() + features_.size() + scram_credentials_.size() + acls_.size();
  for (const auto& [id, topic] : topics_) count += 1 + topic.partitions.size();
  for (const auto& [name, values] : configs_) count += values.size();
  for (const QuotaTable& table : quotas_) count += table.size();
  std::vector<Record> records;
  records.reserve(count);

  records.emplace_back(SnapshotRecord{applied_});
  for (const auto& [id, broker] : brokers_) records.emplace_back(broker);
  for (const auto& [id, topic] : topics_) {
    records.emplace_back(TopicRecord{id, topic.name});
    for (const PartitionRecord& partition : topic.partitions) records.emplace_back(partition);
  }

  for (const auto& [name, values] : configs_) {
    for (const auto& [key, value] : values)
      records.emplace_back(ConfigRecord{name.first, name.second, key, value});
  }
  records.emplace_back(producer_ids_);
  for (const auto& [name, level] : features_) records.emplace_back(FeatureRecord{name, level});

  for (const auto& [name, credential] : scram_credentials_) records.emplace_back(credential);
  for (acl::Binding& binding : acls_.matching({}))
    records.emplace_back(AclRecord{std::move(binding)});
  for (std::size_t kind = 0; kind < quotas_.size(); ++kind) {
    for (const auto& [entity, value] : quotas_[kind])
      records.emplace_back(ClientQuotaRecord{static_cast<QuotaKind>(kind), entity, value});
  }
  return records;
}

Result<ClusterImage> ClusterImage::from_snapshot(const std::vector<Record>& records) {
  const auto* head = records.empty() ? nullptr : std::get_if<SnapshotRecord>(&records.front());
  if (head == nullptr || head->applied < 0)
    return Error(Errc::corrupt, "a metadata snapshot does not begin with its head");
  ClusterImage image;
  for (std::size_t i = 1; i < records.size(); ++i) TRY(image.apply(records[i]));
  image.applied_ = image.acls_as_of_ = image.quotas_as_of_ = head->applied;
  image.brokers_as_of_ = image.topics_as_of_ = image.removals_as_of_ = head->applied;
  return image;
}

bool ClusterImage::operator==(const ClusterImage& other) const {
  return snapshot() == other.snapshot();
}

namespace {

/// Appends a message to `broken` for each invariant that the partition violates. Requires: all ISR
/// members are registered.
void check_partition(const ClusterImage& image, const TopicImage& topic,
                     const PartitionRecord& partition, std::vector<std::string>& broken) {
  const auto require = [&](bool holds, std::string_view rule) {
    if (!holds) broken.push_back(fmt::format("{}-{}: {}", topic.name, partition.partition, rule));
  };
  const auto within = [&](const std::vector<BrokerId>& part) {
    return std::all_of(part.begin(), part.end(),
                       [&](BrokerId id) { return contains(partition.replicas, id); });
  };
  const auto distinct = [](const std::vector<BrokerId>& ids) {
    return std::set<BrokerId>(ids.begin(), ids.end()).size() == ids.size();
  };

  require(!partition.replicas.empty(), "has no replicas");
  require(distinct(partition.replicas), "names a replica twice");
  require(distinct(partition.isr), "names an ISR member twice");
  require(distinct(partition.elr), "names an ELR member twice");
  require(within(partition.isr), "the ISR is not within the replicas");
  require(within(partition.elr), "the ELR is not within the replicas");
  require(distinct(partition.last_known_elr), "names a member of the last known ELR twice");
  require(within(partition.last_known_elr), "the last known ELR is not within the replicas");
  require(within(partition.adding), "a replica being added is no replica");
  require(within(partition.removing), "a replica being removed is no replica");

  require(std::none_of(partition.isr.begin(), partition.isr.end(),
                       [&](BrokerId id) { return contains(partition.elr, id); }),
          "a broker is in ISR and ELR");
  require(std::none_of(partition.last_known_elr.begin(), partition.last_known_elr.end(),
                       [&](BrokerId id) {
                         return contains(partition.isr, id) || contains(partition.elr, id);
                       }),
          "a broker is in the last known ELR, and in ISR or ELR");
  require(std::all_of(partition.isr.begin(), partition.isr.end(),
                      [&](BrokerId id) { return !image.broker(id)->fenced; }),
          "a fenced broker is in the ISR");

  if (partition.leader != no_broker) {
    require(contains(partition.isr, partition.leader), "the leader is not in the ISR");
    require(!partition.recovering || partition.isr.size() == 1,
            "a recovering leader is not alone in the ISR");
  }
}

}  // namespace

std::vector<std::string> ClusterImage::broken_invariants() const {
  std::vector<std::string> broken;
  std::set<BrokerEpoch> epochs;
  for (const auto& [id, broker] : brokers_) {
    if (broker.broker_epoch < 0) broken.push_back(fmt::format("broker {} has no epoch", id));
    if (!epochs.insert(broker.broker_epoch).second) {
      broken.push_back(fmt::format("two brokers have epoch {}", broker.broker_epoch));
    }
  }

  for (const auto& [id, topic] : topics_) {
    for (const PartitionRecord& partition : topic.partitions) {
      const auto known = [&](BrokerId replica) { return broker(replica) != nullptr; };
      if (!std::all_of(partition.isr.begin(), partition.isr.end(), known)) {
        broken.push_back(
            fmt::format("{}-{}: an ISR member is not registered", topic.name, partition.partition));
        continue;
      }
      check_partition(*this, topic, partition, broken);
    }
  }
  return broken;
}

}  // namespace faultline::metadata
