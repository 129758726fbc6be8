// Plots the measure of a [[property]] over time, together with its bounds.
#pragma once

#include <span>

#include "checkers/log/bounds.h"
#include "harness/scenario/property.h"
#include "reports/html/diagram.h"

namespace faultline::harness {

/// Each point is the worst sample in its time interval. Failed sends get no point.
reports::Plot property_plot(const harness::Property& property,
                            std::span<const checkers::MeasureSample> samples);

}  // namespace faultline::harness
