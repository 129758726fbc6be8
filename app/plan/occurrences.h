// A request usually occurs many times in the baseline. These pure functions choose the occurrence
// that a fault targets.
#pragma once

#include <cstdint>

#include "app/plan/fault_kinds.h"

namespace faultline::harness {

enum class Occurrence : std::uint8_t {
  /// When the program's commits are furthest ahead of its output, or else when the most input is
  /// waiting.
  busiest,
  first,
  middle,
  last,  // The last occurrence during the first part of the input.
};

/// What a fault is meant to hit, whenever that comes: its request to this server, on this path.
struct RequestPath {
  std::string server;
  std::string path;      // See RequestContext.
  bool has_work = true;  // Some input was unfinished then. Otherwise a timer has sent the request.

  bool operator==(const RequestPath&) const = default;
};

/// Both times are relative to the start of the workload.
struct InjectionTime {
  /// A fault that starts waiting for the probe at this time hits the chosen occurrence.
  Duration armed{};
  Duration reached{};
  /// Set if any burst of input offers such an occurrence, unlike the first or the last one.
  std::optional<RequestPath> target{};
  std::int64_t occurrence = 1;  // See FaultSpec.
};

InjectionTime time_for(const Reached& target, const RunTrace& baseline);
/// Requires: the baseline has reached the probe.
InjectionTime time_of(Occurrence occurrence, const Moment& moment, const AppTrace& baseline);

/// A path on which the program sends a request (RequestContext), with its busiest occurrence.
struct PathTime {
  InjectionTime time;
  std::size_t occurrences = 0;
  bool has_other_subject = false;  // Its statement or topics differ from the busiest request's.
  bool is_suspicious = false;      // More input was committed than written then.
  bool is_late = false;            // It occurs only after the first part of the input.
};

/// Returns the paths other than that of the busiest occurrence. Requires: the baseline has reached
/// the probe.
std::vector<PathTime> other_paths_of(const Moment& moment, const AppTrace& baseline);

/// Returns the FaultSpec::occurrence that hits the busiest such request for the burst of a turn.
/// A request without work may also follow the burst. `baseline` has that turn. Returns nothing if
/// the burst has no such request, or if the program also reaches the probe while it is idle, so
/// that no count is reliable.
std::optional<std::int64_t> occurrence_in(const TurnTrace& turn, std::string_view probe,
                                          const RequestPath& target, const AppTrace& baseline);

/// Returns whether the baseline has ever committed more of its input than it had written.
bool commits_ahead_of_output(const AppTrace& baseline);

}  // namespace faultline::harness
