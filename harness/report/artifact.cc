#include "harness/report/artifact.h"

#include <fmt/format.h>
#include <algorithm>

#include <filesystem>
#include <fstream>
#include <span>
#include <vector>

#include "harness/campaign/masked_output.h"
#include "harness/campaign/output_files.h"
#include "harness/campaign/own_process.h"
#include "harness/campaign/shared_queue.h"
#include "harness/report/file_hashes.h"
#include "harness/report/history_files.h"
#include "harness/report/replay.h"
#include "harness/report/run_diagram.h"
#include "harness/report/run_summary.h"
#include "harness/scenario/document.h"
#include "harness/system.h"
#include "harness/why/causal_chain.h"
#include "reports/html/report.h"
#include "reports/timeline.h"

namespace faultline::harness {
namespace {

// The number of events that the timeline of a crash shows.
constexpr std::size_t last_events = 60;
constexpr const char* logs_folder = "logs";
constexpr const char* data_folder = "data";
constexpr const char* artifact_names[] = {
    "report.html",  "report.json", "report.txt",    "scenario.toml", "events.txt",
    "timeline.txt", "trace.txt",   "history.jsonl", "finding.dot",   "stderr.txt",
    "expected.txt", "output.txt",  "output.diff"};
constexpr std::size_t names_of_each_artifact = 6;  // They come first.

// Returns the events to show. It omits the `step` events that are not in `chain`, because they are
// too numerous, and `circumstance` events, whose texts are not sentences.
std::vector<RunEvent> readable_events(const RunRecord& record,
                                      std::span<const reports::Cause> chain) {
  std::vector<RunEvent> events = record.events;
  std::erase_if(events, [&](const RunEvent& event) {
    return event.role == RunEvent::Role::circumstance ||
           (event.role == RunEvent::Role::step && !is_in_chain(event, chain));
  });
  return events;
}

std::string events_text(std::span<const RunEvent> events) {
  std::string text;
  for (const RunEvent& event : events) text += reports::event_line(event);
  return text;
}

void print_trace(std::ostream& file, const sim::RunLog& trace) {
  for (std::size_t i = 0; i < trace.records().size(); ++i) file << trace.format(i) << '\n';
}

bool runs_in_real_time(const Scenario& scenario) {
  return !std::ranges::all_of(external_programs_of(scenario), &ExternalProgram::is_isolated);
}

std::string command_of_report(const Failure& failure) {
  if (!failure.command.empty()) return failure.command;
  const bool in_real_time = runs_in_real_time(failure.scenario);
  const std::string_view file = in_real_time ? reports::own_scenario_name : report_file_name;
  return replay_command(failure.program, std::string(file)) +
         (in_real_time ? fmt::format(" --seed {}", failure.seed) : "") +
         (failure.rule == failure::not_deterministic ? " --twice" : "") +
         (failure.scenario.real ? " --real" : "");
}

void add_replay(const Failure& failure, reports::Summary& summary) {
  summary.in_real_time = runs_in_real_time(failure.scenario);
  summary.command = command_of_report(failure);
  if (summary.in_real_time)
    summary.settings.push_back(
        fmt::format("needs your copy of the scenario as {}", reports::own_scenario_name));
  summary.settings.append_range(needs_of_replay(failure.scenario));
}

// Writes the files that every artifact has.
Result<> write_reports(const std::filesystem::path& folder, const reports::Summary& summary,
                       const reports::Diagram& diagram, std::span<const RunEvent> events,
                       const std::string& timeline) {
  keep_public(summary.scenario + summary.scenario_as_run);
  const std::string head = head_text(summary);
  TRY(save_output(folder / "scenario.toml", toml_comment(head) + summary.scenario));
  TRY(save_output(folder / "events.txt", head + events_text(events)));
  TRY(save_output(folder / "timeline.txt", head + timeline));
  TRY(save_output(folder / "report.txt", summary_text(summary)));
  TRY(save_output(folder / "report.json", summary_json(summary)));
  return save_output(folder / "report.html", render_report(summary, diagram));
}

Result<> write_program_files(const std::filesystem::path& folder, const RunResult& result) {
  for (const auto& [name, content] : result.program.files) TRY(save_output(folder / name, content));
  for (const auto& [node, lines] : result.program.logs) {
    TRY(write_output(folder / logs_folder / (node + ".log"), [&](std::ostream& file) {
      for (const PrintedLine& line : lines) {
        const std::chrono::duration<double> at = line.at - Time(result.set_up_time);
        file << fmt::format("{:10.6f}  {}\n", at.count(), line.text);
      }
      return Result<>();
    }));
  }
  return {};
}

Result<> write_run(const std::filesystem::path& folder, const Failure& failure,
                   const RunRecord& record, const SampledRun& run) {
  reports::Summary summary = summary_of(failure, run.result);
  add_replay(failure, summary);
  summary.read_files = hash_files(run.result.program.read_paths);
  const std::vector<RunEvent> events = readable_events(record, failure.explanation.chain);
  const HistoryFiles files = history_files(run.result, events);

  if (!summary.is_real) {
    TRY(write_output(folder / "trace.txt", [&](std::ostream& file) {
      print_trace(file << head_text(summary), run.result.trace);
      return Result<>();
    }));
  }
  if (!files.history.empty()) TRY(save_output(folder / "history.jsonl", files.history));
  if (!files.picture.empty())
    TRY(save_output(folder / "finding.dot", head_text(summary, "// ") + files.picture));
  TRY(write_program_files(folder, run.result));
  return write_reports(folder, summary, run.diagram, events, files.timelines);
}

Result<> write_crash(const std::filesystem::path& folder, const Failure& failure,
                     const RunRecord& record, const std::string& how) {
  const std::vector<RunEvent> events = readable_events(record, failure.explanation.chain);
  const std::string timeline =
      events_text(std::span(events).last(std::min(events.size(), last_events))) +
      "              > its process was " + how + "\n";
  const reports::Diagram diagram = diagram_of_events(events);

  reports::Summary summary = summary_of_crash(failure, how, record.last_words);
  add_replay(failure, summary);
  summary.details += "\nwhat happened before (all of it is in events.txt):\n" + timeline;
  std::vector<reports::Cause>& chain = summary.explanation.chain;
  if (chain.empty())
    chain.push_back({reports::Cause::Kind::violation, diagram.end.time_since_epoch(), "", "",
                     summary.headline});

  if (!record.last_words.empty()) TRY(save_output(folder / "stderr.txt", record.last_words));
  return write_reports(folder, summary, diagram, events, timeline);
}

Result<> make_room(const std::filesystem::path& folder, const Failure& failure) {
  TRY(prepare_artifact_folder(folder));
  keep_public(std::filesystem::absolute(folder).string() + "\n" + command_of_report(failure));
  // The files that each artifact has are replaced only when the new ones are ready.
  for (const std::filesystem::path& file : artifact_files(folder)) {
    if (std::ranges::count(std::span(artifact_names).first(names_of_each_artifact), file) == 0)
      remove_output(folder / file);
  }
  return {};
}

}  // namespace

Result<> prepare_artifact_folder(const std::string& folder) {
  return prepare_folder(folder, {std::begin(artifact_names), std::end(artifact_names)});
}

std::vector<std::filesystem::path> artifact_files(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> files(std::begin(artifact_names), std::end(artifact_names));
  std::error_code no_logs;
  for (const auto& log : std::filesystem::directory_iterator(folder / logs_folder, no_logs))
    files.push_back(logs_folder / log.path().filename());
  for (const auto& file :
       std::filesystem::recursive_directory_iterator(folder / data_folder, no_logs))
    files.push_back(file.path().lexically_relative(folder));
  std::erase_if(files, [&](const auto& file) { return !is_own_output(folder / file); });
  return files;
}

void remove_artifact(const std::filesystem::path& folder) {
  for (const std::filesystem::path& file : artifact_files(folder)) remove_output(folder / file);
  remove_folder_without_outputs(folder / logs_folder);
}

Result<> write_artifact_of(const std::string& folder, const Failure& failure,
                           const RunRecord& record, const SampledRun& run) {
  TRY(make_room(folder, failure));
  return write_run(folder, failure, record, run);
}

Result<std::optional<std::uint64_t>> write_artifact(const std::string& folder,
                                                    const Failure& failure,
                                                    const RunRecord& record) {
  const std::filesystem::path path(folder);
  TRY(make_room(folder, failure));

  SharedQueue hashes;
  Result<> outcome = Error(Errc::internal, record.outcome.crash);
  if (record.outcome.crash.empty()) {
    outcome = in_own_process([&] {
      const SampledRun run = run_for_diagram(failure, record);
      if (hashes.usable()) hashes.push({run.result.hash, ""});
      return write_run(path, failure, record, run);
    });
  }
  if (!outcome && outcome.error() == Errc::internal)
    outcome = write_crash(path, failure, record, outcome.error().detail);
  TRY(outcome);
  return hashes.pop().transform([](const SharedQueue::Message& hash) { return hash.tag; });
}

Result<> write_history_and_logs(const std::string& folder, const RunResult& result) {
  const std::filesystem::path path(folder);
  if (const std::string history = result.history_text(); !history.empty())
    TRY(save_output(path / "history.jsonl", history));
  return write_program_files(path, result);
}

Result<> write_trace(const std::string& path, const sim::RunLog& trace) {
  std::ofstream file(path);
  TRY(write_masked(file, [&](std::ostream& stream) {
    print_trace(stream, trace);
    return Result<>();
  }));
  file.flush();
  if (!file) return Error(Errc::io_error, "cannot write " + path);
  return {};
}

}  // namespace faultline::harness
