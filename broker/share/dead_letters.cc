// Dead letters (KIP-1191). The leader stores that a record is being archived, produces its letter,
// and then archives it. A new leader resumes this, so a letter may come twice.
//
// Kafka archives the record even if its letter cannot be written. Here the record stays in the
// window, and the broker warns and retries until the topic works or the group no longer names it.
// A batch has the letters of one member, and waits until that member's quota allows it.
//
// A new leader does not know who caused the letters that it finds waiting, and applies the default
// quota to them. A letter whose record has left the log has the header copy.missing.
#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "broker/catalog/probes.h"
#include "broker/client/connection.h"
#include "broker/config/effective_config.h"
#include "broker/protocol/batch_builder.h"
#include "broker/protocol/batch_cost.h"
#include "broker/protocol/messages/produce.h"
#include "broker/replica/replicas.h"
#include "broker/share/group_store.h"
#include "runtime/held_permits.h"
#include "runtime/jobs.h"

namespace faultline::share {
namespace {

constexpr TracePoint dead_letter_failed{"share.dead_letter_failed", TraceLevel::warning};
constexpr TracePoint dead_letter_bare{"share.dead_letter_without_copy", TraceLevel::warning};

/// One batch of dead letters from one share-partition. All functions suspend.
class LetterBatch {
 public:
  LetterBatch(GroupStore& group, SharePartition& source)
      : group_(group),
        commons_(group.commons()),
        source_(source),
        topic_(group.config().errors_deadletterqueue_topic_name) {}

  /// Writes the letters of the first records that wait for one, and archives these records.
  /// Returns false if all of them wait for a quota.
  Outcome<bool> write(bool is_retry) {
    const std::vector<Range> pending = affordable_ranges();
    if (!group_.rules().has_dead_letters) {
      source_.finish_archiving(std::vector<Offsets>(pending.begin(), pending.end()));
      return true;
    }
    if (pending.empty()) return false;

    TRY(source_.wait_stored(source_.window()->version(), commons_.write_deadline()));
    TRY(check_topic());
    std::optional<Result<Mutex::Guard>> alone;
    if (is_retry) alone.emplace(commons_.retrying_letters.lock());
    if (!commons_.letter_writers.acquire()) return ApiError(ErrorCode::not_leader_or_follower);
    const HeldPermits permit(commons_.letter_writers, 1);
    // The member's other groups may have used its quota meanwhile.
    allowance_ = charge(0);
    if (allowance_.delay > Duration()) return false;
    if (const Outcome<> filled = fill(pending); !filled && done_.empty()) return filled.error();

    if (const std::int32_t count = builder_.count(); count > 0) {
      const Slice batch = std::move(builder_).build().value();
      charge(batch.size());  // A write that times out may still be appended.
      TRY(produce(batch));
      commons_.dead_letters += count;
      reachable(probes::dead_letter_written);
    }
    source_.finish_archiving(done_);
    return true;
  }

 private:
  /// The batch of the source partition that is being read, and its current record.
  struct Cursor {
    std::int64_t last_offset = -1;
    std::int64_t marker_offset = -1;
    std::optional<protocol::RecordIterator> records{};
    protocol::RawRecord record{};
    std::int64_t record_offset = -1;
  };

  Allowance charge(std::size_t bytes) const {
    const bool is_charged = commons_.charge_letters && group_.rules().has_dead_letters;
    return is_charged ? commons_.charge_letters(payer_, bytes) : Allowance();
  }

  /// Returns the waiting ranges of the first member that is not in debt. Does not suspend.
  std::vector<Range> affordable_ranges() {
    constexpr std::size_t ranges_max = 500;
    std::vector<Range> ranges;
    std::optional<MemberId> in_debt;
    for (const Range& range : source_.window()->ranges()) {
      if (range.state != RecordState::archiving || range.owner == in_debt) continue;
      if (ranges.empty()) {
        payer_ = source_.payer_of(range.owner);
        allowance_ = charge(0);
      }
      if (allowance_.delay > Duration()) {
        in_debt = range.owner;
      } else if (ranges.empty() || range.owner == ranges.front().owner) {
        ranges.push_back(range);
      }
      if (ranges.size() == ranges_max) break;
    }
    return ranges;
  }

  // An administrator of the group need not have any right on the topic. So only a topic that is
  // meant for this may get letters.
  Outcome<> check_topic() {
    const std::string& prefix = commons_.config.errors_deadletterqueue_topic_name_prefix;
    if (!topic_.starts_with(prefix) || topic_.starts_with("__"))
      return ApiError(ErrorCode::invalid_config, "the topic's name must begin with " + prefix);
    if (commons_.image.topic(topic_) == nullptr) return create_topic();

    const TopicConfig config = effective_topic_config(commons_.config, commons_.image, topic_);
    if (!config.errors_deadletterqueue_group_enable)
      return ApiError(ErrorCode::invalid_config,
                      "the topic needs errors.deadletterqueue.group.enable=true");
    topic_id_ = commons_.image.topic(topic_)->id;
    bytes_max_ = static_cast<std::size_t>(
        std::min<std::int64_t>(config.max_message_bytes, config.segment_bytes));
    return {};
  }

  /// Returns why the caller has to try again.
  ApiError create_topic() {
    ApiError absent(ErrorCode::unknown_topic_or_partition, "the topic does not exist");
    if (!commons_.config.errors_deadletterqueue_auto_create_topics_enable) return absent;
    protocol::CreateTopicsRequest request;
    request.timeout_ms = commons_.config.share_coordinator_write_timeout_ms;
    auto& topic = request.topics.emplace_back();
    topic.name = topic_;
    topic.num_partitions = -1;
    topic.replication_factor = -1;
    topic.configs = {{"errors.deadletterqueue.group.enable", "true"}};

    const auto response = commons_.create_topics(request, commons_.write_deadline());
    if (response && !response->topics.empty())
      absent.message = response->topics.front().error_message.value_or(absent.message);
    return absent;
  }

  Outcome<> fill(const std::vector<Range>& pending) {
    const Result<Mutex::Guard> alone = commons_.decompressing.lock();
    if (!alone) return ApiError(alone.error());
    Cursor cursor;
    for (const Range& range : pending) {
      for (std::int64_t offset = range.first; offset <= range.last; ++offset, maybe_yield()) {
        TRY(seek(cursor, offset));
        const protocol::RawRecord* record =
            cursor.record_offset == offset ? &cursor.record : nullptr;
        if (cursor.marker_offset != offset && !TRY(add(range, offset, record))) return {};
        done_.push_back({offset, offset});
      }
    }
    return {};
  }

  /// Finds no record if the group wants no copies, or if the record has left the log.
  Outcome<> seek(Cursor& cursor, std::int64_t offset) {
    TRY(source_.check_open());
    if (offset > cursor.last_offset) {
      cursor = {};
      const Partition& partition = source_.partition();
      // An operator may have reset the group to an offset beyond the end.
      if (offset < partition.log_start_offset() || offset >= partition.log_end_offset()) return {};
      const PartitionRead read = TRY(source_.partition().read(offset, 1, /*at_least_one=*/true));
      if (read.records.empty()) return ApiError(ErrorCode::offset_not_available);

      const auto batch = protocol::BatchView::parse(read.records.parts().front()).value();
      cursor.last_offset = batch.last_offset();
      if (batch.is_control()) cursor.marker_offset = batch.base_offset();
      if (!group_.config().errors_deadletterqueue_copy_record_enable) return {};
      auto records = run_job(commons_.env.jobs, protocol::time_to_read(batch), [batch] {
        return protocol::RecordIterator::open(
            batch, std::max(protocol::decompressed_bytes_max_default, batch.size()));
      });
      TRY(source_.check_open());
      if (!records) return ApiError(records.error());
      cursor.records = *std::move(records);
    }

    for (; cursor.records && cursor.record_offset < offset; maybe_yield()) {
      const Result<bool> found = cursor.records->next(cursor.record);
      if (!found) return ApiError(found.error());
      cursor.record_offset = *found ? cursor.records->offset_of(cursor.record) : INT64_MAX;
    }
    return {};
  }

  static protocol::RecordHeader header(const char* name, std::string_view value) {
    return {std::string("__dlq.errors.") + name, Slice::copy_of(value)};
  }

  std::vector<protocol::RecordHeader> headers_of(const Range& range, std::int64_t offset) const {
    // The cause is not stored, so for a loaded range only the count can tell it.
    const bool is_exhausted =
        range.changed_in == 0 ? range.count >= group_.rules().delivery_limit : range.is_exhausted;
    const TopicPartition& source = source_.partition().topic_partition();
    return {header("topic", source.topic),
            header("partition", std::to_string(source.partition)),
            header("offset", std::to_string(offset)),
            header("group", group_.id()),
            header("delivery.count", std::to_string(range.count)),
            header("message", is_exhausted ? "Offset delivery count exceeded the threshold."
                                           : "Offset rejected by client.")};
  }

  /// `record` is null if the group wants no copies, or if the record has left the log.
  /// Returns false if the batch is full. Errors: MESSAGE_TOO_LARGE.
  Outcome<bool> add(const Range& range, std::int64_t offset, const protocol::RawRecord* record) {
    constexpr std::size_t usual_bytes_max = 1 << 20;
    constexpr std::size_t framing_bytes = 48;  // An upper bound for the lengths and the deltas.
    const protocol::RawRecord copy = record != nullptr ? *record : protocol::RawRecord();
    // No retry could bring back what retention or compaction has removed.
    const bool is_gone =
        record == nullptr && group_.config().errors_deadletterqueue_copy_record_enable;
    std::vector<protocol::RecordHeader> headers = headers_of(range, offset);
    if (is_gone) headers.push_back(header("copy.missing", "The record has left the log."));

    std::size_t bytes = builder_.size() + framing_bytes + copy.key.value_or(Bytes()).size() +
                        copy.value.value_or(Bytes()).size();
    for (const auto& [key, value] : headers) bytes += key.size() + value.value_or(Slice()).size();
    // Each batch decompresses its source again, so a small quota must not make tiny batches.
    const std::size_t affordable = std::max<std::size_t>(allowance_.bytes, 16 << 10);
    if (builder_.count() > 0 && bytes > std::min({bytes_max_, usual_bytes_max, affordable}))
      return false;
    if (bytes > bytes_max_) {
      return ApiError(
          ErrorCode::message_too_large,
          fmt::format("the letter of offset {} needs a max.message.bytes of {}", offset, bytes));
    }

    if (is_gone) {
      commons_.env.trace.emit(dead_letter_bare, {{"group", group_.id()},
                                                 {"partition", source_.partition().name()},
                                                 {"offset", offset},
                                                 {"why", "the record has left the log"}});
    }
    builder_.append(to_unix_ms(commons_.env.clock.wall_now()), copy.key, copy.value, headers);
    return true;
  }

  Outcome<> produce(const Slice& batch) {
    constexpr std::int16_t acks = -1;
    const metadata::TopicImage* topic = commons_.image.topic(topic_id_);
    if (topic == nullptr || topic->partitions.empty()) return ApiError(ErrorCode::unknown_topic_id);
    const std::int32_t index =
        source_.partition().id().partition % static_cast<std::int32_t>(topic->partitions.size());
    const BrokerId leader = commons_.image.partition(topic_id_, index)->leader;
    const Time deadline = commons_.write_deadline();

    if (leader == commons_.config.node_id) {
      const std::shared_ptr<Partition> local = TRY(commons_.replicas.partition(topic_id_, index));
      const protocol::Version version = protocol::api_info(protocol::ApiKey::produce).max_version;
      const AppendedBatch appended = TRY(local->append(batch, acks, version));
      return local->wait_committed(appended.ticket, acks, deadline);
    }

    const auto connection = commons_.connect({leader, coordinator::dead_letter_lane}, deadline);
    if (!connection)
      return ApiError(ErrorCode::leader_not_available, to_string(connection.error()));
    const protocol::ProduceRequest request{std::nullopt,
                                           acks,
                                           commons_.config.share_coordinator_write_timeout_ms,
                                           {{topic_, {{index, batch}}, topic_id_}}};
    const auto response = (*connection)->call(request, {.deadline = deadline});
    if (!response || response->responses.empty() ||
        response->responses.front().partition_responses.empty())
      return ApiError(ErrorCode::request_timed_out, "the topic's leader has not responded");
    const auto& result = response->responses.front().partition_responses.front();
    if (result.error_code == ErrorCode::none) return {};
    return ApiError(result.error_code, result.error_message.value_or(""));
  }

  GroupStore& group_;
  Commons& commons_;
  SharePartition& source_;
  const std::string topic_;
  Uuid topic_id_{};
  std::size_t bytes_max_ = 0;
  Payer payer_;
  Allowance allowance_;
  protocol::BatchBuilder builder_;
  std::vector<Offsets> done_;
};

}  // namespace

void GroupStore::start_dead_letters() {
  start("dead letters", writes_dead_letters_, &GroupStore::write_all_dead_letters);
}

void GroupStore::write_all_dead_letters() {
  constexpr Duration pause_step = 100ms;
  constexpr Duration pause_max = 5s;
  // A change of leader causes a few failures, which need no warning.
  constexpr std::int64_t first_warning = 7;
  constexpr std::int64_t failures_per_warning = 12;
  for (std::int64_t failures = 0;;) {
    Batch waiting;
    for (const auto& [id, one] : partitions) {
      const Window* window = one->window();
      if (one->check_open() && window != nullptr && window->has(RecordState::archiving))
        waiting.push_back(one);
    }
    if (waiting.empty()) return;

    std::string why;
    bool has_written = false;
    for (const std::shared_ptr<SharePartition>& one : waiting) {
      const Outcome<bool> written = LetterBatch(*this, *one).write(failures > 0);
      has_written |= written && *written;
      if (!written)
        why = fmt::format("its dead letters cannot be written to {}: {} {}",
                          config().errors_deadletterqueue_topic_name,
                          to_string(written.error().code), written.error().message);
      one->note_letter_failure(written ? "" : why);
      // Without members, only this write can show that the group was deleted or reset.
      if (!written) one->renew_lease(commons_.env.clock.now());
    }
    if (why.empty()) {
      failures = 0;
      if (!has_written && !sleep_until(after(commons_.env.clock.now(), pause_step))) return;
      continue;
    }

    ++commons_.dead_letter_failures;
    if (++failures % failures_per_warning == first_warning) {
      commons_.env.trace.emit(
          dead_letter_failed,
          {{"group", id_},
           {"why", why},
           {"effect", "the records stay in flight, and deliveries stop when the window is full"}});
    }
    // One partition whose letter is too large must not slow the others down.
    if (has_written) continue;
    const Duration pause = std::min<Duration>(failures * pause_step, pause_max);
    if (!sleep_until(after(commons_.env.clock.now(), pause))) return;
  }
}

}  // namespace faultline::share
