// The settings in force on the servers of a scenario. Clients and checks take their limits from
// here, and never assume a default.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/config/broker_config.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness {

/// Returns the defaults of the profile, overridden by [cluster.config]. A shortened timeout gives
/// way to a stated one that it would contradict.
ConfigMap server_settings(const Scenario& scenario);

/// Returns a setting of the broker's table, or the broker's default if the text is no number.
std::int64_t server_number(const Scenario& scenario, std::string_view key);

/// Returns the lower and the higher of a setting's values with and without [cluster.first_config].
Range<std::int64_t> server_range(const Scenario& scenario, std::string_view key);

/// Returns whether `key` is a setting of some release of Kafka that our broker does not apply.
bool is_ignored_setting(std::string_view key);
/// Like set_broker_config(), but accepts the keys of is_ignored_setting() that a broker accepts.
Result<> apply_server_setting(BrokerConfig& config, std::string_view key, std::string_view value);

/// Returns whether a healed cluster gives partitions back to their preferred leaders in time for
/// the final check.
bool restores_preferred_leaders(const Scenario& scenario);

/// Returns the stated settings, of the servers, that the conformance tests were not written for.
std::vector<std::string> settings_foreign_to_tests(const Scenario& scenario);

/// See Catalog::setting_values.
std::vector<KeyValues> kafka_setting_values(const Scenario& scenario);

}  // namespace faultline::harness
