#include "broker/protocol/txn_offset_commit.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::TxnOffsetCommitRequest);
FAULTLINE_MESSAGE(protocol::TxnOffsetCommitResponse);

}  // namespace faultline::codec
