// Decodes the messages of an ensemble for the page: ZooKeeper's protocol on the client port, and
// the quorum's protocol on the other port.
#pragma once

#include "reports/capture/capture.h"

namespace faultline::harness::zk {

reports::Decoder wire_decoder();

}  // namespace faultline::harness::zk
