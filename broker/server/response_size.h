// Estimates the extra memory for responses that are much larger than their requests. In such APIs,
// a few bytes ask for a description of many topics, partitions or settings. The estimates are upper
// bounds for the response and its frame together.
#pragma once

#include <cstddef>

#include "broker/metadata/image.h"
#include "broker/protocol/messages.h"

namespace faultline {

template <class Request>
std::size_t description_bytes(const Request&, const metadata::ClusterImage&) {
  return 0;
}
std::size_t description_bytes(const protocol::CreateTopicsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DeleteAclsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DescribeAclsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DescribeClientQuotasRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DescribeConfigsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DescribeLogDirsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DescribeTopicPartitionsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::DescribeUserScramCredentialsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::ElectLeadersRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::ListConfigResourcesRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::ListPartitionReassignmentsRequest& request,
                              const metadata::ClusterImage& image);
std::size_t description_bytes(const protocol::MetadataRequest& request,
                              const metadata::ClusterImage& image);

}  // namespace faultline
