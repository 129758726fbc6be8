// QueueModel sorts the history of one share-partition (one partition for one group) by record.
//
// A request takes effect at some instant between its two times, so the model has bounds only: until
// when a member has *certainly* held a record, and how many attempts it *may* have had. A rule
// reports only what no choice of those instants explains.
#pragma once

#include <map>
#include <vector>

#include "checkers/shares/leaders.h"

namespace faultline::checkers::shares {

/// A request, as far as it concerns the partition.
struct Exchange {
  const ShareRequest* request = nullptr;
  const SharePart* part = nullptr;
  Time sent{};
  Time ended{};  // Without a response: the last instant at which it may have taken effect.
  EpochRange epochs{};
  std::size_t session = 0;  // Numbers the unbroken rows of one member's answered requests.
  /// Whether an earlier request of the member, without a response, may take effect after this one.
  bool may_be_overtaken = false;
};

struct Acknowledgement {
  const Exchange* by = nullptr;
  ShareAckType type = ShareAckType::accept;
  Outcome outcome = Outcome::indefinite;

  bool finishes() const { return type == ShareAckType::accept || type == ShareAckType::reject; }
};

/// One delivery of a record.
struct Hold {
  const Exchange* by = nullptr;
  ShareDelivery delivery{};
  Time certain_until = Time::min();  // The leader that has granted it must honor it this long.
  /// The successful acknowledgement that has certainly ended the hold, and was therefore stored.
  /// Success alone does not prove that: below the start offset, it means nothing.
  const Acknowledgement* stored_end = nullptr;
};

/// Both lists are in the order in which the requests were sent.
struct RecordTrail {
  std::vector<Hold> holds{};
  std::vector<Acknowledgement> acks{};
};

class QueueModel {
 public:
  /// The arguments must outlive the model.
  QueueModel(const ShareHistory& history, const ShareGroupHistory& group, PartitionIndex partition,
             const FaultDelays& delays);
  QueueModel(const QueueModel&) = delete;
  QueueModel& operator=(const QueueModel&) = delete;

  const std::vector<Exchange>& exchanges() const { return exchanges_; }
  const std::map<std::int64_t, RecordTrail>& trails() const { return trails_; }
  /// The trail is empty if no request or response has the offset.
  const RecordTrail& trail(std::int64_t offset) const;

  /// Returns whether one leader has served both, with no reset of the offsets in between.
  bool have_one_leader(const Exchange& one, const Exchange& other) const;
  /// Like have_one_leader(), and the leader had a session of the group all the time. Without one,
  /// it may drop what it has not stored.
  bool have_one_memory(const Exchange& one, const Exchange& other) const;
  /// Returns whether `later` was served by a leader that knew all that `earlier` has stored.
  bool follows(const Exchange& later, const Exchange& earlier) const;
  bool is_of_last_leader(const Exchange& exchange) const;
  bool may_be_reset(Time from, Time until) const;

  /// Returns how many fetches may have acquired records between the two times, unseen by members.
  std::int64_t lost_fetches(Time from, Time until) const;
  /// Returns the highest delivery count that a record may have reached by `until`, through the
  /// fetches since `from`.
  std::int64_t most_attempts(const RecordTrail& trail, Time from, Time until) const;

 private:
  struct Span {
    Time from{};
    Time until{};
  };
  struct Session {
    std::int32_t broker = 0;
    Span open{};  // When it was certainly open.
  };

  void add_exchanges(PartitionIndex partition, const FaultDelays& delays);
  void add_to_trails(const Exchange& exchange);
  void add_reset(const ShareReset& reset, const FaultDelays& delays);
  void bound_hold(Hold& hold, const RecordTrail& trail) const;

  const ShareGroupHistory& group_;
  const Duration shortest_lock_;
  const PartitionLeaders leaders_;
  std::vector<Exchange> exchanges_;
  std::map<std::int64_t, RecordTrail> trails_;
  const RecordTrail no_trail_{};
  std::vector<Session> sessions_;
  std::vector<Span> resets_;
  std::vector<Time> lost_from_;  // The two times of the lost fetches, each sorted by itself.
  std::vector<Time> lost_until_;
};

}  // namespace faultline::checkers::shares
