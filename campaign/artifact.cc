#include "campaign/artifact.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <utility>
#include <vector>

#include "campaign/seed_report.h"
#include "checkers/formats/history_jsonl.h"
#include "reports/spacetime.h"
#include "reports/timeline.h"
#include "trial/draw.h"
#include "trial/scenario_file.h"
#include "trial/trial.h"

namespace faultline::campaign {
namespace {

using checkers::Finding;
using checkers::Happening;
using trial::RunResult;

// Events of the simulator that go into a report.
constexpr std::size_t last_events = 2000;
// Kinds of findings that get a timeline; the first of each kind.
constexpr std::size_t max_timelines = 6;
// What is shown of the notes on a run that its process did not survive.
constexpr std::size_t last_notes = 60;

// A picture has to fit on a screen. Of the operations it shows only the witness; the timeline has those around it.
constexpr reports::SceneLimits picture_limits{.max_operations = 0, .max_faults = 8, .max_happenings = 12};

Result<> write_file(const std::filesystem::path& path, const std::string& content) {
  std::ofstream file(path, std::ios::binary);
  file << content;
  file.flush();
  if (!file) return Error(Errc::io_error, path.string() + ": cannot be written");
  return {};
}

std::string read_file(const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  std::ostringstream text;
  text << file.rdbuf();
  return text.str();
}

// The scenario of one run, with everything that was drawn made explicit.
std::string scenario_text(trial::Scenario drawn, std::uint64_t seed, const std::string& how,
                          const std::vector<Finding>& findings) {
  std::string header =
      fmt::format("# One run of '{}' with everything that was drawn made explicit.\n# Run it with --seed {}, as it was: {}.\n",
                  drawn.name, seed, how);
  // What is expected of it is what it has shown.
  trial::Expect& expect = drawn.expect;
  expect = {};
  for (const Finding& finding : findings) {
    if (expect.finding.empty()) {
      expect.finding = finding.anomaly;
    } else if (finding.anomaly != expect.finding && std::ranges::find(expect.also, finding.anomaly) == expect.also.end()) {
      expect.also.push_back(finding.anomaly);
    }
  }
  if (!expect.finding.empty()) header += "# It must find that again; a valid run would be the news.\n";
  return header + "\n" + trial::write_scenario(drawn);
}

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

std::string report_text(const RunResult& result, const std::string& timelines) {
  std::string text = details_of(result);
  if (!timelines.empty()) text += "\nwhat happened around it (all of it is in events.txt):\n" + timelines;
  text += "\nthe last events of the simulator:\n";
  for (const std::string& event : result.last_events) text += "  " + event + "\n";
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
  bool written() const { return file_.good(); }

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

}  // namespace

Result<> write_artifact(const std::string& folder, const trial::Scenario& scenario, std::uint64_t seed) {
  const std::filesystem::path path(folder);
  std::error_code failure;
  std::filesystem::create_directories(path, failure);
  if (failure) return Error(Errc::io_error, folder + ": " + failure.message());
  // A process that dies on the way leaves what it has said, and the events up to there.
  if (std::freopen((path / "stderr.txt").c_str(), "w", stderr) == nullptr)
    return Error(Errc::io_error, folder + ": stderr.txt cannot be written");
  Notes notes(path / "events.txt");
  const RunResult result = trial::run_trial(scenario, seed,
                                            {.last_events = last_events,
                                             .on_happening = [&](const Happening& happening) { notes.add(happening); },
                                             .on_begin = [&](Duration set_up_time) { notes.begin(set_up_time); }});
  if (!notes.written()) return Error(Errc::io_error, folder + ": events.txt cannot be written");
  std::filesystem::remove(path / "stderr.txt", failure);
  const std::string how = fmt::format("verdict {}, hash 0x{:016x}", to_string(result.outcome), result.hash);
  TRY(write_file(path / "scenario.toml", scenario_text(result.drawn, result.seed, how, result.findings)));
  const std::string timelines = timelines_text(result, notes.all());
  TRY(write_file(path / "report.txt", report_text(result, timelines)));
  TRY(write_file(path / "history.jsonl", formats::write_history(result.history)));
  if (result.findings.empty()) return {};
  TRY(write_file(path / "timeline.txt", timelines));
  return write_file(path / "finding.dot", picture_of(result, notes.all()));
}

Result<> finish_crashed_artifact(const std::string& folder, const trial::Scenario& scenario, std::uint64_t seed,
                                 const std::string& how) {
  const std::filesystem::path path(folder);
  const std::string timeline =
      last_lines(read_file(path / "events.txt"), last_notes) + "              > its process was " + how + "\n";
  TRY(write_file(path / "scenario.toml",
                 scenario_text(trial::draw(scenario, seed).scenario, seed, "its process was " + how, {})));
  TRY(write_file(path / "timeline.txt", timeline));
  return write_file(path / "report.txt", "its process was " + how + ", and said:\n" + read_file(path / "stderr.txt") +
                                             "\nwhat happened before (all of it is in events.txt):\n" + timeline);
}

}  // namespace faultline::campaign
