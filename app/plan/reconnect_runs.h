// The runs in which a second fault hits a client while it connects again. Pure.
//
// A handshake has its cells at the program's start, when the client has no request to repeat and no
// subscription to renew. Its code for those runs only in a reconnect.
#pragma once

#include "app/plan/matrix.h"

namespace faultline::harness {

/// Returns two runs for each server at which the program waits for input. The connection breaks
/// there. Then the new one breaks in its handshake, or the program gets SIGTERM at that moment.
std::vector<PlannedRun> reconnect_runs(std::span<const MatrixRow> rows, const WireTrace& baseline);

}  // namespace faultline::harness
