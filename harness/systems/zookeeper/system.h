// The ZooKeeper service as a system under test.
#pragma once

#include "harness/system.h"

namespace faultline::harness {

const System& zookeeper_system();

}  // namespace faultline::harness
