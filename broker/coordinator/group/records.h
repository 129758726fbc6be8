// The records of __consumer_offsets, in Kafka's formats, because tools read this topic. A record
// has the whole state of its key, so compaction may drop all but the last one. Format:
// docs/internals/formats/consumer-offsets.md.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/uuid.h"
#include "broker/coordinator/common/state_machine.h"
#include "broker/coordinator/group/share/share_records.h"
#include "codec/schema.h"

namespace faultline::group {

/// The maximum length of a string that fits into every type of record.
inline constexpr std::size_t name_bytes_max = INT16_MAX;

enum class RecordType : std::int16_t {
  offset = 1,
  classic_group = 2,
  group_epoch = 3,
  member = 5,
  target_epoch = 6,
  target = 7,
  current = 8,
  share_member = 10,
  share_epoch = 11,
  share_target_epoch = 12,
  share_target = 13,
  share_current = 14,
  pattern = 16,
  share_state = 10'000,  // Kafka has no such type. Its tools skip the types that they do not know.
};

constexpr bool is_of_share_group(RecordType type) {
  return type >= RecordType::share_member && type != RecordType::pattern;
}

struct Key {
  std::string group;
  RecordType type = RecordType::offset;
  std::string name = {};  // A topic name or id, a member id or a regular expression.
  std::int32_t partition = 0;

  auto operator<=>(const Key&) const = default;
};

struct OffsetValue {
  std::int64_t offset = -1;
  std::int32_t leader_epoch = -1;
  std::string metadata;
  std::int64_t commit_ms = 0;
  /// This field is set only if the client has asked for a retention time.
  std::int64_t expire_ms = -1;
  Uuid topic_id;

  bool operator==(const OffsetValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(
        field("offset", &Self::offset), field("leader_epoch", &Self::leader_epoch, codec::since(3)),
        field("metadata", &Self::metadata), field("commit_ms", &Self::commit_ms),
        field("expire_ms", &Self::expire_ms, codec::since(1), codec::until(1)),
        field("topic_id", &Self::topic_id, codec::tagged(0, 4)));
  }
};

struct ClassicMemberValue {
  std::string member_id;
  std::optional<std::string> instance_id;
  std::string client_id;
  std::string client_host;
  std::int32_t rebalance_timeout_ms = -1;
  std::int32_t session_timeout_ms = 0;
  Blob subscription;
  Blob assignment;

  bool operator==(const ClassicMemberValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(
        field("member_id", &Self::member_id),
        field("instance_id", &Self::instance_id, codec::since(3)),
        field("client_id", &Self::client_id), field("client_host", &Self::client_host),
        field("rebalance_timeout_ms", &Self::rebalance_timeout_ms, codec::since(1)),
        field("session_timeout_ms", &Self::session_timeout_ms),
        field("subscription", &Self::subscription), field("assignment", &Self::assignment));
  }
};

/// A classic group at the end of a rebalance.
struct ClassicValue {
  std::string protocol_type;
  std::int32_t generation = 0;
  std::optional<std::string> protocol;
  std::optional<std::string> leader;  // If the group has members but no leader, it must rebalance.
  std::int64_t state_since_ms = -1;
  std::vector<ClassicMemberValue> members;

  bool operator==(const ClassicValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("protocol_type", &Self::protocol_type),
                             field("generation", &Self::generation),
                             field("protocol", &Self::protocol), field("leader", &Self::leader),
                             field("state_since_ms", &Self::state_since_ms, codec::since(2)),
                             field("members", &Self::members));
  }
};

struct GroupEpochValue {
  std::int32_t epoch = 0;
  std::int64_t topics_hash = 0;

  bool operator==(const GroupEpochValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("epoch", &Self::epoch),
                             field("topics_hash", &Self::topics_hash, codec::tagged(0, 0)));
  }
};

/// An assignment protocol that a classic member supports, with the member's metadata for it.
struct Protocol {
  std::string name;
  Blob metadata;

  bool operator==(const Protocol&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("name", &Self::name), field("metadata", &Self::metadata));
  }
};

/// The data that a consumer group keeps about a member that uses the classic protocol.
struct ClassicTerms {
  std::int32_t session_timeout_ms = 0;
  std::vector<Protocol> protocols;

  bool operator==(const ClassicTerms&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("session_timeout_ms", &Self::session_timeout_ms),
                             field("protocols", &Self::protocols));
  }
};

struct MemberValue {
  std::optional<std::string> instance_id;
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  std::vector<std::string> topics;
  std::optional<std::string> pattern;
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<std::string> assignor;
  std::optional<ClassicTerms> classic;

  bool operator==(const MemberValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(
        field("instance_id", &Self::instance_id), field("rack_id", &Self::rack_id),
        field("client_id", &Self::client_id), field("client_host", &Self::client_host),
        field("topics", &Self::topics), field("pattern", &Self::pattern),
        field("rebalance_timeout_ms", &Self::rebalance_timeout_ms),
        field("assignor", &Self::assignor), field("classic", &Self::classic, codec::tagged(0, 0)));
  }
};

struct TargetEpochValue {
  std::int32_t epoch = 0;

  bool operator==(const TargetEpochValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("epoch", &Self::epoch));
  }
};

struct TopicShare {
  Uuid topic_id;
  std::vector<std::int32_t> partitions;
  /// The epoch in which the member received each partition. Only `CurrentValue` uses this field.
  std::optional<std::vector<std::int32_t>> epochs;

  bool operator==(const TopicShare&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("topic_id", &Self::topic_id),
                             field("partitions", &Self::partitions),
                             field("epochs", &Self::epochs, codec::tagged(0, 0)));
  }
};

struct TargetValue {
  std::vector<TopicShare> topics;

  bool operator==(const TargetValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("topics", &Self::topics));
  }
};

enum class MemberState : std::int8_t {
  stable = 0,
  revoking = 1,  // The member must revoke partitions before it gets the next epoch.
  waiting = 2,   // The member waits for partitions that other members still own.
};

struct CurrentValue {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  MemberState state = MemberState::stable;
  std::vector<TopicShare> assigned;
  std::vector<TopicShare> revoking;

  bool operator==(const CurrentValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("epoch", &Self::epoch),
                             field("previous_epoch", &Self::previous_epoch),
                             field("state", &Self::state), field("assigned", &Self::assigned),
                             field("revoking", &Self::revoking));
  }
};

struct ShareCurrentValue {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  MemberState state = MemberState::stable;
  std::vector<TopicShare> assigned;

  bool operator==(const ShareCurrentValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("epoch", &Self::epoch),
                             field("previous_epoch", &Self::previous_epoch),
                             field("state", &Self::state), field("assigned", &Self::assigned));
  }
};

/// The topics that a regular expression matches.
struct PatternValue {
  std::vector<std::string> topics;
  std::int64_t metadata_offset = -1;
  std::int64_t resolved_ms = 0;

  bool operator==(const PatternValue&) const = default;

  template <class Self>
  static constexpr auto fields() {
    using codec::field;
    return codec::field_list(field("topics", &Self::topics),
                             field("metadata_offset", &Self::metadata_offset),
                             field("resolved_ms", &Self::resolved_ms));
  }
};

using Value = std::variant<OffsetValue, ClassicValue, GroupEpochValue, MemberValue,
                           TargetEpochValue, TargetValue, CurrentValue, PatternValue,
                           ShareEpochValue, ShareMemberValue, ShareCurrentValue, ShareStateValue>;

struct Record {
  Key key;
  /// The key determines the type of the value. A tombstone has no value.
  std::optional<Value> value;

  bool operator==(const Record&) const = default;
};

coordinator::StateRecord encode(const Record& record);
/// Errors: truncated, malformed, unsupported (a type or a version that this program does not know).
Result<Record> decode(const coordinator::LoggedRecord& logged);
/// Prints the record as one line. Different records give different lines.
std::string to_string(const Record& record);

}  // namespace faultline::group
