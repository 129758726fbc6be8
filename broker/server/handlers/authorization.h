// The ACL checks that handlers make themselves. Produce and Fetch make all their checks here,
// because those checks must be cheap. All other APIs have a rule in the dispatch table
// (broker/security/access/rules.h). A function here suspends only if its comment says so.
#pragma once

#include <string_view>
#include <vector>

#include "broker/security/access/access.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

/// Returns whether ACLs apply to the caller. They do not apply if there is no authorizer or the
/// caller is a node of the cluster.
inline bool is_checked(const HandlerContext& context) {
  return context.broker.authorizer() != nullptr && !context.caller.is_node;
}

inline access::Access access_of(const HandlerContext& context) {
  return {is_checked(context) ? context.broker.authorizer() : nullptr,
          context.broker.image(),
          {context.caller.principal, context.caller.host},
          context.env.trace,
          maybe_yield};
}

/// Returns whether the caller has the Read permission on the topic, and logs a denial. Requests in
/// a fetch session do not list all partitions, so the handler calls this for each partition that it
/// reads or reports.
bool may_read(const HandlerContext& context, std::string_view topic);
/// Like may_read(), for the Write permission.
bool may_write(const HandlerContext& context, std::string_view topic);

/// Removes the topics that the caller may not write to. Removes all topics if a batch is
/// transactional and the caller lacks Write on the transactional id (CVE-2018-17196). Returns: the
/// responses for the removed topics. May suspend.
/// Requires: the name is filled in for each topic whose id this broker knows.
std::vector<protocol::ProduceResponse::Topic> take_unwritable(const HandlerContext& context,
                                                              protocol::ProduceRequest& request);

}  // namespace faultline
