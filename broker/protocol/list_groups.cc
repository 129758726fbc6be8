#include "broker/protocol/list_groups.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::ListGroupsRequest);
FAULTLINE_MESSAGE(protocol::ListGroupsResponse);

}  // namespace faultline::codec
