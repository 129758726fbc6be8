// Translates AlterClientQuotas between wire messages and controller calls. An entity that the
// request names twice is not changed.
#include "broker/protocol/messages/alter_client_quotas.h"

#include "broker/controller/service/decisions.h"
#include "broker/quota/entities.h"

namespace faultline::control {

protocol::AlterClientQuotasResponse ControllerService::handle(
    const protocol::AlterClientQuotasRequest& request) {
  using Entry = protocol::AlterClientQuotasRequest::Entry;
  const auto respond = [&](const auto& outcome_of) {
    protocol::AlterClientQuotasResponse response;
    for (const Entry& entry : request.entries) {
      auto& result = response.entries.emplace_back();
      result.entity = entry.entity;
      set_outcome(result, outcome_of(entry));
    }
    return response;
  };

  const auto decide = [&](Controller& controller) {
    std::map<metadata::QuotaEntity, int, metadata::QuotaEntityOrder> times_named;
    for (const Entry& entry : request.entries) {
      if (const Outcome<metadata::QuotaEntity> entity = quota::parse_entity(entry.entity))
        ++times_named[*entity];
    }
    return respond([&](const Entry& entry) -> Outcome<> {
      std::vector<metadata::ClientQuotaRecord> changes = TRY(quota::parse_changes(entry));
      if (!changes.empty() && times_named[changes.front().entity] > 1)
        return ApiError(ErrorCode::invalid_request, "the request names the entity more than once");
      return controller.alter_client_quotas(std::move(changes), request.validate_only);
    });
  };

  return decided(deadline_in(default_timeout_ms), decide, [&](const ApiError& why) {
    return respond([&](const Entry&) { return Outcome<>(why); });
  });
}

}  // namespace faultline::control
