// Handles DescribeAcls, CreateAcls and DeleteAcls. A broker lists the ACLs that it enforces itself.
// The controller decides on changes.
#include "broker/security/acl/wire.h"
#include "broker/server/handlers/forward.h"

namespace faultline {
namespace {

ApiError no_authorizer() {
  return {ErrorCode::security_disabled, "this broker has no authorizer: set authorizer.class.name"};
}

bool have_same_pattern(const acl::Binding& a, const acl::Binding& b) {
  return a.resource_type == b.resource_type && a.pattern_type == b.pattern_type && a.name == b.name;
}

}  // namespace

protocol::DescribeAclsResponse handle(HandlerContext context,
                                      const protocol::DescribeAclsRequest& request) {
  if (context.broker.authorizer() == nullptr) return refused(request, no_authorizer());
  const acl::Filter filter = acl::filter_in(request);
  if (const Outcome<> legal = acl::check(filter); !legal) return refused(request, legal.error());

  const std::vector<acl::Binding> found = context.broker.image().acls().matching(filter);
  protocol::DescribeAclsResponse response;
  for (std::size_t i = 0; i < found.size(); ++i) {
    maybe_yield();
    if (i == 0 || !have_same_pattern(found[i - 1], found[i])) response.resources.emplace_back();
    acl::put_binding(found[i], response.resources.back(),
                     response.resources.back().acls.emplace_back());
  }
  return response;
}

protocol::CreateAclsResponse handle(HandlerContext context,
                                    const protocol::CreateAclsRequest& request) {
  return context.broker.authorizer() == nullptr ? refused(request, no_authorizer())
                                                : forward(context, request);
}

protocol::DeleteAclsResponse handle(HandlerContext context,
                                    const protocol::DeleteAclsRequest& request) {
  return context.broker.authorizer() == nullptr ? refused(request, no_authorizer())
                                                : forward(context, request);
}

}  // namespace faultline
