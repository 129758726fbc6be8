// Validates AlterClientQuotas requests and evaluates DescribeClientQuotas filters (KIP-546).
#pragma once

#include <vector>

#include "broker/metadata/client_quotas.h"
#include "broker/protocol/messages/alter_client_quotas.h"
#include "broker/protocol/messages/describe_client_quotas.h"
#include "broker/protocol/outcome.h"

namespace faultline::quota {

/// Errors: INVALID_REQUEST if `parts` is empty, a type is unknown or repeated, or a name is empty
/// or too long. The same error results if an IP address is invalid or combined with another part.
Outcome<metadata::QuotaEntity> parse_entity(const std::vector<protocol::QuotaEntityPart>& parts);

/// Returns one record for each operation. Errors: as parse_entity(); INVALID_REQUEST if a key is
/// unknown, repeated or not valid for this entity, or if a value is not valid for its key.
Outcome<std::vector<metadata::ClientQuotaRecord>> parse_changes(
    const protocol::AlterClientQuotasRequest::Entry& entry);

/// Returns the matching entities in a fixed order. Errors: UNSUPPORTED_VERSION for an unknown type,
/// as in Kafka; INVALID_REQUEST.
Outcome<std::vector<protocol::DescribeClientQuotasResponse::Entry>> describe_quotas(
    const metadata::QuotaTables& quotas, const protocol::DescribeClientQuotasRequest& filter);

}  // namespace faultline::quota
