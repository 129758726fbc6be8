// Following: what a partition does with the leader's responses. FollowerRole decides when it may
// fetch.
#include <algorithm>
#include <utility>

#include "base/endian.h"
#include "broker/log/trace_points.h"
#include "broker/metadata/topic_name.h"
#include "broker/replica/partition.h"
#include "broker/replica/repair/durable_extents.h"
#include "broker/replica/trace_points.h"

namespace faultline {
namespace {

constexpr TracePoint not_stored{"partition.not_stored", TraceLevel::warning};
constexpr TracePoint committed_dropped{"partition.committed_records_dropped", TraceLevel::warning};
constexpr TracePoint cut_failed{"partition.cut_failed", TraceLevel::warning};

// The pause between fetches while the disk is full. Fetches continue, because the responses say
// which records the leader has deleted.
constexpr Duration full_follower_pause = 500ms;

using PartitionResponse = protocol::FetchResponse::Topic::Partition;

// A batch begins with its base offset.
std::optional<std::int64_t> first_offset(const protocol::Records& records) {
  const Slice& first = records.parts().front();
  if (first.size() < sizeof(std::int64_t)) return std::nullopt;
  return load_be<std::int64_t>(first.data());
}

bool holds_marker(const Slice& batches) {
  for (std::size_t at = 0; at < batches.size();) {
    const Result<BatchHeader> header = read_batch_header(batches.bytes().subspan(at));
    if (!header) return false;
    if (header->is_marker()) return true;
    at += header->bytes;
  }
  return false;
}

// Internal topics and transaction markers may use the disk's reserve, so that groups and
// transactions keep working when the disk is full.
bool has_space_to_store(const LogContext& logs, std::string_view topic,
                        const protocol::Records& records) {
  if (logs.has_space_for(DiskUse::fetched) || metadata::is_internal_topic(topic)) return true;
  return logs.has_space_for(DiskUse::urgent) && holds_marker(records.joined());
}

replication::FetchResult to_fetch_result(const PartitionResponse& response) {
  using Kind = replication::FetchResult::Kind;
  replication::FetchResult seen;
  seen.high_watermark = response.high_watermark;
  seen.log_start = response.log_start_offset;
  seen.diverging = {response.diverging_epoch.epoch, response.diverging_epoch.end_offset};
  if (!response.records.empty()) seen.first_offset = first_offset(response.records);

  switch (response.error_code) {
    case ErrorCode::none:
      seen.kind = seen.diverging == EpochEnd() ? Kind::records : Kind::diverging;
      break;
    case ErrorCode::offset_out_of_range: seen.kind = Kind::out_of_range; break;
    case ErrorCode::fenced_leader_epoch: seen.kind = Kind::fenced_leader_epoch; break;
    default: seen.kind = Kind::other_error;
  }
  return seen;
}

}  // namespace

Time Partition::fetch_due(BrokerId leader) const {
  const auto* role = std::get_if<FollowerRole>(&*role_);
  return role != nullptr && role->leader() == leader ? role->fetch_due() : no_deadline;
}

bool Partition::waits_for_disk(BrokerId leader) const {
  const auto* role = std::get_if<FollowerRole>(&*role_);
  return role != nullptr && role->leader() == leader && role->waits_for_disk();
}

bool Partition::lacks_committed() const {
  const auto* role = std::get_if<FollowerRole>(&*role_);
  return role != nullptr && role->lacks_committed(log_->log_end());
}

replication::FetchPosition Partition::fetch_position() const {
  return following()->position(follower_log());
}

void Partition::fetch_failed(const replication::FetchPosition& asked) {
  auto* role = std::get_if<FollowerRole>(&role_.edit());
  if (role != nullptr && role->rules().leader_epoch() == asked.leader_epoch) pause(*role);
}

void Partition::pause(FollowerRole& role) {
  role.pause(host_.env.clock.now(), host_.fetch_backoff);
}

void Partition::tell_may_fetch() {
  if (auto* role = std::get_if<FollowerRole>(&role_.edit())) host_.may_fetch(*this, role->leader());
}

void Partition::tell_fetch_changed() {
  if (auto* role = std::get_if<FollowerRole>(&role_.edit()))
    host_.fetch_changed(*this, role->leader());
}

void Partition::fetched(const replication::FetchPosition& asked,
                        const PartitionResponse& response) {
  auto* role = std::get_if<FollowerRole>(&role_.edit());
  // A response that arrives while records are being stored or the log is being truncated belongs to
  // an earlier role. That role may have had the same leader or a different leader.
  if (role == nullptr || !role->fetching()) return;

  const replication::FollowerStep step =
      mind_compaction(role->rules().check(asked, to_fetch_result(response), follower_log()),
                      response.log_start_offset, response.high_watermark);
  if (std::holds_alternative<replication::AppendRecords>(step)) {
    store(*role, response);
  } else if (const auto* truncate = std::get_if<replication::TruncateLog>(&step)) {
    cut(truncate->offset, false);
  } else if (const auto* start_over = std::get_if<replication::StartOver>(&step)) {
    cut(start_over->offset, true);
  } else if (std::holds_alternative<replication::FetchAgain>(step)) {
    pause(*role);
  }
}

void Partition::store(FollowerRole& role, const PartitionResponse& response) {
  role.on_response(response.high_watermark, response.log_start_offset);
  std::int64_t end = log_->log_end();
  if (!response.records.empty() &&
      !has_space_to_store(log_->context(), topic_partition_.topic, response.records)) {
    role.pause_until(after(host_.env.clock.now(), full_follower_pause));
    host_.cannot_write(*this);
  } else if (!response.records.empty()) {
    const Result<AppendInfo> appended = log_->append_as_follower(response.records.joined());
    if (!appended) {
      const std::string why = to_string(appended.error());
      host_.env.trace.emit(not_stored, {{"partition", name_}, {"why", why}});
      if (appended.error() == Errc::no_space) host_.cannot_write(*this);
      return pause(role);
    }
    end = appended->ticket.end_offset;
  }

  role.begin_storing(end);
  note_stored();
}

// Once the fetched records are stored, advances the follower's high watermark and allows the next
// fetch. Runs whenever the log has made progress.
void Partition::note_stored() {
  auto* role = std::get_if<FollowerRole>(&role_.edit());
  if (role == nullptr) return;
  if (role->was_taken_back(*log_)) host_.cannot_write(*this);
  if (!role->check_stored(*log_, host_.env.clock.now(), host_.fetch_backoff)) return;

  const std::int64_t before = role->rules().high_watermark();
  role->rules().appended(log_->log_end(), role->leader_watermark());
  const std::int64_t watermark = role->rules().high_watermark();
  if (watermark != before) {
    note_watermark(watermark, false);
    wake_all();
  }

  follow_log_start(std::min(role->leader_start(), watermark));
  tell_may_fetch();
}

// If a truncation has emptied the log, the recorded watermark stays below the log end until new
// records arrive. This lets epoch_held() distinguish such a log from a log whose records were all
// deleted.
void Partition::note_watermark(std::int64_t watermark, bool was_cut) {
  const std::int64_t end = log_->log_end();
  const bool is_empty = log_->log_start() == end && end > 0;
  const bool awaits_records = is_empty && (was_cut || log_->noted_high_watermark() < end);
  log_->note_high_watermark(awaits_records ? std::min(watermark, end - 1) : watermark);
  note_extent();
}

void Partition::cut(std::int64_t offset, bool start_over) {
  auto& role = std::get<FollowerRole>(role_.edit());
  role.begin_cut();
  tasks_.spawn("partition.cut", [this, offset, start_over, epoch = role.rules().leader_epoch()] {
    const Result<> done = cut_log(offset, start_over, epoch);
    if (!done && !(done.error() == Errc::cancelled)) {
      const std::string why = to_string(done.error());
      host_.env.trace.emit(cut_failed, {{"partition", name_}, {"offset", offset}, {"why", why}});
    }
  });
}

Result<> Partition::cut_log(std::int64_t offset, bool start_over, std::int32_t epoch) {
  const Mutex::Guard guard = TRY(changing_.lock());
  // The role may have ended while this fiber waited for the lock. In that case, the next role
  // decides whether to truncate.
  if (leader_epoch() != epoch || leads()) return {};

  being_cut_ = true;
  emit_event(host_.env.trace, CutOrdered{name_, start_over ? 0 : offset, CutOrdered::leader});
  const std::int64_t before = log_->log_end();
  const Result<> withdrawn = host_.extents == nullptr ? Result<>() : host_.extents->withdraw(id());
  Result<> done = withdrawn;
  if (withdrawn) done = start_over ? log_->start_over_at(offset) : log_->truncate_to(offset);
  if (done && replication::notes_epoch_after_cut(follower_log())) {
    // If the disk has no space for the epoch, the epoch stays in memory until a checkpoint
    // succeeds.
    static_cast<void>(log_->begin_epoch(epoch));
  }

  const std::int64_t end = log_->log_end();
  if (!start_over && end < high_watermark_) {
    host_.env.trace.emit(
        committed_dropped,
        {{"partition", name_},
         {"from", end},
         {"to", high_watermark_},
         {"cause", "the leader lacks them: it was elected uncleanly, or it has lost data"}});
  }

  synced_end_ = 0;
  // The log may refuse the truncation and stay unchanged, because its start has advanced or the
  // disk is full. The next fetch then shows what to do. After any other failure, the log is partly
  // truncated, and the next fetch or the next start continues the truncation.
  const bool refused = !done &&
                       (done.error() == Errc::invalid_argument || done.error() == Errc::no_space) &&
                       end == before;
  if (done || refused || !withdrawn) being_cut_ = false;
  note_extent();
  high_watermark_ = std::min(high_watermark_, end);
  emit_event(host_.env.trace, CutFinished{name_, end});

  auto* role = std::get_if<FollowerRole>(&role_.edit());
  if (role == nullptr || role->rules().leader_epoch() != epoch) return done;
  role->rules().truncated(end);
  note_watermark(role->rules().high_watermark(), done.has_value());
  role->end_cut(*log_);
  if (!done) pause(*role);
  if (!done && done.error() == Errc::no_space) host_.cannot_write(*this);

  watchers_.wake(Reader::consumer);  // A consumer's offset may now be above the log end.
  tell_may_fetch();
  return done;
}

}  // namespace faultline
