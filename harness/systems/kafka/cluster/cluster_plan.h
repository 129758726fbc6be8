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

inline constexpr std::uint16_t broker_port = 9092;
inline constexpr std::uint16_t controller_port = 9093;

struct Server {
  std::string name;
  BrokerConfig config;
  /// How the operator formats the disk before the first start. Unset for a single-node cluster,
  /// which formats itself.
  std::optional<StorageFormat> format;
};

/// Returns whether the named server is a broker and not a dedicated controller.
bool is_broker(const std::string& name);

/// Returns a server's node id, which is the N in broker-N or controller-N.
std::int32_t server_id(const std::string& name);

/// Returns the host name that a server advertises when the scenario has a [[program]].
std::string address_for_program(const Scenario& scenario, const std::string& server);

/// Whether there is more than one process.
bool is_cluster(const Scenario& scenario);

/// Returns the servers in the order of server_names(). Requires: `scenario` was sampled. Errors:
/// invalid_argument, if the configuration is invalid.
Result<std::vector<Server>> plan_cluster(const Scenario& scenario, std::uint64_t seed);

}  // namespace faultline::harness
