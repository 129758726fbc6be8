#include "broker/protocol/end_txn.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::EndTxnRequest);
FAULTLINE_MESSAGE(protocol::EndTxnResponse);

}  // namespace faultline::codec
