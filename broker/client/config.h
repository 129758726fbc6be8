// The settings of every client. Kafka's names are in the comments; a program that reads them from a file or a command line maps
// them to these members.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "base/time.h"
#include "runtime/backoff.h"
#include "runtime/network.h"

namespace faultline::client {

struct ClientSecurity;

struct ConnectionConfig {
  std::string client_id = "faultline";         // client.id
  Duration request_timeout{30s};               // request.timeout.ms
  Duration setup_timeout{10s};                 // socket.connection.setup.timeout.ms
  std::size_t response_bytes_max = 128 << 20;  // a response that claims more is garbage: brokers stop at 55 MiB and one batch
  /// The highest version of each API, by its number, as with librdkafka's broker.version.fallback. Others have no limit.
  std::map<std::int16_t, std::int16_t> versions_max = {};
  std::shared_ptr<const ClientSecurity> security = {};  // nullptr: plain text, and no login
  /// Set only on a cluster node. Returns the node's history for its request headers. It returns the
  /// same slice until the history changes.
  std::function<Slice()> history = {};
};

struct ClusterConfig {
  std::vector<Endpoint> bootstrap;  // bootstrap.servers
  ConnectionConfig connection;
  Duration metadata_age_max{5min};         // metadata.max.age.ms
  BackoffConfig retry{100ms, 1s};          // retry.backoff.ms, retry.backoff.max.ms
  BackoffConfig reconnect{50ms, 1s};       // reconnect.backoff.ms, reconnect.backoff.max.ms
  bool auto_create_topics_allowed = true;  // allow.auto.create.topics
  /// Makes the client retry as Kafka's Java client does, even where that reorders or duplicates
  /// records. It has no configuration key. Scenarios that ask about Kafka set it
  /// (docs/testing/scenarios.md#whose-behaviour).
  bool like_java = false;

  /// Errors: invalid_argument; the detail names the setting.
  Result<> validate() const;
};

/// Errors: invalid_argument "NAME must be greater than zero".
Result<> require_positive(Duration value, std::string_view name);

}  // namespace faultline::client
