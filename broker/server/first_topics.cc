#include "broker/server/first_topics.h"

#include <map>

#include "broker/client/error.h"
#include "broker/protocol/messages/create_topics.h"
#include "runtime/sync.h"

namespace faultline {
namespace {

constexpr TracePoint first_topic_waits{"node.topic_waits", TraceLevel::warning};
constexpr TracePoint first_topic_refused{"node.topic_not_created", TraceLevel::warning};

constexpr Duration first_topics_timeout = 10s;
constexpr Duration first_topics_retry_interval = 250ms;

protocol::CreateTopicsRequest request_for_first_topics(const BrokerConfig& config) {
  protocol::CreateTopicsRequest request;
  if (!config.has_broker_role()) return request;
  for (const FirstTopic& topic : config.first_topics) {
    request.topics.push_back({topic.name, topic.partitions, topic.replicas, {}, {}});
    if (!topic.cleanup_policy.empty())
      request.topics.back().configs.push_back({"cleanup.policy", topic.cleanup_policy});
  }
  return request;
}

/// Removes the topics from `request` that need no further attempt. `logged` has each topic's last
/// error.
void try_first_topics(Env& env, Broker& broker, protocol::CreateTopicsRequest& request,
                      std::map<std::string, std::string>& logged) {
  const Time deadline = after(env.clock.now(), first_topics_timeout);
  const auto response = broker.controller().call(request, deadline);
  if (!response) return;

  for (const auto& result : response->topics) {
    const ErrorCode error = result.error_code;
    const bool exists = error == ErrorCode::none || error == ErrorCode::topic_already_exists;
    const bool waits =
        error == ErrorCode::invalid_replication_factor || client::is_retriable(error);
    const std::string why = result.error_message.value_or(std::string(to_string(error)));
    if (!exists && logged[result.name] != why)
      env.trace.emit(waits ? first_topic_waits : first_topic_refused,
                     {{"topic", result.name}, {"why", why}});
    logged[result.name] = why;
    if (!waits)
      std::erase_if(request.topics, [&](const auto& topic) { return topic.name == result.name; });
  }
  if (response->metadata_applied >= 0)
    static_cast<void>(broker.wait_metadata(response->metadata_applied, deadline));
}

}  // namespace

Result<> create_first_topics(Env& env, Broker& broker,
                             const std::function<void()>& after_first_attempt) {
  protocol::CreateTopicsRequest request = request_for_first_topics(broker.config());
  std::map<std::string, std::string> logged;
  if (!request.topics.empty()) {
    try_first_topics(env, broker, request, logged);
    TRY(broker.wait_ready(no_deadline));  // The broker may have been stopped meanwhile.
  }
  after_first_attempt();

  while (!request.topics.empty()) {
    TRY(sleep_until(after(env.clock.now(), first_topics_retry_interval)));
    try_first_topics(env, broker, request, logged);
  }
  return {};
}

}  // namespace faultline
