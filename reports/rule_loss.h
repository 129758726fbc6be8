// The losses that one rule counts. A leader that is cut off may lose a thousand records with
// acks=1, and have no part in the loss of one with acks=all. So the headline and the last step of
// the chain count only the records of the violated rule.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history.h"
#include "checkers/impact.h"

namespace faultline::reports {

/// Returns the setting of the producers whose records a rule about losses counts.
checkers::Acks acks_of_loss(std::string_view rule);

/// Returns the part of `impact` that `rule` counts. It is empty if the rule is not about losses.
checkers::Impact loss_of_rule(std::string_view rule, const checkers::Impact& impact);

/// Describes that part. Returns an empty string if it has no lost record.
std::string rule_loss_text(std::string_view rule, const checkers::Impact& impact);

}  // namespace faultline::reports
