#include "checkers/invariants/shares/share_records.h"

#include <array>

#include "base/sort.h"

namespace faultline::checkers {
namespace {

ShareRecord storable_part(const ShareRecord& record) {
  if (record.is_finished()) return {ShareState::archived};
  if (record.state == ShareState::acquired) return {ShareState::available, record.count - 1};
  return record;
}

}  // namespace

ShareRecord ShareRecords::at(std::int64_t offset) const {
  if (offset < start) return {ShareState::passed};
  const auto run = std::ranges::lower_bound(runs, offset, {}, &ShareRun::last);
  return run != runs.end() && run->first <= offset ? run->record : ShareRecord();
}

std::vector<std::int64_t> boundaries_of(std::initializer_list<const ShareRecords*> all,
                                        std::vector<std::int64_t> more) {
  for (const ShareRecords* records : all) {
    more.push_back(std::max<std::int64_t>(records->start, 0));
    for (const ShareRun& run : records->runs) {
      if (more.back() != run.first) more.push_back(run.first);
      more.push_back(run.last + 1);
    }
  }
  sort_range(more);
  more.erase(std::unique(more.begin(), more.end()), more.end());
  more.erase(more.begin(), std::ranges::lower_bound(more, 0));
  return more;
}

std::optional<std::int64_t> first_ahead(const ShareRecords& one, const ShareRecords& other) {
  for (const std::int64_t offset : boundaries_of({&one, &other})) {
    const ShareRecord a = storable_part(one.at(offset));
    const ShareRecord b = storable_part(other.at(offset));
    if (!b.is_finished() && (a.state > b.state || a.count > b.count)) return offset;
  }
  return std::nullopt;
}

void add_progress(ShareRecords& all, const ShareRecords& more) {
  ShareRecords joined{std::max(all.start, more.start)};
  const std::vector<std::int64_t> offsets = boundaries_of({&all, &more});
  for (std::size_t i = 0; i + 1 < offsets.size(); ++i) {
    if (offsets[i] < joined.start) continue;
    const ShareRecord a = storable_part(all.at(offsets[i]));
    const ShareRecord b = storable_part(more.at(offsets[i]));
    const ShareRecord most =
        storable_part({std::max(a.state, b.state), std::max(a.count, b.count)});
    if (joined.runs.empty() || joined.runs.back().record != most)
      joined.runs.push_back({offsets[i], 0, most});
    joined.runs.back().last = offsets[i + 1] - 1;
  }
  all = std::move(joined);
}

Sentence describe(const ShareRecord& record) {
  constexpr std::array names{"available", "acquired",
                             "accepted",  "waiting for its dead letter",
                             "finished",  "below the start offset"};
  const char* name = names.at(static_cast<std::size_t>(record.state));
  return record.count == 0 ? name : say("{} with count {}", name, record.count);
}

void add_about_record(std::vector<Finding>& findings, FindingId id, std::int64_t offset,
                      const Sentence& what) {
  if (!findings.empty()) return;
  add(findings, id, {}, "offset {} {}", part::Offset{offset}, what);
  findings.back().record = offset;
}

}  // namespace faultline::checkers
