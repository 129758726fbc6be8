// FindCoordinator: this broker runs no coordinators. The error makes clients retry for a while and then report it.
#include "broker/server/handlers/handler.h"

namespace faultline {

protocol::FindCoordinatorResponse handle(HandlerContext, const protocol::FindCoordinatorRequest& request) {
  constexpr std::string_view why = "this broker has no group or transaction coordinator";
  protocol::FindCoordinatorResponse response;
  response.error_code = ErrorCode::coordinator_not_available;
  response.error_message = std::string(why);
  response.node_id = -1;
  response.port = -1;
  response.coordinators.reserve(request.coordinator_keys.size());
  for (const std::string& key : request.coordinator_keys) {
    give_way();
    response.coordinators.push_back({key, -1, "", -1, ErrorCode::coordinator_not_available, std::string(why)});
  }
  return response;
}

}  // namespace faultline
