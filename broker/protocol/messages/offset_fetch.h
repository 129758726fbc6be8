// OffsetFetch returns the committed offsets of a group. Version 7 can wait for open transactions
// (KIP-447), version 8 can ask for several groups, and version 10 identifies topics by id.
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

struct OffsetFetchRequest {
  static constexpr ApiKey api_key = ApiKey::offset_fetch;
  static constexpr Version last_version_by_name = 9;

  struct Topic {
    std::string name;
    std::vector<std::int32_t> partition_indexes;
    Uuid topic_id = {};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name, until(9)),
                        field("topic_id", &Self::topic_id, since(10)),
                        field("partition_indexes", &Self::partition_indexes));
    }
  };

  struct Group {
    std::string group_id;
    std::optional<std::string> member_id;
    std::int32_t member_epoch = -1;
    std::optional<std::vector<Topic>> topics;

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(
          field("group_id", &Self::group_id), field("member_id", &Self::member_id, since(9)),
          field("member_epoch", &Self::member_epoch, since(9)), field("topics", &Self::topics));
    }
  };

  std::string group_id;
  std::optional<std::vector<Topic>> topics;
  std::vector<Group> groups;
  bool require_stable = false;

  bool operator==(const OffsetFetchRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id, until(7)),
                      field("topics", &Self::topics, until(7), nullable(2)),
                      field("groups", &Self::groups, since(8)),
                      field("require_stable", &Self::require_stable, since(7)));
  }
};

struct OffsetFetchResponse {
  static constexpr ApiKey api_key = ApiKey::offset_fetch;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      std::int64_t committed_offset = 0;
      std::int32_t committed_leader_epoch = -1;
      std::optional<std::string> metadata;
      ErrorCode error_code = ErrorCode::none;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("committed_offset", &Self::committed_offset),
                          field("committed_leader_epoch", &Self::committed_leader_epoch, since(5)),
                          field("metadata", &Self::metadata),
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

  struct Group {
    std::string group_id;
    std::vector<Topic> topics;
    ErrorCode error_code = ErrorCode::none;

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics),
                        field("error_code", &Self::error_code));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Group> groups;

  bool operator==(const OffsetFetchResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(3)),
                      field("topics", &Self::topics, until(7)),
                      field("error_code", &Self::error_code, since(2), until(7)),
                      field("groups", &Self::groups, since(8)));
  }
};

}  // namespace faultline::protocol
