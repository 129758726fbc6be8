// The controller only stores client quotas. Each broker enforces them independently (broker/quota).
#include <fmt/format.h>

#include "broker/controller/controller.h"

namespace faultline::controller {

Outcome<> Controller::alter_client_quotas(std::vector<metadata::ClientQuotaRecord> changes,
                                          bool validate_only) {
  if (level_of(image_, metadata::metadata_version) < metadata::metadata_version_of_security) {
    return ApiError(ErrorCode::unsupported_version,
                    fmt::format("quotas need metadata.version {}, which begins when all registered "
                                "brokers are upgraded",
                                metadata::metadata_version_of_security));
  }

  TRY(spend(changes.size()));
  // Drop changes that have no effect. The value 0 means that no quota is set.
  std::erase_if(changes, [&](const metadata::ClientQuotaRecord& change) {
    const metadata::QuotaTable& quotas = image_.quotas(change.kind);
    const auto old = quotas.find(change.entity);
    return change.value == (old == quotas.end() ? 0 : old->second);
  });

  Footprint growth;
  for (const metadata::ClientQuotaRecord& change : changes) growth.follow(image_, change);
  TRY(footprint_.check_growth(growth, config_.limits));

  if (validate_only) return {};
  for (metadata::ClientQuotaRecord& change : changes) decide(std::move(change));
  return {};
}

}  // namespace faultline::controller
