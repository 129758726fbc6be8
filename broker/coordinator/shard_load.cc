// Loads a state machine by replaying the committed records of its partition in order.
#include "broker/catalog/bugs.h"
#include "broker/catalog/probes.h"
#include "broker/coordinator/shard.h"
#include "broker/protocol/marker.h"
#include "broker/protocol/record.h"
#include "broker/replica/partition.h"

namespace faultline::coordinator {
namespace {

constexpr TracePoint shard_loaded{"coordinator.loaded", TraceLevel::info};
constexpr TracePoint record_skipped{"coordinator.record_skipped", TraceLevel::warning};

constexpr std::size_t load_bytes = 256 * 1024;

Result<> replay_record(StateMachine& machine, const protocol::BatchView& batch,
                       const protocol::RawRecord& record, std::int64_t offset) {
  if (!record.key) return Error(Errc::malformed, "no key");
  if (const std::optional<protocol::MarkerRecord> marker = protocol::read_marker(batch)) {
    machine.replay_marker(batch.producer_id(), marker->commit);
    return {};
  }
  LoggedRecord logged{*record.key, record.value, offset};
  if (batch.is_transactional()) logged.producer_id = batch.producer_id();
  Bytes headers = record.headers;
  if (protocol::RawHeader first; protocol::read_raw_header(headers, first))
    logged.header = first.value.value_or(Bytes());
  return machine.replay(logged);
}

/// Replays the batches in `bytes`, and returns the offset after the last batch. A record that
/// cannot be replayed is traced and skipped.
Result<std::int64_t> replay_batches(StateMachine& machine, const Slice& bytes,
                                    const Partition& partition, Trace& trace) {
  std::int64_t end = 0;
  protocol::BatchIterator batches(bytes);
  while (const std::optional<protocol::BatchView> batch = TRY(batches.next())) {
    protocol::RecordIterator records = TRY(protocol::RecordIterator::open(*batch));
    for (protocol::RawRecord record; TRY(records.next(record)); maybe_yield()) {
      const std::int64_t offset = records.offset_of(record);
      const Result<> taken = replay_record(machine, *batch, record, offset);
      if (!taken)
        trace.emit(record_skipped, {{"partition", partition.name()},
                                    {"offset", offset},
                                    {"error", to_string(taken.error())}});
    }
    end = batch->next_offset();
  }
  return end;
}

}  // namespace

Outcome<std::int64_t> Shard::replay_into(StateMachine& machine) {
  const auto replay_from = [&](std::int64_t offset,
                               std::size_t bytes_max) -> Outcome<std::int64_t> {
    TRY(wait_committed(no_deadline));
    const PartitionRead read = TRY(partition_->read(offset, bytes_max, true));
    const Result<std::int64_t> end =
        replay_batches(machine, read.records.joined(), *partition_, host_.env.trace);
    if (!end) return ApiError(end.error());
    return read.records.empty() ? read.high_watermark : *end;
  };

  std::int64_t offset = partition_->log_start_offset();
  while (offset < last_append_.end_offset) {
    // Known bug: the coordinator mistakes its first, short read for the whole log. The bug affects
    // only the live machine, so replayed() still reads everything.
    if (bug(bugs::kafka_5600) && &machine == machine_.get()) {
      offset = TRY(replay_from(offset, 1024));
      break;
    }
    offset = TRY(
        replay_from(offset, host_.env.buggify.fires("coordinator.short_read") ? 1 : load_bytes));
  }

  TRY(check_leading());
  return offset;
}

Outcome<> Shard::load() {
  reachable(probes::coordinator_loads);
  const std::int64_t read = TRY(replay_into(*machine_));
  loaded_ = true;
  host_.env.trace.emit(shard_loaded, {{"partition", partition_->name()},
                                      {"epoch", epoch_},
                                      {"read", read},
                                      {"end", last_append_.end_offset}});
  return step<StateMachine>(std::mem_fn(&StateMachine::loaded));
}

Outcome<std::unique_ptr<StateMachine>> Shard::replayed() {
  std::unique_ptr<StateMachine> machine = kind_.make_machine();
  TRY(replay_into(*machine));
  return machine;
}

}  // namespace faultline::coordinator
