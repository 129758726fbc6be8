#include "harness/systems/kafka/fatal_errors.h"

#include "broker/client/error.h"

namespace faultline::harness {

bool is_not_retried(protocol::ApiKey request, protocol::ErrorCode code) {
  using enum protocol::ErrorCode;
  using protocol::ApiKey;
  const bool is_of_any_coordinator = code == coordinator_not_available || code == not_coordinator ||
                                     code == coordinator_load_in_progress;
  if (is_of_any_coordinator || !client::ClientError(code, "").retriable()) return false;
  // An operator's limit has refused the client, which is no mistake of the broker.
  if (code == throttling_quota_exceeded) return false;

  switch (request) {
    case ApiKey::join_group:
    case ApiKey::sync_group: return true;
    case ApiKey::offset_commit:
    case ApiKey::txn_offset_commit:
      return code != request_timed_out && code != unknown_topic_or_partition &&
             code != concurrent_transactions;
    case ApiKey::offset_fetch:
      return code != unstable_offset_commit && code != unknown_topic_or_partition;
    case ApiKey::init_producer_id:
    case ApiKey::add_offsets_to_txn:
    case ApiKey::end_txn: return code != concurrent_transactions;
    default: return false;
  }
}

}  // namespace faultline::harness
