#include "harness/systems/broker/property/check.h"

#include <algorithm>
#include <utility>

namespace faultline::property {
namespace {

class CheckedCluster final : public harness::BrokerSystem {
 public:
  explicit CheckedCluster(const ClusterPredicate& predicate) : predicate_(predicate) {}

  // Replaces the run's findings with the predicate's result. Most predicates also fail if no client
  // achieved anything. So a "vacuous" finding stays first, and lets the shrinker recognize this as
  // a different failure.
  harness::RunResult run(const harness::SampledScenario& sampled,
                         const harness::RunOptions& options) const override {
    harness::RunResult result = BrokerSystem::run(sampled, options);
    std::optional<checkers::Finding> finding = finding_of([&] { return predicate_(result); });
    std::erase_if(result.findings, [&](const auto& other) {
      return !finding || other.anomaly != checkers::anomaly::vacuous;
    });

    result.counts.clear();
    result.outcome =
        finding ? harness::RunResult::Outcome::safety : harness::RunResult::Outcome::valid;
    if (!finding) return result;
    result.counts.push_back({finding->anomaly, true, 1});
    result.findings.push_back(*std::move(finding));
    return result;
  }

  // A predicate ignores whether a loss is tolerated.
  void forbid_loss(harness::Scenario&) const override {}

 private:
  const ClusterPredicate& predicate_;
};

}  // namespace

CheckResult check_property(const Given& given, harness::SeedRange seeds,
                           const ClusterPredicate& predicate, const CheckOptions& options) {
  return check_runs(CheckedCluster(predicate), harness::kafka_system(), given, seeds, options);
}

PredicateResult keeps_all_rules(const harness::RunResult& run) {
  if (run.findings.empty()) return true;
  const checkers::Finding& first = run.findings.front();
  return {first.anomaly + "/" + first.variant,
          first.anomaly + ": " + to_text(first.sentence, run.history.names)};
}

}  // namespace faultline::property
