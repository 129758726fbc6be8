// BrokerHeartbeat: keeps a broker's session with the controller alive. The broker can also ask to
// be fenced or to leave, and report directories that have failed (KIP-631, KIP-858).
#pragma once

#include <cstdint>
#include <vector>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct BrokerHeartbeatRequest {
  static constexpr ApiKey api_key = ApiKey::broker_heartbeat;

  /// The end of a log, reported at the controller's request. This is a Faultline extension (see
  /// docs/internals/formats/wire.md).
  struct LogEnd {
    Uuid topic_id;
    std::int32_t partition = 0;
    std::int32_t leader_epoch = -1;  // The epoch of the log's last batch.
    std::int64_t end_offset = 0;     // The value is -1 if no log could be opened.
    bool torn = false;               // Whether recovery has truncated the end of the log.
    // If the log is closed because of damage, these fields hold its former end. Otherwise they are
    // -1.
    std::int32_t former_leader_epoch = -1;
    std::int64_t former_end_offset = -1;

    bool operator==(const LogEnd&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partition", &Self::partition),
                        field("leader_epoch", &Self::leader_epoch),
                        field("end_offset", &Self::end_offset),
                        field("torn", &Self::torn, tagged(0, 0)),
                        field("former_leader_epoch", &Self::former_leader_epoch, tagged(1, 0)),
                        field("former_end_offset", &Self::former_end_offset, tagged(2, 0)));
    }
  };

  std::int32_t broker_id = 0;
  std::int64_t broker_epoch = -1;
  /// The broker has applied the metadata log up to this offset.
  std::int64_t current_metadata_offset = 0;
  bool want_fence = false;
  bool want_shut_down = false;
  std::vector<Uuid> offline_log_dirs;
  std::vector<LogEnd> log_ends;  // The log ends that the last response asked for.
  /// A Faultline extension: all data directories are cordoned.
  bool is_cordoned = false;

  bool operator==(const BrokerHeartbeatRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("broker_id", &Self::broker_id), field("broker_epoch", &Self::broker_epoch),
        field("current_metadata_offset", &Self::current_metadata_offset),
        field("want_fence", &Self::want_fence), field("want_shut_down", &Self::want_shut_down),
        field("offline_log_dirs", &Self::offline_log_dirs, tagged(0, 1)),
        field("log_ends", &Self::log_ends, tagged(own_tags, 0)),
        field("is_cordoned", &Self::is_cordoned, tagged(own_tags + 1, 0)));
  }
};

struct BrokerHeartbeatResponse {
  static constexpr ApiKey api_key = ApiKey::broker_heartbeat;

  /// A partition whose log end the controller needs, because no replica is known to have all
  /// committed records. This is a Faultline extension (see docs/internals/formats/wire.md).
  struct WantedLogEnd {
    Uuid topic_id;
    std::int32_t partition = 0;

    bool operator==(const WantedLogEnd&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("topic_id", &Self::topic_id), field("partition", &Self::partition));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  bool is_caught_up = false;
  bool is_fenced = true;
  bool should_shut_down = false;
  /// The next heartbeat must report the ends of these logs.
  std::vector<WantedLogEnd> log_ends_wanted;

  bool operator==(const BrokerHeartbeatResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("is_caught_up", &Self::is_caught_up), field("is_fenced", &Self::is_fenced),
        field("should_shut_down", &Self::should_shut_down),
        field("log_ends_wanted", &Self::log_ends_wanted, tagged(own_tags, 0)));
  }
};

}  // namespace faultline::protocol
