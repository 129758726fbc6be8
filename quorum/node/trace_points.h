// Trace points of the quorum that programs read.
#pragma once

#include "runtime/trace.h"

namespace faultline::quorum {

/// A node follows another leader, none, or leads itself. Fields: term, leader (-1: none), leads (0 or 1).
inline constexpr TracePoint trace_leader_changed{"quorum.leader_changed", TraceLevel::info};

}  // namespace faultline::quorum
