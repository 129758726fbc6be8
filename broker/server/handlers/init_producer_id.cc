// InitProducerId: a new producer id for an idempotent producer. The id and epoch that the request may name are ignored: a
// producer without transactions increments its epoch by itself, and asks only for new ids (KIP-360).
#include "broker/server/handlers/handler.h"

namespace faultline {
namespace {

// How long the request waits for a new block of ids from the controller. After the error that there is none yet, clients try
// again.
constexpr Duration patience_with_controller = 5s;

Outcome<std::int64_t> new_producer_id(Broker& broker, Time deadline) {
  const std::int64_t number = TRY(broker.producer_ids().next(deadline));
  // Metadata that have the number's block say whether the cluster had a secret by then.
  if (!broker.metadata().wait_until([&] { return number < broker.image().next_producer_id(); }, deadline))
    return Refusal(ErrorCode::coordinator_load_in_progress);
  return producer_id_of(broker.image().producer_ids(), number);
}

}  // namespace

protocol::InitProducerIdResponse handle(HandlerContext context, const protocol::InitProducerIdRequest& request) {
  protocol::InitProducerIdResponse response;
  if (request.transactional_id) {
    response.error_code =
        request.transactional_id->empty() ? ErrorCode::invalid_request : ErrorCode::transactional_id_authorization_failed;
    return response;
  }
  const Outcome<std::int64_t> id = new_producer_id(context.broker, after(context.env.clock.now(), patience_with_controller));
  if (!id) {
    response.error_code = id.error().code;
    return response;
  }
  response.producer_id = *id;
  return response;
}

}  // namespace faultline
