#include "broker/protocol/offset_delete.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::OffsetDeleteRequest);
FAULTLINE_MESSAGE(protocol::OffsetDeleteResponse);

}  // namespace faultline::codec
