#include "broker/protocol/add_offsets_to_txn.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::AddOffsetsToTxnRequest);
FAULTLINE_MESSAGE(protocol::AddOffsetsToTxnResponse);

}  // namespace faultline::codec
