// Reads the files that start Kafka in containers: Compose files, Kubernetes workloads and Strimzi
// resources.
//
// Sources: the Compose specification; Strimzi's "Custom Resource API Reference".
#pragma once

#include <span>
#include <string_view>

#include "harness/systems/broker/assess/input/yaml.h"

namespace faultline::harness::assess {

bool is_compose_file(const YamlNode& document);
/// Errors: invalid_argument, if a broker's settings are in another file.
Result<SettingsFile> read_compose_file(std::string_view name, const YamlNode& document);

bool is_kubernetes_object(const YamlNode& document);
/// Errors: invalid_argument, also if there are several Kafka clusters.
Result<SettingsFile> read_kubernetes_objects(std::string_view name,
                                             std::span<const YamlNode> documents);

/// Adds each value below `node` as a setting of `scope`.
void add_settings(SettingsFile& file, const YamlNode& node, Scope scope,
                  const std::string& topic = {});
/// Adds the value of `node`, if it has one, as a setting of the topic.
void add_topic_setting(SettingsFile& file, const std::string& topic, const char* name,
                       const YamlNode& node);

/// Returns whether the tag of an image, such as apache/kafka:3.9.0 or confluentinc/cp-kafka:7.6.0,
/// names a release before Kafka 4.
bool is_image_before_kafka_4(std::string_view image);

}  // namespace faultline::harness::assess
