// Setup: the parts of the user's Kafka configuration that affect an assessment.
// input/setup_reader.h reads a Setup from files and from a running cluster.
//
// A Setup keeps values only for the settings in settings.h, and each value is a number or one of a
// few words. For every other setting it keeps at most the name. So no password, address or key can
// reach an output.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/systems/broker/assess/settings.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness::assess {

struct Setup {
  Like like = Like::kafka_4;
  std::int64_t brokers = 3;
  std::int64_t racks = 0;  // The count is 0 if the brokers have no broker.rack.
  /// The number of voters in the quorum. 0 means unknown, and then up to three are used.
  std::int64_t controllers = 0;
  /// Whether broker settings were read from a file or a cluster. If so, omitted settings have
  /// Kafka's defaults.
  bool has_broker_settings = false;
  bool has_ephemeral_storage = false;  // A broker's data is lost when its container ends.
  /// Whether a consumer without auto-commit commits records before it processes them.
  bool commits_first = false;
  /// The time that the consumer spends on the records of one poll.
  Range<Duration> work{20ms, 100ms};
  std::map<Key, std::string> values{};  // The values of the stated settings.
  std::set<Scope> librdkafka{};  // The clients that are built on librdkafka and have its defaults.
  std::set<Key> ignored{};       // The given settings that do not affect the result.

  /// Returns the setting's value, or nothing if it was not stated.
  std::optional<std::string> text(Scope scope, std::string_view name) const;
  /// Requires: the setting is a number.
  std::optional<std::int64_t> number(Scope scope, std::string_view name) const;

  bool operator==(const Setup&) const = default;
};

/// Returns the names of the stated settings that have no effect on the result, either in general or
/// because of the other settings.
std::vector<std::string> ignored_names(const Setup& setup, Scope scope);

/// A change of one setting, which a fix or a warning recommends.
struct Change {
  Key key;
  std::string value;
  std::string_view needs{};  // The steps that the user must take besides changing the setting.

  bool operator==(const Change&) const = default;
};

/// These keys represent changes that no properties file can make.
inline const Key rack_key{Scope::broker, "broker.rack"};
inline const Key commit_order_key{Scope::consumer, "--commit"};

/// Formats a change, for example as "acks=all (producer)".
std::string to_string(const Change& change);

Setup with_changes(Setup setup, std::span<const Change> changes);

}  // namespace faultline::harness::assess
