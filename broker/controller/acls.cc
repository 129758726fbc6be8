// Creates and deletes ACLs. The controller's driver has already checked that the client may do so.
#include <fmt/format.h>

#include "broker/controller/controller.h"

namespace faultline::controller {

Outcome<> Controller::create_acl(const acl::Binding& binding) {
  TRY(acl::check(binding));
  if (level_of(image_, metadata::metadata_version) < metadata::metadata_version_of_security)
    return ApiError(ErrorCode::unsupported_version,
                    "ACLs can be created when all registered brokers are upgraded");
  if (image_.acls().contains(binding)) return {};
  if (image_.acls().size() >= config_.limits.acls)
    return ApiError(ErrorCode::policy_violation,
                    fmt::format("the cluster has {} ACLs, which is max.acls", config_.limits.acls));

  TRY(spend(1));
  Footprint growth;
  growth.add_acl(binding);
  TRY(footprint_.check_growth(growth, config_.limits));
  decide(metadata::AclRecord{binding});
  return {};
}

std::vector<Outcome<std::vector<acl::Binding>>> Controller::delete_acls(
    const std::vector<acl::Filter>& filters) {
  constexpr std::size_t candidates_per_effort = 100;
  const auto search = [&](const acl::Filter& filter) -> Outcome<std::vector<acl::Binding>> {
    TRY(acl::check(filter));
    TRY(spend(image_.acls().candidates(filter) / candidates_per_effort));
    std::vector<acl::Binding> found = image_.acls().matching(filter);
    const Outcome<> allowed = spend(found.size());
    if (allowed) return found;
    // Copying the matches has already exceeded the request's budget. Charge for it anyway, so that
    // the request cannot search again.
    effort_ += found.size();
    return allowed.error();
  };

  // Evaluate all filters before deleting anything, so that they all see the same ACLs.
  std::vector<Outcome<std::vector<acl::Binding>>> results;
  for (const acl::Filter& filter : filters) results.push_back(search(filter));

  for (const Outcome<std::vector<acl::Binding>>& result : results) {
    if (!result) continue;
    for (const acl::Binding& binding : *result) {
      if (image_.acls().contains(binding)) decide(metadata::AclRecord{binding, /*removed=*/true});
    }
  }
  return results;
}

}  // namespace faultline::controller
