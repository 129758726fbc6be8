#include "broker/protocol/describe_producers.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::DescribeProducersRequest);
FAULTLINE_MESSAGE(protocol::DescribeProducersResponse);

}  // namespace faultline::codec
