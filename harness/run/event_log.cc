#include "harness/run/event_log.h"

#include "sim/world.h"

namespace faultline::harness {

void EventLog::add(RunEvent event) const {
  if (!listener_) return;
  event.at = world_->now();
  listener_(std::move(event));
}

void EventLog::add(std::string kind, std::string text, std::vector<Subject> subjects, Weight weight,
                   std::vector<std::int64_t> offsets) const {
  if (!listener_) return;
  const sim::NodeId node = world_->current_node();
  add({std::move(kind), node == sim::no_node ? std::string() : world_->name_of(node),
       std::move(text), std::move(subjects), weight, RunEvent::Role::change, Time{},
       std::move(offsets)});
}

void EventLog::add_phase(std::string_view kind, std::string text) const {
  add({.kind = std::string(kind),
       .text = std::move(text),
       .weight = Weight::detail,
       .role = RunEvent::Role::phase});
}

}  // namespace faultline::harness
