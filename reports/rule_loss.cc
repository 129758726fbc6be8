#include "reports/rule_loss.h"

#include "checkers/rules.h"

namespace faultline::reports {

checkers::Acks acks_of_loss(std::string_view rule) {
  if (rule == checkers::anomaly::lost_acks_0) return checkers::Acks::none;
  return rule == checkers::anomaly::lost_acks_1 ? checkers::Acks::leader : checkers::Acks::all;
}

checkers::Impact loss_of_rule(std::string_view rule, const checkers::Impact& impact) {
  if (!checkers::is_loss(rule)) return {};
  if (rule == checkers::anomaly::lost_by_group) return {.by_groups = impact.by_groups};
  const checkers::Acks acks = acks_of_loss(rule);
  if (acks == checkers::Acks::none) return {.acks_0 = impact.acks_0};
  if (acks == checkers::Acks::all) return {.acks_all = impact.acks_all};
  // The total is that of all acknowledged records, as everywhere else.
  return {.acks_all = {.records = impact.acks_all.records}, .acks_1 = impact.acks_1};
}

std::string rule_loss_text(std::string_view rule, const checkers::Impact& impact) {
  const checkers::Impact own = loss_of_rule(rule, impact);
  const bool has_weaker = impact.acks_1.records > 0 || impact.acks_0.lost > 0;
  return impact_text(own) + (own.acks_all.lost > 0 && has_weaker ? " (acks=all)" : "");
}

}  // namespace faultline::reports
