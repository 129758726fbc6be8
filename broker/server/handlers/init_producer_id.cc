// InitProducerId: returns a producer id and epoch. A producer with a transactional id gets them
// from its coordinator. Any other producer always gets a new id, and increments its epoch by itself
// (KIP-360).
#include "broker/coordinator/transaction_coordinator.h"
#include "broker/server/handlers/transactions/handlers.h"

namespace faultline {
namespace {

Outcome<transaction::Producer> init_producer(Broker& broker,
                                             const protocol::InitProducerIdRequest& request) {
  if ((request.producer_id == -1) != (request.producer_epoch == -1))
    return ApiError(ErrorCode::invalid_request);
  if (!request.transactional_id) {
    const std::int64_t id = TRY(broker.new_producer_id());
    return transaction::Producer{id, 0};
  }
  return broker.transactions().init(*request.transactional_id, request.transaction_timeout_ms,
                                    {request.producer_id, request.producer_epoch});
}

}  // namespace

protocol::InitProducerIdResponse handle(HandlerContext context,
                                        const protocol::InitProducerIdRequest& request,
                                        protocol::Version version) {
  constexpr protocol::Version fenced_since = 4;
  const Outcome<transaction::Producer> producer = init_producer(context.broker, request);
  if (!producer)
    return {.error_code = known_to_producer(producer.error().code, version >= fenced_since),
            .producer_epoch = -1};
  return {.producer_id = producer->id, .producer_epoch = producer->epoch};
}

}  // namespace faultline
