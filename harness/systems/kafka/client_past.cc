#include "harness/systems/kafka/client_past.h"

#include <algorithm>

namespace faultline::harness {

void ClientPast::note(const client::ObservedCall& call, Time now) {
  using protocol::ErrorCode;
  if (call.is_additional) return;
  if (!call.code && !call.is_withdrawn) return note_request(call, now);
  const auto request = in_flight_.extract(call.api);
  if (request.empty()) return;
  if (call.code == ErrorCode::none) {
    using protocol::ApiKey;
    const bool assigns =
        call.api == ApiKey::sync_group || call.api == ApiKey::consumer_group_heartbeat;
    if (assigns) admitted_at_ = std::min(admitted_at_, now);
    return note_success(call, request.mapped().sent);
  }

  // A coordinator may return any other code after it has admitted the member.
  const bool is_kept_out = call.is_withdrawn ||
                           call.code == ErrorCode::coordinator_load_in_progress ||
                           call.code == ErrorCode::unreleased_instance_id ||
                           call.code == ErrorCode::group_max_size_reached ||
                           call.code == ErrorCode::inconsistent_group_protocol ||
                           call.code == ErrorCode::group_id_not_found;
  if (call.joins && is_kept_out) --memberships_;
}

void ClientPast::note_request(const client::ObservedCall& call, Time now) {
  using protocol::ApiKey;
  if (const auto given_up = in_flight_.find(call.api); given_up != in_flight_.end()) {
    if (call.api == ApiKey::init_producer_id) ++late_inits_;
    has_late_join_ |= given_up->second.joins;
    if (call.api == ApiKey::end_txn) given_up_ends_.insert(given_up->second.epoch);
  }
  in_flight_[call.api] = {now, epoch_of(call), call.joins};

  has_left_ |= call.leaves || call.api == ApiKey::leave_group;
  if (!call.joins) return;
  ++memberships_;
  joined_at_ = renewed_at_ = now;
  admitted_at_ = no_deadline;
  has_left_ = false;
}

void ClientPast::note_success(const client::ObservedCall& call, Time sent) {
  using enum protocol::ApiKey;
  switch (call.api) {
    case join_group:
    case sync_group:
    case heartbeat:
    case consumer_group_heartbeat:
    case share_group_heartbeat: renewed_at_ = sent; return;
    case offset_commit: has_committed_offsets_ = true; return;
    case add_partitions_to_txn:
    case add_offsets_to_txn: has_added_ = true; return;
    case init_producer_id:
    case end_txn:
      // Each transaction that a member of a group commits has offsets.
      has_committed_offsets_ |= call.api == end_txn && !call.aborts;
      without_transaction_at_ = sent;
      has_added_ = false;
      if (call.api == init_producer_id && std::exchange(is_late_init_blamed_, false)) --late_inits_;
      late_ends_.merge(std::exchange(given_up_ends_, {}));
      return;
    default: return;
  }
}

// A join of the other protocol that is still in flight is that of a process that has ended.
bool ClientPast::may_be_replaced(const client::ObservedCall& call) const {
  if (memberships_ <= 1) return false;
  const auto request = in_flight_.find(call.api);
  return has_late_join_ || request == in_flight_.end() || request->second.sent <= admitted_at_ ||
         std::ranges::any_of(in_flight_, [](const auto& other) { return other.second.joins; });
}

bool ClientPast::may_be_expelled(Time now, Duration session, Duration rebalance) const {
  return has_left_ || now - renewed_at_ >= session || now - joined_at_ >= rebalance;
}

}  // namespace faultline::harness
