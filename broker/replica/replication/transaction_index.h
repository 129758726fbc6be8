// TransactionIndex: what readers of committed records have to know of one partition's transactions (KIP-98).
//
// A transaction is *unstable* from its first batch until the high watermark has passed its marker. The first offset of the
// oldest unstable transaction is the last stable offset. After that a committed transaction is forgotten. An aborted one is
// remembered for as long as the log has its marker, because consumers must be told to skip its records.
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
  /// The log ends at `end` now. Forgets every transaction without a marker below it: the caller begins the open ones again.
  void cut(std::int64_t end);
  /// The log has no markers below `log_start` any more.
  void drop_before(std::int64_t log_start);
  /// Compaction has removed this marker, and the records of its transaction before that.
  void forget_aborted(ProducerId producer_id, std::int64_t marker_offset) { aborted_.erase({producer_id, 0, marker_offset}); }

  std::int64_t last_stable_offset(std::int64_t high_watermark) const;
  /// The aborted transaction that the producer's batch at `offset` belongs to, or is the marker of; else nullptr.
  const EndedTransaction* aborted_at(ProducerId producer_id, std::int64_t offset) const;
  std::size_t aborted_count() const { return aborted_.size(); }
  std::set<ProducerId> unstable_producers() const;
  /// The remembered transactions with a marker below `end`.
  std::vector<EndedTransaction> ended_below(std::int64_t end) const;

 private:
  struct ByProducer {
    bool operator()(const EndedTransaction& a, const EndedTransaction& b) const {
      return std::tie(a.producer_id, a.marker_offset) < std::tie(b.producer_id, b.marker_offset);
    }
  };

  std::map<std::int64_t, EndedTransaction> unstable_;     // by first offset; an open one has its marker at INT64_MAX
  std::map<std::int64_t, std::int64_t> first_by_marker_;  // of the unstable ones that have ended
  std::set<EndedTransaction, ByProducer> aborted_;
};

}  // namespace faultline::replication
