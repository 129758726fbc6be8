// Cleaner: looks for the partitions of this broker whose logs are due for compaction, and compacts
// the most urgent ones first. Each replica compacts its own log, whatever its role. A log that
// fails is tried again later, and does not stop the others.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "broker/config/broker_config.h"
#include "runtime/env.h"

namespace faultline {

class Partition;
struct CompactorBudget;

class Cleaner {
 public:
  using Partitions = std::vector<std::shared_ptr<Partition>>;

  /// `config` is the current configuration, reflects later changes, and outlives this object.
  /// `partitions()` returns all partitions that are on this broker now.
  Cleaner(Env& env, const BrokerConfig& config, std::function<Partitions()> partitions);

  /// Compacts until cancelled.
  Result<> run();

 private:
  /// The most urgent partition is last. The queue does not keep a removed partition alive.
  using Queue = std::vector<std::weak_ptr<Partition>>;

  Queue find_due(bool with_failed) const;
  bool work_off(Queue queue);
  CompactorBudget next_budget(std::int32_t passes_at_once);

  Env& env_;
  const BrokerConfig& config_;
  const std::function<Partitions()> partitions_;
  RandomStream secrets_;
};

}  // namespace faultline
