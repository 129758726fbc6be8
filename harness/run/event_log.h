// The system under test and the harness record the events of a run in an EventLog
// (checkers/run_event.h).
//
//   events.add("backup.promoted", "took over as the primary");
//   events.add("key.applied", "applied " + key + "=" + value, {{"key", key}}, Weight::routine);
//
// Most runs have no listener, and then nothing is kept. Adding an event never changes the run.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/run_event.h"

namespace faultline::sim {
class World;
}

namespace faultline::harness {

using checkers::RunEvent;
using checkers::Subject;
using Weight = RunEvent::Weight;

/// Receives each event immediately, so that the event is known even if the process dies. Times
/// count from the start of the world.
using EventListener = std::function<void(RunEvent event)>;

/// The event kind for the last phase of a run. Diagrams omit what the harness does in this phase,
/// unless the finding was made during it.
inline constexpr std::string_view audit_phase = "phase.audit";

/// The first subject of the events of an operator's action. They have the role of a fault, because
/// both come from outside.
inline Subject action_subject(std::string name = {}) { return {"action", std::move(name)}; }

class EventLog {
 public:
  EventLog() = default;
  EventLog(const sim::World& world, EventListener listener)
      : world_(&world), listener_(std::move(listener)) {}

  /// Code on a hot path checks this before it builds the text of an event.
  bool has_listener() const { return static_cast<bool>(listener_); }

  /// Adds an event for the node whose code is running. `text` continues a sentence that begins with
  /// the node's name.
  void add(std::string kind, std::string text, std::vector<Subject> subjects = {},
           Weight weight = Weight::notable, std::vector<std::int64_t> offsets = {}) const;
  /// Adds any other event. The log sets the event's time.
  void add(RunEvent event) const;
  void add_phase(std::string_view kind, std::string text) const;

 private:
  const sim::World* world_ = nullptr;
  EventListener listener_;
};

}  // namespace faultline::harness
