// Handles DescribeClientQuotas. The filter is implemented in broker/quota.
#include "broker/quota/entities.h"
#include "broker/server/handlers/forward.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {

protocol::DescribeClientQuotasResponse handle(
    HandlerContext context, const protocol::DescribeClientQuotasRequest& request) {
  auto entries = quota::describe_quotas(context.broker.image().quotas(), request);
  if (!entries) return refused(request, entries.error());
  protocol::DescribeClientQuotasResponse response;
  response.entries = *std::move(entries);
  return response;
}

}  // namespace faultline
