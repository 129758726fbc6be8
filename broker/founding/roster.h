// Roster: the brokers that have named one ZooKeeper, and their volumes. Pure.
//
// A broker is its volume, and not its address. All copies of a volume have the same id, so the
// broker counts a generation up as it runs, first on the volume and then in ZooKeeper. A copy whose
// generation is lower has missed something that the broker may have promised.
// Format: docs/internals/formats/quorum.md. Design:
// docs/internals/design/quorum.md#identity-with-zookeeper.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/uuid.h"
#include "broker/founding/decision.h"

namespace faultline::founding {

struct Roster {
  struct Entry {
    std::int32_t id = 0;
    Endpoint quorum_address;
    Endpoint advertised;  // The address of the inter-broker listener.

    bool operator==(const Entry&) const = default;
  };
  struct Volume {
    Uuid id{};
    std::int64_t generation = 0;
    /// Whether a new broker has arrived while this one was absent, and takes over its work.
    bool is_replaced = false;
    Uuid voter{};  // The last volume on which this broker has had a vote, or zero.

    bool operator==(const Volume&) const = default;
  };

  std::string cluster_id;
  std::vector<Entry> brokers;   // In the order of their arrival.
  std::int64_t created_ms = 0;  // When the first one arrived, in milliseconds since 1970.
  std::map<std::int32_t, Volume> volumes{};  // By broker. An older program writes none.

  const Entry* find(std::int32_t id) const;
  /// Adds the broker at the end, or updates its addresses. A replaced broker that returns goes to
  /// the end, because another has its vote by now.
  void put(const Entry& entry);
  bool is_replaced(std::int32_t id) const;
  /// Returns the first three brokers that are not replaced. Until there are three, only the first
  /// votes, because two voters would survive the loss of neither.
  Voters voters() const;
  /// Returns the other brokers that are not replaced. They have the cluster's data if all voters
  /// come back empty.
  Voters witnesses() const;

  /// Returns the id for a volume with broker.id=-1: the one that it has reserved, or else one that
  /// no broker has had, from 1001 on as in Kafka. `running` are the ids that have a znode.
  std::int32_t generated_id(const Uuid& volume, const std::set<std::int32_t>& running) const;
  /// Returns whether broker `id` has run on a later state of `volume`.
  bool is_older_copy(std::int32_t id, const Volume& volume) const;
  /// Returns whether broker `id` has had its vote on another volume since it had `volume`.
  bool is_superseded(std::int32_t id, const Uuid& volume) const;
  /// Adds the brokers and the later generations that `known` has. An emptied ZooKeeper may have got
  /// its roster back from a broker that had missed them. Requires: both are of one cluster.
  void merge(const Roster& known);

  bool operator==(const Roster&) const = default;
};

// The volumes have a znode of their own, because older programs refuse a longer list of brokers.

std::string encode_roster(const Roster& roster);
/// An empty text is an empty roster. Errors: malformed.
Result<Roster> decode_roster(std::string_view text);
std::string encode_volumes(const Roster& roster);
/// Adds the volumes to `roster`, unless they are of another cluster. Errors: malformed.
Result<> decode_volumes(std::string_view text, Roster& roster);

/// The file `roster` of a data directory.
struct SavedRoster {
  Uuid volume;
  Roster roster;
};
std::string encode_saved_roster(const SavedRoster& saved);
/// Errors: malformed.
Result<SavedRoster> decode_saved_roster(std::string_view text);

}  // namespace faultline::founding
