#include "broker/protocol/list_config_resources.h"

#include "codec/codec_impl.h"

namespace faultline::codec {

FAULTLINE_MESSAGE(protocol::ListConfigResourcesRequest);
FAULTLINE_MESSAGE(protocol::ListConfigResourcesResponse);

}  // namespace faultline::codec
