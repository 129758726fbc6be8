#include "broker/protocol/offset_commit.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::OffsetCommitRequest);
FAULTLINE_MESSAGE(protocol::OffsetCommitResponse);

}  // namespace faultline::codec
