// Fetch, for followers. The request says how far the follower's log reaches, and producers may be waiting for that: the
// partitions are read, and the follower's position noted, before the request waits.
//
// It waits only if the answer would say nothing: no records, no errors, no diverging epoch. A new high watermark or log start
// ends the wait too (Partition::has_new_bounds_for), but first waits a few milliseconds for records. Under load they come soon,
// and without this pause half of all answers would have none.
//
// The answer takes no memory from the budget. There are never more such answers than other brokers, and producers, who wait for
// the followers, must not be held up by a consumer that reads slowly.
#include <algorithm>

#include "broker/server/handlers/fetch_targets.h"

namespace faultline {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;

// How long a new watermark or log start waits for records. Consumers that read from the follower wait as long.
constexpr Duration patience_for_records = 5ms;

bool all_were_read(const FetchResponse& response) {
  return std::ranges::all_of(response.responses,
                             [](const FetchResponse::Topic& topic) { return std::ranges::all_of(topic.partitions, was_read); });
}

bool have_new_bounds_for(BrokerId follower, const std::vector<FetchTarget>& targets) {
  return std::ranges::any_of(targets, [&](const FetchTarget& target) { return target.partition->has_new_bounds_for(follower); });
}

bool has_bytes(const std::vector<FetchTarget>& targets, std::size_t enough) {
  std::size_t total = 0;
  for (const FetchTarget& target : targets) {
    total += target.partition->readable_bytes(target.wanted->fetch_offset, Reader::follower);
    if (total >= enough) return true;
  }
  return total >= enough;
}

void read_target(const FetchTarget& target, const Fetcher& fetcher, std::size_t max_bytes, bool at_least_one) {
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
  FetchResponse::Topic::Partition& answer = *target.answer;
  answer.error_code = read.error_code;
  answer.high_watermark = read.high_watermark;
  answer.last_stable_offset = read.high_watermark;
  answer.log_start_offset = read.log_start_offset;
  answer.diverging_epoch = {};
  if (read.diverging) answer.diverging_epoch = {read.diverging->epoch, read.diverging->end_offset};
  answer.records = std::move(read.records);
}

void read_targets(const std::vector<FetchTarget>& targets, const Fetcher& fetcher, std::size_t budget) {
  bool nothing_yet = true;
  for (const FetchTarget& target : targets) {
    const std::size_t most = std::min(budget, static_cast<std::size_t>(std::max(target.wanted->partition_max_bytes, 0)));
    read_target(target, fetcher, most, nothing_yet);
    nothing_yet = nothing_yet && target.answer->records.empty();
    budget = left_after(target, budget, nothing_yet, Reader::follower);
  }
}

// Remembers which watermarks and log starts the answer carries. A follower whose log diverges does not take over the watermark.
void note_bounds_sent(BrokerId follower, const std::vector<FetchTarget>& targets) {
  for (const FetchTarget& target : targets) {
    const FetchResponse::Topic::Partition& answer = *target.answer;
    if (was_read(answer)) target.partition->note_bounds_sent(follower, answer.high_watermark, answer.log_start_offset);
  }
}

}  // namespace

Result<FetchAnswer> handle_replica_fetch(HandlerContext context, const FetchRequest& request, protocol::Version version) {
  FetchAnswer answer;
  const Fetcher fetcher = fetcher_of(request, version);
  const std::vector<FetchTarget> targets = find_targets(context, request, version, answer.response);
  const Time deadline = poll_deadline(context, request);
  const auto most = static_cast<std::size_t>(std::clamp(request.max_bytes, 0, context.broker.config().fetch_max_bytes));
  const std::size_t min_bytes = std::min(static_cast<std::size_t>(std::max(request.min_bytes, 0)), most);
  const auto has_records = [&] { return has_bytes(targets, min_bytes); };
  read_targets(targets, fetcher, most);
  if (all_were_read(answer.response) && record_bytes(answer.response) < min_bytes) {
    TRY(long_poll(context, targets, Reader::follower, deadline,
                  [&] { return has_records() || have_new_bounds_for(fetcher.replica, targets); }));
    const Time give_up = std::min(deadline, after(context.env.clock.now(), patience_for_records));
    TRY(long_poll(context, targets, Reader::follower, give_up, has_records));
    read_targets(targets, fetcher, most);
  }
  // If the connection has ended during the wait, the answer is not sent.
  if (!context.caller.polls.ended()) note_bounds_sent(fetcher.replica, targets);
  hint_leaders(context, answer.response);
  return answer;
}

}  // namespace faultline
