#include "broker/protocol/write_txn_markers.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::WriteTxnMarkersRequest);
FAULTLINE_MESSAGE(protocol::WriteTxnMarkersResponse);

}  // namespace faultline::codec
