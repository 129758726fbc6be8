// Translates a setting's name in a file to Kafka's own name. Container images spell a setting as an
// environment variable, and frameworks add a prefix.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/broker/assess/input/settings_file.h"

namespace faultline::harness::assess {

/// Returns "min.insync.replicas" for KAFKA_MIN_INSYNC_REPLICAS (the Apache and Confluent images)
/// and for KAFKA_CFG_MIN_INSYNC_REPLICAS (Bitnami). A path may precede the name. Returns nothing if
/// `name` is not such a variable.
std::optional<std::string> name_in_variable(std::string_view name);
/// Removes the variables that another of `statements` overrides, by the rule of our own broker.
void remove_overridden_variables(std::vector<Statement>& statements);

/// Returns the statement with any known prefix removed from its name, and with the scope that the
/// prefix implies. `role` comes from the command-line option that gave the file.
Statement with_kafka_name(Statement statement, std::optional<Scope> role);

}  // namespace faultline::harness::assess
