#include "broker/protocol/heartbeat.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::HeartbeatRequest);
FAULTLINE_MESSAGE(protocol::HeartbeatResponse);

}  // namespace faultline::codec
