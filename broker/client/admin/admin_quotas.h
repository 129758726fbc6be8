// QuotaAdmin: describes and changes client quotas (KIP-546). Calls suspend, try again and fail as those of Admin do.
#pragma once

#include <vector>

#include "broker/client/admin/admin.h"
#include "broker/protocol/alter_client_quotas.h"
#include "broker/protocol/describe_client_quotas.h"

namespace faultline::client {

class QuotaAdmin {
 public:
  /// Requires: `admin` outlives this.
  explicit QuotaAdmin(Admin& admin) : cluster_(admin.cluster()) {}

  /// The entities that have all of `parts`, and perhaps others.
  ClientResult<std::vector<protocol::DescribeClientQuotasResponse::Entry>> describe(
      const std::vector<protocol::QuotaEntityPart>& parts, Time deadline);
  /// All changes of the entity, or none.
  ClientResult<> alter(const protocol::AlterClientQuotasRequest::Entry& changes, Time deadline);

 private:
  Cluster& cluster_;
};

}  // namespace faultline::client
