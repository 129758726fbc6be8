// The requests that the members of share groups send to the leaders of partitions (KIP-932). Both
// need the Read permission on the group, and on each topic.
#pragma once

#include "broker/server/handlers/handler.h"

namespace faultline {

/// Applies the acknowledgements, waits until they are stored, and then waits for records. `memory`
/// is charged for the response. Suspends.
protocol::ShareFetchResponse handle(HandlerContext context,
                                    const protocol::ShareFetchRequest& request,
                                    MemoryCharge& memory);
/// Suspends until the acknowledgements are stored.
protocol::ShareAcknowledgeResponse handle(HandlerContext context,
                                          const protocol::ShareAcknowledgeRequest& request);

}  // namespace faultline
