#include "reports/timeline.h"

#include <fmt/format.h>

#include <map>

namespace faultline::reports {

using checkers::FaultInterval;
using checkers::Finding;
using checkers::LogHistory;
using checkers::RunEvent;

namespace {

std::string line_of(Time at, std::string_view what) {
  return fmt::format("{:>14}  {}\n", checkers::seconds_text(at), what);
}

std::string name_of(const RunEvent& event) {
  if (event.role == RunEvent::Role::phase) return fmt::format("--- {} ---", event.text);
  return event.node.empty() ? event.text : fmt::format("{}: {}", event.node, event.text);
}

}  // namespace

std::string event_line(const RunEvent& event) {
  return line_of(event.at, (event.role == RunEvent::Role::fault ? "! " : "  ") + name_of(event));
}

std::string timeline_text(const LogHistory& history, const Finding& finding,
                          std::span<const RunEvent> events, const SceneLimits& limits) {
  const Scene scene = scene_of(history, finding, events, limits);
  // Lines with equal times keep their insertion order. Faults are inserted first, because they
  // explain the other lines.
  std::multimap<Time, std::string> lines;
  for (const FaultInterval* fault : scene.faults) {
    const std::string until = fault->end == fault->begin
                                  ? ""
                                  : fmt::format(", until {}", checkers::seconds_text(fault->end));
    lines.emplace(fault->begin, fmt::format("! {} of {}{}", fault->name, fault->target, until));
  }

  for (const Scene::Event& event : scene.events) {
    const std::string times = event.times == 1 ? "" : fmt::format(" ({} times)", event.times);
    lines.emplace(event.event->at, fmt::format("  {}{}", name_of(*event.event), times));
  }

  for (const std::uint32_t index : scene.operations) {
    const char mark = in_witness(scene, index) ? '>' : ' ';
    lines.emplace(history.operations[index].invoked,
                  fmt::format("{} {}", mark, checkers::describe(history, index)));
  }
  if (scene.witness.empty() && finding.seen)
    lines.emplace(finding.seen->at,
                  fmt::format("> {}: {}", finding.anomaly, to_text(finding.sentence, history)));

  std::string text;
  for (const auto& [time, what] : lines) text += line_of(time, what);
  if (scene.faults_left_out > 0)
    text += fmt::format("{:>14}  {} more faults in between\n", "...", scene.faults_left_out);
  if (scene.events_left_out > 0)
    text += fmt::format("{:>14}  {} more events in between\n", "...", scene.events_left_out);
  return text;
}

}  // namespace faultline::reports
