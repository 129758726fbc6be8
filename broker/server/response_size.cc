#include "broker/server/response_size.h"

#include <algorithm>

#include "broker/config/topic_config.h"

namespace faultline {
namespace {

using metadata::ClusterImage;

// The estimated size of one item: a topic without its name, a partition, or a setting without its
// documentation and synonyms.
constexpr std::size_t item_bytes = 256;

std::size_t topic_bytes(const metadata::TopicImage& topic) {
  return 4 * topic.name.size() + item_bytes * (1 + topic.partitions.size());
}

std::size_t all_topics_bytes(const ClusterImage& image) {
  std::size_t bytes = 0;
  for (const auto& [id, topic] : image.topics()) bytes += topic_bytes(topic);
  return bytes;
}

std::size_t settings_bytes(std::size_t resources) {
  return resources * topic_config_table().keys().size() * item_bytes;
}

std::size_t all_acls_bytes(const ClusterImage& image) {
  return 4 * image.acls().text_bytes() + item_bytes * image.acls().size();
}

}  // namespace

std::size_t description_bytes(const protocol::CreateTopicsRequest& request, const ClusterImage&) {
  return settings_bytes(request.topics.size());
}

std::size_t description_bytes(const protocol::DeleteAclsRequest&, const ClusterImage& image) {
  return all_acls_bytes(image);
}

std::size_t description_bytes(const protocol::DescribeAclsRequest&, const ClusterImage& image) {
  return all_acls_bytes(image);
}

std::size_t description_bytes(const protocol::DescribeClientQuotasRequest&,
                              const ClusterImage& image) {
  std::size_t bytes = 0;
  for (const metadata::QuotaTable& quotas : image.quotas()) {
    for (const auto& [entity, value] : quotas) bytes += 2 * (item_bytes + entity.name_bytes());
  }
  return bytes;
}

std::size_t description_bytes(const protocol::DescribeConfigsRequest& request,
                              const ClusterImage& image) {
  // The two extra resources are this broker and the defaults for all brokers.
  // Any name is described as a group, which has less than half as many settings as a topic.
  const auto groups = static_cast<std::size_t>(
      std::ranges::count(request.resources, static_cast<std::int8_t>(metadata::ConfigScope::group),
                         &protocol::DescribeConfigsRequest::Resource::resource_type));
  const std::size_t described =
      std::min(request.resources.size(), image.topics().size() + 2 + groups / 2);
  return settings_bytes(described) *
         (request.include_documentation || request.include_synonyms ? 4 : 1);
}

std::size_t description_bytes(const protocol::DescribeLogDirsRequest&, const ClusterImage& image) {
  return all_topics_bytes(image);
}

std::size_t description_bytes(const protocol::DescribeTopicPartitionsRequest&,
                              const ClusterImage& image) {
  return all_topics_bytes(image);
}

std::size_t description_bytes(const protocol::DescribeUserScramCredentialsRequest& request,
                              const metadata::ClusterImage& image) {
  constexpr std::size_t bytes_per_credential = 256;
  if (request.users && !request.users->empty()) return 0;
  std::size_t bytes = 0;
  for (const auto& [name, credential] : image.scram_credentials())
    bytes += bytes_per_credential + 3 * credential.user.size();
  return bytes;
}

std::size_t description_bytes(const protocol::ElectLeadersRequest& request,
                              const ClusterImage& image) {
  return request.topic_partitions ? 0 : all_topics_bytes(image);
}

std::size_t description_bytes(const protocol::ListConfigResourcesRequest&,
                              const ClusterImage& image) {
  std::size_t bytes = all_topics_bytes(image);
  for (const auto& [resource, values] : image.configs())
    bytes += 4 * resource.second.size() + item_bytes;
  return bytes;
}

std::size_t description_bytes(const protocol::ListPartitionReassignmentsRequest& request,
                              const ClusterImage& image) {
  return request.topics ? 0 : all_topics_bytes(image);
}

std::size_t description_bytes(const protocol::MetadataRequest& request, const ClusterImage& image) {
  constexpr std::size_t looked_up_max = 100;
  if (!request.topics || request.topics->empty() || request.topics->size() > looked_up_max)
    return all_topics_bytes(image);
  std::size_t bytes = 0;
  for (const auto& wanted : *request.topics) {
    const metadata::TopicImage* topic = image.topic(wanted.topic_id);
    if (topic == nullptr && wanted.name) topic = image.topic(*wanted.name);
    if (topic != nullptr) bytes += topic_bytes(*topic);
  }
  return bytes;
}

}  // namespace faultline
