// The risks that the table cannot show, or may miss: they need days, transactions, or a rare order of faults. A pure function.
//
// Source: the descriptions of the settings in Apache Kafka's documentation.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/systems/kafka/assess/setup.h"

namespace faultline::harness::assess {

struct Risk {
  std::string what;              // Begins with the setting and its value.
  std::optional<Change> remedy;  // none: `what` says what to do
};

/// Kafka's own defaults do not count as risks, unless the cluster is too small for them.
std::vector<Risk> risks_of(const Setup& setup);

}  // namespace faultline::harness::assess
