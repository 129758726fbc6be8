// AlterClientQuotas sets or removes individual client quotas (KIP-546). All changes to one entity
// are applied together.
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

struct AlterClientQuotasRequest {
  static constexpr ApiKey api_key = ApiKey::alter_client_quotas;

  struct Entry {
    struct Op {
      std::string key;
      double value = 0;
      bool remove = false;

      bool operator==(const Op&) const = default;

      template <class Self>
      static constexpr auto fields() {
        return field_list(field("key", &Self::key), field("value", &Self::value),
                          field("remove", &Self::remove));
      }
    };

    std::vector<QuotaEntityPart> entity;
    std::vector<Op> ops;

    bool operator==(const Entry&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("entity", &Self::entity), field("ops", &Self::ops));
    }
  };

  std::vector<Entry> entries;
  bool validate_only = false;

  bool operator==(const AlterClientQuotasRequest&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("entries", &Self::entries),
                      field("validate_only", &Self::validate_only));
  }
};

struct AlterClientQuotasResponse {
  static constexpr ApiKey api_key = ApiKey::alter_client_quotas;

  struct Entry {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message;
    std::vector<QuotaEntityPart> entity;

    bool operator==(const Entry&) const = default;

    template <class Self>
    static constexpr auto fields() {
      return field_list(field("error_code", &Self::error_code),
                        field("error_message", &Self::error_message),
                        field("entity", &Self::entity));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<Entry> entries;
  /// This field is a Faultline extension. See docs/internals/formats/wire.md.
  std::int64_t metadata_applied = -1;

  bool operator==(const AlterClientQuotasResponse&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("throttle_time_ms", &Self::throttle_time_ms),
                      field("entries", &Self::entries),
                      field("metadata_applied", &Self::metadata_applied, tagged(own_tags, 1)));
  }
};

}  // namespace faultline::protocol
