// Plots the measure of a [[property]] over time, together with its bounds.
#pragma once

#include <span>

#include "harness/systems/kafka/spec/property_bounds.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// Each point is the worst sample in its time interval. Failed sends get no point. `zero` is the
/// start of the workload.
reports::Plot property_plot(const harness::Property& property,
                            std::span<const harness::MeasureSample> samples, Time zero);

}  // namespace faultline::harness
