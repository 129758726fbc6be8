// How a run felt to its clients: aggregates of all operations, in a bounded number of steps, however long the run was.
#pragma once

#include <span>
#include <vector>

#include "reports/page/diagram.h"

namespace faultline::reports {

/// Throughput, latency of writes, and unavailability: how long a partition that is being written to has acknowledged nothing.
/// A diagram without operations gets a plot of its messages, if it has them all. One without a clock gets none.
/// A story of transactions adds the plot of its last stable offset. In a long run, the steps around the ascending `detailed`
/// instants are shorter than the others.
std::vector<Plot> client_plots(const Diagram& diagram, std::span<const Time> detailed = {});

}  // namespace faultline::reports
