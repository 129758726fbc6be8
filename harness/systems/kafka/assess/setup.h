// Setup: the user's Kafka, as far as the simulation models it. It is read from properties files, or from a running cluster.
//
// A Setup keeps values only of the settings that are modelled, and each of those is a number or one of a few words. Of every
// other setting it keeps at most the name. So no password, address or key can reach an output. docs/testing/assess.md lists the
// settings.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "harness/systems/kafka/spec/spec.h"

namespace faultline::harness::assess {

enum class Scope : std::uint8_t { broker, topic, producer, consumer };
std::string_view to_string(Scope scope);

/// A setting of a client has the name that the Java client uses, if it has one.
struct Key {
  Scope scope;
  std::string name;

  auto operator<=>(const Key&) const = default;
};

struct Setup {
  Like like = Like::kafka_4;
  std::int64_t brokers = 3;
  std::int64_t racks = 0;               // 0: the brokers have no broker.rack
  bool commits_first = false;           // without auto-commit, the consumer commits before it processes
  Range<Duration> work{20ms, 100ms};    // of the consumer, on the records of one poll
  std::map<Key, std::string> values{};  // of the modelled settings that were stated
  std::set<Scope> librdkafka{};         // the clients that are built on it, and have its defaults
  /// The settings that are not modelled. If a name looks misspelt, its value here is the name that was probably meant.
  std::map<Key, std::string> left_out{};

  /// Nothing if it was not stated.
  std::optional<std::string> text(Scope scope, std::string_view name) const;
  /// Requires: the setting is a number.
  std::optional<std::int64_t> number(Scope scope, std::string_view name) const;

  bool operator==(const Setup&) const = default;
};

/// Takes one setting under Java's name or librdkafka's. Errors: invalid_argument, with what was expected but without the value.
Result<> add_setting(Setup& setup, Scope scope, std::string_view written, std::string_view value);
/// Takes a properties file. Errors: invalid_argument, as "FILE:LINE: what is wrong".
Result<> add_properties(Setup& setup, Scope scope, std::string_view file_name, std::string_view text);

bool is_modelled(Scope scope, std::string_view name);

/// The stated settings that have no effect on the runs, as "batch.size" or "min.insync.replica (min.insync.replicas?)".
std::vector<std::string> not_modelled(const Setup& setup, Scope scope);

}  // namespace faultline::harness::assess
