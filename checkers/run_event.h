// A RunEvent is one thing that happened in the system under test. For example, a node lost power, a
// replica began to lead, or a key was written.
//
// A history records what clients saw, and events record what the system did meanwhile. Events never
// affect a verdict. Reports use them for causal chains, timelines and pictures. Code must rely only
// on the typed fields, because `text` is for people and may be reworded.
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
  /// The importance of an event. Reports prefer higher weights when they build a causal chain.
  enum class Weight : std::uint8_t {
    detail,    // A line of a server's log, which is never part of a causal chain.
    routine,   // A healthy system's normal reaction to any fault.
    notable,   // An event that changes which node holds data or makes decisions.
    alarming,  // An event that puts data or guarantees at risk.
  };
  enum class Role : std::uint8_t {
    change,  // A node changed its state.
    fault,   // A fault was injected on purpose.
    /// A detail of a fault on the same node at the same instant. Its text extends the fault's text.
    circumstance,
    stall,  // A node has made no progress for a while. A stall explains only liveness violations.
    /// A processing step of the items at `offsets`. It explains only violations that concern those
    /// items.
    step,
    late_request,  // A request reached `node` after its sender had stopped waiting.
    // `node` sent a response, but the client closed the connection without receiving it.
    lost_response,
    phase,      // A phase of the run. Such an event has no node.
    lost_file,  // What the power loss of `node` at the same instant has done to one file.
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
  /// For `Role::step`, the numbers that identify the affected items, such as offsets or versions.
  /// For an event that removes the end of a log, the new end and the old one. For another change,
  /// at most one number: its position in a log.
  std::vector<std::int64_t> offsets{};
  /// For `Role::step`, the number of the item that caused this step.
  std::optional<std::int64_t> because_of{};

  bool is_about(const Subject& subject) const {
    return std::ranges::any_of(subjects, [&](const Subject& own) { return own.overlaps(subject); });
  }
  bool operator==(const RunEvent&) const = default;
};

}  // namespace faultline::checkers
