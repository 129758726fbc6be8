#include "broker/replica/batch_checker.h"

#include <algorithm>

#include "broker/catalog/probes.h"
#include "broker/protocol/batch_cost.h"
#include "broker/replica/produce_rules.h"
#include "runtime/held_permits.h"
#include "runtime/jobs.h"

namespace faultline {

bool CheckedBatch::holds_for(const Slice& of, const TopicConfig& config,
                             codec::Version produce_version) const {
  return of.data() == records.data() && of.size() == records.size() &&
         rules == produce_rules_of(config, produce_version, checked_at_ms);
}

Result<protocol::ProducedBatch> BatchChecker::check(Jobs& jobs, const Slice& records,
                                                    protocol::ProduceRules rules) {
  const Result<protocol::BatchView> batch = protocol::BatchView::parse(records);
  // These are refused by their header alone.
  if (!batch || batch->size() > rules.batch_bytes_max)
    return protocol::check_produced(records, rules);

  const protocol::Codec stored_as = rules.stored_as.value_or(batch->codec());
  std::size_t plain_bytes = protocol::likely_plain_bytes(*batch);
  const auto check_within = [&](std::size_t bytes_max,
                                Semaphore* permits) -> Result<protocol::ProducedBatch> {
    if (permits != nullptr) TRY(permits->acquire());
    const HeldPermits held = permits == nullptr ? HeldPermits() : HeldPermits(*permits, 1);
    rules.decompressed_bytes_max = bytes_max;
    const Duration expected = protocol::time_to_check(*batch, plain_bytes, stored_as);
    // A check that needs a permit may take far longer than expected.
    if (permits == nullptr && !jobs.is_worthwhile(expected))
      return protocol::check_produced(records, rules);
    reachable(probes::batch_checked_in_job);
    return run_job(jobs, expected,
                   [records, rules] { return protocol::check_produced(records, rules); });
  };
  if (batch->codec() == protocol::Codec::none && stored_as == protocol::Codec::none)
    return check_within(decompressed_bytes_max_, nullptr);

  // A check within the lowest limit may run on this thread, and compression takes far longer.
  const std::size_t small_bytes = std::min<std::size_t>(
      stored_as == batch->codec() ? 256 << 10 : 64 << 10, decompressed_bytes_max_);
  const std::size_t usual_bytes = decompressed_bytes_max_ / 4 / usual_checks_max;
  if (plain_bytes <= small_bytes / 2) {
    Result<protocol::ProducedBatch> checked = check_within(small_bytes, nullptr);
    if (checked.error() != Errc::resource_exhausted) return checked;
    plain_bytes = 2 * small_bytes;
  }
  if (batch->size() <= usual_bytes) {
    plain_bytes = std::min(plain_bytes, usual_bytes);
    Result<protocol::ProducedBatch> checked = check_within(usual_bytes, &usual_checks_);
    if (checked.error() != Errc::resource_exhausted) return checked;
  }
  plain_bytes = decompressed_bytes_max_ / 2;
  return check_within(decompressed_bytes_max_, &large_checks_);
}

}  // namespace faultline
