// Finds the risks that the table cannot show or may miss, because they need days of running time,
// transactions, or a rare order of faults. The function is pure.
//
// Source: the descriptions of the settings in Apache Kafka's documentation.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/systems/broker/assess/setup.h"

namespace faultline::harness::assess {

struct Risk {
  std::string what;           // Describes the risk, beginning with the setting and its value.
  std::optional<Change> fix;  // If there is no fix, the text in `what` gives the advice.
};

/// Kafka's own defaults do not count as risks, unless the cluster is too small for them.
std::vector<Risk> risks_of(const Setup& setup);

}  // namespace faultline::harness::assess
