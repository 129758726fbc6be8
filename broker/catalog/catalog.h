// Lists the coverage probes and the known bugs of the broker and of its quorum, so that a harness
// can refer to them by name.
#pragma once

#include <span>

#include "base/bug.h"
#include "base/probe.h"

namespace faultline {

std::span<const Probe* const> broker_probes();
std::span<const Bug* const> broker_bugs();

}  // namespace faultline
