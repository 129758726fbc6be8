// QuotaAdmin describes and changes client quotas (KIP-546). Its calls suspend, retry and fail like
// the calls of Admin.
#pragma once

#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/protocol/messages/alter_client_quotas.h"
#include "broker/protocol/messages/describe_client_quotas.h"

namespace faultline::client {

class QuotaAdmin {
 public:
  /// Requires: `admin` outlives this object.
  explicit QuotaAdmin(Admin& admin) : cluster_(admin.cluster()) {}

  /// Returns the entities that have all of `parts`. They may have other parts too.
  ClientResult<std::vector<protocol::DescribeClientQuotasResponse::Entry>> describe(
      const std::vector<protocol::QuotaEntityPart>& parts, Time deadline);
  /// Applies all changes to the entity, or none.
  ClientResult<> alter(const protocol::AlterClientQuotasRequest::Entry& changes, Time deadline);

 private:
  Cluster& cluster_;
};

}  // namespace faultline::client
