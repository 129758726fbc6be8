#include "broker/config/startup/read_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "broker/config/kafka_keys.h"
#include "broker/config/startup/addresses.h"
#include "broker/config/startup/credentials.h"
#include "broker/config/startup/kafka_values.h"
#include "broker/config/startup/providers.h"
#include "broker/config/startup/variables.h"

namespace faultline::startup {
namespace {

/// If several keys name the same setting, an option wins, and otherwise the key with the finest
/// unit. Settings are applied in the order of this number.
std::int64_t precedence_of(const Setting& setting) {
  if (setting.origin.starts_with("--")) return 0;
  if (setting.key == "log.flush.scheduler.interval.ms") return INT64_MIN;
  for (const TopicDefaultKey& alias : topic_default_keys()) {
    if (alias.broker_key == setting.key) return -alias.scale;
  }
  return -1;
}

Result<> apply_setting(BrokerConfig& config, const Setting& setting) {
  if (setting.is_provided) config.provided_keys.emplace(usual_key(setting.key));
  const Secret provided(setting.is_provided ? setting.value : "");
  Result<> set = set_property(config, setting.key,
                              setting.is_provided ? ValueText(provided) : ValueText(setting.value));
  if (set || !config.in_container || is_known_key(setting.key)) return set;

  // The variables and files of Kafka's images also have names for their scripts and plug-ins.
  if (resembles_protection(setting.key, setting.value))
    return Error(Errc::invalid_argument,
                 set.error().detail + " (it seems to ask for a protection, so it is not ignored)");
  config.warnings.push_back(setting.origin + " is ignored: " + set.error().detail);
  return {};
}

/// Gives the text setting `name` its default. No error quotes a setting of another type.
void forget_text(BrokerConfig& config, std::string_view name) {
  const ConfigKey<BrokerConfig>* key = broker_config_table().find(name);
  if (key == nullptr) return;
  if (const auto* text = std::get_if<std::string BrokerConfig::*>(&key->member))
    config.** text = BrokerConfig().**text;
}

}  // namespace

Result<> apply_settings(BrokerConfig& config, const std::vector<Setting>& settings,
                        std::vector<std::string> errors) {
  std::multimap<std::int64_t, const Setting*> ordered;
  for (const Setting& setting : settings) ordered.emplace(precedence_of(setting), &setting);
  for (const auto& [precedence, setting] : ordered) {
    if (const Result<> applied = apply_setting(config, *setting); !applied)
      errors.push_back((setting->origin.empty() ? "" : setting->origin + ": ") +
                       applied.error().detail);
  }
  if (errors.empty()) return {};
  return Error(Errc::invalid_argument, fmt::format("{}", fmt::join(errors, "\n")));
}

Result<BrokerConfig> read_settings(Sources sources) {
  BrokerConfig config;
  config.in_container = sources.in_container;
  config.host_name = sources.host_name;

  SettingList settings = std::move(sources.file);
  if (config.in_container) {
    TRY(read_file_variables(sources.machine));
    add_variables(settings, sources.machine, config.warnings);
  }
  for (const Setting& option : sources.options) settings.set(option);
  std::vector<std::string> errors = resolve_providers(settings, sources.machine, config.warnings);

  if (config.in_container) {
    for (Setting& setting : settings.all()) adapt_value(setting, config.warnings);
    complete_addresses(settings, config);
    if (const Result<> added = add_credentials(settings, sources.machine, config); !added)
      errors.push_back(added.error().detail);
    config.first_topics = first_topics_of(sources.machine, config.warnings);
  }

  TRY(apply_settings(config, settings.all(), std::move(errors)));
  for (const Setting& setting : settings.all()) config.stated_keys.emplace(usual_key(setting.key));
  if (config.in_container) adapt_limits(settings, config);
  return config;
}

Error error_without_provided_values(const BrokerConfig& config) {
  const std::string detail = config.check_values().error().detail;
  BrokerConfig bare = config;
  for (const std::string& key : config.provided_keys) {
    forget_text(bare, key);
    if (bare.check_values().error().detail == detail) continue;
    return {Errc::invalid_argument,
            key + ": its provider's value cannot be used. To see why, set it without a provider"};
  }
  return bare.check_values().error();
}

}  // namespace faultline::startup
