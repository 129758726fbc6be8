// InitProducerId: a new producer id for an idempotent producer. The id and epoch that the request may name are ignored: a
// producer without transactions increments its epoch by itself, and asks only for new ids (KIP-360).
#include "broker/server/handlers/handler.h"

namespace faultline {
namespace {

// How long the request waits for a new block of ids from the controller. After the error that there is none yet, clients try
// again.
constexpr Duration patience_with_controller = 5s;

}  // namespace

protocol::InitProducerIdResponse handle(HandlerContext context, const protocol::InitProducerIdRequest& request) {
  protocol::InitProducerIdResponse response;
  if (request.transactional_id) {
    response.error_code =
        request.transactional_id->empty() ? ErrorCode::invalid_request : ErrorCode::transactional_id_authorization_failed;
    return response;
  }
  // A broker that has just started may not have learnt the cluster's secret yet.
  if (context.broker.image().producer_ids().secret.is_zero()) {
    response.error_code = ErrorCode::coordinator_load_in_progress;
    return response;
  }
  const Outcome<std::int64_t> id = context.broker.producer_ids().next(after(context.env.clock.now(), patience_with_controller));
  if (!id) {
    response.error_code = id.error().code;
    return response;
  }
  response.producer_id = producer_id_of(context.broker.image().producer_ids(), *id);
  return response;
}

}  // namespace faultline
