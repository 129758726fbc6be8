// DescribeUserScramCredentials returns the mechanism and iteration count of each user's SCRAM
// credentials (KIP-554).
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

struct DescribeUserScramCredentialsRequest {
  static constexpr ApiKey api_key = ApiKey::describe_user_scram_credentials;

  struct User {
    std::string name;

    bool operator==(const User&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("name", &Self::name));
    }
  };

  std::optional<std::vector<User>> users;  // A null or empty list asks for all users.

  bool operator==(const DescribeUserScramCredentialsRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("users", &Self::users));
  }
};

struct DescribeUserScramCredentialsResponse {
  static constexpr ApiKey api_key = ApiKey::describe_user_scram_credentials;

  struct Credential {
    std::int8_t mechanism = 0;  // 1: SCRAM-SHA-256, 2: SCRAM-SHA-512
    std::int32_t iterations = 0;

    bool operator==(const Credential&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("mechanism", &Self::mechanism),
                        field("iterations", &Self::iterations));
    }
  };

  struct User {
    std::string user;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::vector<Credential> credential_infos;

    bool operator==(const User&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("user", &Self::user), field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message),
                        field("credential_infos", &Self::credential_infos));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::vector<User> results;

  bool operator==(const DescribeUserScramCredentialsResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message), field("results", &Self::results));
  }
};

}  // namespace faultline::protocol
