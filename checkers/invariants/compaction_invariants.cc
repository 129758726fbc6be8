#include "checkers/invariants/compaction_invariants.h"

#include <algorithm>
#include <optional>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {
namespace {

/// Describes the first record or open transaction of `has` that `other` wrongly lacks. The text
/// completes the sentence "<has> has ... <other>".
std::optional<Sentence> record_lacking(const CompactedReplica& has, const CompactedReplica& other,
                                       std::int64_t committed_end) {
  // Unless both logs end at committed_end, one may have a marker that the other has not received
  // yet.
  const bool same_markers = has.log_end == committed_end && other.log_end == committed_end;
  std::map<std::uint64_t, std::int64_t> last;
  for (const KeyedRecord& record : has.records) {
    if (!record.aborted) last[record.key] = record.offset;
  }

  for (const KeyedRecord& record : has.records) {
    if (record.offset < std::max(has.log_start, other.log_start) || record.offset >= committed_end)
      continue;
    const auto found =
        std::ranges::lower_bound(other.records, record.offset, {}, &KeyedRecord::offset);
    if (found != other.records.end() && found->offset == record.offset) {
      KeyedRecord theirs = *found;
      if (!same_markers) theirs.aborted = record.aborted;
      if (theirs != record)
        return say("another record at offset {} than", part::Offset{record.offset});
    } else if (!record.aborted && !record.tombstone && last.at(record.key) == record.offset) {
      return say("the last value of a key at offset {}, which is gone from",
                 part::Offset{record.offset});
    }
  }

  if (!same_markers) return std::nullopt;
  for (const auto& [producer, first_offset] : has.open_transactions) {
    if (first_offset < other.log_start || other.open_transactions.contains(producer)) continue;
    return say("an open transaction at offset {}, which has ended on", part::Offset{first_offset});
  }
  return std::nullopt;
}

}  // namespace

std::vector<Finding> check_compacted(const Subject& partition,
                                     std::span<const CompactedReplica> replicas,
                                     std::int64_t committed_end) {
  for (const CompactedReplica& has : replicas) {
    for (const CompactedReplica& other : replicas) {
      const std::optional<Sentence> what =
          &has == &other ? std::nullopt : record_lacking(has, other, committed_end);
      if (what)
        return {finding_about({anomaly::replicas_differ, "compacted"}, partition, "{} has {} {}",
                              part::Node{has.node}, *what, part::Node{other.node})};
    }
  }
  return {};
}

}  // namespace faultline::checkers
