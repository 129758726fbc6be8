#include "broker/client/admin/visibility.h"

#include <utility>
#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/describe_acls.h"
#include "broker/protocol/messages/describe_transactions.h"
#include "broker/protocol/messages/list_config_resources.h"
#include "broker/security/acl/wire.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

/// Divides the names among requests that a broker's default limits admit.
std::vector<std::vector<std::string>> name_batches(const ResourceNames& names) {
  constexpr std::size_t batch_names_max = 500;
  std::vector<std::vector<std::string>> batches;
  for (const std::string& name : names) {
    if (batches.empty() || batches.back().size() == batch_names_max) batches.emplace_back();
    batches.back().push_back(name);
  }
  return batches;
}

/// Asks any broker, because the controller that the metadata name may be down.
template <class Request>
ClientResult<ResponseTo<Request>> ask_any_broker(Cluster& cluster, const Request& request,
                                                 Time deadline) {
  return cluster.retrying(deadline,
                          [&] { return cluster.call_any(request, {.deadline = deadline}); });
}

ClientResult<std::vector<acl::Binding>> acls_of_type(Cluster& cluster, acl::ResourceType type,
                                                     Time deadline) {
  const auto request = acl::wire_filter<protocol::DescribeAclsRequest>({.resource_type = type});
  const auto response = TRY(ask_any_broker(cluster, request, deadline));
  TRY(admin_outcome(response, "DescribeAcls"));

  std::vector<acl::Binding> bindings;
  for (const auto& resource : response.resources) {
    for (const auto& entry : resource.acls) bindings.push_back(acl::binding_in(resource, entry));
  }
  return bindings;
}

/// Asks the rule's questions about topics, and keeps every description that it receives.
class TopicCollector {
 public:
  TopicCollector(Cluster& cluster, Time deadline) : cluster_(cluster), deadline_(deadline) {}

  ClientResult<TopicListing> run() && {
    const ResourceNames listed = TRY(visible());
    ClientResult<> completeness = check_nothing_hidden(
        acl::ResourceType::topic, listed,
        {.visible = [this] { return visible(); },
         .total = [this] { return total(); },
         .acls = [this] { return acls_of_type(cluster_, acl::ResourceType::topic, deadline_); },
         .denied_among = [this](const ResourceNames& names) { return denied_among(names); }});
    return TopicListing{std::move(topics_), std::move(completeness)};
  }

 private:
  ClientResult<ResourceNames> visible() {
    Metadata metadata = TRY(cluster_.describe(std::nullopt, deadline_));
    ResourceNames names;
    for (const auto& [name, topic] : metadata.topics) names.insert(names.end(), name);
    topics_.merge(metadata.topics);
    return names;
  }

  ClientResult<ResourceNames> total() {
    const protocol::ListConfigResourcesRequest request{
        {static_cast<std::int8_t>(ResourceType::topic)}};
    const auto response = TRY(ask_any_broker(cluster_, request, deadline_));
    if (response.error_code != ErrorCode::none)
      return ClientError(response.error_code, "ListConfigResources");

    ResourceNames names;
    for (const auto& resource : response.config_resources) names.insert(resource.resource_name);
    return names;
  }

  ClientResult<ResourceNames> denied_among(const ResourceNames& names) {
    ResourceNames denied;
    for (std::vector<std::string>& batch : name_batches(names)) {
      Metadata metadata = TRY(cluster_.describe(std::move(batch), deadline_));
      for (auto& [name, topic] : metadata.topics) {
        if (topic.error == ErrorCode::topic_authorization_failed) denied.insert(name);
        if (!topic.partitions.empty()) topics_.emplace(name, std::move(topic));
      }
    }
    return denied;
  }

  Cluster& cluster_;
  const Time deadline_;
  TopicsByName topics_;
};

/// A broker checks the right before it responds that it is not the coordinator.
ClientResult<ResourceNames> denied_transactional_ids(Cluster& cluster, const ResourceNames& ids,
                                                     Time deadline) {
  ResourceNames denied;
  for (std::vector<std::string>& batch : name_batches(ids)) {
    const protocol::DescribeTransactionsRequest request{.transactional_ids = std::move(batch)};
    const auto response = TRY(ask_any_broker(cluster, request, deadline));
    for (const auto& said : response.transaction_states) {
      if (said.error_code == ErrorCode::transactional_id_authorization_failed)
        denied.insert(said.transactional_id);
    }
  }
  return denied;
}

}  // namespace

ClientResult<TopicListing> list_visible_topics(Cluster& cluster, Time deadline) {
  return TopicCollector(cluster, deadline).run();
}

ClientResult<TopicsByName> list_all_topics(Cluster& cluster, Time deadline) {
  TopicListing listing = TRY(list_visible_topics(cluster, deadline));
  if (!listing.completeness) return listing.completeness.error();
  return std::move(listing.topics);
}

ClientResult<> check_groups_visible(Cluster& cluster, Time deadline) {
  // DescribeAcls needs the same right, and the ACLs of the cluster itself are few.
  const auto acls = acls_of_type(cluster, acl::ResourceType::cluster, deadline);
  if (acls || acls.error().code == ErrorCode::security_disabled) return {};
  if (!is_denial(acls.error())) return acls.error();
  return ClientError(acls.error().code,
                     "groups may be hidden from this user, who needs Describe on the cluster");
}

ClientResult<> check_transactions_visible(Cluster& cluster, Time deadline) {
  constexpr auto type = acl::ResourceType::transactional_id;
  return check_nothing_hidden(
      type, {},
      {.visible = []() -> ClientResult<ResourceNames> { return ResourceNames(); },
       .total = []() -> ClientResult<ResourceNames> { return Error(Errc::unsupported); },
       .acls = [&] { return acls_of_type(cluster, type, deadline); },
       .denied_among =
           [&](const ResourceNames& ids) {
             return denied_transactional_ids(cluster, ids, deadline);
           }});
}

}  // namespace faultline::client
