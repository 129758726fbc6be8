// OffsetCommit stores the offsets at which a group's members resume reading. Version 9 is for
// members of KIP-848 groups. Version 10 identifies topics by id.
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

struct OffsetCommitRequest {
  static constexpr ApiKey api_key = ApiKey::offset_commit;
  static constexpr Version last_version_by_name = 9;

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
                          field("committed_leader_epoch", &Self::committed_leader_epoch, since(6)),
                          field("committed_metadata", &Self::committed_metadata));
      }
    };

    std::string name;
    std::vector<Partition> partitions;
    Uuid topic_id = {};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name, until(9)),
                        field("topic_id", &Self::topic_id, since(10)),
                        field("partitions", &Self::partitions));
    }
  };

  std::string group_id;
  std::int32_t generation_id_or_member_epoch = -1;
  std::string member_id;
  std::optional<std::string> group_instance_id;
  std::int64_t retention_time_ms = -1;
  std::vector<Topic> topics;

  bool operator==(const OffsetCommitRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id),
                      field("generation_id_or_member_epoch", &Self::generation_id_or_member_epoch),
                      field("member_id", &Self::member_id),
                      field("group_instance_id", &Self::group_instance_id, since(7)),
                      field("retention_time_ms", &Self::retention_time_ms, until(4)),
                      field("topics", &Self::topics));
  }
};

struct OffsetCommitResponse {
  static constexpr ApiKey api_key = ApiKey::offset_commit;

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
      return field_list(field("name", &Self::name, until(9)),
                        field("topic_id", &Self::topic_id, since(10)),
                        field("partitions", &Self::partitions));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics;

  bool operator==(const OffsetCommitResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(3)),
                      field("topics", &Self::topics));
  }
};

}  // namespace faultline::protocol
