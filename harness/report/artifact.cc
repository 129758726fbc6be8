#include "harness/report/artifact.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "base/shell_quote.h"
#include "checkers/formats/history_jsonl.h"
#include "harness/campaign/files.h"
#include "harness/campaign/own_process.h"
#include "harness/report/run_summary.h"
#include "harness/run/run.h"
#include "harness/systems/kafka/explain/observe.h"
#include "harness/systems/kafka/tolerance.h"
#include "harness/why/why.h"
#include "reports/page/page.h"
#include "reports/spacetime.h"
#include "reports/timeline.h"

namespace faultline::harness {
namespace {

using checkers::Finding;
using checkers::Happening;
using harness::RunResult;

// Kinds of findings that get a timeline; the first of each kind.
constexpr std::size_t max_timelines = 6;
// What is shown of the notes on a run that its process did not survive.
constexpr std::size_t last_notes = 60;
constexpr std::size_t last_words_bytes = 20'000;

// A picture has to fit on a screen. Of the operations it shows only the witness; the timeline has those around it.
constexpr reports::SceneLimits picture_limits{.max_operations = 0, .max_faults = 8, .max_happenings = 12};

// The first finding that operations of clients show says most in a picture.
const Finding& finding_to_draw(const std::vector<Finding>& findings) {
  const auto shown = std::ranges::find_if(findings, [](const Finding& finding) { return !finding.witness.empty(); });
  return shown == findings.end() ? findings.front() : *shown;
}

std::string picture_of(const RunResult& result, std::vector<Happening> happenings) {
  const Finding& finding = finding_to_draw(result.findings);
  // The story of a partition is told by its milestones. A finding about the quorum needs the other events.
  if (!finding.subject.empty()) std::erase_if(happenings, [](const Happening& happening) { return !happening.milestone; });
  return reports::spacetime_dot(result.history, finding, happenings, picture_limits);
}

std::string timelines_text(const RunResult& result, const std::vector<Happening>& happenings) {
  std::string text;
  std::set<std::string> kinds;
  for (const Finding& finding : result.findings) {
    if (kinds.size() == max_timelines || !kinds.insert(finding.anomaly).second) continue;
    text += fmt::format("{}{}:\n", text.empty() ? "" : "\n", finding.anomaly);
    text += reports::timeline_text(result.history, finding, happenings);
  }
  return text;
}

// The events of a run, written down as they happen.
class Notes {
 public:
  explicit Notes(const std::filesystem::path& path) : path_(path), file_(path, std::ios::binary) {}

  void add(const Happening& happening) {
    all_.push_back(happening);
    file_ << reports::happening_line(happening) << std::flush;
  }

  /// Times count from now on: what was written before is written again.
  void begin(Duration set_up_time) {
    file_ = std::ofstream(path_, std::ios::binary);
    for (Happening& happening : std::exchange(all_, {})) {
      happening.at -= set_up_time;
      add(happening);
    }
  }

  const std::vector<Happening>& all() const { return all_; }

 private:
  const std::filesystem::path path_;
  std::ofstream file_;
  std::vector<Happening> all_;
};

std::string last_lines(const std::string& text, std::size_t count) {
  std::size_t begin = text.size();
  for (std::size_t lines = 0; begin > 0; --begin) {
    if (text[begin - 1] == '\n' && begin < text.size() && ++lines == count) break;
  }
  return text.substr(begin);
}

// Reads back what Notes wrote.
reports::Diagram diagram_of_notes(const std::string& notes) {
  reports::Diagram diagram;
  std::set<std::string> lanes;
  std::istringstream lines(notes);
  double seconds = 0;
  for (std::string line; lines >> seconds && std::getline(lines, line);) {
    constexpr std::string_view fault = " s  ! ";
    diagram.end = Time(std::chrono::round<Duration>(std::chrono::duration<double>(seconds)));
    diagram.begin = std::min(diagram.begin, diagram.end);
    const std::size_t colon = line.find(": ");
    if (colon == std::string::npos || line.ends_with("---")) continue;
    const std::string& lane = *lanes.insert(line.substr(fault.size(), colon - fault.size())).first;
    if (line.starts_with(fault)) {
      diagram.faults.push_back({line.substr(colon + 2), lane, diagram.end, diagram.end});
    } else {
      diagram.marks.push_back({.at = diagram.end, .lane = lane, .text = line.substr(colon + 2)});
    }
  }
  for (const std::string& lane : lanes) diagram.lanes.push_back({lane, false});
  return diagram;
}

// The files that every artifact has.
Result<> write_reports(const std::filesystem::path& folder, const reports::Summary& summary, const reports::Diagram& diagram,
                       const std::string& events, const std::string& timeline) {
  const std::string head = head_text(summary);
  TRY(save_text(folder / "scenario.toml", head_text(summary, "# ") + summary.scenario));
  TRY(save_text(folder / "events.txt", head + events));
  TRY(save_text(folder / "timeline.txt", head + timeline));
  TRY(save_text(folder / "report.txt", summary_text(summary)));
  TRY(save_text(folder / "report.json", summary_json(summary)));
  return save_text(folder / "report.html", page_html(summary, diagram));
}

// In a process of its own. If that dies on the way, it leaves what it has said, and the events up to there.
Result<> run_and_write(const std::filesystem::path& folder, Failure failure) {
  if (std::freopen((folder / "stderr.txt").c_str(), "w", stderr) == nullptr)
    return Error(Errc::io_error, folder.string() + ": stderr.txt cannot be written");
  std::setvbuf(stderr, nullptr, _IONBF, 0);
  Notes notes(folder / "events.txt");
  const RunResult result = harness::run_scenario(failure.scenario, failure.seed,
                                                 {.keep_trace = true,
                                                  .on_happening = [&](const Happening& happening) { notes.add(happening); },
                                                  .on_begin = [&](Duration set_up_time) { notes.begin(set_up_time); }});
  const Finding finding = finding_to_report(failure, result);
  if (failure.explanation.chain.empty() && !finding.anomaly.empty()) {
    const Result<reports::Explanation> known =
        explain(finding.failure ? failure.scenario : harness::forbidding_loss(failure.scenario), failure.seed,
                {.rule = finding.anomaly, .budget = {}});
    if (known) failure.explanation = *known;
  }
  const reports::Summary summary = summary_of(failure, result);
  TRY(write_trace(folder / "trace.txt", result.trace, head_text(summary)));
  TRY(save_text(folder / "history.jsonl", formats::write_history(result.history)));
  if (!result.findings.empty())
    TRY(save_text(folder / "finding.dot", head_text(summary, "// ") + picture_of(result, notes.all())));
  std::string events;
  for (const Happening& happening : notes.all()) events += reports::happening_line(happening);
  return write_reports(folder, summary, observe(failure.scenario, result, notes.all(), finding, summary.explanation.chain),
                       events, timelines_text(result, notes.all()));
}

Result<> write_crash(const std::filesystem::path& folder, const Failure& failure, const std::string& how) {
  const std::string events = TRY(load_text(folder / "events.txt", SIZE_MAX));
  const std::string words = TRY(load_text(folder / "stderr.txt", last_words_bytes));
  const std::string timeline = last_lines(events, last_notes) + "              > its process was " + how + "\n";
  const reports::Diagram diagram = diagram_of_notes(events);
  reports::Summary summary = summary_of_crash(failure, how, words);
  summary.details += "\nwhat happened before (all of it is in events.txt):\n" + timeline;
  std::vector<reports::Cause>& chain = summary.explanation.chain;
  if (chain.empty()) chain.push_back({reports::Cause::Kind::violation, diagram.end.time_since_epoch(), "", "", summary.headline});
  return write_reports(folder, summary, diagram, events, timeline);
}

}  // namespace

Failure failure_of(const Shrunk& shrunk, const reports::Explanation& explanation, const Failure& found) {
  const std::string left = fmt::format(": {} of {} faults are left", shrunk.scenario.faults.size(), shrunk.faults_before);
  const std::string origin =
      fmt::format("Shrunk from seed {} of {}{}{}.", found.seed, found.scenario.name, shrunk.faults_before == 0 ? "" : left,
                  shrunk.minimal ? "" : ", and the search was not finished");
  return {.scenario = shrunk.scenario,
          .seed = shrunk.seed,
          .rule = shrunk.rule,
          .program = found.program,
          .settings = found.settings,
          .origin = found.origin.empty() ? origin : found.origin + " " + origin,
          .needs = shrunk.needs,
          .explanation = explanation,
          .harm_as_found = found.harm_as_found.value_or(shrunk.harm_before)};
}

Result<> write_artifact(const std::string& folder, const Failure& asked) {
  const std::filesystem::path path(folder);
  Failure failure = asked;
  if (failure.command.empty()) failure.command = shell_quote(failure.program) + " run " + shell_quote(path / "report.html");
  std::error_code ignored;
  for (const char* stale : {"trace.txt", "history.jsonl", "finding.dot"}) std::filesystem::remove(path / stale, ignored);
  for (const char* notes : {"events.txt", "stderr.txt"}) TRY(save_text(path / notes, ""));
  Result<> outcome = in_own_process([&] { return run_and_write(path, failure); });
  if (!outcome && outcome.error() == Errc::internal) outcome = write_crash(path, failure, outcome.error().detail);
  if (std::filesystem::is_empty(path / "stderr.txt", ignored)) std::filesystem::remove(path / "stderr.txt", ignored);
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
