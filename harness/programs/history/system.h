// The system "programs": servers and clients are all unmodified programs, and the clients print what they do.
// docs/testing/servers.md is the tutorial.
#pragma once

#include "harness/system.h"

namespace faultline::harness {

const System& programs_system();

}  // namespace faultline::harness
