#include "harness/systems/zookeeper/explainer.h"

#include <algorithm>
#include <map>

#include "harness/systems/zookeeper/run_state.h"

namespace faultline::harness::zk {
namespace {

bool concerns(const RunEvent& event, const checkers::Finding& finding) {
  return event.is_about(finding.subject) ||
         std::ranges::any_of(finding.also_about,
                             [&](const Subject& other) { return event.is_about(other); });
}

void add_marks(reports::Diagram& diagram, std::span<const RunEvent> events,
               const checkers::Finding& finding) {
  for (const RunEvent& event : events) {
    if (event.role != RunEvent::Role::change || event.node.empty()) continue;
    if (event.weight < Weight::notable && !concerns(event, finding)) continue;
    const auto kind = event.kind == event::leader_elected ? reports::Mark::Kind::election
                                                          : reports::Mark::Kind::event;
    diagram.marks.push_back({event.at, event.node, kind, event.text,
                             event.subjects.empty() ? "" : event.subjects.front().name});
  }
}

void add_lifetimes(reports::Diagram& diagram, std::span<const RunEvent> events,
                   const checkers::Finding& finding) {
  reports::Plot counts{"Sessions and znodes", "", {"sessions", "znodes"}};
  std::vector<double> alive(2);
  std::map<Subject, std::size_t> open;  // The index of each lifetime that has not ended.
  for (const RunEvent& event : events) {
    const bool begins = event.kind == event::session_opened || event.kind == event::znode_created;
    const bool ends = event.kind == event::session_closed || event.kind == event::session_expired ||
                      event.kind == event::znode_deleted;
    if (!begins && !ends && event.kind != event::session_connected) continue;

    const Subject& subject = event.subjects.front();
    const bool is_session = subject.kind == "session";
    if (begins) {
      open[subject] = diagram.lifetimes.size();
      const bool is_offending =
          subject == finding.subject || std::ranges::count(finding.also_about, subject) > 0;
      diagram.lifetimes.push_back({is_session ? "Sessions" : "Znodes", subject.name, event.at,
                                   diagram.end, "", is_offending});
    }

    if (!open.contains(subject)) continue;
    reports::Lifetime& lifetime = diagram.lifetimes[open.at(subject)];
    lifetime.text += event.node + " " + event.text + "\n";
    if (!begins && !ends) {
      lifetime.name = event.node + ": " + subject.name;
      continue;
    }

    if (ends) lifetime.end = event.at;
    if (ends) open.erase(subject);
    alive[is_session ? 0 : 1] += begins ? 1 : -1;
    counts.rows.push_back({event.at, alive});
  }

  // Thin out the plot evenly to at most `rows_max` rows.
  constexpr std::size_t rows_max = 500;
  std::size_t row = 0;
  std::erase_if(counts.rows, [&, stride = counts.rows.size() / rows_max + 1](const auto&) {
    return row++ % stride != 0;
  });
  if (!counts.rows.empty()) diagram.plots.push_back(std::move(counts));
}

}  // namespace

// The offset of the subject is a zxid.
void ZooKeeperExplainer::focus_chain(Violation& violation, const checkers::Finding& finding,
                                     const RunResult& result,
                                     std::span<const RunEvent> events) const {
  Explainer::focus_chain(violation, finding, result, events);
  if (!violation.subject.offset) return;
  for (const RunEvent& event : events) {
    if (std::ranges::contains(event.offsets, *violation.subject.offset) &&
        event.is_about(violation.subject.of))
      violation.witness.emplace_back(event).weight = Weight::alarming;
  }
}

DiagramSources ZooKeeperExplainer::add_diagram_sources(RunOptions&, const Scenario& scenario,
                                                       const RunRecord& record,
                                                       const reports::Explanation&) const {
  return {scenario.system->reporting().decoder(),
          [&record](reports::Diagram& diagram, const RunResult&, const checkers::Finding& finding) {
            diagram.subject = diagram.about.of.name;
            diagram.subjects_title = "Znodes and sessions";
            // The marks from the servers' log lines would duplicate the marks added below.
            diagram.marks.clear();
            add_marks(diagram, record.events, finding);
            add_lifetimes(diagram, record.events, finding);
          }};
}

}  // namespace faultline::harness::zk
