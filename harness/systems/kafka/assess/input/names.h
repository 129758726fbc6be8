// From the name that a file has for a setting to Kafka's own name. Images spell a setting as a variable, and frameworks put a
// prefix before it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "harness/systems/kafka/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// "min.insync.replicas" for KAFKA_MIN_INSYNC_REPLICAS, as the images of Apache and Confluent read it, and for Bitnami's
/// KAFKA_CFG_MIN_INSYNC_REPLICAS. The name may have a path before it. Returns: nothing if it is no such variable.
std::optional<std::string> name_in_variable(std::string_view name);

/// The statement with Kafka's name and with the scope that its prefix shows, if it has a prefix that is understood.
/// `role` is that of the option which names the file.
Statement with_kafka_name(Statement statement, std::optional<Scope> role);

}  // namespace faultline::harness::assess
