#include "cli/histories/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "base/names/printable.h"
#include "base/sort.h"
#include "cli/common/conclude.h"
#include "cli/common/interruption.h"
#include "cli/common/process_limits.h"
#include "cli/common/progress.h"
#include "cli/histories/check_file.h"
#include "cli/histories/check_report.h"
#include "cli/histories/check_task.h"
#include "cli/histories/corpus_manifest.h"
#include "cli/histories/replay_command.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/campaign/worker_pool.h"
#include "harness/report/index.h"
#include "reports/json_text.h"

namespace faultline::cli {
namespace {

using Outcome = FileReport::Outcome;

constexpr std::string_view manifest_name = "manifest.json";

struct Job {
  FileTask task;
  std::optional<Expectation> expected;
  FileReport report;
  bool is_done = false;
};

// Returns the jobs. A folder is expanded to its files, and a manifest to its entries.
Result<std::vector<Job>> jobs_of(const CheckOptions& options, const FileTask& common) {
  std::vector<std::string> paths;
  for (const std::string& file : options.files) {
    std::error_code ignored;
    if (!std::filesystem::is_directory(file, ignored)) {
      paths.push_back(file);
      continue;
    }

    std::vector<std::string> inside;
    for (const auto& entry : std::filesystem::directory_iterator(file, ignored)) {
      if (entry.is_regular_file(ignored)) inside.push_back(entry.path().string());
    }
    if (inside.empty()) return Error(Errc::not_found, file + ": no history is in this folder");
    sort_range(inside);
    paths.insert(paths.end(), inside.begin(), inside.end());
  }

  if (options.merge) {
    std::erase_if(paths, [](const std::string& path) {
      return std::filesystem::path(path).filename() == manifest_name;
    });
    if (paths.empty()) return std::vector<Job>();
    Job job{common, std::nullopt, {}};
    job.task.paths = paths;
    return std::vector<Job>{job};
  }

  std::map<std::string, ManifestEntry> expected;
  for (const std::string& path : paths) {
    if (std::filesystem::path(path).filename() != manifest_name) continue;
    for (ManifestEntry& entry : TRY(read_manifest(path))) {
      std::string listed = entry.task.name();
      expected.insert_or_assign(std::move(listed), std::move(entry));
    }
  }

  const bool chooses_check = common.workload || common.is_level_given || common.initial ||
                             !common.tolerated.empty() || !common.promises.texts.empty();
  if (chooses_check && !expected.empty())
    return Error(Errc::invalid_argument,
                 fmt::format("{} states how its histories are checked, so the options that choose "
                             "a checker or its rules would have no effect; pass the files alone",
                             manifest_name));

  std::vector<Job> jobs;
  for (const std::string& path : paths) {
    if (std::filesystem::path(path).filename() == manifest_name) continue;
    Job job{common, std::nullopt, {}};
    job.task.paths = {path};
    if (const auto entry = expected.find(path); entry != expected.end()) {
      job.expected = entry->second.expected;
      job.task.format = entry->second.task.format;
      job.task.workload = entry->second.task.workload;
      job.task.level = entry->second.task.level;
      job.task.tolerated = entry->second.task.tolerated;
      job.task.promises = entry->second.task.promises;
      job.task.initial = entry->second.task.initial;
      expected.erase(entry);
    }
    jobs.push_back(std::move(job));
  }

  // Files that a manifest lists are checked even if only the manifest was given.
  for (auto& [path, entry] : expected) {
    Job job{common, entry.expected, {}};
    job.task.paths = {path};
    job.task.format = entry.task.format;
    job.task.workload = entry.task.workload;
    job.task.level = entry.task.level;
    job.task.tolerated = entry.task.tolerated;
    job.task.promises = entry.task.promises;
    job.task.initial = entry.task.initial;
    jobs.push_back(std::move(job));
  }
  return jobs;
}

/// Returns whether the result differs from the manifest's expectation. Without a manifest entry,
/// the history is expected to be valid.
bool is_wrong(const Job& job) {
  if (job.expected) return !mismatch(*job.expected, job.report).empty();
  return job.report.outcome != Outcome::valid;
}

// Checks each file in a separate process, because a check may crash. A job stays undone after an
// interruption, or if no process can be started.
void check_all(std::vector<Job>& jobs, unsigned processes, const Interruption& interruption) {
  jobs.front().task.show_progress = jobs.size() == 1;
  std::size_t done = 0;
  std::size_t wrong = 0;
  Progress progress(jobs.size(), "histories");
  const auto settle = [&](std::uint64_t index, FileReport report) {
    // The signal may have reached the worker too, and ended its read.
    const bool is_unread =
        report.outcome == Outcome::bad_input || report.outcome == Outcome::crashed;
    if (is_unread && interruption.requested()) return;
    Job& job = jobs[index];
    job.report = std::move(report);
    job.is_done = true;
    ++done;
    wrong += is_wrong(job) ? 1 : 0;
  };

  const auto work = [&](std::uint64_t index) { return to_message(check_file(jobs[index].task)); };
  harness::run_in_workers(
      {0, jobs.size() - 1}, processes, work,
      {.on_result = [&](std::uint64_t index,
                        const std::string& response) { settle(index, file_report_from(response)); },
       .on_crash =
           [&](std::uint64_t index, const std::string& how) {
             settle(index, crashed_check(jobs[index].task.name(), how));
           },
       .on_tick =
           [&] {
             if (jobs.size() > 1) progress.show(done, fmt::format(", {} not valid", wrong));
           },
       .enough = [&] { return interruption.requested(); }});

  for (Job& job : jobs) {
    if (job.is_done) continue;
    job.report = interruption.requested() ? out_of_reach(job.task.name(), "interrupted")
                                          : crashed_check(job.task.name(), "not started");
    job.is_done = !interruption.requested();
  }
}

reports::Part part_of_history(const Job& job) {
  using reports::Part;
  const FileReport& report = job.report;
  const std::string name = job.task.name();
  if (!job.expected || report.outcome == Outcome::crashed) return part_of_report(name, report);

  const std::string problem = mismatch(*job.expected, report);
  if (!problem.empty()) return Part::not_passed(name, reports::Outcome::failed, problem);
  return Part::done(name, 1 + job.expected->anomalies.size());
}

std::string history_counts_text(const std::vector<Job>& jobs) {
  const auto count = [&](Outcome outcome) {
    return std::ranges::count_if(jobs,
                                 [&](const Job& job) { return job.report.outcome == outcome; });
  };
  const auto crashes = count(Outcome::crashed);
  return fmt::format("{} histories: {} valid, {} invalid, {} unknown, {} bad input{}", jobs.size(),
                     count(Outcome::valid), count(Outcome::invalid), count(Outcome::unknown),
                     count(Outcome::bad_input),
                     crashes > 0 ? fmt::format(", {} crashed", crashes) : "");
}

bool is_single_history(const std::vector<Job>& jobs) {
  return jobs.size() == 1 && !jobs.front().expected;
}

std::string headline_of_histories(const std::vector<Job>& jobs) {
  if (is_single_history(jobs)) return jobs.front().report.headline;
  const auto is_listed = [](const Job& job) { return job.expected.has_value(); };
  const auto is_as_listed = [](const Job& job) { return job.expected && !is_wrong(job); };
  if (std::ranges::none_of(jobs, is_listed)) return history_counts_text(jobs);
  return fmt::format("{} of {} are as the manifest says", std::ranges::count_if(jobs, is_as_listed),
                     std::ranges::count_if(jobs, is_listed));
}

reports::Conclusion conclusion_of_histories(const std::vector<Job>& jobs) {
  reports::Conclusion conclusion(jobs.size(), "histories");
  for (const Job& job : jobs) {
    if (!job.is_done) continue;
    reports::Part part = part_of_history(job);
    part.file = job.task.paths.front();
    part.details = job.report.text();
    if (!job.report.failures.empty()) part.rule = job.report.failures.front();
    conclusion.add(std::move(part));
    if (!job.report.unwritten_page.empty())
      conclusion.record_output("--out", Error(Errc::io_error, job.report.unwritten_page));
  }

  if (std::ranges::all_of(jobs, &Job::is_done)) {
    conclusion.set_headline(headline_of_histories(jobs));
  } else {
    conclusion.interrupt();
  }
  return conclusion;
}

void print_histories_json(const std::vector<Job>& jobs, const reports::Conclusion& conclusion) {
  const nlohmann::ordered_json of_all = conclusion_json(conclusion);
  for (const Job& job : jobs) {
    nlohmann::ordered_json json = job.report.json;
    json["conclusion"] = of_all;
    fmt::print("{}\n", reports::json_text(json));
  }
}

std::FILE* stream_for(const FileReport& report) {
  const bool is_error = report.outcome == Outcome::bad_input || report.outcome == Outcome::crashed;
  return is_error ? stderr : stdout;
}

// Prints the full report for a single file. For several files, prints one line per file, the full
// report for the first few files with a wrong result, and then the headline.
void print_histories(const std::vector<Job>& jobs, const reports::Conclusion& conclusion) {
  if (is_single_history(jobs)) {
    const FileReport& report = jobs.front().report;
    return fmt::print(stream_for(report), "{}\n{}{}", conclusion.headline(), report.body,
                      report.body.empty() ? "" : "\n");
  }

  constexpr std::size_t reports_shown = 5;
  std::size_t shown = 0;
  for (const Job& job : jobs) {
    if (!job.is_done || (job.expected && !is_wrong(job))) continue;
    const std::string name = printable(job.task.name());
    if (job.expected) fmt::print("{}: {}\n", name, mismatch(*job.expected, job.report));
    if (is_wrong(job) && shown++ < reports_shown) {
      fmt::print(stream_for(job.report), "{}\n", job.report.text());
    } else {
      fmt::print("{}: {}\n", name, outcome_text(job.report.outcome, job.report.impact));
    }
  }
  if (std::ranges::any_of(jobs, [](const Job& job) { return job.expected.has_value(); }))
    fmt::print("{}\n", history_counts_text(jobs));
  fmt::print("{}\n", conclusion.headline());
}

void assign_memory(const CheckOptions& options, std::vector<Job>& jobs) {
  constexpr std::uint64_t usual_bytes = std::uint64_t{2} << 30;
  const std::uint64_t at_once = std::min<std::uint64_t>(options.jobs, jobs.size());
  const std::uint64_t bytes =
      options.memory_bytes > 0 ? options.memory_bytes : memory_within_cgroup(usual_bytes, at_once);
  for (Job& job : jobs) job.task.memory_bytes = bytes;
}

Result<> write_picture(const std::string& path, const std::vector<Job>& jobs) {
  const auto sampled =
      std::ranges::find_if(jobs, [](const Job& job) { return !job.report.dot.empty(); });
  if (sampled == jobs.end()) {
    std::fprintf(stderr, "%s: not written, there is no finding with a graph to draw\n",
                 path.c_str());
    return {};
  }

  return harness::save_text(path, sampled->report.dot);
}

// The page of a single history goes directly into the output folder. Several histories get one
// subfolder each, and an index.
Result<> assign_report_folders(const CheckOptions& options, std::vector<Job>& jobs) {
  if (jobs.size() > 1) TRY(harness::check_output(options.out + "/index.html"));
  std::map<std::string, int> taken;
  for (Job& job : jobs) {
    std::string name = std::filesystem::path(job.task.paths.front()).filename().string();
    if (const int number = ++taken[name]; number > 1) name += fmt::format("-{}", number);
    job.task.out = jobs.size() == 1 ? options.out : options.out + "/" + name;
    job.task.options = replay_options(job.task, options);
    TRY(harness::check_output(job.task.out + "/report.html"));
  }

  std::set<std::filesystem::path> inputs;
  std::error_code ignored;
  for (const Job& job : jobs) {
    for (const std::string& path : job.task.paths)
      inputs.insert(std::filesystem::weakly_canonical(path, ignored));
  }
  for (const Job& job : jobs) {
    const std::string page = job.task.out + "/report.html";
    if (inputs.contains(std::filesystem::weakly_canonical(page, ignored)))
      return Error(Errc::invalid_argument, page + " is to be checked; choose another folder");
  }
  // The old page is removed, because an unreadable history gets no new page to replace it.
  for (const Job& job : jobs) harness::remove_output(job.task.out + "/report.html");
  return {};
}

void announce_reports(const std::string& folder, bool several) {
  const std::string page = folder + (several ? "/index.html" : "/report.html");
  std::error_code ignored;
  if (std::filesystem::exists(page, ignored)) std::fprintf(stderr, "report: %s\n", page.c_str());
}

}  // namespace

ExitCode check(const CheckOptions& options) {
  const Result<FileTask> common = common_task(options);
  Result<std::vector<Job>> jobs =
      common ? jobs_of(options, *common) : Result<std::vector<Job>>(common.error());
  if (!jobs) {
    std::fprintf(stderr, "%s\n", jobs.error().detail.c_str());
    return ExitCode::usage;
  }
  if (jobs->empty()) {
    std::fprintf(stderr, "no history among the files\n");
    return ExitCode::usage;
  }

  if (!prepare_conclusion(options.ci)) return ExitCode::usage;
  if (const Result<> placed =
          options.out.empty() ? Result<>() : assign_report_folders(options, *jobs);
      !placed) {
    std::fprintf(stderr, "--out %s\n", placed.error().detail.c_str());
    return ExitCode::usage;
  }

  const auto began = std::chrono::steady_clock::now();
  assign_memory(options, *jobs);
  const Interruption interruption;
  check_all(*jobs, options.jobs, interruption);

  reports::Conclusion conclusion = conclusion_of_histories(*jobs);
  if (!options.dot.empty()) conclusion.record_output("--dot", write_picture(options.dot, *jobs));
  if (!options.out.empty() && jobs->size() > 1)
    conclusion.record_output("--out", harness::write_index(options.out));

  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  const ExitCode code =
      conclude(std::move(conclusion), options.ci, "histories", took.count(),
               [&](const reports::Conclusion& final) {
                 (options.json ? print_histories_json : print_histories)(*jobs, final);
               });
  if (!options.out.empty()) announce_reports(options.out, jobs->size() > 1);
  return code;
}

}  // namespace faultline::cli
