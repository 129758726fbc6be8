// The records of the cluster's metadata. The controller writes its decisions as records, and every
// broker applies the committed ones to the same image (broker/metadata/image.h).
//
// A record holds the complete new state of one object, not a delta. So applying a record replaces
// the old state, and a snapshot is a list of the current states. As with Kafka's own messages, one
// table describes each record type. New fields are tagged fields. The format is in
// docs/internals/formats/metadata.md.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/result.h"
#include "base/slice.h"
#include "base/uuid.h"
#include "broker/metadata/client_quotas.h"
#include "broker/replica/replication/partition_state.h"
#include "broker/security/acl/binding.h"
#include "codec/schema.h"

namespace faultline::metadata {

using replication::BrokerId;
using replication::no_broker;
/// Identifies one incarnation of a broker. Each epoch is greater than all earlier epochs of all
/// brokers.
using BrokerEpoch = std::int64_t;

inline constexpr BrokerEpoch no_broker_epoch = -1;

struct Endpoint {
  std::string listener;
  std::string host;
  std::uint16_t port = 0;

  bool operator==(const Endpoint&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("listener", &Self::listener), field("host", &Self::host),
                             field("port", &Self::port));
  }
};

/// The levels of a feature that a broker supports.
struct FeatureRange {
  std::string name;
  std::int16_t min = 0;
  std::int16_t max = 0;

  bool operator==(const FeatureRange&) const = default;
  bool contains(std::int16_t level) const { return level >= min && level <= max; }

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("name", &Self::name), field("min", &Self::min),
                             field("max", &Self::max));
  }
};

/// A registered broker. The record remains until the broker is unregistered, even while the broker
/// is down.
struct BrokerRecord {
  BrokerId broker_id = no_broker;
  BrokerEpoch broker_epoch = no_broker_epoch;
  /// Identifies the process. The id begins with the start time, so a later process has a greater
  /// id.
  Uuid incarnation;
  std::vector<Endpoint> endpoints;
  std::optional<std::string> rack;
  std::vector<Uuid> directories;
  /// A fenced broker leads no partition and is in no ISR. Its session has expired, or it has not
  /// applied the metadata yet.
  bool fenced = true;
  /// Whether the broker has asked to shut down and is handing over its leaderships.
  bool shutting_down = false;
  std::vector<FeatureRange> features;

  bool operator==(const BrokerRecord&) const = default;

  /// Returns whether the broker may lead and be in an ISR.
  bool active() const { return !fenced && !shutting_down; }

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(
        field("broker_id", &Self::broker_id), field("broker_epoch", &Self::broker_epoch),
        field("incarnation", &Self::incarnation), field("endpoints", &Self::endpoints),
        field("rack", &Self::rack), field("directories", &Self::directories),
        field("fenced", &Self::fenced), field("shutting_down", &Self::shutting_down),
        field("features", &Self::features, codec::tagged(0, 0)));
  }
};

struct RemoveBrokerRecord {
  BrokerId broker_id = no_broker;

  bool operator==(const RemoveBrokerRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return codec::field_list(codec::field("broker_id", &Self::broker_id));
  }
};

struct TopicRecord {
  Uuid topic_id;
  std::string name;

  bool operator==(const TopicRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("topic_id", &Self::topic_id), field("name", &Self::name));
  }
};

/// Removes a topic together with its partitions and its configuration.
struct RemoveTopicRecord {
  Uuid topic_id;

  bool operator==(const RemoveTopicRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return codec::field_list(codec::field("topic_id", &Self::topic_id));
  }
};

/// Invariants: `isr`, `elr`, `last_known_elr`, `adding` and `removing` are subsets of `replicas`.
/// The first three are disjoint. The leader is in the ISR.
struct PartitionRecord {
  Uuid topic_id;
  std::int32_t partition = 0;
  /// In order of preference. Includes the replicas of an ongoing reassignment.
  std::vector<BrokerId> replicas;
  std::vector<BrokerId> adding;
  std::vector<BrokerId> removing;
  std::vector<BrokerId> isr;  // The committed ISR.
  /// Eligible leader replicas (KIP-966) are outside the ISR, but have all committed records.
  std::vector<BrokerId> elr;
  std::vector<BrokerId>
      last_known_elr;  // The last replicas with all records. They matter if ISR and ELR are empty.
  BrokerId leader = no_broker;
  /// This epoch increases with every leader change, including a change to no leader.
  std::int32_t leader_epoch = 0;
  std::int32_t partition_epoch = 0;  // This epoch increases with every change.
  /// Whether the leader is recovering from an unclean election. It is the only ISR member until it
  /// reports the end of its recovery.
  bool recovering = false;

  bool operator==(const PartitionRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(
        field("topic_id", &Self::topic_id), field("partition", &Self::partition),
        field("replicas", &Self::replicas), field("adding", &Self::adding),
        field("removing", &Self::removing), field("isr", &Self::isr), field("elr", &Self::elr),
        field("last_known_elr", &Self::last_known_elr), field("leader", &Self::leader),
        field("leader_epoch", &Self::leader_epoch),
        field("partition_epoch", &Self::partition_epoch), field("recovering", &Self::recovering));
  }
};

/// The values are the resource types of Kafka's config APIs.
enum class ConfigScope : std::int8_t { topic = 2, broker = 4, group = 32 };

struct ConfigRecord {
  ConfigScope scope = ConfigScope::topic;
  std::string name;  // The topic's name, or the broker's id, or "" for all brokers.
  std::string key;
  std::optional<std::string> value;  // An absent value restores the default.

  bool operator==(const ConfigRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("scope", &Self::scope), field("name", &Self::name),
                             field("key", &Self::key), field("value", &Self::value));
  }
};

/// All producer ids below `next_producer_id` have been allocated.
struct ProducerIdsRecord {
  std::int64_t next_producer_id = 0;
  /// The key of the permutation that turns the numbers from `hidden_from` onwards into producer ids
  /// (broker/node/producer_ids.h). Zero means that there is no key yet.
  Uuid secret = {};
  std::int64_t hidden_from = 0;

  bool operator==(const ProducerIdsRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return codec::field_list(codec::field("next_producer_id", &Self::next_producer_id),
                             codec::field("secret", &Self::secret, codec::tagged(0, 0)),
                             codec::field("hidden_from", &Self::hidden_from, codec::tagged(1, 0)));
  }
};

/// The first record of a snapshot. It says how many records were applied to reach the snapshot's
/// state.
struct SnapshotRecord {
  std::int64_t applied = 0;

  bool operator==(const SnapshotRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return codec::field_list(codec::field("applied", &Self::applied));
  }
};

/// The level of a feature that the whole cluster uses (KIP-584).
struct FeatureRecord {
  std::string name;
  std::int16_t level = 0;  // Level 0 disables the feature.

  bool operator==(const FeatureRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("name", &Self::name), field("level", &Self::level));
  }
};

/// A user's stored credential for one SCRAM mechanism (KIP-554).
struct ScramRecord {
  std::string user;
  std::int8_t mechanism = 0;    // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512
  std::int32_t iterations = 0;  // The value 0 deletes the credential.
  Blob salt = {};
  Blob stored_key = {};
  Blob server_key = {};

  bool operator==(const ScramRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("user", &Self::user), field("mechanism", &Self::mechanism),
                             field("iterations", &Self::iterations), field("salt", &Self::salt),
                             field("stored_key", &Self::stored_key),
                             field("server_key", &Self::server_key));
  }
};

/// Adds or removes an ACL. ACLs have no ids, because equal ACLs count as the same ACL. This record
/// requires `metadata_version_of_security`.
struct AclRecord {
  acl::Binding binding;
  bool removed = false;

  bool operator==(const AclRecord&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return codec::field_list(codec::field("binding", &Self::binding),
                             codec::field("removed", &Self::removed));
  }
};

/// On the wire, a record's type is its index in this list. Add new types at the end.
using Record = std::variant<SnapshotRecord, BrokerRecord, RemoveBrokerRecord, TopicRecord,
                            RemoveTopicRecord, PartitionRecord, ConfigRecord, ProducerIdsRecord,
                            FeatureRecord, ScramRecord, AclRecord, ClientQuotaRecord>;

/// Encodes records that take effect together as one entry of the quorum's log.
Slice encode(std::span<const Record> records);

/// Produces the same bytes as encode(), a piece at a time.
class PieceEncoder {
 public:
  explicit PieceEncoder(std::vector<Record> records) : records_(std::move(records)) {}

  /// Returns whole records of about `bytes` bytes, or nothing after the last record.
  Slice next(std::size_t bytes);

 private:
  std::vector<Record> records_;
  std::size_t encoded_ = 0;  // The number of records in earlier pieces.
  bool has_begun_ = false;
};

/// Errors: truncated, malformed, unsupported (written by a later version of this program).
Result<std::vector<Record>> decode(const Slice& bytes);

/// Formats the record as one line for traces: "Partition {topic_id=..., ...}".
std::string to_string(const Record& record);

}  // namespace faultline::metadata
