// The timeline of a consumer group, built from the history of its members. It shows what each
// member believed, so two members may own a partition at the same time. A reader needs to see such
// overlaps.
#pragma once

#include <string>
#include <string_view>

#include "checkers/verdict.h"
#include "reports/html/diagram.h"

namespace faultline::reports {

/// The name of the group that `finding` is about; empty if there is none.
std::string group_of(const checkers::Finding& finding);

/// A member owns a partition from the end of the rebalance that assigns it until the member's next
/// rebalance or subscription. The timeline highlights `partition` or, if that is empty, all
/// partitions of the offending operations.
/// Requires: the operations of `diagram` are those of `history`.
GroupTimeline group_timeline(const Diagram& diagram, const checkers::LogHistory& history,
                             std::string_view group, std::string_view partition);

}  // namespace faultline::reports
