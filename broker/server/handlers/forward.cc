#include "broker/server/handlers/forward.h"

#include <set>

namespace faultline {
namespace {

// How long a request that is under way may still take when the broker stops. In a healthy cluster it takes milliseconds.
constexpr Duration timeout_at_stop = 2s;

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

Result<> wait_for_metadata(HandlerContext context, const std::function<bool()>& holds, Time deadline) {
  while (!holds()) {
    const std::int64_t next = context.broker.replicas().applied() + 1;
    TRY(context.broker.wait_metadata(next, deadline));
  }
  return {};
}

void wait_for_likely_failover(HandlerContext context) {
  constexpr Duration step = 5ms;
  constexpr int steps_max = 60;
  for (int steps = 0; steps < steps_max && context.broker.peers().failover_is_likely(); ++steps) {
    if (!sleep_until(after(context.env.clock.now(), step))) return;
  }
}

void while_wanted(HandlerContext context, const std::function<void()>& work) {
  Event finished_or_unwanted;
  bool finished = false;
  TaskGroup group(context.env.tasks);
  group.spawn("forward", [&] {
    work();
    finished = true;
    finished_or_unwanted.set();
  });
  const LongPolls::Registration poll(context.caller.polls, finished_or_unwanted);
  while (!finished && !context.caller.polls.ended() && finished_or_unwanted.wait()) finished_or_unwanted.reset();
  if (!finished) {
    finished_or_unwanted.reset();
    static_cast<void>(finished_or_unwanted.wait(after(context.env.clock.now(), timeout_at_stop)));
  }
  group.cancel();
  group.join();
}

protocol::AlterConfigsResponse refused(const protocol::AlterConfigsRequest& request, const ApiError& why) {
  return resources_refused(request, why);
}

protocol::IncrementalAlterConfigsResponse refused(const protocol::IncrementalAlterConfigsRequest& request, const ApiError& why) {
  return resources_refused(request, why);
}

protocol::AlterUserScramCredentialsResponse refused(const protocol::AlterUserScramCredentialsRequest& request,
                                                    const ApiError& why) {
  std::set<std::string_view> users;
  for (const auto& deletion : request.deletions) users.insert(deletion.name);
  for (const auto& upsertion : request.upsertions) users.insert(upsertion.name);
  protocol::AlterUserScramCredentialsResponse response;
  for (const std::string_view user : users) response.results.push_back({std::string(user), why.code, why.message});
  return response;
}

protocol::CreatePartitionsResponse refused(const protocol::CreatePartitionsRequest& request, const ApiError& why) {
  protocol::CreatePartitionsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.results.emplace_back();
    result.name = topic.name;
    refuse(result, why);
  }
  return response;
}

protocol::CreateTopicsResponse refused(const protocol::CreateTopicsRequest& request, const ApiError& why) {
  protocol::CreateTopicsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.topics.emplace_back();
    result.name = topic.name;
    refuse(result, why);
  }
  return response;
}

protocol::DeleteTopicsResponse refused(const protocol::DeleteTopicsRequest& request, const ApiError& why) {
  protocol::DeleteTopicsResponse response;
  for (const auto& topic : request.topics) {
    auto& result = response.responses.emplace_back();
    result.name = topic.name;
    result.topic_id = topic.topic_id;
    refuse(result, why);
  }
  return response;
}

}  // namespace faultline
