#include <fmt/format.h>
#include <algorithm>
#include <array>

#include "broker/config/group_config.h"
#include "broker/config/value_text.h"

namespace faultline {
namespace {

constexpr std::string_view assigns_at_once = "The coordinator computes each assignment at once.";
constexpr std::string_view no_such_groups = "There are no groups of the streams protocol.";

using GroupKey = ConfigKey<GroupConfig>;

constexpr std::array<std::string_view, 2> isolation_levels{"read_uncommitted", "read_committed"};
constexpr ValueForm reset_form{
    ConfigType::string, "latest, earliest, or a duration as in by_duration:PT1H",
    [](std::string_view text) {
      return text == "latest" || text == "earliest" || reset_duration_ms(text).has_value();
    }};
constexpr ValueForm dead_letter_form{ConfigType::string, "a name that does not begin with __",
                                     [](std::string_view text) { return !text.starts_with("__"); }};

constexpr ConfigKey<GroupConfig> unused(std::string_view name,
                                        ConfigKey<GroupConfig>::Member member, std::string_view why,
                                        std::int64_t min = 0) {
  return ConfigKey<GroupConfig>{name, member, why, min}.without_effect();
}

constexpr std::array group_keys{
    GroupKey{"consumer.session.timeout.ms", &GroupConfig::session_timeout_ms,
             "A member that is silent for this long is removed.", 1},
    GroupKey{"consumer.heartbeat.interval.ms", &GroupConfig::heartbeat_interval_ms,
             "How often members send heartbeats.", 1},
    GroupKey{"share.record.lock.duration.ms", &GroupConfig::share_record_lock_duration_ms,
             "How long a member of a share group holds a record before it is delivered again.", 1},
    GroupKey{"share.delivery.count.limit", &GroupConfig::share_delivery_count_limit,
             "How often a share group delivers a record at most.", 2},
    GroupKey{"share.partition.max.record.locks", &GroupConfig::share_partition_max_record_locks,
             "How far a share group reads beyond the first unfinished record of a partition.", 1},
    GroupKey{"share.session.timeout.ms", &GroupConfig::share_session_timeout_ms,
             "A member of a share group that is silent for this long is removed.", 1},
    GroupKey{"share.heartbeat.interval.ms", &GroupConfig::share_heartbeat_interval_ms,
             "How often members of share groups send heartbeats.", 1},
    GroupKey{"share.assignment.interval.ms", &GroupConfig::share_assignment_interval_ms,
             "The shortest time between two assignments of a share group.", 0},
    GroupKey{"share.auto.offset.reset", &GroupConfig::share_auto_offset_reset,
             "Where a share group begins in a topic that is new to it."}
        .in_form(reset_form),
    GroupKey{"share.isolation.level", &GroupConfig::share_isolation_level,
             "Whether a share group delivers the records of open and aborted transactions.", 0, 0,
             isolation_levels},
    GroupKey{"share.renew.acknowledge.enable", &GroupConfig::share_renew_acknowledge_enable,
             "Whether members may renew their locks."},
    GroupKey{"errors.deadletterqueue.topic.name", &GroupConfig::errors_deadletterqueue_topic_name,
             "The topic for records that are rejected or have used up their deliveries."}
        .in_form(dead_letter_form),
    GroupKey{"errors.deadletterqueue.copy.record.enable",
             &GroupConfig::errors_deadletterqueue_copy_record_enable,
             "Whether a dead letter has the record's key and value, besides its position."},
    unused("consumer.assignment.interval.ms", &GroupConfig::unused_number, assigns_at_once, 0),
    unused("consumer.assignor.offload.enable", &GroupConfig::unused_flag, assigns_at_once),
    unused("share.assignor.offload.enable", &GroupConfig::unused_flag, assigns_at_once),
    unused("streams.acceptable.recovery.lag", &GroupConfig::unused_wide, no_such_groups, 0),
    unused("streams.assignment.interval.ms", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.assignor.name", &GroupConfig::unused_text, no_such_groups),
    unused("streams.assignor.offload.enable", &GroupConfig::unused_flag, no_such_groups),
    unused("streams.heartbeat.interval.ms", &GroupConfig::unused_number, no_such_groups, 1),
    unused("streams.initial.rebalance.delay.ms", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.num.standby.replicas", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.num.warmup.replicas", &GroupConfig::unused_number, no_such_groups, 0),
    unused("streams.rack.aware.assignment.tags", &GroupConfig::unused_text, no_such_groups),
    unused("streams.session.timeout.ms", &GroupConfig::unused_number, no_such_groups, 1),
    unused("streams.task.offset.interval.ms", &GroupConfig::unused_number, no_such_groups, 1),
};
constexpr ConfigTable<GroupConfig> group_table(group_keys);

/// A group's setting, with the broker's settings that give its default and its bounds.
struct ShareBounds {
  std::string_view name;
  std::int32_t GroupConfig::* value;
  std::int32_t BrokerConfig::* preset;
  std::int32_t BrokerConfig::* min;
  std::int32_t BrokerConfig::* max;

  std::int32_t nearest(const BrokerConfig& broker, const GroupConfig& config) const {
    return std::min(std::max(config.*value, broker.*min), broker.*max);
  }
};

constexpr std::array share_bounds{
    ShareBounds{"share.record.lock.duration.ms", &GroupConfig::share_record_lock_duration_ms,
                &BrokerConfig::group_share_record_lock_duration_ms,
                &BrokerConfig::group_share_min_record_lock_duration_ms,
                &BrokerConfig::group_share_max_record_lock_duration_ms},
    ShareBounds{"share.delivery.count.limit", &GroupConfig::share_delivery_count_limit,
                &BrokerConfig::group_share_delivery_count_limit,
                &BrokerConfig::group_share_min_delivery_count_limit,
                &BrokerConfig::group_share_max_delivery_count_limit},
    ShareBounds{"share.partition.max.record.locks", &GroupConfig::share_partition_max_record_locks,
                &BrokerConfig::group_share_partition_max_record_locks,
                &BrokerConfig::group_share_min_partition_max_record_locks,
                &BrokerConfig::group_share_max_partition_max_record_locks},
    ShareBounds{"share.session.timeout.ms", &GroupConfig::share_session_timeout_ms,
                &BrokerConfig::group_share_session_timeout_ms,
                &BrokerConfig::group_share_min_session_timeout_ms,
                &BrokerConfig::group_share_max_session_timeout_ms},
    ShareBounds{"share.heartbeat.interval.ms", &GroupConfig::share_heartbeat_interval_ms,
                &BrokerConfig::group_share_heartbeat_interval_ms,
                &BrokerConfig::group_share_min_heartbeat_interval_ms,
                &BrokerConfig::group_share_max_heartbeat_interval_ms},
    ShareBounds{"share.assignment.interval.ms", &GroupConfig::share_assignment_interval_ms,
                &BrokerConfig::group_share_assignment_interval_ms,
                &BrokerConfig::group_share_min_assignment_interval_ms,
                &BrokerConfig::group_share_max_assignment_interval_ms},
};

GroupConfig group_defaults(const BrokerConfig& broker) {
  GroupConfig config{broker.group_consumer_session_timeout_ms,
                     broker.group_consumer_heartbeat_interval_ms};
  for (const ShareBounds& bounds : share_bounds) config.*bounds.value = broker.*bounds.preset;
  return config;
}

Result<> check_heartbeat_interval(std::string_view kind, std::int32_t interval_ms,
                                  std::int32_t session_ms) {
  if (interval_ms < session_ms) return {};
  return Error(
      Errc::invalid_argument,
      fmt::format("{0}.heartbeat.interval.ms ({1}) must be less than {0}.session.timeout.ms ({2})",
                  kind, interval_ms, session_ms));
}

/// If `text` begins with a number and `unit`, removes them and returns the number. Otherwise
/// returns 0. Only seconds may have a fraction.
double take_duration_part(std::string_view& text, char unit) {
  const std::size_t end = text.find_first_not_of(unit == 'S' ? "0123456789." : "0123456789");
  if (end == std::string_view::npos || text[end] != unit) return 0;
  const std::optional<double> number = decimal_value(text.substr(0, end));
  if (number) text.remove_prefix(end + 1);
  return number.value_or(0);
}

}  // namespace

const ConfigTable<GroupConfig>& group_config_table() { return group_table; }

std::optional<std::int64_t> reset_duration_ms(std::string_view reset) {
  constexpr std::string_view prefix = "by_duration:";
  constexpr std::size_t bytes_max = 100;
  constexpr double seconds_max = 1e15;
  if (!reset.starts_with(prefix) || reset.size() > bytes_max) return std::nullopt;
  const std::string text = in_capitals(reset.substr(prefix.size()));
  if (!text.starts_with('P') || text.ends_with('P') || text.ends_with('T')) return std::nullopt;

  std::string_view rest = std::string_view(text).substr(1);
  double seconds = 86'400 * take_duration_part(rest, 'D');
  if (rest.starts_with('T')) {
    rest.remove_prefix(1);
    seconds += 3600 * take_duration_part(rest, 'H');
    seconds += 60 * take_duration_part(rest, 'M');
    seconds += take_duration_part(rest, 'S');
  }
  if (!rest.empty() || seconds > seconds_max) return std::nullopt;
  return static_cast<std::int64_t>(seconds * 1000);
}

Result<GroupConfig> group_config_of(const BrokerConfig& broker,
                                    const metadata::ConfigValues& overrides) {
  GroupConfig config = group_defaults(broker);
  for (const auto& [key, value] : overrides) TRY(group_table.set(config, key, value));
  for (const ShareBounds& bounds : share_bounds) {
    if (!overrides.contains(bounds.name) || config.*bounds.value == bounds.nearest(broker, config))
      continue;
    return Error(Errc::invalid_argument,
                 fmt::format("{0}: expected a value from {1} to {2}, got '{3}'; see "
                             "group.share.min{4} and group.share.max{4}",
                             bounds.name, broker.*bounds.min, broker.*bounds.max,
                             config.*bounds.value, bounds.name.substr(bounds.name.find('.'))));
  }
  TRY(check_heartbeat_interval("consumer", config.heartbeat_interval_ms,
                               config.session_timeout_ms));
  TRY(check_heartbeat_interval("share", config.share_heartbeat_interval_ms,
                               config.share_session_timeout_ms));
  return config;
}

GroupConfig effective_group_config(const BrokerConfig& broker, const metadata::ClusterImage& image,
                                   std::string_view group_id) {
  const metadata::ConfigValues& overrides = image.config(metadata::ConfigScope::group, group_id);
  GroupConfig config = group_defaults(broker);
  for (const auto& [key, value] : overrides) static_cast<void>(group_table.set(config, key, value));
  for (const ShareBounds& bounds : share_bounds) {
    if (overrides.contains(bounds.name)) config.*bounds.value = bounds.nearest(broker, config);
  }

  if (config.heartbeat_interval_ms >= config.session_timeout_ms) {
    config.heartbeat_interval_ms = broker.group_consumer_heartbeat_interval_ms;
    config.session_timeout_ms = broker.group_consumer_session_timeout_ms;
  }
  if (config.share_heartbeat_interval_ms >= config.share_session_timeout_ms) {
    config.share_heartbeat_interval_ms = broker.group_share_heartbeat_interval_ms;
    config.share_session_timeout_ms = broker.group_share_session_timeout_ms;
  }
  return config;
}

}  // namespace faultline
