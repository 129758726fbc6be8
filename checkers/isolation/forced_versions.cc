#include "checkers/isolation/forced_versions.h"

#include "checkers/isolation/visibility_reads.h"

namespace faultline::transactions {

std::vector<VersionOrder> forced_versions(const TransactionHistory& history,
                                          const WriteIndex& writes, const RegisterReads& reads,
                                          ConsistencyLevel level,
                                          const std::function<bool()>& out_of_budget) {
  VisibilityReads visibility(history, writes, reads, out_of_budget);
  std::vector<VersionOrder> orders;
  const auto add = [&](const ForcedOrder& order) {
    if (order.second != visibility.initial())
      orders.push_back({order.key, order.first, order.second});
  };
  const bool in_sessions = proscribes(level, anomaly::causal_cycle);
  if (in_sessions && visibility.causal_is_affordable()) {
    visibility.infer_causal(add);
    visibility.visit_chain_writers([&](Key key, std::uint32_t older, std::uint32_t newer) {
      orders.push_back({key, older, newer});
    });
  } else {
    visibility.infer_atomic(in_sessions, add);
  }
  return orders;
}

}  // namespace faultline::transactions
