// The story of a consumer group, read from the history of its members. It shows what each member believed, so two members may own
// a partition at the same time: that is what a reader has to see.
#pragma once

#include <string>
#include <string_view>

#include "checkers/verdict.h"
#include "reports/page/diagram.h"

namespace faultline::reports {

/// The name of the group that `finding` is about; empty if there is none.
std::string group_of(const checkers::Finding& finding);

/// A member owns a partition from the end of the rebalance that gives it, until its next rebalance or subscription.
/// The story marks `partition`. If that is empty, the story marks all partitions of the offending operations.
/// Requires: the operations of `diagram` are those of `history`.
GroupStory group_story(const Diagram& diagram, const checkers::LogHistory& history, std::string_view group,
                       std::string_view partition);

}  // namespace faultline::reports
