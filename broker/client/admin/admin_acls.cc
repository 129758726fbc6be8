// The calls of Admin that list, create and delete ACLs.
#include <set>

#include "broker/client/admin/admin.h"
#include "broker/client/admin/admin_error.h"
#include "broker/protocol/messages/create_acls.h"
#include "broker/protocol/messages/delete_acls.h"
#include "broker/protocol/messages/describe_acls.h"
#include "broker/security/acl/wire.h"

namespace faultline::client {

ClientResult<std::vector<acl::Binding>> Admin::describe_acls(const acl::Filter& filter,
                                                             Time deadline) {
  const auto request = acl::wire_filter<protocol::DescribeAclsRequest>(filter);
  return retrying(deadline, [&]() -> ClientResult<std::vector<acl::Binding>> {
    const auto said = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    TRY(admin_outcome(said, "DescribeAcls"));
    std::vector<acl::Binding> bindings;
    for (const auto& resource : said.resources) {
      for (const auto& entry : resource.acls) bindings.push_back(acl::binding_in(resource, entry));
    }
    return bindings;
  });
}

ClientResult<> Admin::create_acls(const std::vector<acl::Binding>& bindings, Time deadline) {
  protocol::CreateAclsRequest request;
  for (const acl::Binding& binding : bindings) {
    auto& creation = request.creations.emplace_back();
    acl::put_binding(binding, creation, creation);
  }

  return retrying(deadline, [&]() -> ClientResult<> {
    const auto said = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    for (const auto& result : said.results) TRY(admin_outcome(result, "CreateAcls"));
    return {};
  });
}

ClientResult<std::vector<acl::Binding>> Admin::delete_acls(const std::vector<acl::Filter>& filters,
                                                           Time deadline) {
  protocol::DeleteAclsRequest request;
  for (const acl::Filter& filter : filters)
    request.filters.push_back(acl::wire_filter<protocol::DeleteAclsRequest::Filter>(filter));

  return retrying(deadline, [&]() -> ClientResult<std::vector<acl::Binding>> {
    const auto said = TRY(cluster_.call_controller(request, {.deadline = deadline}));
    std::set<acl::Binding> deleted;
    for (const auto& result : said.filter_results) {
      TRY(admin_outcome(result, "DeleteAcls"));
      for (const auto& match : result.matching_acls) {
        TRY(admin_outcome(match, "DeleteAcls"));
        deleted.insert(acl::binding_in(match, match));
      }
    }
    return std::vector(deleted.begin(), deleted.end());
  });
}

}  // namespace faultline::client
