#include "broker/protocol/consumer_group_heartbeat.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::ConsumerGroupHeartbeatRequest);
FAULTLINE_MESSAGE(protocol::ConsumerGroupHeartbeatResponse);

}  // namespace faultline::codec
