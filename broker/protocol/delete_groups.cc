#include "broker/protocol/delete_groups.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::DeleteGroupsRequest);
FAULTLINE_MESSAGE(protocol::DeleteGroupsResponse);

}  // namespace faultline::codec
