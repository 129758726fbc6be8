#include "broker/protocol/consumer_group_describe.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::ConsumerGroupDescribeRequest);
FAULTLINE_MESSAGE(protocol::ConsumerGroupDescribeResponse);

}  // namespace faultline::codec
