#include "broker/protocol/describe_transactions.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::DescribeTransactionsRequest);
FAULTLINE_MESSAGE(protocol::DescribeTransactionsResponse);

}  // namespace faultline::codec
