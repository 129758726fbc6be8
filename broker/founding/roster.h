// Roster: the brokers that have named one ZooKeeper, as a znode lists them. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "broker/founding/decision.h"

namespace faultline::founding {

struct Roster {
  struct Entry {
    std::int32_t id = 0;
    Endpoint quorum_address;
    Endpoint advertised;  // The address of the inter-broker listener.

    bool operator==(const Entry&) const = default;
  };

  std::string cluster_id;
  std::vector<Entry> brokers;   // In the order of their arrival.
  std::int64_t created_ms = 0;  // When the first one arrived, in milliseconds since 1970.

  const Entry* find(std::int32_t id) const;
  /// Adds the broker at the end, or updates its addresses.
  void put(const Entry& entry);
  /// Returns the first three brokers. Until there are three, only the first votes, because two
  /// voters would survive the loss of neither.
  Voters voters() const;
  /// Returns the second of two brokers, which has the data if the first comes back empty.
  Voters witnesses() const;
  /// Returns the id for an empty broker with broker.id=-1: that of an earlier broker at this
  /// address, or of one that does not run, or else the next from 1001 on, as in Kafka.
  std::int32_t generated_id(const Endpoint& advertised,
                            const std::set<std::int32_t>& running) const;

  bool operator==(const Roster&) const = default;
};

std::string encode_roster(const Roster& roster);
/// An empty text is an empty roster. Errors: malformed.
Result<Roster> decode_roster(std::string_view text);

}  // namespace faultline::founding
