// Handles Fetch from followers. The request reports the follower's log end, and producers may be
// waiting for that report. So the handler reads the partitions and records the follower's position
// before the request waits.
//
// The request waits only if the response would have no records, no errors and no diverging epoch. A
// new high watermark or log start also ends the wait (Partition::has_new_bounds_for), but only
// after a few more milliseconds. Under load, records arrive soon, and without this pause half of
// all responses would have no records.
//
// The response takes its memory from the pool for nodes: producers, who wait for the followers,
// must not be held up by a consumer that reads slowly.
#include <algorithm>
#include <optional>

#include "broker/server/handlers/fetch_targets.h"

namespace faultline {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;

// The time for which a response with only a new watermark or log start waits for records. This also
// delays consumers that read from the follower.
constexpr Duration records_timeout = 5ms;

bool all_were_read(const FetchResponse& response) {
  return std::ranges::all_of(response.responses, [](const FetchResponse::Topic& topic) {
    return std::ranges::all_of(topic.partitions, was_read);
  });
}

bool have_new_bounds_for(BrokerId follower, const std::vector<FetchTarget>& targets) {
  return std::ranges::any_of(targets, [&](const FetchTarget& target) {
    return target.partition->has_new_bounds_for(follower);
  });
}

// Only followers that lack committed records are throttled. Producers wait for all other followers,
// which are in sync or soon will be.
bool lacks_committed(const FetchTarget& target) {
  return target.wanted->fetch_offset < target.partition->high_watermark();
}

/// Returns the time until which leader.replication.throttled.rate withholds records from the
/// follower, or nothing if the follower is not throttled.
std::optional<Time> throttled_until(HandlerContext context, const FetchTarget& target) {
  if (!lacks_committed(target)) return std::nullopt;
  const Time now = context.env.clock.now();
  const Time due = context.broker.replicas().leader_throttle().due(target.partition->id(), now);
  return due > now ? std::optional(due) : std::nullopt;
}

bool has_bytes(HandlerContext context, const std::vector<FetchTarget>& targets,
               std::size_t enough) {
  std::size_t total = 0;
  for (const FetchTarget& target : targets) {
    if (throttled_until(context, target)) continue;
    total += target.partition->readable_bytes(target.wanted->fetch_offset, Reader::follower);
    if (total >= enough) return true;
  }
  return total >= enough;
}

void read_target(HandlerContext context, const FetchTarget& target, const Fetcher& fetcher,
                 std::size_t max_bytes, bool at_least_one) {
  const FetchRequest::Topic::Partition& wanted = *target.wanted;
  const ReplicaFetch fetch{.follower = {.replica = fetcher.replica,
                                        .broker_epoch = fetcher.broker_epoch,
                                        .fetch_offset = wanted.fetch_offset,
                                        .log_start = wanted.log_start_offset},
                           .leader_epoch = wanted.current_leader_epoch,
                           .last_fetched_epoch = wanted.last_fetched_epoch,
                           .max_bytes = max_bytes,
                           .at_least_one = at_least_one};
  ReplicaRead read = target.partition->read_for_replica(fetch);

  FetchResponse::Topic::Partition& response = *target.response;
  response.error_code = read.error_code;
  response.high_watermark = read.high_watermark;
  response.last_stable_offset = read.high_watermark;
  response.log_start_offset = read.log_start_offset;
  response.diverging_epoch = {};
  if (read.diverging)
    response.diverging_epoch = {read.diverging->epoch, read.diverging->end_offset};
  response.records = std::move(read.records);

  if (!lacks_committed(target)) return;
  const auto bytes = static_cast<std::int64_t>(response.records.size());
  context.broker.replicas().leader_throttle().took(target.partition->id(), bytes,
                                                   context.env.clock.now());
}

void read_targets(HandlerContext context, const std::vector<FetchTarget>& targets,
                  const Fetcher& fetcher, std::size_t budget) {
  bool nothing_yet = true;
  for (const FetchTarget& target : targets) {
    maybe_yield_briefly();
    if (throttled_until(context, target)) {
      // Read no records, but still record the follower's position.
      read_target(context, target, fetcher, /*max_bytes=*/0, /*at_least_one=*/false);
      continue;
    }
    const std::size_t most =
        std::min(budget, static_cast<std::size_t>(std::max(target.wanted->partition_max_bytes, 0)));
    read_target(context, target, fetcher, most, nothing_yet);
    nothing_yet = nothing_yet && target.response->records.empty();
    budget = left_after(target, budget, nothing_yet, Reader::follower);
  }
}

// Remembers which watermarks and log starts the response carries. A follower whose log diverges
// does not take over the watermark.
void note_bounds_sent(BrokerId follower, const std::vector<FetchTarget>& targets) {
  for (const FetchTarget& target : targets) {
    const FetchResponse::Topic::Partition& response = *target.response;
    if (was_read(response))
      target.partition->note_bounds_sent(follower, response.high_watermark,
                                         response.log_start_offset);
  }
}

}  // namespace

Result<std::optional<FetchResult>> handle_replica_fetch(HandlerContext context,
                                                        const FetchRequest& request,
                                                        protocol::Version version,
                                                        FetchWait& wait) {
  FetchResult response;
  const Fetcher fetcher = fetcher_of(request, version);
  const std::vector<FetchTarget> targets =
      find_targets(context, request, version, response.response);

  Time deadline = wait.deadline;
  for (const FetchTarget& target : targets)
    deadline = std::min(deadline, throttled_until(context, target).value_or(no_deadline));
  const auto most = static_cast<std::size_t>(
      std::clamp(request.max_bytes, 0, context.broker.config().fetch_max_bytes));
  const std::size_t min_bytes =
      std::min(static_cast<std::size_t>(std::max(request.min_bytes, 0)), most);

  const auto has_records = [&] { return has_bytes(context, targets, min_bytes); };
  const auto read = [&]() -> Result<> {
    response.memory = MemoryCharge(context.caller.memory.records);
    TRY(response.memory.grow(most));
    read_targets(context, targets, fetcher, most);
    response.memory.correct_to(record_bytes(response.response));
    return {};
  };

  TRY(read());
  if (all_were_read(response.response) && record_bytes(response.response) < min_bytes &&
      context.env.clock.now() < deadline) {
    TRY(long_poll(context, targets, Reader::follower, wait, deadline,
                  [&] { return has_records() || have_new_bounds_for(fetcher.replica, targets); }));
    const Time give_up = std::min(deadline, after(context.env.clock.now(), records_timeout));
    TRY(long_poll(context, targets, Reader::follower, wait, give_up, has_records));
    if (wait.outdated) return std::optional<FetchResult>();
    TRY(read());
  }

  // If the connection has ended during the wait, the response is not sent.
  if (!context.caller.polls.ended()) note_bounds_sent(fetcher.replica, targets);
  hint_leaders(context, response.response);
  return std::optional(std::move(response));
}

}  // namespace faultline
