// Reads the messages of an ensemble for the page: ZooKeeper's wire on the client port, and the quorum's on the other one.
#pragma once

#include "reports/capture/capture.h"

namespace faultline::harness::zk {

reports::Decoder wire_decoder();

}  // namespace faultline::harness::zk
