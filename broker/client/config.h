// The settings that all clients share. The comments give Kafka's setting names. A program that
// reads settings from a file or a command line maps those names to these members.
#pragma once

#include <cstddef>
#include <cstdint>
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
struct ObservedCall;

struct ConnectionConfig {
  std::string client_id = "faultline";  // client.id
  Duration request_timeout{30s};        // request.timeout.ms
  Duration setup_timeout{10s};          // socket.connection.setup.timeout.ms
  /// A response that claims a larger size is invalid, because brokers send at most 55 MiB plus one
  /// batch.
  std::size_t response_bytes_max = 128 << 20;
  /// The highest version to use for each API key, as with librdkafka's broker.version.fallback.
  /// APIs that are not listed have no limit.
  std::map<std::int16_t, std::int16_t> versions_max = {};
  /// If this is null, the connection uses plain text and does not log in.
  std::shared_ptr<const ClientSecurity> security = {};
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
  /// records. It has no configuration key, and is set by scenarios that model Kafka's behaviour
  /// (docs/concepts/fidelity.md#whose-behaviour).
  bool like_java = false;
  /// If set, it is told of the error codes that the client gets, also of those that it retries.
  std::function<void(const ObservedCall&)> observer = {};

  /// Errors: invalid_argument; the detail names the setting.
  Result<> validate() const;
};

/// Errors: invalid_argument "NAME must be greater than zero".
Result<> require_positive(Duration value, std::string_view name);

}  // namespace faultline::client
