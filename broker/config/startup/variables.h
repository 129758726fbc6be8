// Turns the environment variables of Kafka's images into settings. Apache's, Confluent's and
// wurstmeister's images use the prefix KAFKA_, and Bitnami's uses KAFKA_CFG_.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "broker/config/startup/setting_list.h"

namespace faultline::startup {

/// Replaces each of Bitnami's variables NAME_FILE by NAME, with the content of that file.
/// Errors: invalid_argument.
Result<> read_file_variables(Machine& machine);

struct VariableKey {
  std::string key;
  int rank = 0;  // Of two variables for one key, the one with the higher rank wins.
};
/// Returns the setting that a variable stands for, whether that is a known one or not.
std::optional<VariableKey> key_of_variable(std::string_view variable, std::string_view value);

/// Adds a setting for each variable that stands for one, whether its key is known or not.
/// Errors: as load_properties().
Result<> add_variables(SettingList& settings, const Machine& machine,
                       std::vector<std::string>& warnings);

/// Parses KAFKA_CREATE_TOPICS. A wrong entry is only a warning, as in wurstmeister's image.
std::vector<FirstTopic> first_topics_of(const Machine& machine, std::vector<std::string>& warnings);

}  // namespace faultline::startup
