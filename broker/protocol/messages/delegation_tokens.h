// The four APIs of delegation tokens (KIP-48, KIP-373). The broker issues no tokens, and responds
// as Kafka does when they are turned off.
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

struct TokenPrincipal {
  std::string principal_type;
  std::string principal_name;

  bool operator==(const TokenPrincipal&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("principal_type", &Self::principal_type),
                      field("principal_name", &Self::principal_name));
  }
};

struct CreateDelegationTokenRequest {
  static constexpr ApiKey api_key = ApiKey::create_delegation_token;

  std::optional<std::string> owner_principal_type;
  std::optional<std::string> owner_principal_name;
  std::vector<TokenPrincipal> renewers;
  std::int64_t max_lifetime_ms = 0;

  bool operator==(const CreateDelegationTokenRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("owner_principal_type", &Self::owner_principal_type, since(3)),
                      field("owner_principal_name", &Self::owner_principal_name, since(3)),
                      field("renewers", &Self::renewers),
                      field("max_lifetime_ms", &Self::max_lifetime_ms));
  }
};

struct CreateDelegationTokenResponse {
  static constexpr ApiKey api_key = ApiKey::create_delegation_token;

  ErrorCode error_code = ErrorCode::none;
  std::string principal_type;
  std::string principal_name;
  std::string token_requester_principal_type;
  std::string token_requester_principal_name;
  std::int64_t issue_timestamp_ms = 0;
  std::int64_t expiry_timestamp_ms = 0;
  std::int64_t max_timestamp_ms = 0;
  std::string token_id;
  Blob hmac;
  std::int32_t throttle_time_ms = 0;

  bool operator==(const CreateDelegationTokenResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("error_code", &Self::error_code), field("principal_type", &Self::principal_type),
        field("principal_name", &Self::principal_name),
        field("token_requester_principal_type", &Self::token_requester_principal_type, since(3)),
        field("token_requester_principal_name", &Self::token_requester_principal_name, since(3)),
        field("issue_timestamp_ms", &Self::issue_timestamp_ms),
        field("expiry_timestamp_ms", &Self::expiry_timestamp_ms),
        field("max_timestamp_ms", &Self::max_timestamp_ms), field("token_id", &Self::token_id),
        field("hmac", &Self::hmac), field("throttle_time_ms", &Self::throttle_time_ms));
  }
};

struct RenewDelegationTokenRequest {
  static constexpr ApiKey api_key = ApiKey::renew_delegation_token;

  Blob hmac;
  std::int64_t renew_period_ms = 0;

  bool operator==(const RenewDelegationTokenRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("hmac", &Self::hmac), field("renew_period_ms", &Self::renew_period_ms));
  }
};

struct RenewDelegationTokenResponse {
  static constexpr ApiKey api_key = ApiKey::renew_delegation_token;

  ErrorCode error_code = ErrorCode::none;
  std::int64_t expiry_timestamp_ms = 0;
  std::int32_t throttle_time_ms = 0;

  bool operator==(const RenewDelegationTokenResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("error_code", &Self::error_code),
                      field("expiry_timestamp_ms", &Self::expiry_timestamp_ms),
                      field("throttle_time_ms", &Self::throttle_time_ms));
  }
};

struct ExpireDelegationTokenRequest {
  static constexpr ApiKey api_key = ApiKey::expire_delegation_token;

  Blob hmac;
  std::int64_t expiry_time_period_ms = 0;

  bool operator==(const ExpireDelegationTokenRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("hmac", &Self::hmac),
                      field("expiry_time_period_ms", &Self::expiry_time_period_ms));
  }
};

struct ExpireDelegationTokenResponse {
  static constexpr ApiKey api_key = ApiKey::expire_delegation_token;

  ErrorCode error_code = ErrorCode::none;
  std::int64_t expiry_timestamp_ms = 0;
  std::int32_t throttle_time_ms = 0;

  bool operator==(const ExpireDelegationTokenResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("error_code", &Self::error_code),
                      field("expiry_timestamp_ms", &Self::expiry_timestamp_ms),
                      field("throttle_time_ms", &Self::throttle_time_ms));
  }
};

struct DescribedToken {
  std::string principal_type;
  std::string principal_name;
  std::string token_requester_principal_type;
  std::string token_requester_principal_name;
  std::int64_t issue_timestamp = 0;
  std::int64_t expiry_timestamp = 0;
  std::int64_t max_timestamp = 0;
  std::string token_id;
  Blob hmac;
  std::vector<TokenPrincipal> renewers;

  bool operator==(const DescribedToken&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("principal_type", &Self::principal_type),
        field("principal_name", &Self::principal_name),
        field("token_requester_principal_type", &Self::token_requester_principal_type, since(3)),
        field("token_requester_principal_name", &Self::token_requester_principal_name, since(3)),
        field("issue_timestamp", &Self::issue_timestamp),
        field("expiry_timestamp", &Self::expiry_timestamp),
        field("max_timestamp", &Self::max_timestamp), field("token_id", &Self::token_id),
        field("hmac", &Self::hmac), field("renewers", &Self::renewers));
  }
};

struct DescribeDelegationTokenRequest {
  static constexpr ApiKey api_key = ApiKey::describe_delegation_token;

  std::optional<std::vector<TokenPrincipal>> owners;

  bool operator==(const DescribeDelegationTokenRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("owners", &Self::owners));
  }
};

struct DescribeDelegationTokenResponse {
  static constexpr ApiKey api_key = ApiKey::describe_delegation_token;

  ErrorCode error_code = ErrorCode::none;
  std::vector<DescribedToken> tokens;
  std::int32_t throttle_time_ms = 0;

  bool operator==(const DescribeDelegationTokenResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("error_code", &Self::error_code), field("tokens", &Self::tokens),
                      field("throttle_time_ms", &Self::throttle_time_ms));
  }
};

}  // namespace faultline::protocol
