// Draws a witness of the linearizability checker for Graphviz. Each process has a lane, time runs
// to the right, and each operation is a box from its invocation to its completion. The number in a
// box is its position in the longest order that was found. The operation that cannot be placed in
// that order is red.
//
// Only the witness is drawn, because a picture of a whole run is unreadable. A large witness is cut
// to the part around the operation that cannot be placed.
#pragma once

#include <cstddef>
#include <string>

#include "checkers/linearizability/result.h"

namespace faultline::reports {

/// Returns DOT for `dot -Tsvg`, or an empty string if `result` has no witness. Only the last
/// `operations_max` operations are drawn.
std::string lanes_dot(const linearizability::Result& result, std::size_t operations_max = 40);

}  // namespace faultline::reports
