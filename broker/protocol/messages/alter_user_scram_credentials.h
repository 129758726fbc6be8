// AlterUserScramCredentials: sets and deletes SCRAM credentials (KIP-554). The client salts the
// password, so no broker sees it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "codec/codec.h"
#include "codec/schema.h"

namespace faultline::protocol {

struct AlterUserScramCredentialsRequest {
  static constexpr ApiKey api_key = ApiKey::alter_user_scram_credentials;

  struct Deletion {
    std::string name;
    std::int8_t mechanism = 0;  // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512

    bool operator==(const Deletion&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("mechanism", &Self::mechanism));
    }
  };

  struct Upsertion {
    std::string name;
    std::int8_t mechanism = 0;
    std::int32_t iterations = 0;
    Blob salt;
    Blob salted_password;

    bool operator==(const Upsertion&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name), field("mechanism", &Self::mechanism),
                        field("iterations", &Self::iterations), field("salt", &Self::salt),
                        field("salted_password", &Self::salted_password));
    }
  };

  std::vector<Deletion> deletions;
  std::vector<Upsertion> upsertions;

  bool operator==(const AlterUserScramCredentialsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("deletions", &Self::deletions), field("upsertions", &Self::upsertions));
  }
};

struct AlterUserScramCredentialsResponse {
  static constexpr ApiKey api_key = ApiKey::alter_user_scram_credentials;

  struct User {
    std::string user;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;

    bool operator==(const User&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("user", &Self::user), field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<User> results;
  /// A Faultline extension (see docs/internals/formats/wire.md).
  std::int64_t metadata_applied = -1;

  bool operator==(const AlterUserScramCredentialsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("results", &Self::results),
                      field("metadata_applied", &Self::metadata_applied, tagged(own_tags, 0)));
  }
};

}  // namespace faultline::protocol
