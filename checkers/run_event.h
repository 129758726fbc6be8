// RunEvent: one thing that the system under test did or suffered: a node lost power, a replica began to lead, a key was written.
//
// A history says what clients saw, and events say what the system did meanwhile. No verdict depends on them: they are the
// material of causal chains, timelines and pictures. Code decides by the typed fields only. `text` is for people, and may be
// reworded freely.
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
    detail,    // a line of a server's log; never part of a chain
    routine,   // what a healthy system does after any fault
    notable,   // changes which node holds or decides what
    alarming,  // data or promises are at stake
  };
  enum class Role : std::uint8_t {
    change,  // a node changed its state
    fault,   // done to the system on purpose
    /// its text continues the text of the fault that hits the same node at the same instant
    circumstance,
    stall,  // a node has made no progress for a while; it explains only violations of liveness
    /// a step in the life of the items at `offsets`; it explains only violations about one of these
    /// items
    step,
    late_request,   // it reached `node` after its sender had given up on it
    lost_response,  // `node` sent it, and the client closed the connection without it
    phase,          // a phase of the run; it has no node
  };

  std::string kind{};               // a stable id: "replica.truncated". Events of one kind differ only in names and numbers
  std::string node{};               // the grammatical subject of `text`; empty: the text is a whole sentence
  std::string text{};               // "lost power"
  std::vector<Subject> subjects{};  // none: the event concerns everything that the node does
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
