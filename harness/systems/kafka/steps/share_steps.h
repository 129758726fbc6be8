// ShareSteps performs the steps of one process of a [[share_group]]. shares/share_member.cc makes
// its consumers, records their requests, and takes over when the workload ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "broker/client/consumer/share_consumer.h"
#include "harness/systems/kafka/shares/share_ledger.h"
#include "harness/systems/kafka/steps/step_inbox.h"

namespace faultline::harness {

class ShareSteps {
 public:
  /// Requires: `life.steps` and `life.process` are set.
  ShareSteps(Clock& clock, RunState& state, ShareLedger& ledger, const ShareMemberLife& life)
      : clock_(clock), state_(state), ledger_(ledger), life_(life) {}

  /// Suspends until a step needs the member in its group. Returns: false if the workload has ended
  /// first.
  bool await_join();
  /// Performs steps. Returns: true after the workload, and false if the member is to leave.
  bool serve(client::ShareConsumer& consumer);
  /// Returns the records that were polled and not acknowledged, and forgets them.
  std::vector<client::AcquiredRecord> take_held() { return std::exchange(held_, {}); }
  /// Call it when the consumer has been closed.
  void note_left(const client::ClientResult<>& closed);

 private:
  void join(client::ShareConsumer& consumer, PostedStep& posted);
  void poll(client::ShareConsumer& consumer, PostedStep& posted);
  void acknowledge(client::ShareConsumer& consumer, PostedStep& posted);
  bool may_have_acknowledged(std::size_t first_request) const;
  std::int64_t value_of(const client::AcquiredRecord& record) const;

  // These members never change.
  Clock& clock_;
  RunState& state_;
  ShareLedger& ledger_;
  const ShareMemberLife& life_;
  // These members change, and exist only in memory.
  PostedStep* first_ = nullptr;  // The step for which the member joins.
  PostedStep* leaving_ = nullptr;
  std::vector<client::AcquiredRecord> held_;
};

}  // namespace faultline::harness
