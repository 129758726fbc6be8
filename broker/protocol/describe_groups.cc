#include "broker/protocol/describe_groups.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::DescribeGroupsRequest);
FAULTLINE_MESSAGE(protocol::DescribeGroupsResponse);

}  // namespace faultline::codec
