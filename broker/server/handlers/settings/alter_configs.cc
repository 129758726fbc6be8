// Handles AlterConfigs by forwarding it to the controller.
#include "broker/server/handlers/settings/forward_settings.h"
#include "broker/server/handlers/settings/idle_settings.h"

namespace faultline {

protocol::AlterConfigsResponse handle(HandlerContext context,
                                      const protocol::AlterConfigsRequest& request) {
  const ChangedSettings changed = changed_settings(context.broker.image(), request);
  protocol::AlterConfigsResponse response = forward_settings(context, request);
  tell_idle_settings(context.env.trace, changed, response);
  return response;
}

}  // namespace faultline
