// Reads the log for a share fetch. A fetch may allow 50 MiB and want ten records, so the size of
// the read follows from the offsets that the window wants.
#include <algorithm>
#include <utility>

#include "broker/protocol/client_batches.h"
#include "broker/share/group_store.h"
#include "broker/share/share_partition.h"

namespace faultline::share {
namespace {

// A batch may have millions of records, and a member could give each a state of its own.
constexpr std::int64_t overshoot_max = 8192;
constexpr std::int64_t window_offsets_max = 32'000;  // The coordinator stores 32,768 ranges.
constexpr std::int64_t scarce_window_offsets = 10;

}  // namespace

struct SharePartition::LogPart {
  std::vector<protocol::BatchView> batches;
  std::vector<LogSpan> spans;
  std::size_t bytes = 0;
};

Reader SharePartition::reader() const {
  return group_->rules().read_committed ? Reader::committed_consumer : Reader::consumer;
}

/// Also sets the reach of `demand`.
std::optional<Offsets> SharePartition::wanted(Demand& demand) {
  catch_up();
  const Rules& rules = group_->rules();
  demand.reach = group_->is_scarce()
                     ? scarce_window_offsets
                     : std::min(rules.locks_max + overshoot_max, window_offsets_max);
  return window_->wanted(
      demand, rules,
      rules.read_committed ? partition_->last_stable_offset() : partition_->high_watermark());
}

std::optional<std::int64_t> SharePartition::next_offset() {
  Demand one{.max_records = 1};
  const std::optional<Offsets> offsets = wanted(one);
  return offsets ? std::optional(offsets->first) : std::nullopt;
}

Outcome<SharePartition::LogPart> SharePartition::read(Offsets offsets, std::size_t max_bytes,
                                                      std::size_t first_bytes_max) {
  const PartitionLog& log = partition_->log();
  const Reader isolation = reader();
  LogPart part;
  for (std::int64_t next = offsets.first; next <= offsets.last && part.bytes < max_bytes;) {
    // The log's index is sparse, and gives the beginning of the last batch.
    constexpr std::size_t index_slack = 4096;
    const std::size_t estimate = log.bytes_between(next, offsets.last) + batch_bytes_ + index_slack;
    const std::size_t left = max_bytes - part.bytes;
    const bool may_exceed = estimate < left || part.batches.empty();
    const Outcome<PartitionRead> found = partition_->read(
        next, std::min(estimate, left), may_exceed, ReadFrom::leader, OnDamage::repair, isolation);
    TRY(check_open());
    if (!found && part.batches.empty()) return found.error();
    const std::size_t allowed = part.batches.empty() ? std::max(left, first_bytes_max) : left;
    if (!found || found->records.empty()) break;
    if (found->records.size() > allowed) {
      // The read may have skipped a gap into a segment with larger batches. The next begins there.
      const auto batch = protocol::BatchView::parse(found->records.parts().front()).value();
      if (batch.base_offset() > next)
        part.spans.push_back({{next, batch.base_offset() - 1}, false});
      break;
    }

    part.bytes += found->records.size();
    for (const Slice& bytes : found->records.parts()) {
      const auto& batch = part.batches.emplace_back(protocol::BatchView::parse(bytes).value());
      // As in Kafka, a marker is delivered, and the client acknowledges it as a gap.
      const bool is_aborted = isolation == Reader::committed_consumer && !batch.is_control() &&
                              log.producers().transactions().aborted_at(
                                  batch.producer_id(), batch.last_offset()) != nullptr;
      if (batch.base_offset() > next)
        part.spans.push_back({{next, batch.base_offset() - 1}, false});
      part.spans.push_back(
          {{batch.base_offset(), batch.last_offset()}, batch.count() > 0 && !is_aborted});
      next = batch.next_offset();
      batch_bytes_ = batch.size();
    }
  }
  return part;
}

Outcome<Delivery> SharePartition::fetch(const Sender& sender, Demand demand, std::size_t max_bytes,
                                        std::size_t first_bytes_max,
                                        const std::function<bool()>& is_wanted) {
  const Result<Mutex::Guard> alone = fetching_.lock();
  if (!alone) return ApiError(ErrorCode::not_leader_or_follower);

  Delivery delivery;
  TRY(check_open());
  const std::optional<Offsets> offsets = wanted(demand);
  if (!offsets) return delivery;
  const Outcome<LogPart> part = read(*offsets, max_bytes, first_bytes_max);
  // The log's start may have moved during the read.
  if (!part && part.error().code == ErrorCode::offset_out_of_range) return delivery;
  if (!part) return part.error();
  if (part->spans.empty() || !is_wanted()) return delivery;

  const NoSuspend decision;
  catch_up();
  delivery.acquired = window_->acquire(sender.member, demand, part->spans, group_->rules(),
                                       commons_.env.clock.now());
  if (!delivery.acquired.empty()) note_payer(sender);
  decided({.kind = Decision::Kind::acquired,
           .member = sender.member.text(),
           .demand = demand,
           .acquired = delivery.acquired});
  if (delivery.acquired.empty()) return delivery;

  for (const protocol::BatchView& batch : part->batches) {
    if (batch.base_offset() > delivery.acquired.back().last_offset) break;
    if (batch.last_offset() >= delivery.acquired.front().first_offset && batch.count() > 0)
      delivery.records.append(batch.bytes());
  }
  delivery.records = protocol::as_clients_see(std::move(delivery.records));
  delivery.read_bytes = part->bytes;
  return delivery;
}

}  // namespace faultline::share
