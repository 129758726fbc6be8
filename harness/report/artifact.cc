#include "harness/report/artifact.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <span>
#include <vector>

#include "base/shell_quote.h"
#include "harness/campaign/files.h"
#include "harness/campaign/own_process.h"
#include "harness/report/history_files.h"
#include "harness/report/run_diagram.h"
#include "harness/report/run_summary.h"
#include "reports/page/page.h"
#include "reports/timeline.h"

namespace faultline::harness {
namespace {

// How many events the timeline of a crash shows.
constexpr std::size_t last_events = 60;

// Steps are too many for a reader, and a circumstance is not a sentence.
std::vector<RunEvent> readable_events(const RunRecord& record) {
  std::vector<RunEvent> events = record.events;
  std::erase_if(events, [](const RunEvent& event) {
    return event.role == RunEvent::Role::step || event.role == RunEvent::Role::circumstance;
  });
  return events;
}

std::string events_text(std::span<const RunEvent> events) {
  std::string text;
  for (const RunEvent& event : events) text += reports::event_line(event);
  return text;
}

// The files that every artifact has.
Result<> write_reports(const std::filesystem::path& folder, const reports::Summary& summary, const reports::Diagram& diagram,
                       std::span<const RunEvent> events, const std::string& timeline) {
  const std::string head = head_text(summary);
  TRY(save_text(folder / "scenario.toml", head_text(summary, "# ") + summary.scenario));
  TRY(save_text(folder / "events.txt", head + events_text(events)));
  TRY(save_text(folder / "timeline.txt", head + timeline));
  TRY(save_text(folder / "report.txt", summary_text(summary)));
  TRY(save_text(folder / "report.json", summary_json(summary)));
  return save_text(folder / "report.html", page_html(summary, diagram));
}

Result<> run_and_write(const std::filesystem::path& folder, const Failure& failure, const RunRecord& record) {
  const DrawnRun run = run_for_diagram(failure, record);
  const reports::Summary summary = summary_of(failure, run.result);
  const std::vector<RunEvent> events = readable_events(record);
  const HistoryFiles files = history_files(run.result, events);
  TRY(write_trace(folder / "trace.txt", run.result.trace, head_text(summary)));
  if (!files.history.empty()) TRY(save_text(folder / "history.jsonl", files.history));
  if (!files.picture.empty()) TRY(save_text(folder / "finding.dot", head_text(summary, "// ") + files.picture));
  return write_reports(folder, summary, run.diagram, events, files.timelines);
}

Result<> write_crash(const std::filesystem::path& folder, const Failure& failure, const RunRecord& record,
                     const std::string& how) {
  const std::vector<RunEvent> events = readable_events(record);
  const std::string timeline =
      events_text(std::span(events).last(std::min(events.size(), last_events))) + "              > its process was " + how + "\n";
  const reports::Diagram diagram = diagram_of_events(events);
  reports::Summary summary = summary_of_crash(failure, how, record.last_words);
  summary.details += "\nwhat happened before (all of it is in events.txt):\n" + timeline;
  std::vector<reports::Cause>& chain = summary.explanation.chain;
  if (chain.empty()) chain.push_back({reports::Cause::Kind::violation, diagram.end.time_since_epoch(), "", "", summary.headline});
  if (!record.last_words.empty()) TRY(save_text(folder / "stderr.txt", record.last_words));
  return write_reports(folder, summary, diagram, events, timeline);
}

}  // namespace

Result<> write_artifact(const std::string& folder, const Failure& asked, const RunRecord& record) {
  const std::filesystem::path path(folder);
  TRY(prepare_folder(path));
  Failure failure = asked;
  if (failure.command.empty()) failure.command = shell_quote(failure.program) + " run " + shell_quote(path / "report.html");
  std::error_code ignored;
  for (const char* stale : {"trace.txt", "history.jsonl", "finding.dot", "stderr.txt"})
    std::filesystem::remove(path / stale, ignored);
  if (!record.outcome.crash.empty()) return write_crash(path, failure, record, record.outcome.crash);
  Result<> outcome = in_own_process([&] { return run_and_write(path, failure, record); });
  if (!outcome && outcome.error() == Errc::internal) outcome = write_crash(path, failure, record, outcome.error().detail);
  return outcome;
}

Result<> write_trace(const std::string& path, const sim::RunLog& trace, const std::string& head) {
  std::ofstream file(path);
  file << head;
  for (std::size_t i = 0; i < trace.records().size(); ++i) file << trace.format(i) << '\n';
  file.flush();
  if (!file) return Error(Errc::io_error, "cannot write " + path);
  return {};
}

}  // namespace faultline::harness
