#include "broker/protocol/sync_group.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::SyncGroupRequest);
FAULTLINE_MESSAGE(protocol::SyncGroupResponse);

}  // namespace faultline::codec
