// CreateTopics: the controller creates the topics. This broker knows the defaults, so it adds each
// new topic's settings to the response.
#include <map>
#include <string_view>

#include "broker/config/config_sources.h"
#include "broker/config/effective_config.h"
#include "broker/config/value_text.h"
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/handler.h"
#include "broker/server/handlers/quotas/handlers.h"
#include "broker/server/handlers/settings/idle_settings.h"

namespace faultline {
namespace {

using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;

metadata::ConfigValues overrides_of(const CreateTopicsRequest::Topic& topic) {
  metadata::ConfigValues overrides;
  for (const auto& config : topic.configs) {
    if (config.value) overrides[config.name] = plain_value(*config.value);
  }
  return overrides;
}

void describe_configs(const ConfigSources& sources, const CreateTopicsRequest::Topic& wanted,
                      CreateTopicsResponse::Topic& response) {
  const metadata::ConfigValues overrides = overrides_of(wanted);
  response.configs.emplace();
  for (const auto& key : topic_config_table().keys()) {
    const ConfigSources::Value value = sources.of_topic_key(key, overrides).front();
    response.configs->push_back(
        {std::string(key.name), value.text, false, static_cast<std::int8_t>(value.source), false});
  }
}

}  // namespace

CreateTopicsResponse handle(HandlerContext context, const CreateTopicsRequest& request) {
  CreateTopicsResponse response = forward_within_quota(context, request);
  const ConfigSources sources(context.broker.config(), context.broker.image());
  std::map<std::string_view, const CreateTopicsRequest::Topic*> wanted;
  for (const CreateTopicsRequest::Topic& topic : request.topics) wanted.emplace(topic.name, &topic);
  for (CreateTopicsResponse::Topic& result : response.topics) {
    maybe_yield();
    const auto found = wanted.find(result.name);
    if (result.error_code != ErrorCode::none || found == wanted.end()) continue;
    describe_configs(sources, *found->second, result);
    for (const auto& config : found->second->configs)
      tell_if_idle(context.env.trace, metadata::ConfigScope::topic, result.name, config.name);
  }
  return response;
}

}  // namespace faultline
