// Plans the servers of a scenario's cluster: their names, configurations and storage formats.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/node/format.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

struct Server {
  std::string name;
  BrokerConfig config;
  /// How the operator formats the disk before the first start. Unset for a single-node cluster,
  /// which formats itself.
  std::optional<StorageFormat> format;
};

/// Returns the servers in the order of server_names(). Requires: `scenario` was sampled. Errors:
/// invalid_argument, if the configuration is invalid.
Result<std::vector<Server>> plan_cluster(const Scenario& scenario, std::uint64_t seed);

}  // namespace faultline::harness
