// Plots of what the clients of a run observed. They aggregate all operations into a bounded number
// of steps, however long the run was.
#pragma once

#include <span>
#include <vector>

#include "reports/html/diagram.h"

namespace faultline::reports {

/// Plots throughput, write latency and unavailability, which is how long a partition's writers have
/// waited without any acknowledgement. In a long run, all but the rates have a higher resolution
/// around the `detailed` instants, which must be ascending. Special cases:
/// - A diagram without a clock gets no plots.
/// - A diagram without operations gets a plot of its messages, if all were recorded.
/// - A `TransactionTimeline` adds a plot of the last stable offset.
std::vector<Plot> client_plots(const Diagram& diagram, std::span<const Time> detailed = {});

}  // namespace faultline::reports
