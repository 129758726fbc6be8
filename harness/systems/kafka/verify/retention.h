// Lets the checker of a drill tell what the topic's retention has deleted from what is lost.
#pragma once

#include <vector>

#include "checkers/history.h"
#include "checkers/log/check_log.h"
#include "harness/systems/kafka/verify/plan.h"
#include "harness/systems/kafka/verify/verification.h"

namespace faultline::harness::verify {

/// Returns a policy for each trimmed partition that has a limit, and gives the records in `history`
/// the ages and sizes by which the checker tests each deletion.
std::vector<checkers::RetentionPolicy> retention_of_drill(const Plan& plan, const FinalRead& read,
                                                          checkers::LogHistory& history);

}  // namespace faultline::harness::verify
