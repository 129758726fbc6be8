// Code shared by consumer and follower fetches: the requested partitions, each with its entry in
// the response, and the long poll.
#pragma once

#include <algorithm>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "broker/protocol/messages/fetch.h"
#include "broker/server/handlers/handler.h"

namespace faultline {

inline constexpr protocol::Version fetch_has_topic_ids_since = 13;

/// A partition that is read for a fetch.
struct FetchTarget {
  std::shared_ptr<Partition> partition;
  const protocol::FetchRequest::Topic::Partition* wanted = nullptr;
  protocol::FetchResponse::Topic::Partition* response = nullptr;
  /// The epoch when the request arrived. A long poll ends when the partition's epoch changes.
  std::int32_t leader_epoch = -1;
  /// Whether the long poll watches this target. If a partition is named several times, only its
  /// first target is watched.
  mutable bool watched = false;
};

/// The client of a fetch: a consumer, or another broker.
struct Fetcher {
  BrokerId replica = replication::no_broker;  // This is no_broker for a consumer.
  std::int64_t broker_epoch = replication::unknown_broker_epoch;

  bool is_replica() const { return replica >= 0; }
  /// Returns whether a broker is fetching a good copy of damaged batches. It reads like a consumer,
  /// but sends its broker epoch, which no consumer can do.
  bool repairs() const {
    return !is_replica() && broker_epoch != replication::unknown_broker_epoch;
  }
  bool is_consumer() const { return !is_replica() && !repairs(); }
};
Fetcher fetcher_of(const protocol::FetchRequest& request, protocol::Version version);

/// Adds an entry to `response` for each partition of the request, in request order. Returns: the
/// partitions that this broker holds. The entries of the other partitions get an error.
std::vector<FetchTarget> find_targets(HandlerContext context, const protocol::FetchRequest& request,
                                      protocol::Version version, protocol::FetchResponse& response);

/// Makes `result` contain only an error.
void refuse_fetch(protocol::FetchResponse::Topic::Partition& result, ErrorCode code);

/// Adds leader hints to `response` for the partitions that this broker does not lead.
void hint_leaders(HandlerContext context, protocol::FetchResponse& response);

/// Whether the partition was read: the response has neither an error nor a diverging epoch.
bool was_read(const protocol::FetchResponse::Topic::Partition& result);
bool has_errors(const protocol::FetchResponse& response);
std::size_t record_bytes(const protocol::FetchResponse& response);

/// Returns the deadline of a long poll. The requested wait is capped below the clients' request
/// timeout. During the wait, later requests on the same connection hold memory that other
/// connections may need.
Time poll_deadline(HandlerContext context, const protocol::FetchRequest& request);

/// The wait of one client request. In a fetch session, the wait may span several calls of a
/// handler.
struct FetchWait {
  Time deadline;
  /// Whether the session has idle partitions, which the handler does not see.
  bool has_partitions_at_rest = false;
  bool outdated = false;  // Whether an idle partition has changed or the session has ended.
  Event changed{};
};

/// Waits until `enough()` holds, the deadline passes, a partition's leader epoch ends, the
/// connection ends, or `wait` is outdated. Suspends. `enough` is called whenever there may be more
/// for `reader` to read. Errors: cancelled.
template <class Enough>
Result<> long_poll(HandlerContext context, const std::vector<FetchTarget>& targets, Reader reader,
                   FetchWait& wait, Time deadline, Enough enough) {
  Event& changed = wait.changed;
  changed.reset();

  struct Watch {
    const std::vector<FetchTarget>& targets;
    Event& event;
    Watch(const std::vector<FetchTarget>& watched, Event& set, Reader reader)
        : targets(watched), event(set) {
      for (const FetchTarget& target : targets)
        target.watched = target.partition->watchers().add(event, reader);
    }
    ~Watch() {
      for (const FetchTarget& target : targets) {
        if (target.watched) target.partition->watchers().remove(event);
      }
    }
    Watch(const Watch&) = delete;
    Watch& operator=(const Watch&) = delete;
  };

  const Watch watch(targets, changed, reader);
  const LongPolls::Registration poll(context.caller.polls, changed);
  const auto epoch_ended = [](const FetchTarget& target) {
    return target.partition->leader_epoch() != target.leader_epoch;
  };

  // A fetch may exceed the clients' usual wait only while no other request needs its memory.
  constexpr Duration usual_wait = 500ms;
  const Time may_wait_until = after(context.env.clock.now(), usual_wait);
  const auto keeps_waiting = [&] {
    if (wait.outdated || enough()) return false;
    if (context.caller.polls.ended() || context.caller.polls.interrupted()) return false;
    return std::ranges::none_of(targets, epoch_ended);
  };
  while (keeps_waiting()) {
    const Result<> woken =
        changed.wait(std::min(deadline, after(context.env.clock.now(), usual_wait)));
    if (!woken && woken.error() != Errc::timed_out) return woken.error();
    const Time now = context.env.clock.now();
    if (now >= deadline || (now >= may_wait_until && context.caller.memory.contended())) return {};
    if (reader == Reader::consumer) maybe_yield();
    changed.reset();
  }
  return {};
}

/// These two handlers serve a fetch. Both assume that the request lists all of its partitions.
/// Returns: nothing if `wait` became outdated during the long poll.
/// Errors: cancelled.
Result<std::optional<FetchResult>> handle_consumer_fetch(HandlerContext context,
                                                         const protocol::FetchRequest& request,
                                                         protocol::Version version,
                                                         FetchWait& wait);
Result<std::optional<FetchResult>> handle_replica_fetch(HandlerContext context,
                                                        const protocol::FetchRequest& request,
                                                        protocol::Version version, FetchWait& wait);

/// Returns how many of the response's `budget` bytes remain after reading `target`. Returns 0 if
/// the partition's next batch did not fit, so that the response ends at this partition and the
/// client's next request begins with it. Without this rule, a partition with large batches could
/// starve. `nothing_yet` means that the response has no records so far.
std::size_t left_after(const FetchTarget& target, std::size_t budget, bool nothing_yet,
                       Reader reader);

}  // namespace faultline
