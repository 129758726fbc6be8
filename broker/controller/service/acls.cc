// Translates CreateAcls and DeleteAcls between wire messages and controller calls.
#include "broker/controller/service/decisions.h"
#include "broker/security/access/refused.h"
#include "broker/security/acl/wire.h"

namespace faultline::control {

protocol::CreateAclsResponse ControllerService::handle(const protocol::CreateAclsRequest& request) {
  const auto create = [&](Controller& controller) {
    protocol::CreateAclsResponse response;
    for (const auto& creation : request.creations)
      set_outcome(response.results.emplace_back(),
                  controller.create_acl(acl::binding_in(creation, creation)));
    return response;
  };
  return decided(deadline_in(default_timeout_ms), create,
                 [&](const ApiError& why) { return refused(request, why); });
}

protocol::DeleteAclsResponse ControllerService::handle(const protocol::DeleteAclsRequest& request) {
  const auto remove = [&](Controller& controller) {
    std::vector<acl::Filter> filters;
    for (const auto& filter : request.filters) filters.push_back(acl::filter_in(filter));
    protocol::DeleteAclsResponse response;
    for (const Outcome<std::vector<acl::Binding>>& removed : controller.delete_acls(filters)) {
      auto& result = response.filter_results.emplace_back();
      set_outcome(result, removed);
      if (!removed) continue;
      for (const acl::Binding& binding : *removed) {
        auto& match = result.matching_acls.emplace_back();
        acl::put_binding(binding, match, match);
      }
    }
    return response;
  };
  return decided(deadline_in(default_timeout_ms), remove,
                 [&](const ApiError& why) { return refused(request, why); });
}

}  // namespace faultline::control
