#include "broker/controller/footprint.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <variant>

#include "broker/controller/internal_replicas.h"

namespace faultline::controller {
namespace {

// The size of a record's type, ids, numbers and lengths.
constexpr std::int64_t fixed_record_bytes = 48;

// A replica appears in at most three of a partition's lists.
std::int64_t partition_bytes(const std::vector<metadata::BrokerId>& replicas) {
  return fixed_record_bytes + 3 * std::int64_t{sizeof(metadata::BrokerId)} * std::ssize(replicas);
}

std::int64_t text_record_bytes(std::string_view name, std::string_view key = {},
                               std::string_view value = {}) {
  return fixed_record_bytes + std::ssize(name) + std::ssize(key) + std::ssize(value);
}

// Brokers parse all values again at each metadata change, so values weigh more than their size.
std::int64_t setting_weight(std::string_view resource, std::string_view key,
                            std::string_view value) {
  constexpr std::int64_t weight_of_value_byte = 16;
  return text_record_bytes(resource, key) + weight_of_value_byte * std::ssize(value);
}

std::int64_t credential_bytes(const metadata::ScramRecord& record) {
  return text_record_bytes(record.user) + std::ssize(record.salt) + std::ssize(record.stored_key) +
         std::ssize(record.server_key);
}

// An ACL record has fewer numeric fields than other records.
std::int64_t acl_bytes(const acl::Binding& binding) {
  return 16 + static_cast<std::int64_t>(binding.text_bytes());
}

std::int64_t quota_bytes(const metadata::QuotaEntity& entity) {
  return fixed_record_bytes + static_cast<std::int64_t>(entity.name_bytes());
}

// One response may describe all quotas, so the weight limits their number to tens of thousands.
std::int64_t quota_weight(const metadata::QuotaEntity& entity) {
  constexpr std::int64_t weight_of_quota_byte = 4;
  return weight_of_quota_byte * quota_bytes(entity);
}

}  // namespace

std::int64_t record_bytes_max(const metadata::Record& record) {
  if (const auto* partition = std::get_if<metadata::PartitionRecord>(&record))
    return partition_bytes(partition->replicas);
  if (const auto* topic = std::get_if<metadata::TopicRecord>(&record))
    return text_record_bytes(topic->name);
  if (const auto* setting = std::get_if<metadata::ConfigRecord>(&record))
    return text_record_bytes(setting->name, setting->key, setting->value.value_or(""));
  if (const auto* credential = std::get_if<metadata::ScramRecord>(&record))
    return credential_bytes(*credential);
  if (const auto* change = std::get_if<metadata::AclRecord>(&record))
    return acl_bytes(change->binding);
  if (const auto* quota = std::get_if<metadata::ClientQuotaRecord>(&record))
    return quota_bytes(quota->entity);
  return fixed_record_bytes;
}

Footprint Footprint::of(const metadata::ClusterImage& image, const std::function<void()>& pause) {
  Footprint all;
  for (const auto& [id, topic] : image.topics()) {
    all.add_topic(image, topic, 1);
    pause();
  }
  const auto add_broker = [&](const std::string& name) {
    all.add_settings(name, image.config(metadata::ConfigScope::broker, name));
  };

  for (const auto& [resource, values] : image.configs()) {
    if (resource.first == metadata::ConfigScope::group || resource.first == pin_scope)
      all.add_settings(resource.second, values);
  }
  for (const metadata::QuotaTable& quotas : image.quotas()) {
    for (const auto& [entity, value] : quotas) all.weight_ += quota_weight(entity);
  }

  add_broker("");
  for (const auto& [id, broker] : image.brokers()) add_broker(std::to_string(id));
  for (const auto& [name, credential] : image.scram_credentials())
    all.weight_ += credential_bytes(credential);
  for (const acl::Binding& binding : image.acls().matching({})) all.add_acl(binding);
  return all;
}

void Footprint::add_name(std::string_view topic, int times) {
  weight_ += times * text_record_bytes(topic);
}

// A partition counts at least twice, because one decision may both fence its only replica and
// register it again.
void Footprint::add_partition(const std::vector<metadata::BrokerId>& replicas, int times) {
  weight_ += times * std::max<std::int64_t>(std::ssize(replicas), 2) * partition_bytes(replicas);
  partitions_ += times;
  for (const metadata::BrokerId broker : replicas) replicas_[broker] += times;
}

void Footprint::add_settings(std::string_view resource, const metadata::ConfigValues& values,
                             int times) {
  for (const auto& [key, value] : values) weight_ += times * setting_weight(resource, key, value);
}

// An ACL counts twice, because one request may remove all ACLs but must not write more than half of
// the total weight.
void Footprint::add_acl(const acl::Binding& binding, int times) {
  weight_ += 2 * acl_bytes(binding) * times;
}

void Footprint::add_topic(const metadata::ClusterImage& image, const metadata::TopicImage& topic,
                          int times) {
  add_name(topic.name, times);
  add_settings(topic.name, image.config(metadata::ConfigScope::topic, topic.name), times);
  for (const metadata::PartitionRecord& partition : topic.partitions)
    add_partition(partition.replicas, times);
}

void Footprint::follow(const metadata::ClusterImage& image, const metadata::Record& record) {
  if (const auto* partition = std::get_if<metadata::PartitionRecord>(&record)) {
    if (const auto* old = image.partition(partition->topic_id, partition->partition))
      add_partition(old->replicas, -1);
    add_partition(partition->replicas);
  } else if (const auto* topic = std::get_if<metadata::TopicRecord>(&record)) {
    add_name(topic->name);
  } else if (const auto* removal = std::get_if<metadata::RemoveTopicRecord>(&record)) {
    add_topic(image, *image.topic(removal->topic_id), -1);
  } else if (const auto* change = std::get_if<metadata::AclRecord>(&record)) {
    add_acl(change->binding, change->removed ? -1 : 1);
  } else if (const auto* setting = std::get_if<metadata::ConfigRecord>(&record)) {
    const metadata::ConfigValues& values = image.config(setting->scope, setting->name);
    if (const auto old = values.find(setting->key); old != values.end())
      weight_ -= setting_weight(setting->name, old->first, old->second);
    if (setting->value) weight_ += setting_weight(setting->name, setting->key, *setting->value);
  } else if (const auto* credential = std::get_if<metadata::ScramRecord>(&record)) {
    const auto old = image.scram_credentials().find({credential->user, credential->mechanism});
    if (old != image.scram_credentials().end()) weight_ -= credential_bytes(old->second);
    if (credential->iterations > 0) weight_ += credential_bytes(*credential);
  } else if (const auto* quota = std::get_if<metadata::ClientQuotaRecord>(&record)) {
    if (image.quotas(quota->kind).contains(quota->entity)) weight_ -= quota_weight(quota->entity);
    if (quota->value > 0) weight_ += quota_weight(quota->entity);
  }
}

Outcome<> Footprint::check_growth(const Footprint& growth, const MetadataLimits& limits) const {
  if (growth.partitions_ > 0 && partitions_ + growth.partitions_ > limits.partitions) {
    return ApiError(ErrorCode::policy_violation,
                    fmt::format("the cluster would have {} partitions; max.partitions is {}",
                                partitions_ + growth.partitions_, limits.partitions));
  }

  for (const auto& [broker, more] : growth.replicas_) {
    const auto held = replicas_.find(broker);
    const std::int64_t then = more + (held == replicas_.end() ? 0 : held->second);
    if (more <= 0 || then <= limits.partitions_per_broker) continue;
    return ApiError(
        ErrorCode::policy_violation,
        fmt::format("broker {} would hold {} partitions; max.partitions.per.broker is {}", broker,
                    then, limits.partitions_per_broker));
  }

  if (growth.weight_ <= 0 || weight_ + growth.weight_ <= limits.weight) return {};
  return ApiError(ErrorCode::policy_violation,
                  "the cluster's metadata are as large as they may be: delete topics or settings");
}

}  // namespace faultline::controller
