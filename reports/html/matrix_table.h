// Draws the fault matrix of a search as a table: a row for each request, a column for each kind of
// fault, and a square for each cell.
#pragma once

#include "reports/fault_matrix.h"

namespace faultline::reports {

/// Returns the rows of the table, or an empty string if the matrix has none.
std::string matrix_html(const FaultMatrix& matrix);

}  // namespace faultline::reports
