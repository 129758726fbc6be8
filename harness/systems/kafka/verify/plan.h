// A Plan says what `faultline verify` creates on a running cluster, and what load it applies.
// Guide: docs/guides/servers/verify.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "broker/client/config.h"
#include "broker/client/consumer/group_config.h"
#include "checkers/history.h"

namespace faultline::harness::verify {

struct Plan {
  /// The request timeout in these settings also limits each call to a coordinator.
  client::ClusterConfig cluster{};
  /// The topic's name, which is also the prefix of all other names. Requires: no name on the
  /// cluster has this prefix.
  std::string name{};
  std::int32_t partitions = 0;  // The value 0 means one partition per broker, but at least three.
  std::int16_t replication_factor = 0;  // The value 0 means one replica per broker, up to three.
  std::map<std::string, std::string> topic_settings{};
  checkers::Acks acks = checkers::Acks::all;
  std::uint32_t records_per_second = 100;
  std::size_t record_bytes = 100;  // This size must be at least payload_bytes_min.
  bool groups = false;
  bool transactions = false;
  client::GroupProtocol group_protocol = client::GroupProtocol::classic;
  /// The longest wait for the cluster to serve all clients before the load, and to serve the final
  /// read after the load.
  Duration wait_max = 1min;

  std::string copy_topic() const { return name + "-copy"; }
  std::string reading_group() const { return name + "-readers"; }
  std::string copying_group() const { return name + "-copiers"; }
  /// Returns a name such as "topic-0" or "copy-0". The name is short because a finding repeats it
  /// for each record.
  std::string short_name(const TopicPartition& partition) const {
    return (partition.topic == name ? "topic-" : "copy-") + std::to_string(partition.partition);
  }
  Duration timeout() const { return cluster.connection.request_timeout; }
};

}  // namespace faultline::harness::verify
