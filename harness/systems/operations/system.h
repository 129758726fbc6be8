// The system "operations": a property-based test of the operator's guides, for the broker and for
// the ZooKeeper service. docs/guides/testing/operations.md describes it.
#pragma once

#include "harness/system.h"

namespace faultline::harness {

const System& operations_system();

}  // namespace faultline::harness
