#include "broker/protocol/add_partitions_to_txn.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::AddPartitionsToTxnRequest);
FAULTLINE_MESSAGE(protocol::AddPartitionsToTxnResponse);

}  // namespace faultline::codec
