// A leader sends AlterPartition to ask the controller to change the ISR of its partitions
// (KIP-497). Topics are identified by id (version 2, KIP-841). From version 3, each member carries
// the broker epoch that the leader knows, so that a broker that has restarted in the meantime
// cannot enter the ISR (KIP-903).
#pragma once

#include <cstdint>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

/// Describes how a leader was elected.
enum class LeaderRecoveryState : std::int8_t {
  recovered = 0,
  /// The leader was elected from outside the ISR and has not finished its recovery (KIP-704).
  recovering = 1,
};

struct AlterPartitionRequest {
  static constexpr ApiKey api_key = ApiKey::alter_partition;

  struct Topic {
    struct Partition {
      struct BrokerState {
        std::int32_t broker_id = 0;
        std::int64_t broker_epoch = -1;  // The controller does not check an epoch of -1.

        bool operator==(const BrokerState&) const = default;

        template <class Self>
        static constexpr auto fields() {
          return field_list(field("broker_id", &Self::broker_id),
                            field("broker_epoch", &Self::broker_epoch));
        }
      };

      std::int32_t partition_index = 0;
      std::int32_t leader_epoch = 0;
      std::vector<std::int32_t> new_isr;
      std::vector<BrokerState> new_isr_with_epochs;
      LeaderRecoveryState leader_recovery_state = LeaderRecoveryState::recovered;
      std::int32_t partition_epoch = 0;  // The epoch that this change replaces.

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("leader_epoch", &Self::leader_epoch),
                          field("new_isr", &Self::new_isr, until(2)),
                          field("new_isr_with_epochs", &Self::new_isr_with_epochs, since(3)),
                          field("leader_recovery_state", &Self::leader_recovery_state),
                          field("partition_epoch", &Self::partition_epoch));
      }
    };

    Uuid topic_id;
    std::vector<Partition> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::int32_t broker_id = 0;
  std::int64_t broker_epoch = -1;
  std::vector<Topic> topics;

  bool operator==(const AlterPartitionRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("broker_id", &Self::broker_id),
                      field("broker_epoch", &Self::broker_epoch), field("topics", &Self::topics));
  }
};

struct AlterPartitionResponse {
  static constexpr ApiKey api_key = ApiKey::alter_partition;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::int32_t leader_id = 0;
      std::int32_t leader_epoch = 0;
      std::vector<std::int32_t> isr;
      LeaderRecoveryState leader_recovery_state = LeaderRecoveryState::recovered;
      std::int32_t partition_epoch = 0;
      // The minimum that the controller applied (a Faultline extension).
      std::int32_t min_insync_replicas = 0;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(
            field("partition_index", &Self::partition_index),
            field("error_code", &Self::error_code), field("leader_id", &Self::leader_id),
            field("leader_epoch", &Self::leader_epoch), field("isr", &Self::isr),
            field("leader_recovery_state", &Self::leader_recovery_state),
            field("partition_epoch", &Self::partition_epoch),
            field("min_insync_replicas", &Self::min_insync_replicas, tagged(own_tags, 0)));
      }
    };

    Uuid topic_id;
    std::vector<Partition> partitions;

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Topic> topics;

  bool operator==(const AlterPartitionResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code), field("topics", &Self::topics));
  }
};

}  // namespace faultline::protocol
