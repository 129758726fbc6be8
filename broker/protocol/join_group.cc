#include "broker/protocol/join_group.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::JoinGroupRequest);
FAULTLINE_MESSAGE(protocol::JoinGroupResponse);

}  // namespace faultline::codec
