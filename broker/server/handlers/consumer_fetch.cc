// Fetch, for consumers: waits until min_bytes are available or max_wait has passed. Only then does
// it take memory for the response and read.
//
// If a consumer specifies its rack and the request version allows it, the consumer is redirected to
// a replica in that rack (KIP-392). That replica serves records up to its own high watermark.
#include <algorithm>

#include "broker/protocol/client_batches.h"
#include "broker/server/handlers/authorization.h"
#include "broker/server/handlers/fetch_targets.h"
#include "broker/server/handlers/long_work.h"
#include "broker/server/handlers/quotas/handlers.h"

namespace faultline {
namespace {

using protocol::FetchRequest;

/// The memory that every response gets: enough for one batch of the default maximum size.
constexpr std::int64_t share_bytes_min = 1 << 20;

/// Returns the memory that one response may take. The share is a quarter of the free memory, so
/// that a few slow consumers cannot take all of it.
std::size_t share_of(const MemoryPool& pool) {
  return static_cast<std::size_t>(std::max((pool.capacity() - pool.used()) / 4, share_bytes_min));
}

// These limits exist because each read is verified in one step, and each batch in a response costs
// time and memory, however small the batch is.
constexpr std::size_t read_bytes_max = 4 << 20;
constexpr std::size_t response_batches_max = 20'000;

std::size_t wanted_bytes(const FetchTarget& target) {
  return std::min(static_cast<std::size_t>(std::max(target.wanted->partition_max_bytes, 0)),
                  read_bytes_max);
}

/// Returns the maximum size of the records in a response that is read now. The first batch may be
/// larger than `most`.
std::size_t response_bytes_max(const std::vector<FetchTarget>& targets, std::size_t most) {
  std::size_t total = 0;
  for (const FetchTarget& target : targets) {
    const PartitionLog& log = target.partition->log();
    const std::int64_t offset = target.wanted->fetch_offset;
    if (offset < log.log_start() || offset >= log.log_end()) continue;
    const std::size_t first_batch = log.batch_bytes_max(offset);
    most = std::max(most, first_batch);
    total += std::min<std::size_t>(log.bytes_between(offset, log.log_end()),
                                   std::max(wanted_bytes(target), first_batch));
    maybe_yield();
  }
  return std::min(total, most);
}

/// From this version on, clients can be redirected to a follower, and followers serve them.
constexpr protocol::Version racks_since = 11;

/// Returns the number of bytes that a read would find now, up to `enough`. An out-of-range offset
/// counts as enough, so that the client gets the error without delay.
std::size_t readable_bytes(const std::vector<FetchTarget>& targets, std::size_t enough,
                           Reader reader) {
  std::size_t total = 0;
  for (const FetchTarget& target : targets) {
    const std::int64_t offset = target.wanted->fetch_offset;
    if (offset < target.partition->log_start_offset() ||
        offset > target.partition->log_end_offset())
      return enough;
    total += target.partition->readable_bytes(offset, reader);
    if (total >= enough) return enough;
    if (total > 0) maybe_yield();
  }
  return total;
}

/// Fills in the partition's offsets for a response without records.
void put_bounds(const FetchTarget& target) {
  target.response->high_watermark = target.partition->high_watermark();
  target.response->last_stable_offset = target.partition->last_stable_offset();
  target.response->log_start_offset = target.partition->log_start_offset();
}

/// Sets an error for each partition that this broker may not serve, either at all or in the
/// client's leader epoch. Removes those partitions from `targets`.
void refuse_unreadable(std::vector<FetchTarget>& targets, ReadFrom from) {
  std::erase_if(targets, [&](const FetchTarget& target) {
    const Outcome<> current =
        target.partition->check_leader_epoch(target.wanted->current_leader_epoch, from);
    if (!current) refuse_fetch(*target.response, current.error().code);
    return !current;
  });
}

/// Refuses the partitions whose topic the client may not read, and removes them from `targets`.
void refuse_forbidden(HandlerContext context, std::vector<FetchTarget>& targets) {
  std::erase_if(targets, [&](const FetchTarget& target) {
    const bool is_forbidden = !may_read(context, target.partition->topic_partition().topic);
    if (is_forbidden) refuse_fetch(*target.response, ErrorCode::topic_authorization_failed);
    return is_forbidden;
  });
}

/// Fills in the response for each partition where the client has read records that are no longer in
/// the log. Removes those partitions from `targets`, and returns whether there were any.
bool respond_to_diverged(std::vector<FetchTarget>& targets) {
  const std::size_t responded = std::erase_if(targets, [](const FetchTarget& target) {
    const auto end =
        target.partition->diverging(target.wanted->fetch_offset, target.wanted->last_fetched_epoch);
    if (!end) return false;
    target.response->diverging_epoch = {end->epoch, end->end_offset};
    put_bounds(target);
    return true;
  });
  return responded > 0;
}

/// Fills in the response for each partition that the client should read from another replica.
/// Removes those partitions from `targets`, and returns whether there were any.
bool redirect_to_preferred_replicas(std::vector<FetchTarget>& targets, std::string_view rack) {
  const std::size_t sent = std::erase_if(targets, [&](const FetchTarget& target) {
    const std::optional<BrokerId> preferred =
        target.partition->preferred_read_replica(rack, target.wanted->fetch_offset);
    if (!preferred) return false;
    target.response->preferred_read_replica = *preferred;
    put_bounds(target);
    return true;
  });
  return sent > 0;
}

/// Reads each target's records into the response. All targets share `budget` bytes.
void read_targets(const std::vector<FetchTarget>& targets, std::size_t budget, ReadFrom from,
                  OnDamage on_damage, Reader reader, LongWork work) {
  bool nothing_yet = true;
  std::size_t batches = 0;
  for (const FetchTarget& target : targets) {
    const std::size_t most = std::min(budget, wanted_bytes(target));
    maybe_yield();
    const auto check_and_read = [&]() -> Outcome<PartitionRead> {
      TRY(work.check_wanted());
      // The read of an earlier partition may have waited for a repair. This partition's epoch may
      // have changed meanwhile.
      TRY(target.partition->check_leader_epoch(target.wanted->current_leader_epoch, from));
      return target.partition->read(target.wanted->fetch_offset, most, nothing_yet, from, on_damage,
                                    reader);
    };
    Outcome<PartitionRead> read = check_and_read();
    if (!read) {
      refuse_fetch(*target.response, read.error().code);
      continue;
    }

    target.response->high_watermark = read->high_watermark;
    target.response->last_stable_offset = read->last_stable_offset;
    if (reader == Reader::committed_consumer)
      target.response->aborted_transactions = std::move(read->aborted);
    target.response->log_start_offset = read->log_start_offset;
    nothing_yet = nothing_yet && read->records.empty();
    target.response->records = std::move(read->records);
    batches += target.response->records.parts().size();
    budget = batches >= response_batches_max ? 0 : left_after(target, budget, nothing_yet, reader);
  }
}

void hide_own_data(const std::vector<FetchTarget>& targets) {
  for (const FetchTarget& target : targets) {
    if (target.response->records.empty()) continue;
    target.response->records = protocol::as_clients_see(std::move(target.response->records));
    maybe_yield();
  }
}

}  // namespace

Result<std::optional<FetchResult>> handle_consumer_fetch(HandlerContext context,
                                                         const FetchRequest& request,
                                                         protocol::Version version,
                                                         FetchWait& wait) {
  FetchResult response;
  std::vector<FetchTarget> targets = find_targets(context, request, version, response.response);
  const Reader reader = consumer_with(request.isolation_level);
  const bool repairs = fetcher_of(request, version).repairs();
  ReadFrom from = version >= racks_since ? ReadFrom::any_replica : ReadFrom::leader;
  if (repairs && reader == Reader::consumer) from = ReadFrom::any_log;

  refuse_unreadable(targets, from);
  const bool diverged = respond_to_diverged(targets);
  const bool redirected =
      !request.rack_id.empty() && redirect_to_preferred_replicas(targets, request.rack_id);

  auto most = static_cast<std::size_t>(
      std::clamp(request.max_bytes, 0, context.broker.config().fetch_max_bytes));
  // A response cannot hold more than `most`, so a wait for more would always last until the
  // deadline.
  const std::size_t min_bytes =
      std::min(static_cast<std::size_t>(std::max(request.min_bytes, 0)), most);
  // A request without partitions only closes a fetch session, so it gets its response at once.
  const bool may_wait =
      (!targets.empty() || wait.has_partitions_at_rest) && !diverged && !redirected;
  if (may_wait && !has_errors(response.response)) {
    TRY(long_poll(context, targets, Reader::consumer, wait, wait.deadline,
                  [&] { return readable_bytes(targets, min_bytes, reader) >= min_bytes; }));
    if (wait.outdated) return std::optional<FetchResult>();
  }

  // A consumer's fetch keeps its memory while damaged batches are repaired. This cannot block the
  // repair: its fetches come from a node, so they do not wait for that memory.
  most = std::min(most, share_of(context.caller.memory.records.pool()));
  const std::size_t charged = response_bytes_max(targets, most);
  most = std::min(most, charged);
  response.memory = MemoryCharge(context.caller.memory.records);
  TRY(response.memory.grow(charged));

  if (!repairs) refuse_forbidden(context, targets);
  refuse_unreadable(targets, from);  // The client's leader epoch may have ended during the wait.
  respond_to_diverged(targets);
  read_targets(targets, most, from, repairs ? OnDamage::refuse : OnDamage::repair, reader,
               {context.env.clock, context.caller});

  hint_leaders(context, response.response);
  if (!repairs) charge_or_withhold(context.caller, response.response);
  response.memory.correct_to(record_bytes(response.response));
  if (!repairs) hide_own_data(targets);
  return std::optional(std::move(response));
}

}  // namespace faultline
