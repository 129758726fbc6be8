// Translates UnregisterBroker between wire messages and controller calls.
#include "broker/protocol/messages/unregister_broker.h"

#include "broker/controller/service/decisions.h"

namespace faultline::control {

protocol::UnregisterBrokerResponse ControllerService::handle(
    const protocol::UnregisterBrokerRequest& request) {
  const auto response_for = [](const Outcome<>& outcome) {
    protocol::UnregisterBrokerResponse response;
    set_outcome(response, outcome);
    return response;
  };
  return decided(
      deadline_in(default_timeout_ms),
      [&](Controller& controller) {
        return response_for(controller.unregister_broker(request.broker_id));
      },
      [&](const ApiError& why) { return response_for(why); });
}

}  // namespace faultline::control
