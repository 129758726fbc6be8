// DescribeClientQuotas and AlterClientQuotas identify the entity of a client quota by a list of
// parts (KIP-546).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "broker/protocol/api.h"
#include "codec/schema.h"

namespace faultline::protocol {

/// The values of `entity_type`.
inline constexpr std::string_view user_entity = "user";
inline constexpr std::string_view client_id_entity = "client-id";
inline constexpr std::string_view ip_entity = "ip";

struct QuotaEntityPart {
  std::string entity_type;
  std::optional<std::string> entity_name;  // A null name means the default for all names.

  bool operator==(const QuotaEntityPart&) const = default;

  template <class Self>
  static constexpr auto fields() {
    return field_list(field("entity_type", &Self::entity_type),
                      field("entity_name", &Self::entity_name));
  }
};

}  // namespace faultline::protocol
