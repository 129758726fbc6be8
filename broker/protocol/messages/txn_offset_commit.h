// TxnOffsetCommit stores offsets that take effect when the producer's transaction commits. Version
// 5 needs no AddOffsetsToTxn (KIP-890).
// Version 6 names topics by their ids, and has the errors of KIP-848 groups (KIP-1319).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct TxnOffsetCommitRequest {
  static constexpr ApiKey api_key = ApiKey::txn_offset_commit;
  static constexpr Version last_version_by_name = 5;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      std::int64_t committed_offset = 0;
      std::int32_t committed_leader_epoch = -1;
      std::optional<std::string> committed_metadata;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("committed_offset", &Self::committed_offset),
                          field("committed_leader_epoch", &Self::committed_leader_epoch, since(2)),
                          field("committed_metadata", &Self::committed_metadata));
      }
    };

    std::string name;
    std::vector<Partition> partitions;
    Uuid topic_id = {};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name, until(5)),
                        field("topic_id", &Self::topic_id, since(6)),
                        field("partitions", &Self::partitions));
    }
  };

  std::string transactional_id;
  std::string group_id;
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::int32_t generation_id_or_member_epoch = -1;
  std::string member_id;
  std::optional<std::string> group_instance_id;
  std::vector<Topic> topics;

  bool operator==(const TxnOffsetCommitRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("transactional_id", &Self::transactional_id), field("group_id", &Self::group_id),
        field("producer_id", &Self::producer_id), field("producer_epoch", &Self::producer_epoch),
        field("generation_id_or_member_epoch", &Self::generation_id_or_member_epoch, since(3)),
        field("member_id", &Self::member_id, since(3)),
        field("group_instance_id", &Self::group_instance_id, since(3)),
        field("topics", &Self::topics));
  }
};

struct TxnOffsetCommitResponse {
  static constexpr ApiKey api_key = ApiKey::txn_offset_commit;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("error_code", &Self::error_code));
      }
    };

    std::string name;
    std::vector<Partition> partitions;
    Uuid topic_id = {};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name, until(5)),
                        field("topic_id", &Self::topic_id, since(6)),
                        field("partitions", &Self::partitions));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics;

  bool operator==(const TxnOffsetCommitResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("topics", &Self::topics));
  }
};

}  // namespace faultline::protocol
