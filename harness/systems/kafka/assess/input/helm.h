// The values of the Helm charts for Kafka: Bitnami's, in its old and its new form, Confluent's cp-helm-charts, and the one of
// Helm's incubator. A setting of the brokers that the file omits has Kafka's default.
#pragma once

#include <string_view>

#include "harness/systems/kafka/assess/input/yaml.h"

namespace faultline::harness::assess {

bool is_helm_values(const YamlNode& document);
/// Errors: invalid_argument, if the settings are in a ConfigMap.
Result<SettingsFile> read_helm_values(std::string_view name, const YamlNode& document);

}  // namespace faultline::harness::assess
