// ShareFetch acquires records from a partition's leader for a member of a share group (KIP-932).
// Both it and ShareAcknowledge carry acknowledgements, and count in the same share session. Version
// 2 adds the acquire mode (KIP-1206) and the renewal of locks (KIP-1222).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/records.h"
#include "codec/schema.h"

namespace faultline::protocol {

/// A peer may send other values of these two enums.
enum class AcknowledgeType : std::int8_t {
  gap = 0,
  accept = 1,
  release = 2,
  reject = 3,
  renew = 4
};
enum class ShareAcquireMode : std::int8_t { batch_optimized = 0, record_limit = 1 };

/// The values of `share_session_epoch` that open and close a session.
inline constexpr std::int32_t opening_share_epoch = 0;
inline constexpr std::int32_t closing_share_epoch = -1;

/// Both offsets are inclusive. There is one type for the whole range, or one for each offset.
struct AcknowledgementBatch {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::vector<AcknowledgeType> acknowledge_types{};

  bool operator==(const AcknowledgementBatch&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("first_offset", &Self::first_offset),
                      field("last_offset", &Self::last_offset),
                      field("acknowledge_types", &Self::acknowledge_types));
  }
};

/// The partitions that a request adds to its session, or acknowledges records of.
struct ShareTopic {
  struct Partition {
    std::int32_t partition_index = 0;
    std::vector<AcknowledgementBatch> acknowledgement_batches{};

    bool operator==(const Partition&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("partition_index", &Self::partition_index),
                        field("acknowledgement_batches", &Self::acknowledgement_batches));
    }
  };

  Uuid topic_id{};
  std::vector<Partition> partitions{};

  bool operator==(const ShareTopic&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
  }
};

/// It is valid only with an error that says that the leader has changed.
struct ShareLeader {
  std::int32_t leader_id = 0;
  std::int32_t leader_epoch = 0;

  bool operator==(const ShareLeader&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("leader_id", &Self::leader_id),
                      field("leader_epoch", &Self::leader_epoch));
  }
};

/// Both offsets are inclusive. The range may have offsets without a record.
struct AcquiredRecords {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  std::int16_t delivery_count = 0;

  bool operator==(const AcquiredRecords&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("first_offset", &Self::first_offset),
                      field("last_offset", &Self::last_offset),
                      field("delivery_count", &Self::delivery_count));
  }
};

struct ShareNodeEndpoint {
  std::int32_t node_id = 0;
  std::string host{};
  std::int32_t port = 0;
  std::optional<std::string> rack{};

  bool operator==(const ShareNodeEndpoint&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("node_id", &Self::node_id), field("host", &Self::host),
                      field("port", &Self::port), field("rack", &Self::rack));
  }
};

struct ShareFetchRequest {
  static constexpr ApiKey api_key = ApiKey::share_fetch;

  struct ForgottenTopic {
    Uuid topic_id{};
    std::vector<std::int32_t> partitions{};

    bool operator==(const ForgottenTopic&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partitions", &Self::partitions));
    }
  };

  std::optional<std::string> group_id{};
  std::optional<std::string> member_id{};
  std::int32_t share_session_epoch = 0;
  std::int32_t max_wait_ms = 0;
  std::int32_t min_bytes = 0;
  std::int32_t max_bytes = INT32_MAX;
  std::int32_t max_records = 0;
  std::int32_t batch_size = 0;
  ShareAcquireMode share_acquire_mode = ShareAcquireMode::batch_optimized;
  bool is_renew_ack = false;
  std::vector<ShareTopic> topics{};
  std::vector<ForgottenTopic> forgotten_topics_data{};

  bool operator==(const ShareFetchRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("group_id", &Self::group_id), field("member_id", &Self::member_id),
        field("share_session_epoch", &Self::share_session_epoch),
        field("max_wait_ms", &Self::max_wait_ms), field("min_bytes", &Self::min_bytes),
        field("max_bytes", &Self::max_bytes), field("max_records", &Self::max_records),
        field("batch_size", &Self::batch_size),
        field("share_acquire_mode", &Self::share_acquire_mode, since(2)),
        field("is_renew_ack", &Self::is_renew_ack, since(2)), field("topics", &Self::topics),
        field("forgotten_topics_data", &Self::forgotten_topics_data));
  }
};

struct ShareFetchResponse {
  static constexpr ApiKey api_key = ApiKey::share_fetch;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message{};
      ErrorCode acknowledge_error_code = ErrorCode::none;
      std::optional<std::string> acknowledge_error_message{};
      ShareLeader current_leader{};
      Records records{};
      std::vector<AcquiredRecords> acquired_records{};

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(
            field("partition_index", &Self::partition_index),
            field("error_code", &Self::error_code), field("error_message", &Self::error_message),
            field("acknowledge_error_code", &Self::acknowledge_error_code),
            field("acknowledge_error_message", &Self::acknowledge_error_message),
            field("current_leader", &Self::current_leader), field("records", &Self::records),
            field("acquired_records", &Self::acquired_records));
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

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::int32_t acquisition_lock_timeout_ms = 0;
  std::vector<Topic> responses{};
  std::vector<ShareNodeEndpoint> node_endpoints{};

  bool operator==(const ShareFetchResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message),
        field("acquisition_lock_timeout_ms", &Self::acquisition_lock_timeout_ms),
        field("responses", &Self::responses), field("node_endpoints", &Self::node_endpoints));
  }
};

struct ShareAcknowledgeRequest {
  static constexpr ApiKey api_key = ApiKey::share_acknowledge;

  std::optional<std::string> group_id{};
  std::optional<std::string> member_id{};
  std::int32_t share_session_epoch = 0;
  bool is_renew_ack = false;
  std::vector<ShareTopic> topics{};

  bool operator==(const ShareAcknowledgeRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("group_id", &Self::group_id), field("member_id", &Self::member_id),
                      field("share_session_epoch", &Self::share_session_epoch),
                      field("is_renew_ack", &Self::is_renew_ack, since(2)),
                      field("topics", &Self::topics));
  }
};

struct ShareAcknowledgeResponse {
  static constexpr ApiKey api_key = ApiKey::share_acknowledge;

  struct Topic {
    struct Partition {
      std::int32_t partition_index = 0;
      ErrorCode error_code = ErrorCode::none;
      std::optional<std::string> error_message{};
      ShareLeader current_leader{};

      bool operator==(const Partition&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("partition_index", &Self::partition_index),
                          field("error_code", &Self::error_code),
                          field("error_message", &Self::error_message),
                          field("current_leader", &Self::current_leader));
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

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::int32_t acquisition_lock_timeout_ms = 0;
  std::vector<Topic> responses{};
  std::vector<ShareNodeEndpoint> node_endpoints{};

  bool operator==(const ShareAcknowledgeResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message),
        field("acquisition_lock_timeout_ms", &Self::acquisition_lock_timeout_ms, since(2)),
        field("responses", &Self::responses), field("node_endpoints", &Self::node_endpoints));
  }
};

}  // namespace faultline::protocol
