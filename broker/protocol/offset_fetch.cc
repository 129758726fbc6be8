#include "broker/protocol/offset_fetch.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::OffsetFetchRequest);
FAULTLINE_MESSAGE(protocol::OffsetFetchResponse);

}  // namespace faultline::codec
