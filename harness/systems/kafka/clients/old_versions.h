// With `old_versions`, each client uses its own request versions, as in a cluster whose client
// libraries span ten years.
#pragma once

#include "base/random.h"
#include "broker/client/config.h"

namespace faultline::harness {

void sample_versions(client::ConnectionConfig& config, RandomStream random);

}  // namespace faultline::harness
