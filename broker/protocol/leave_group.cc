#include "broker/protocol/leave_group.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::LeaveGroupRequest);
FAULTLINE_MESSAGE(protocol::LeaveGroupResponse);

}  // namespace faultline::codec
