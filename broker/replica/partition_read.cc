// The read path: consumers read up to the high watermark, and followers read up to the written end
// of the log.
//
// The read itself leaves empty batches out for consumers, so that holds for every stored log,
// wherever segments and epochs end. Only if no record follows does a consumer get one empty batch,
// as at the end of a log that an earlier version has compacted.
#include <algorithm>
#include <utility>

#include "base/sort.h"
#include "broker/catalog/bugs.h"
#include "broker/replica/partition.h"
#include "broker/replica/replication/read_replica.h"

namespace faultline {
namespace {

constexpr std::int64_t latest_timestamp = -1;
constexpr std::int64_t earliest_timestamp = -2;
constexpr std::int64_t max_timestamp = -3;
constexpr std::int64_t earliest_local_timestamp = -4;

ErrorCode read_error_code(const Error& error) {
  if (error == Errc::invalid_argument) return ErrorCode::offset_out_of_range;
  return error == Errc::corrupt ? ErrorCode::corrupt_message : ErrorCode::kafka_storage_error;
}

ApiError read_error(const Error& error) {
  return ApiError(read_error_code(error), to_string(error));
}

// Returns the aborted transactions that have records in `batches`. Deriving the list from the
// batches bounds its length, even if compaction has removed many batches in the same offset range.
auto aborted_in(const std::vector<Slice>& batches, const replication::TransactionIndex& index) {
  using Aborted = protocol::FetchResponse::Topic::Partition::AbortedTransaction;
  std::vector<Aborted> aborted;
  if (index.aborted_count() == 0) return aborted;
  for (const Slice& bytes : batches) {
    const protocol::BatchView batch = protocol::BatchView::parse(bytes).value();
    const replication::EndedTransaction* found =
        index.aborted_at(batch.producer_id(), batch.last_offset());
    if (found != nullptr && batch.count() > 0)
      aborted.push_back({found->producer_id, found->first_offset});
  }

  sort_range(aborted, {}, &Aborted::first_offset);
  aborted.erase(std::unique(aborted.begin(), aborted.end()), aborted.end());
  return aborted;
}

}  // namespace

std::int64_t Partition::end_for(Reader reader) const {
  if (reader == Reader::follower) return log_->written_end();
  // Known bug: read_committed consumers see the records of open transactions.
  if (bug(bugs::read_past_last_stable)) return high_watermark();
  return reader == Reader::consumer ? high_watermark() : last_stable_offset();
}

std::size_t Partition::readable_bytes(std::int64_t offset, Reader reader) const {
  const std::int64_t end = end_for(reader);
  return offset >= end ? 0 : static_cast<std::size_t>(log_->bytes_between(offset, end));
}

/// Calls `read`. Whenever it finds damage, waits for a repair and retries. Gives up if the repair
/// fails or times out, or if the leader epoch changes.
template <class Read>
std::invoke_result_t<Read> Partition::read_repaired(Read&& read) {
  const std::int32_t epoch = leader_epoch();
  const Time give_up = after(host_.env.clock.now(), host_.repair_timeout);
  for (;;) {
    const std::uint64_t times_repaired = repairs_.times_progressed();
    auto found = read();
    const bool is_damaged = !found && found.error().code == ErrorCode::corrupt_message;
    if (!is_damaged) {
      if (!found && found.error().code == ErrorCode::kafka_storage_error && log_->has_damage())
        repairs_.start();
      return found;
    }

    const bool is_repaired =
        repairs_.wait(times_repaired, give_up, [&] { return leader_epoch() != epoch; });
    // The leader epoch that the client's request was checked against may have ended during the
    // wait.
    if (leader_epoch() != epoch)
      return ApiError(ErrorCode::not_leader_or_follower, "the leader epoch has ended meanwhile");
    if (!is_repaired) return found;
  }
}

Outcome<PartitionRead> Partition::read(std::int64_t offset, std::size_t max_bytes,
                                       bool at_least_one, ReadFrom from, OnDamage on_damage,
                                       Reader reader) {
  const auto read = [&] {
    return read_once(offset, max_bytes, at_least_one, from, on_damage, reader);
  };
  return on_damage == OnDamage::repair ? read_repaired(read) : read();
}

Outcome<PartitionRead> Partition::read_once(std::int64_t offset, std::size_t max_bytes,
                                            bool at_least_one, ReadFrom from, OnDamage on_damage,
                                            Reader reader) {
  TRY(check_leader_epoch(replication::no_epoch, from));
  PartitionRead read;
  read.high_watermark = high_watermark();
  read.last_stable_offset = last_stable_offset();
  read.log_start_offset = log_start_offset();

  if (offset > log_->log_end() && !leads())
    return ApiError(ErrorCode::offset_not_available, "this follower is behind");
  // An offset between the high watermark and the log end is not an error. There are just no records
  // for the consumer yet.
  if (offset < read.log_start_offset || offset > log_->log_end()) {
    return ApiError(ErrorCode::offset_out_of_range,
                    "the log holds " + std::to_string(read.log_start_offset) + " to " +
                        std::to_string(read.high_watermark) + ", not " + std::to_string(offset));
  }

  const std::int64_t end =
      from == ReadFrom::any_log ? log_->acknowledgeable_end() : end_for(reader);
  if (offset >= end) return read;
  const ReadLimits limits{
      .upper_bound = end, .max_bytes = max_bytes, .min_one_batch = at_least_one};
  // A broker that repairs its log needs the empty batches too.
  Result<ReadResult> found = on_damage == OnDamage::refuse ? log_->read(offset, limits)
                                                           : log_->read_records(offset, limits);
  if (!found) return read_error(found.error());

  if (reader == Reader::committed_consumer)
    read.aborted = aborted_in(found->batches, log_->producers().transactions());
  for (Slice& batch : found->batches) read.records.append(std::move(batch));
  return read;
}

Result<std::int64_t> Partition::scrub(std::int64_t offset, std::size_t bytes) {
  const std::int64_t next = TRY(log_->scrub(offset, bytes));
  if (log_->has_damage()) repairs_.start();
  return next;
}

std::optional<EpochEnd> Partition::diverging(std::int64_t offset, std::int32_t last_epoch) const {
  if (!leads()) return std::nullopt;
  const replication::FetchCheck check = replication::check_fetch(
      offset, last_epoch, log_->epochs(), log_->log_start(), log_->log_end());
  return check.kind == replication::FetchCheck::Kind::diverging ? std::optional(check.diverging)
                                                                : std::nullopt;
}

// --- followers ---

ErrorCode Partition::check_replica(const ReplicaFetch& fetch) const {
  const Outcome<> epoch = check_leader_epoch(fetch.leader_epoch);
  if (!epoch) return epoch.error().code;
  return leading()->knows(fetch.follower) ? ErrorCode::none : ErrorCode::not_leader_or_follower;
}

ReplicaRead Partition::read_for_replica(const ReplicaFetch& fetch) {
  ReplicaRead response;
  const auto fill_bounds = [&] {
    response.high_watermark = high_watermark();
    response.log_start_offset = log_start_offset();
  };
  fill_bounds();

  response.error_code = check_replica(fetch);
  if (response.error_code != ErrorCode::none) return response;

  const replication::FetchCheck check =
      replication::check_fetch(fetch.follower.fetch_offset, fetch.last_fetched_epoch,
                               log_->epochs(), log_->log_start(), log_->written_end());
  if (check.kind == replication::FetchCheck::Kind::out_of_range) {
    response.error_code = ErrorCode::offset_out_of_range;
    return response;
  }
  if (check.kind == replication::FetchCheck::Kind::diverging) {
    response.diverging = check.diverging;
    return response;
  }

  Result<ReadResult> found =
      log_->read(fetch.follower.fetch_offset, {.upper_bound = log_->written_end(),
                                               .max_bytes = fetch.max_bytes,
                                               .min_one_batch = fetch.at_least_one});
  // The role may have changed during a slow read.
  response.error_code = check_replica(fetch);
  if (response.error_code != ErrorCode::none) return response;

  if (found && must_start_over(fetch.follower, found->batches)) {
    fill_bounds();
    response.diverging =
        EpochEnd{fetch.last_fetched_epoch, std::max(log_start_offset(), fetch.follower.log_start)};
    return response;
  }

  note_fetch(fetch, found ? replication::ReadOutcome::done : replication::ReadOutcome::failed);
  fill_bounds();
  if (!found) {
    response.error_code = read_error_code(found.error());
    if (log_->has_damage()) repairs_.start();
    return response;
  }

  if (!found->batches.empty()) log_->shared_up_to(found->next_offset);
  for (Slice& batch : found->batches) response.records.append(std::move(batch));
  return response;
}

void Partition::note_fetch(const ReplicaFetch& fetch, replication::ReadOutcome outcome) {
  // This may be a delayed fetch with an older position. The follower's session must then report the
  // current position again.
  watchers_.ring_for(fetch.follower.replica);
  auto& rules = std::get<LeaderRole>(role_.edit()).rules;
  const auto log_start = [&] { return rules.followers().at(fetch.follower.replica).log_start(); };
  const std::optional<std::int64_t> before = log_start();
  take(rules.fetched(fetch.follower, outcome, leader_log(), host_.env.clock.now()));
  if (log_start() != before) progress_.notify_all();
  rules.check_invariants();
}

bool Partition::is_at_rest(const replication::FollowerFetch& fetch) const {
  return leads() && fetch.fetch_offset == log_->written_end() && leading()->is_at_rest(fetch);
}

void Partition::rested_until(const replication::FollowerFetch& fetch, Time at) {
  if (auto* role = std::get_if<LeaderRole>(&role_.edit())) role->rules.rested_until(fetch, at);
}

void Partition::note_bounds_sent(BrokerId follower, std::int64_t high_watermark,
                                 std::int64_t log_start) {
  if (auto* role = std::get_if<LeaderRole>(&role_.edit()))
    role->sent[follower] = {high_watermark, log_start};
}

/// Returns whether the follower needs a newer log start or high watermark. The high watermark
/// matters only for a follower with a rack, because consumers may read from it.
bool Partition::has_new_bounds_for(BrokerId follower) const {
  const auto* role = std::get_if<LeaderRole>(&*role_);
  if (role == nullptr) return false;
  const auto sent = role->sent.find(follower);
  if (sent == role->sent.end() || sent->second.log_start < log_->log_start()) return true;
  const auto is_read_by_consumers = [&] { return !host_.rack_of(follower).empty(); };
  return sent->second.high_watermark < role->rules.high_watermark() && is_read_by_consumers();
}

std::optional<BrokerId> Partition::preferred_read_replica(std::string_view rack,
                                                          std::int64_t fetch_offset) const {
  const replication::Leader* rules = leading();
  if (rules == nullptr || rack.empty()) return std::nullopt;

  std::vector<replication::ReplicaView> in_sync;
  in_sync.push_back({host_.self, host_.rack_of(host_.self), log_->log_start(), log_->log_end(),
                     host_.env.clock.now()});
  for (const BrokerId id : rules->isr().committed().isr) {
    const auto follower = rules->followers().find(id);
    if (follower == rules->followers().end() || !follower->second.log_end()) continue;
    const auto broker = host_.brokers.find(id);
    if (broker == host_.brokers.end() || broker->second.fenced || broker->second.shutting_down)
      continue;
    in_sync.push_back({.id = id,
                       .rack = host_.rack_of(id),
                       .log_start = follower->second.log_start().value_or(0),
                       .log_end = *follower->second.log_end(),
                       .caught_up_at = follower->second.caught_up_at().value_or(Time())});
  }

  return replication::preferred_read_replica(rack, fetch_offset, in_sync);
}

// --- offset lookup by timestamp ---

Outcome<OffsetAndTimestamp> Partition::find_offset(std::int64_t timestamp, ReadFrom from,
                                                   Reader reader) {
  if (timestamp < 0 && timestamp != max_timestamp) return find_offset_once(timestamp, from, reader);
  return read_repaired([&]() -> Outcome<OffsetAndTimestamp> {
    const std::int32_t epoch = leader_epoch();
    const Result<Mutex::Guard> alone = host_.searching.lock();
    if (!alone) return ApiError(alone.error());
    if (leader_epoch() != epoch)
      return ApiError(ErrorCode::not_leader_or_follower, "the leader epoch has ended meanwhile");
    return find_offset_once(timestamp, from, reader);
  });
}

Outcome<OffsetAndTimestamp> Partition::find_offset_once(std::int64_t timestamp, ReadFrom from,
                                                        Reader reader) {
  TRY(check_leader_epoch(replication::no_epoch, from));
  const replication::Leader* rules = leading();
  const bool end_known = rules == nullptr || rules->latest_offset_known();
  ApiError not_yet(ErrorCode::offset_not_available,
                   "a new leader does not know yet what its predecessor had committed");

  if (timestamp == latest_timestamp) {
    // Known bug: the end goes back, because a follower's watermark lags behind its leader's.
    if (bug(bugs::kip_207)) return OffsetAndTimestamp{end_for(reader), -1, leader_epoch()};
    if (!end_known) return not_yet;
    return OffsetAndTimestamp{end_for(reader), -1, leader_epoch()};
  }
  if (timestamp == earliest_timestamp || timestamp == earliest_local_timestamp) {
    return OffsetAndTimestamp{log_start_offset(), -1, epoch_at(log_start_offset())};
  }

  const Result<std::optional<OffsetAndTimestamp>> found =
      timestamp == max_timestamp
          ? newest_record(host_.env.jobs, *log_.edit(), end_for(reader))
          : first_record_since(host_.env.jobs, *log_.edit(), timestamp, end_for(reader));
  if (!found) return read_error(found.error());
  if (*found) return **found;
  if (!end_known) return not_yet;
  return OffsetAndTimestamp{};
}

std::int32_t Partition::epoch_at(std::int64_t offset) const {
  return log_->epochs().epoch_at(offset).value_or(-1);
}

}  // namespace faultline
