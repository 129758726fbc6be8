// `old_versions`: each client speaks versions of its own, as the libraries of ten years do in one cluster.
#pragma once

#include "base/random.h"
#include "broker/client/config.h"

namespace faultline::harness {

void draw_versions(client::ConnectionConfig& config, RandomStream random);

}  // namespace faultline::harness
