#include "cli/admin/topic_batches.h"

#include <cstdint>
#include <ranges>
#include <utility>

#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/incremental_alter_configs.h"

namespace faultline::cli {
namespace {

// A broker's default limits admit a request with this many topics.
constexpr int topics_in_request_max = 500;

/// Makes one attempt.
client::ClientResult<> send_topic_changes(client::Cluster& brokers,
                                          const protocol::IncrementalAlterConfigsRequest& request,
                                          Time deadline) {
  using protocol::ErrorCode;
  const auto response = TRY(brokers.call_controller(request, {.deadline = deadline}));
  if (response.responses.size() != request.resources.size())
    return client::ClientError(Error(Errc::malformed, "the response leaves out a topic"))
        .indefinite_if(true);

  for (const auto& said : response.responses) {
    if (said.error_code == ErrorCode::not_controller) brokers.avoid_controller();
    if (said.error_code != ErrorCode::unknown_topic_or_partition)
      TRY(client::admin_outcome(said, said.resource_name));
  }
  return {};
}

}  // namespace

client::ClientResult<client::TopicsByName> describe_topics(const admin::Administration& cluster,
                                                           const std::set<std::string>& names) {
  client::TopicsByName topics;
  for (const auto batch : names | std::views::chunk(topics_in_request_max)) {
    client::Metadata described = TRY(
        cluster.admin.cluster().describe(std::ranges::to<std::vector>(batch), cluster.deadline()));
    topics.merge(described.topics);
  }

  for (const std::string& name : names) {
    if (!topics.contains(name))
      topics[name].error = protocol::ErrorCode::unknown_topic_or_partition;
  }
  return topics;
}

client::ClientResult<> change_topics(const admin::Administration& cluster,
                                     const TopicChanges& changes) {
  client::Cluster& brokers = cluster.admin.cluster();
  for (const auto batch : changes | std::views::chunk(topics_in_request_max)) {
    protocol::IncrementalAlterConfigsRequest request;
    for (const auto& [topic, settings] : batch) {
      request.resources.push_back(
          {static_cast<std::int8_t>(client::ResourceType::topic), topic, {}});
      for (const client::ConfigChange& change : settings)
        request.resources.back().configs.push_back(
            {change.name, static_cast<std::int8_t>(change.operation), change.value});
    }

    const Time deadline = cluster.deadline();
    TRY(brokers.retrying(deadline, [&] { return send_topic_changes(brokers, request, deadline); }));
  }
  return {};
}

}  // namespace faultline::cli
