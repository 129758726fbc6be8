// The calls of Admin that describe and change the settings of topics, brokers and groups.
#include <charconv>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/alter_configs.h"
#include "broker/protocol/messages/describe_cluster.h"
#include "broker/protocol/messages/describe_configs.h"
#include "broker/protocol/messages/describe_log_dirs.h"
#include "broker/protocol/messages/incremental_alter_configs.h"

namespace faultline::client {
namespace {

using protocol::ErrorCode;

// DescribeConfigs reports the source of each value. DYNAMIC_TOPIC_CONFIG means that the value was
// set for the topic. DEFAULT_CONFIG means that the value was not set anywhere.
constexpr std::int8_t topic_config_source = 1;
constexpr std::int8_t default_config_source = 5;
constexpr std::int8_t group_config_source = 8;

/// Returns whether the value is a default for the resource. A broker's setting counts as a default
/// for its topics.
bool is_default(ResourceType type, std::int8_t source) {
  if (type == ResourceType::group) return source != group_config_source;
  return type == ResourceType::topic ? source != topic_config_source
                                     : source == default_config_source;
}

/// Returns the entry for `resource` in a response.
template <class Resources>
auto about(const Resources& resources, const ConfigResource& resource)
    -> ClientResult<typename Resources::value_type> {
  for (const auto& said : resources) {
    if (said.resource_type != static_cast<std::int8_t>(resource.type) ||
        said.resource_name != resource.name)
      continue;
    if (said.error_code == ErrorCode::none) return said;
    return admin_error(said.error_code, resource.name, said.error_message);
  }
  return ClientError(Error(Errc::malformed, "the response leaves out " + resource.name))
      .indefinite_if(true);
}

}  // namespace

/// Sends the request to a broker that knows the resource. A broker's configuration is known only to
/// that broker, but every broker knows a topic's configuration.
template <class Request>
ClientResult<ResponseTo<Request>> Admin::call_for(const ConfigResource& resource,
                                                  const Request& request, Time deadline) {
  if (resource.type == ResourceType::group)
    return cluster_.call_any(request, {.deadline = deadline});
  std::int32_t broker = -1;
  if (resource.type == ResourceType::topic || resource.name.empty())
    return cluster_.call_controller(request, {.deadline = deadline});

  const char* end = resource.name.data() + resource.name.size();
  const auto [stop, error] = std::from_chars(resource.name.data(), end, broker);
  if (error != std::errc{} || stop != end || broker < 0) {
    return Error(Errc::invalid_argument, "expected a broker's number, got '" + resource.name + "'");
  }

  if (!cluster_.metadata().brokers.contains(broker))
    TRY(cluster_.describe(std::vector<std::string>{}, deadline));
  return cluster_.call(broker, request, {.deadline = deadline});
}

ClientResult<ClusterDescription> Admin::describe_cluster(Time deadline) {
  const auto response =
      TRY(retrying(deadline, [&]() -> ClientResult<protocol::DescribeClusterResponse> {
        protocol::DescribeClusterRequest request;
        request.include_fenced_brokers = true;
        auto said = TRY(cluster_.call_any(request, {.deadline = deadline}));
        if (said.error_code != ErrorCode::none)
          return ClientError(said.error_code, said.error_message.value_or("DescribeCluster"));
        return said;
      }));

  ClusterDescription cluster{response.cluster_id, response.controller_id, {}};
  for (const auto& broker : response.brokers) {
    // Skip a broker with an invalid port.
    if (broker.port < 0 || broker.port > UINT16_MAX) continue;
    cluster.brokers[broker.broker_id] = {
        {broker.host, static_cast<std::uint16_t>(broker.port)}, broker.rack, broker.is_fenced};
  }
  return cluster;
}

ClientResult<std::vector<LogDirDescription>> Admin::describe_log_dirs(
    std::int32_t broker, Time deadline, const std::set<TopicPartition>& only) {
  return TRY(describe_status(broker, deadline, only)).directories;
}

ClientResult<BrokerStatus> Admin::describe_status(std::int32_t broker, Time deadline,
                                                  const std::set<TopicPartition>& only) {
  protocol::DescribeLogDirsRequest request;
  for (const TopicPartition& partition : only) {
    auto& topics = request.topics ? *request.topics : request.topics.emplace();
    if (topics.empty() || topics.back().topic != partition.topic)
      topics.push_back({partition.topic, {}});
    topics.back().partitions.push_back(partition.partition);
  }

  const auto response =
      TRY(retrying(deadline, [&]() -> ClientResult<protocol::DescribeLogDirsResponse> {
        if (!cluster_.metadata().brokers.contains(broker))
          TRY(cluster_.describe(std::vector<std::string>{}, deadline));
        auto said = TRY(cluster_.call(broker, request, {.deadline = deadline}));
        if (said.error_code != ErrorCode::none)
          return ClientError(said.error_code, "DescribeLogDirs");
        return said;
      }));

  std::vector<LogDirDescription> directories;
  for (const auto& said : response.results) {
    LogDirDescription& directory = directories.emplace_back();
    directory.path = said.log_dir;
    directory.error = said.error_code;
    directory.total_bytes = said.total_bytes;
    directory.usable_bytes = said.usable_bytes;
    for (const auto& topic : said.topics) {
      for (const auto& partition : topic.partitions) {
        directory.replicas.push_back({{topic.name, partition.partition_index},
                                      partition.partition_size,
                                      partition.offset_lag,
                                      partition.compaction,
                                      partition.unrepaired_offset});
      }
    }
  }

  return BrokerStatus{
      std::move(directories),    response.full_log_dirs, response.is_quorum_port_open,
      response.full_limits,      response.strays,        response.stopped_queues,
      response.unclean_elections};
}

ClientResult<std::vector<ConfigEntry>> Admin::describe_configs(const ConfigResource& resource,
                                                               Time deadline) {
  protocol::DescribeConfigsRequest request;
  request.resources.push_back(
      {static_cast<std::int8_t>(resource.type), resource.name, std::nullopt});
  const auto said =
      TRY(retrying(deadline, [&]() -> ClientResult<protocol::DescribeConfigsResponse::Resource> {
        return about(TRY(call_for(resource, request, deadline)).results, resource);
      }));

  std::vector<ConfigEntry> entries;
  for (const auto& config : said.configs) {
    entries.push_back({config.name, config.value, config.read_only, config.is_sensitive,
                       is_default(resource.type, config.config_source)});
  }
  return entries;
}

ClientResult<> Admin::alter_configs(const ConfigResource& resource,
                                    const std::map<std::string, std::string>& configs,
                                    Time deadline, bool validate_only) {
  protocol::AlterConfigsRequest request;
  request.validate_only = validate_only;
  request.resources.push_back({static_cast<std::int8_t>(resource.type), resource.name, {}});
  for (const auto& [name, value] : configs)
    request.resources.front().configs.push_back({name, value});
  return retrying(deadline, [&]() -> ClientResult<> {
    TRY(about(TRY(call_for(resource, request, deadline)).responses, resource));
    return {};
  });
}

ClientResult<> Admin::change_configs(const ConfigResource& resource,
                                     const std::vector<ConfigChange>& changes, Time deadline,
                                     bool validate_only) {
  protocol::IncrementalAlterConfigsRequest request;
  request.validate_only = validate_only;
  request.resources.push_back({static_cast<std::int8_t>(resource.type), resource.name, {}});
  for (const ConfigChange& change : changes) {
    request.resources.front().configs.push_back(
        {change.name, static_cast<std::int8_t>(change.operation), change.value});
  }

  return retrying(deadline, [&]() -> ClientResult<> {
    TRY(about(TRY(call_for(resource, request, deadline)).responses, resource));
    return {};
  });
}

}  // namespace faultline::client
