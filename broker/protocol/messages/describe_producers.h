// DescribeProducers returns the producers that a partition remembers, with their open transactions
// (KIP-664).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct DescribeProducersRequest {
  static constexpr ApiKey api_key = ApiKey::describe_producers;

  struct Topic {
    std::string name;
    std::vector<std::int32_t> partition_indexes;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name),
                        field("partition_indexes", &Self::partition_indexes));
    }
  };

  std::vector<Topic> topics;

  bool operator==(const DescribeProducersRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topics", &Self::topics));
  }
};

struct DescribeProducersResponse {
  static constexpr ApiKey api_key = ApiKey::describe_producers;

  struct Topic {
    struct Partition {
      struct Producer {
        std::int64_t producer_id = 0;
        std::int32_t producer_epoch = 0;
        std::int32_t last_sequence = -1;
        std::int64_t last_timestamp = -1;
        std::int32_t coordinator_epoch = 0;
        std::int64_t current_txn_start_offset = -1;

        bool operator==(const Producer&) const = default;

        template <class Self>
        static constexpr auto fields() {
          return field_list(field("producer_id", &Self::producer_id),
                            field("producer_epoch", &Self::producer_epoch),
                            field("last_sequence", &Self::last_sequence),
                            field("last_timestamp", &Self::last_timestamp),
                            field("coordinator_epoch", &Self::coordinator_epoch),
                            field("current_txn_start_offset", &Self::current_txn_start_offset));
        }
      };

      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message;
      std::vector<Producer> active_producers;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("error_code", &Self::error_code),
                          field("error_message", &Self::error_message),
                          field("active_producers", &Self::active_producers));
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

  bool operator==(const DescribeProducersResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("topics", &Self::topics));
  }
};

}  // namespace faultline::protocol
