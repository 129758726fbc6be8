// In the system "programs", all servers and clients are unmodified programs, and the clients print
// their operations.
// docs/guides/testing/servers.md is the tutorial.
#pragma once

#include "harness/system.h"

namespace faultline::harness {

const System& programs_system();

}  // namespace faultline::harness
