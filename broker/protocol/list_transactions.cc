#include "broker/protocol/list_transactions.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::ListTransactionsRequest);
FAULTLINE_MESSAGE(protocol::ListTransactionsResponse);

}  // namespace faultline::codec
