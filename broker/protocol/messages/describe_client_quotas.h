// DescribeClientQuotas returns the quotas of all entities that match a filter (KIP-546).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/protocol/api.h"
#include "broker/protocol/error_code.h"
#include "broker/protocol/quota_entity.h"
#include "codec/schema.h"

namespace faultline::protocol {

/// The values of `match_type`. `exact` matches the name in `match`, `by_default` matches the
/// default, and `any` matches any name or the default.
enum class QuotaMatch : std::int8_t { exact = 0, by_default = 1, any = 2 };

struct DescribeClientQuotasRequest {
  static constexpr ApiKey api_key = ApiKey::describe_client_quotas;

  struct Component {
    std::string entity_type;
    QuotaMatch match_type = QuotaMatch::exact;
    std::optional<std::string> match;

    bool operator==(const Component&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("entity_type", &Self::entity_type),
                        field("match_type", &Self::match_type), field("match", &Self::match));
    }
  };

  std::vector<Component> components;
  bool strict = false;  // Whether to exclude entities that have parts of other types.

  bool operator==(const DescribeClientQuotasRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("components", &Self::components), field("strict", &Self::strict));
  }
};

struct DescribeClientQuotasResponse {
  static constexpr ApiKey api_key = ApiKey::describe_client_quotas;

  struct Entry {
    struct Value {
      std::string key;
      double value = 0;

      bool operator==(const Value&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("key", &Self::key), field("value", &Self::value));
      }
    };

    std::vector<QuotaEntityPart> entity;
    std::vector<Value> values;

    bool operator==(const Entry&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("entity", &Self::entity), field("values", &Self::values));
    }
  };

  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message;
  std::optional<std::vector<Entry>> entries;

  bool operator==(const DescribeClientQuotasResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(
        field("throttle_time_ms", &Self::throttle_time_ms), field("error_code", &Self::error_code),
        field("error_message", &Self::error_message), field("entries", &Self::entries));
  }
};

}  // namespace faultline::protocol
