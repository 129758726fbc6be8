// A RunEvent is one thing that happened in the system under test. For example, a node lost power, a
// replica began to lead, or a key was written.
//
// A history says what clients saw, and events say what the system did meanwhile. No verdict depends
// on them: they are the material of causal chains, timelines and pictures. Code decides by the
// typed fields only. `text` is for people, and may be reworded freely.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/time.h"
#include "checkers/subject.h"

namespace faultline::checkers {

struct RunEvent {
  /// A causal chain prefers the heavier events.
  enum class Weight : std::uint8_t {
    detail,    // A line of a server's log, which is never part of a causal chain.
    routine,   // A healthy system's normal reaction to any fault.
    notable,   // An event that changes which node holds data or makes decisions.
    alarming,  // An event that puts data or guarantees at risk.
  };
  enum class Role : std::uint8_t {
    change,  // A node changed its state.
    fault,   // A fault was injected on purpose.
    /// its text continues the text of the fault that hits the same node at the same instant
    circumstance,
    stall,  // A node has made no progress for a while. A stall explains only liveness violations.
    /// a step in the life of the items at `offsets`; it explains only violations about one of these
    /// items
    step,
    late_request,  // A request reached `node` after its sender had stopped waiting.
    // `node` sent a response, but the client closed the connection without receiving it.
    lost_response,
    phase,  // A phase of the run. Such an event has no node.
  };

  /// A stable id, such as "replica.truncated". Events of one kind differ only in names and numbers.
  std::string kind{};
  /// The grammatical subject of `text`. If this is empty, `text` is a whole sentence.
  std::string node{};
  std::string text{};  // "lost power"
  /// An empty list means that the event concerns everything that the node does.
  std::vector<Subject> subjects{};
  Weight weight = Weight::notable;
  Role role = Role::change;
  Time at{};
  /// For a step, the offsets, versions or other numbers that identify items of its subjects.
  std::vector<std::int64_t> offsets{};
  /// For a step, the number of another item that caused it.
  std::optional<std::int64_t> because_of{};

  bool is_about(const Subject& subject) const {
    return std::ranges::any_of(subjects, [&](const Subject& own) { return own.overlaps(subject); });
  }
  bool operator==(const RunEvent&) const = default;
};

}  // namespace faultline::checkers
