// Tools read, set and delete the start offsets of a share group with these requests (KIP-932). The
// lag is from KIP-1226.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DescribeShareGroupOffsetsRequest {
  static constexpr ApiKey api_key = ApiKey::describe_share_group_offsets;

  struct Group {
    struct Topic {
      std::string topic_name{};
      std::vector<std::int32_t> partitions{};

      bool operator==(const Topic&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("topic_name", &Self::topic_name),
                          field("partitions", &Self::partitions));
      }
    };

    std::string group_id{};
    std::optional<std::vector<Topic>> topics{};

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics));
    }
  };

  std::vector<Group> groups{};

  bool operator==(const DescribeShareGroupOffsetsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("groups", &Self::groups));
  }
};

struct DescribeShareGroupOffsetsResponse {
  static constexpr ApiKey api_key = ApiKey::describe_share_group_offsets;

  struct Group {
    struct Topic {
      struct Partition {
        std::int32_t partition_index = 0;
        std::int64_t start_offset = 0;
        std::int32_t leader_epoch = 0;
        std::int64_t lag = -1;
        ErrorCode error_code = ErrorCode::none;
        std::optional<std::string> error_message{};

        bool operator==(const Partition&) const = default;

        template <class Self>
        static constexpr auto fields() {
          return field_list(
              field("partition_index", &Self::partition_index),
              field("start_offset", &Self::start_offset),
              field("leader_epoch", &Self::leader_epoch), field("lag", &Self::lag, since(1)),
              field("error_code", &Self::error_code), field("error_message", &Self::error_message));
        }
      };

      std::string topic_name{};
      Uuid topic_id{};
      std::vector<Partition> partitions{};

      bool operator==(const Topic&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("topic_name", &Self::topic_name),
                          field("topic_id", &Self::topic_id),
                          field("partitions", &Self::partitions));
      }
    };

    std::string group_id{};
    std::vector<Topic> topics{};
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};

    bool operator==(const Group&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics),
                        field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Group> groups{};

  bool operator==(const DescribeShareGroupOffsetsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("groups", &Self::groups));
  }
};

struct AlterShareGroupOffsetsRequest {
  static constexpr ApiKey api_key = ApiKey::alter_share_group_offsets;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      std::int64_t start_offset = 0;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("start_offset", &Self::start_offset));
      }
    };

    std::string topic_name{};
    std::vector<Partition> partitions{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name),
                        field("partitions", &Self::partitions));
    }
  };

  std::string group_id{};
  std::vector<Topic> topics{};

  bool operator==(const AlterShareGroupOffsetsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics));
  }
};

struct AlterShareGroupOffsetsResponse {
  static constexpr ApiKey api_key = ApiKey::alter_share_group_offsets;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message{};

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("error_code", &Self::error_code),
                          field("error_message", &Self::error_message));
      }
    };

    std::string topic_name{};
    Uuid topic_id{};
    std::vector<Partition> partitions{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name), field("topic_id", &Self::topic_id),
                        field("partitions", &Self::partitions));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::vector<Topic> responses{};

  bool operator==(const AlterShareGroupOffsetsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message), field("responses", &Self::responses));
  }
};

struct DeleteShareGroupOffsetsRequest {
  static constexpr ApiKey api_key = ApiKey::delete_share_group_offsets;

  struct Topic {
    std::string topic_name{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name));
    }
  };

  std::string group_id{};
  std::vector<Topic> topics{};

  bool operator==(const DeleteShareGroupOffsetsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics));
  }
};

struct DeleteShareGroupOffsetsResponse {
  static constexpr ApiKey api_key = ApiKey::delete_share_group_offsets;

  struct Topic {
    std::string topic_name{};
    Uuid topic_id{};
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_name", &Self::topic_name), field("topic_id", &Self::topic_id),
                        field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::vector<Topic> responses{};

  bool operator==(const DeleteShareGroupOffsetsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message), field("responses", &Self::responses));
  }
};

}  // namespace faultline::protocol
