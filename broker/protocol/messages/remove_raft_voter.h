// RemoveRaftVoter removes a voter from the metadata quorum. The request names the voter together
// with its directory (KIP-853).
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/uuid.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct RemoveRaftVoterRequest {
  static constexpr ApiKey api_key = ApiKey::remove_raft_voter;

  std::optional<std::string> cluster_id;
  std::int32_t voter_id = 0;
  Uuid voter_directory_id;

  bool operator==(const RemoveRaftVoterRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("cluster_id", &Self::cluster_id), field("voter_id", &Self::voter_id),
                      field("voter_directory_id", &Self::voter_directory_id));
  }
};

struct RemoveRaftVoterResponse {
  static constexpr ApiKey api_key = ApiKey::remove_raft_voter;

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;

  bool operator==(const RemoveRaftVoterResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("error_code", &Self::error_code),
                      field("error_message", &Self::error_message));
  }
};

}  // namespace faultline::protocol
