// Plots of what the clients of a run observed. They aggregate all operations into a bounded number
// of steps, however long the run was.
#pragma once

#include <span>
#include <vector>

#include "reports/page/diagram.h"

namespace faultline::reports {

/// Plots throughput, write latency and unavailability. Unavailability is the time for which a
/// partition that receives writes has acknowledged nothing. A diagram without operations gets a
/// plot of its messages, if all were recorded. A diagram without a clock gets no plots. A
/// TransactionTimeline adds a plot of its last stable offset. In a long run, the steps are shorter
/// around the `detailed` instants, which must be ascending.
std::vector<Plot> client_plots(const Diagram& diagram, std::span<const Time> detailed = {});

}  // namespace faultline::reports
