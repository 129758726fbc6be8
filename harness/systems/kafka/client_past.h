// ClientPast: what the processes of one client's node have asked of their coordinators. It is the
// evidence that a client has caused an error itself (error_table.h). This code does no I/O.
//
// A client has one request of each kind in flight. So a request that is followed by another of its
// kind before its response has been given up, and may still reach the coordinator at any time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "base/time.h"
#include "broker/client/observed_call.h"

namespace faultline::harness {

class ClientPast {
 public:
  /// Notes that a request is sent, or that its response has arrived.
  void note(const client::ObservedCall& call, Time now);

  /// Returns how many memberships of a group the node may have been given, or is asking for.
  std::int64_t memberships() const { return memberships_; }
  /// Returns whether the coordinator may know another member id of the node than the one in `call`.
  bool may_be_replaced(const client::ObservedCall& call) const;
  /// Returns whether the member has left, or may have missed one of these two timeouts.
  bool may_be_expelled(Time now, Duration session, Duration rebalance) const;
  bool has_committed_offsets() const { return has_committed_offsets_; }

  /// Returns a time before which no transaction has begun that is open or has timed out.
  Time without_transaction_at() const { return without_transaction_at_; }
  /// Returns whether the coordinator has confirmed a partition or a group of this transaction.
  bool has_added() const { return has_added_; }
  bool has_late_init() const { return late_inits_ > 0; }
  /// Notes that only a late InitProducerId explains a fencing. It explains none in a later epoch.
  void blame_late_init() { is_late_init_blamed_ = true; }
  /// Returns whether the EndTxn of an earlier transaction in the epoch of `call` was given up.
  bool has_late_end(const client::ObservedCall& call) const {
    return late_ends_.contains(epoch_of(call));
  }

 private:
  using Epoch = std::pair<std::int64_t, std::int16_t>;
  struct InFlight {
    Time sent;
    Epoch epoch;
    bool joins = false;
  };

  static Epoch epoch_of(const client::ObservedCall& call) {
    return {call.producer_id, call.producer_epoch};
  }
  void note_request(const client::ObservedCall& call, Time now);
  void note_success(const client::ObservedCall& call, Time sent);

  std::map<protocol::ApiKey, InFlight> in_flight_;
  std::int64_t memberships_ = 0;
  bool has_late_join_ = false;
  Time joined_at_{};
  Time admitted_at_ = no_deadline;  // When the last membership got its first assignment.
  Time renewed_at_{};  // When the last request was sent that has renewed the member's session.
  bool has_left_ = false;
  bool has_committed_offsets_ = false;

  Time without_transaction_at_{};
  bool has_added_ = false;
  std::int64_t late_inits_ = 0;
  bool is_late_init_blamed_ = false;
  std::set<Epoch> given_up_ends_;  // Those of the present transaction.
  std::set<Epoch> late_ends_;      // Those of earlier ones.
};

}  // namespace faultline::harness
