// ListOffsets looks up a partition's offset by timestamp. These timestamps have special meanings:
// -1 (latest), -2 (earliest), -3 (greatest timestamp, version 7), -4 (earliest local, version 8),
// -5 (latest in tiered storage, version 9) and -6 (next to go to tiered storage, version 11).
// Version 0, which returned lists of offsets, is not served.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct ListOffsetsRequest {
  static constexpr ApiKey api_key = ApiKey::list_offsets;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      std::int32_t current_leader_epoch = -1;
      std::int64_t timestamp = 0;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("current_leader_epoch", &Self::current_leader_epoch, since(4)),
                          field("timestamp", &Self::timestamp));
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

  std::int32_t replica_id = 0;
  std::int8_t isolation_level = 0;
  std::vector<Topic> topics;
  std::int32_t timeout_ms = 0;  // The timeout for reads from tiered storage (KIP-1075).

  bool operator==(const ListOffsetsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("replica_id", &Self::replica_id),
                      field("isolation_level", &Self::isolation_level, since(2)),
                      field("topics", &Self::topics),
                      field("timeout_ms", &Self::timeout_ms, since(10)));
  }
};

struct ListOffsetsResponse {
  static constexpr ApiKey api_key = ApiKey::list_offsets;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::int64_t timestamp = -1;
      std::int64_t offset = -1;
      std::int32_t leader_epoch = -1;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("error_code", &Self::error_code),
                          field("timestamp", &Self::timestamp), field("offset", &Self::offset),
                          field("leader_epoch", &Self::leader_epoch, since(4)));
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

  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics;

  bool operator==(const ListOffsetsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms, since(2)),
                      field("topics", &Self::topics));
  }
};

}  // namespace faultline::protocol
