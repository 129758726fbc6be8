// Reads the values files of the Helm charts for Kafka: Bitnami's chart in its old and new forms,
// Confluent's cp-helm-charts, and the Helm incubator chart. A broker setting that the file omits
// has Kafka's default.
#pragma once

#include <string_view>

#include "harness/systems/broker/assess/input/yaml.h"

namespace faultline::harness::assess {

bool is_helm_values(const YamlNode& document);
/// Errors: invalid_argument, if the settings are in a ConfigMap.
Result<SettingsFile> read_helm_values(std::string_view name, const YamlNode& document);

}  // namespace faultline::harness::assess
