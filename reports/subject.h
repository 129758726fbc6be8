// ReportSubject: the one thing that a report is about. It is chosen once, from the finding
// (harness/why/explainer.h). The chain, the panels, the player and the plots all follow it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "checkers/subject.h"

namespace faultline::reports {

struct ReportSubject {
  /// A partition, a key, a znode or a session. It is empty if the finding is about the whole system
  /// or its quorum.
  checkers::Subject of{};
  /// The record or the change, as a position in the log of `of`, or else in that of the quorum.
  std::optional<std::int64_t> offset{};
  std::string group{};  // The consumer group whose members the finding is about.
};

}  // namespace faultline::reports
