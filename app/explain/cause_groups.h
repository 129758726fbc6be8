// Groups wrong records by their cause, so that each mistake of a program is named once. Pure.
//
// One mistake can give its records different histories. So records belong together if the same
// change to the program saves them, or if the same request has decided their fate.
#pragma once

#include <span>
#include "app/model/failure_id.h"
#include "app/trace/server_log.h"

namespace faultline::harness {

struct RecordGroup {
  Explanation cause;  // That of the first record with the most frequent fix.
  std::size_t records = 0;
  std::string_view symptom{};  // "lost"
  std::set<std::string> outputs{};
};

/// `causes` and `outputs` have one entry for each record. Returns the largest group first.
std::vector<RecordGroup> group_by_cause(std::span<const Explanation> causes,
                                        std::string_view symptom,
                                        std::span<const std::string> outputs = {});

/// Returns `symptom` with the cause of each group, for each of its outputs.
std::vector<FailureId> ids_of_groups(const FailureId& symptom, std::span<const RecordGroup> groups);

/// Appends the groups of another symptom that show a further mistake.
void add_other_mistakes(std::vector<RecordGroup>& groups, std::span<const RecordGroup> others);

}  // namespace faultline::harness
