// A partition's leader loads and stores the delivery state of a share group with these requests
// (KIP-932). Only brokers send them.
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

/// Both offsets are inclusive. The states are 0 (available), 2 (acknowledged), 3 (archiving) and
/// 4 (archived).
struct ShareStateBatch {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::int8_t delivery_state = 0;
  std::int16_t delivery_count = 0;

  bool operator==(const ShareStateBatch&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("first_offset", &Self::first_offset),
                      field("last_offset", &Self::last_offset),
                      field("delivery_state", &Self::delivery_state),
                      field("delivery_count", &Self::delivery_count));
  }
};

/// Where a leader epoch begins in a log (a Faultline extension).
struct ShareLogEpoch {
  std::int32_t epoch = 0;
  std::int64_t start_offset = 0;

  bool operator==(const ShareLogEpoch&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("epoch", &Self::epoch), field("start_offset", &Self::start_offset));
  }
};

struct ReadShareGroupStateRequest {
  static constexpr ApiKey api_key = ApiKey::read_share_group_state;

  struct Topic {
    struct Partition {
      std::int32_t partition = 0;
      std::int32_t leader_epoch = 0;
      std::vector<ShareLogEpoch> log_epochs{};  // This field is a Faultline extension.

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition", &Self::partition),
                          field("leader_epoch", &Self::leader_epoch),
                          field("log_epochs", &Self::log_epochs, tagged(own_tags, 0)));
      }
    };

    Uuid topic_id{};
    std::vector<Partition> partitions{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::string group_id{};
  std::vector<Topic> topics{};

  bool operator==(const ReadShareGroupStateRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics));
  }
};

struct ReadShareGroupStateResponse {
  static constexpr ApiKey api_key = ApiKey::read_share_group_state;

  struct Topic {
    struct Partition {
      std::int32_t partition = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message{};
      std::int32_t state_epoch = 0;
      std::int64_t start_offset = 0;
      std::vector<ShareStateBatch> state_batches{};
      /// A Faultline extension: the offset from which this read has made the state forget its
      /// records, because the log has others there.
      std::int64_t cut_offset = -1;

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(
            field("partition", &Self::partition), field("error_code", &Self::error_code),
            field("error_message", &Self::error_message), field("state_epoch", &Self::state_epoch),
            field("start_offset", &Self::start_offset),
            field("state_batches", &Self::state_batches),
            field("cut_offset", &Self::cut_offset, tagged(own_tags, 0)));
      }
    };

    Uuid topic_id{};
    std::vector<Partition> partitions{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::vector<Topic> results{};

  bool operator==(const ReadShareGroupStateResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("results", &Self::results));
  }
};

struct WriteShareGroupStateRequest {
  static constexpr ApiKey api_key = ApiKey::write_share_group_state;

  struct Topic {
    struct Partition {
      std::int32_t partition = 0;
      std::int32_t state_epoch = 0;
      std::int32_t leader_epoch = 0;
      std::int64_t start_offset = 0;
      std::int32_t delivery_complete_count = -1;
      std::vector<ShareStateBatch> state_batches{};

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(
            field("partition", &Self::partition), field("state_epoch", &Self::state_epoch),
            field("leader_epoch", &Self::leader_epoch), field("start_offset", &Self::start_offset),
            field("delivery_complete_count", &Self::delivery_complete_count, since(1)),
            field("state_batches", &Self::state_batches));
      }
    };

    Uuid topic_id{};
    std::vector<Partition> partitions{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::string group_id{};
  std::vector<Topic> topics{};

  bool operator==(const WriteShareGroupStateRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("topics", &Self::topics));
  }
};

struct WriteShareGroupStateResponse {
  static constexpr ApiKey api_key = ApiKey::write_share_group_state;

  struct Topic {
    struct Partition {
      std::int32_t partition = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message{};

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition", &Self::partition),
                          field("error_code", &Self::error_code),
                          field("error_message", &Self::error_message));
      }
    };

    Uuid topic_id{};
    std::vector<Partition> partitions{};

    bool operator==(const Topic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::vector<Topic> results{};

  bool operator==(const WriteShareGroupStateResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("results", &Self::results));
  }
};

}  // namespace faultline::protocol
