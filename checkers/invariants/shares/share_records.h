// The delivery state of one share-partition (KIP-932), as the rules of this folder see it.
//
// The brokers split and merge ranges, which is where their mistakes are. The rules instead ask
// about one offset at a time. They need to ask only where some range begins or ends.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <vector>

#include "checkers/invariants/partition_finding.h"

namespace faultline::checkers {

/// The values are those of the wire protocol, and `passed` is below the start offset.
enum class ShareState : std::uint8_t { available, acquired, accepted, archiving, archived, passed };

struct ShareRecord {
  ShareState state = ShareState::available;
  std::int32_t count = 0;   // The delivery count.
  std::uint64_t owner = 0;  // A hash of the member id. Only an acquired record has these two.
  Time deadline{};

  bool is_finished() const {
    return state == ShareState::accepted || state >= ShareState::archived;
  }
  bool operator==(const ShareRecord&) const = default;
};

struct ShareRun {
  std::int64_t first = 0;
  std::int64_t last = 0;  // Inclusive, and below INT64_MAX.
  ShareRecord record{};

  bool operator==(const ShareRun&) const = default;
};

struct ShareRecords {
  std::int64_t start = -1;
  std::vector<ShareRun> runs{};  // Ascending and disjoint. Any other offset was never delivered.

  ShareRecord at(std::int64_t offset) const;
  std::int64_t end() const { return runs.empty() ? start : runs.back().last + 1; }
  bool operator==(const ShareRecords&) const = default;
};

/// Returns `more` and the offsets at which any of `all` changes, ascending and without negative
/// ones.
std::vector<std::int64_t> boundaries_of(std::initializer_list<const ShareRecords*> all,
                                        std::vector<std::int64_t> more = {});

/// Returns the first offset at which `one` has made more progress than `other`. A lock is no
/// progress, because neither it nor its delivery is stored.
std::optional<std::int64_t> first_ahead(const ShareRecords& one, const ShareRecords& other);

/// Adds the progress of `more` to `all`.
void add_progress(ShareRecords& all, const ShareRecords& more);

/// Returns text such as "available with count 2".
Sentence describe(const ShareRecord& record);

/// Adds a finding about one record, unless the step has a finding already.
void add_about_record(std::vector<Finding>& findings, FindingId id, std::int64_t offset,
                      const Sentence& what);

}  // namespace faultline::checkers
