// Counts the calls of all clients that the brokers have refused. Without these counts, "100 % of
// the acknowledged records were read" would hide the records that were not acknowledged.
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "harness/systems/kafka/workloads/workload.h"
#include "harness/systems/kafka/workloads/workload_list.h"

namespace faultline::harness {
namespace {

class FailedCallsWorkload final : public Workload {
 public:
  using Workload::Workload;

  void add_metrics(RunResult& result) const override {
    const checkers::LogHistory& history = result.history;
    std::map<std::string, std::uint64_t> by_error;
    for (const checkers::LogOperation& send : history.operations) {
      if (send.error == 0 || send.told() == checkers::Outcome::ok || history.sent_by(send).empty())
        continue;
      by_error[state_.errors.code_of(history.errors[send.error])] += history.sent_by(send).size();
    }
    for (const auto& [error, records] : by_error)
      result.metrics.push_back({"unacknowledged_" + error, error, records});

    if (state_.errors.fenced_calls() > 0)
      result.metrics.push_back({"fenced_calls",
                                "calls of producers were refused because their epoch was over",
                                state_.errors.fenced_calls()});
  }
};

}  // namespace

std::unique_ptr<Workload> make_failed_calls_workload(ScenarioClients& clients) {
  return std::make_unique<FailedCallsWorkload>(clients);
}

}  // namespace faultline::harness
