#include "broker/security/access/refused.h"

#include <set>

namespace faultline {
namespace {

template <class Response>
void refuse(Response& response, const ApiError& why) {
  response.error_code = why.code;
  response.error_message = why.message;
}

template <class Request>
client::ResponseTo<Request> resources_refused(const Request& request, const ApiError& why) {
  client::ResponseTo<Request> response;
  for (const auto& resource : request.resources) {
    auto& result = response.responses.emplace_back();
    result.resource_type = resource.resource_type;
    result.resource_name = resource.resource_name;
    refuse(result, why);
  }
  return response;
}

}  // namespace

protocol::AlterClientQuotasResponse refused(const protocol::AlterClientQuotasRequest& request,
                                            const ApiError& why) {
  protocol::AlterClientQuotasResponse response;
  for (const auto& entry : request.entries)
    response.entries.push_back({why.code, why.message, entry.entity});
  return response;
}

protocol::AlterConfigsResponse refused(const protocol::AlterConfigsRequest& request,
                                       const ApiError& why) {
  return resources_refused(request, why);
}

protocol::IncrementalAlterConfigsResponse refused(
    const protocol::IncrementalAlterConfigsRequest& request, const ApiError& why) {
  return resources_refused(request, why);
}

protocol::CreatePartitionsResponse refused(const protocol::CreatePartitionsRequest& request,
                                           const ApiError& why) {
  protocol::CreatePartitionsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.results.emplace_back();
    result.name = topic.name;
    refuse(result, why);
  }
  return response;
}

protocol::CreateTopicsResponse refused(const protocol::CreateTopicsRequest& request,
                                       const ApiError& why) {
  protocol::CreateTopicsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.topics.emplace_back();
    result.name = topic.name;
    refuse(result, why);
  }
  return response;
}

protocol::DeleteTopicsResponse refused(const protocol::DeleteTopicsRequest& request,
                                       const ApiError& why) {
  protocol::DeleteTopicsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.responses.emplace_back();
    result.name = topic.name;
    result.topic_id = topic.topic_id;
    refuse(result, why);
  }
  return response;
}

protocol::AlterReplicaLogDirsResponse refused(const protocol::AlterReplicaLogDirsRequest& request,
                                              const ApiError& why) {
  protocol::AlterReplicaLogDirsResponse response;
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      response.results.push_back({topic.name, {}});
      for (const std::int32_t index : topic.partitions)
        response.results.back().partitions.push_back({index, why.code});
    }
  }
  return response;
}

protocol::AlterUserScramCredentialsResponse refused(
    const protocol::AlterUserScramCredentialsRequest& request, const ApiError& why) {
  std::set<std::string_view> users;
  for (const auto& deletion : request.deletions) users.insert(deletion.name);
  for (const auto& upsertion : request.upsertions) users.insert(upsertion.name);
  protocol::AlterUserScramCredentialsResponse response;
  for (const std::string_view user : users)
    response.results.push_back({std::string(user), why.code, why.message});
  return response;
}

protocol::CreateAclsResponse refused(const protocol::CreateAclsRequest& request,
                                     const ApiError& why) {
  protocol::CreateAclsResponse response;
  response.results.assign(request.creations.size(), {why.code, why.message});
  return response;
}

protocol::DeleteAclsResponse refused(const protocol::DeleteAclsRequest& request,
                                     const ApiError& why) {
  protocol::DeleteAclsResponse response;
  response.filter_results.assign(request.filters.size(), {why.code, why.message, {}});
  return response;
}

// Version 0 has no error code for the whole request.
protocol::ElectLeadersResponse refused(const protocol::ElectLeadersRequest& request,
                                       const ApiError& why) {
  protocol::ElectLeadersResponse response;
  response.error_code = why.code;
  if (!request.topic_partitions) return response;
  for (const auto& topic : *request.topic_partitions) {
    auto& result = response.replica_election_results.emplace_back();
    result.topic = topic.topic;
    for (const std::int32_t index : topic.partitions)
      result.partition_result.push_back({index, why.code, why.message});
  }
  return response;
}

protocol::InitProducerIdResponse refused(const protocol::InitProducerIdRequest&,
                                         const ApiError& why) {
  return {.error_code = why.code, .producer_epoch = -1};
}

protocol::WriteTxnMarkersResponse refused(const protocol::WriteTxnMarkersRequest& request,
                                          const ApiError& why) {
  protocol::WriteTxnMarkersResponse response;
  for (const auto& marker : request.markers) {
    response.markers.push_back({marker.producer_id, {}});
    auto& topics = response.markers.back().topics;
    for (const auto& topic : marker.topics) {
      topics.push_back({topic.name, {}});
      for (const std::int32_t index : topic.partition_indexes)
        topics.back().partitions.push_back({index, why.code});
    }
  }
  return response;
}

}  // namespace faultline
