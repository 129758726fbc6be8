#include "cli/admin/cordon.h"

#include <fmt/core.h>

#include <cstdio>

#include "broker/client/admin/visibility.h"
#include "broker/config/data_directories.h"
#include "broker/controller/requests.h"
#include "broker/protocol/messages/incremental_alter_configs.h"
#include "cli/common/print_line.h"

namespace faultline::cli {
namespace {

/// Sends the change to another broker. Admin::change_configs() would ask the broker itself.
client::ClientResult<> cordon_absent(const Administration& cluster,
                                     const client::ConfigResource& broker) {
  protocol::IncrementalAlterConfigsRequest request;
  request.resources.push_back({static_cast<std::int8_t>(broker.type),
                               broker.name,
                               {{std::string(controller::cordoned_key),
                                 static_cast<std::int8_t>(protocol::ConfigOperation::set), "*"}}});
  const auto response =
      TRY(cluster.admin.cluster().call_controller(request, {.deadline = cluster.deadline()}));
  for (const auto& result : response.responses) {
    if (result.error_code != protocol::ErrorCode::none)
      return client::ClientError(result.error_code, result.error_message.value_or(""));
  }
  return {};
}

}  // namespace

client::ClientResult<std::set<std::int32_t>> find_cordoned(const Administration& cluster,
                                                           const std::set<std::int32_t>& brokers) {
  std::set<std::int32_t> found;
  for (const std::int32_t id : brokers) {
    const auto entries = cluster.admin.describe_configs(
        {client::ResourceType::broker, std::to_string(id)}, cluster.deadline());
    if (!entries && client::is_denial(entries.error())) {
      return client::ClientError(
          entries.error().code,
          "this user needs DescribeConfigs on the cluster to see which brokers are cordoned");
    }
    if (!entries) continue;

    std::string cordoned;
    std::string log_dirs;
    for (const client::ConfigEntry& entry : *entries) {
      if (entry.name == controller::cordoned_key) cordoned = entry.value.value_or("");
      if (entry.name == "log.dirs") log_dirs = entry.value.value_or("");
    }
    if (are_all_cordoned(cordoned, log_dirs)) found.insert(id);
  }
  return found;
}

void cordon(const Administration& cluster, std::int32_t broker, bool is_serving) {
  const client::ConfigResource resource{client::ResourceType::broker, std::to_string(broker)};
  const client::ConfigChange change{client::ConfigChange::Operation::set,
                                    std::string(controller::cordoned_key), "*"};
  const client::ClientResult<> done =
      is_serving ? cluster.admin.change_configs(resource, {change}, cluster.deadline())
                 : cordon_absent(cluster, resource);
  if (!done) {
    print_line(stderr, "broker {} could not be cordoned, and may get new replicas: {}", broker,
               to_string(done.error()));
    return;
  }
  fmt::print(stderr,
             "broker {0} is cordoned, and gets no new replicas; to undo that: `faultline config "
             "unset broker {0} cordoned.log.dirs`\n",
             broker);
}

}  // namespace faultline::cli
