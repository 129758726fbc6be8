// OffsetDelete removes a group's offsets for topics to which the group does not subscribe
// (KIP-496).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct OffsetDeleteRequest {
  static constexpr ApiKey api_key = ApiKey::offset_delete;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index));
      }
    };

    std::string name;
    std::vector<Partition> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("partitions", &Self::partitions));
    }
  };

  std::string group_id;
  std::vector<Topic> topics;

  bool operator==(const OffsetDeleteRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics));
  }
};

struct OffsetDeleteResponse {
  static constexpr ApiKey api_key = ApiKey::offset_delete;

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

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("partitions", &Self::partitions));
    }
  };

  ErrorCode error_code = ErrorCode::none;
  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics;

  bool operator==(const OffsetDeleteResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("error_code", &Self::error_code),
                      field("throttle_time_ms", &Self::throttle_time_ms),
                      field("topics", &Self::topics));
  }
};

}  // namespace faultline::protocol
