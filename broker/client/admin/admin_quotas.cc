#include "broker/client/admin/admin_quotas.h"

#include "broker/client/admin/admin_error.h"

namespace faultline::client {

ClientResult<std::vector<protocol::DescribeClientQuotasResponse::Entry>> QuotaAdmin::describe(
    const std::vector<protocol::QuotaEntityPart>& parts, Time deadline) {
  using Entries = std::vector<protocol::DescribeClientQuotasResponse::Entry>;
  protocol::DescribeClientQuotasRequest request;
  for (const auto& [type, name] : parts)
    request.components.push_back(
        {type, name ? protocol::QuotaMatch::exact : protocol::QuotaMatch::by_default, name});

  // Use the same broker as alter(), so that the result includes a change that was just made.
  return cluster_.retrying(deadline, [&]() -> ClientResult<Entries> {
    auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    if (response.error_code != protocol::ErrorCode::none)
      return ClientError(response.error_code,
                         response.error_message.value_or("DescribeClientQuotas"));
    return std::move(response.entries).value_or(Entries());
  });
}

ClientResult<> QuotaAdmin::alter(const protocol::AlterClientQuotasRequest::Entry& changes,
                                 Time deadline) {
  protocol::AlterClientQuotasRequest request;
  request.entries.push_back(changes);
  return cluster_.retrying(deadline, [&]() -> ClientResult<> {
    const auto response = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    if (response.entries.size() != 1)
      return ClientError(Error(Errc::malformed, "the response is not about one entity"))
          .indefinite_if(true);

    const auto& result = response.entries.front();
    if (result.error_code == protocol::ErrorCode::none) return {};
    if (result.error_code == protocol::ErrorCode::not_controller) cluster_.avoid_controller();
    return admin_error(result.error_code, "AlterClientQuotas", result.error_message);
  });
}

}  // namespace faultline::client
