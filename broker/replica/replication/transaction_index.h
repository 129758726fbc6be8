// `TransactionIndex` tracks the transactions of one partition for read_committed consumers
// (KIP-98).
//
// A transaction is *unstable* from its first batch until the high watermark has passed its marker.
// The last stable offset is the first offset of the oldest unstable transaction. A committed
// transaction is forgotten once it is stable. An aborted transaction is kept while its marker is in
// the log, because consumers need to know which records to skip.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

namespace faultline::replication {

using ProducerId = std::int64_t;

struct EndedTransaction {
  ProducerId producer_id = -1;
  std::int64_t first_offset = 0;
  std::int64_t marker_offset = 0;
  bool aborted = false;

  bool operator==(const EndedTransaction&) const = default;
};

class TransactionIndex {
 public:
  void begin(ProducerId producer_id, std::int64_t first_offset);
  void end(const EndedTransaction& transaction);
  /// Forgets the committed transactions that are stable now.
  void watermark_reached(std::int64_t high_watermark);
  /// Call this when the log was truncated to `end`. Forgets every transaction without a marker
  /// below `end`. The caller must then call begin() again for each open transaction.
  void cut(std::int64_t end);
  /// Forgets the transactions whose markers are below `log_start`.
  void drop_before(std::int64_t log_start);
  /// Call this when compaction has removed this marker. The transaction's records were removed
  /// earlier.
  void forget_aborted(ProducerId producer_id, std::int64_t marker_offset) {
    aborted_.erase({producer_id, 0, marker_offset});
  }

  std::int64_t last_stable_offset(std::int64_t high_watermark) const;
  /// Returns the aborted transaction that contains the producer's batch or marker at `offset`, or
  /// nullptr.
  const EndedTransaction* aborted_at(ProducerId producer_id, std::int64_t offset) const;
  std::size_t aborted_count() const { return aborted_.size(); }
  std::set<ProducerId> unstable_producers() const;
  /// Returns the remembered transactions whose marker is below `end`.
  std::vector<EndedTransaction> ended_below(std::int64_t end) const;

 private:
  struct ByProducer {
    bool operator()(const EndedTransaction& a, const EndedTransaction& b) const {
      return std::tie(a.producer_id, a.marker_offset) < std::tie(b.producer_id, b.marker_offset);
    }
  };

  /// The unstable transactions by first offset. An open transaction has marker offset INT64_MAX.
  std::map<std::int64_t, EndedTransaction> unstable_;
  /// Maps the marker offset to the first offset for each unstable transaction that has ended.
  std::map<std::int64_t, std::int64_t> first_by_marker_;
  std::set<EndedTransaction, ByProducer> aborted_;
};

}  // namespace faultline::replication
