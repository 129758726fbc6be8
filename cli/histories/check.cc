#include "cli/histories/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>

#include "base/suggest.h"
#include "cli/common/process_limits.h"
#include "cli/common/progress.h"
#include "cli/histories/check_file.h"
#include "cli/histories/corpus_manifest.h"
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
};

std::string did_you_mean(std::string_view word, std::span<const std::string_view> known) {
  const std::string_view near = closest_word(word, known);
  return near.empty() ? fmt::format("; there are {}", fmt::join(known, ", "))
                      : fmt::format("; did you mean {}?", near);
}

Result<std::optional<formats::Workload>> chosen_workload(const CheckOptions& options) {
  const int choices = (options.model.empty() ? 0 : 1) + (options.log ? 1 : 0) +
                      (options.list_append ? 1 : 0) + (options.rw_register ? 1 : 0);
  if (choices > 1)
    return Error(Errc::invalid_argument,
                 "--model, --log, --elle-list-append and --elle-register exclude each other");

  using formats::Workload;
  using formats::WorkloadKind;
  if (options.log) return std::optional(Workload{WorkloadKind::log});
  if (options.list_append) return std::optional(Workload{WorkloadKind::list_append});
  if (options.rw_register) return std::optional(Workload{WorkloadKind::rw_register});
  if (options.model.empty()) return std::optional<Workload>();
  const Result<Workload> named = formats::workload_of_model(options.model);
  if (!named) return Error(Errc::invalid_argument, "--model " + named.error().detail);
  return std::optional(*named);
}

Result<std::uint64_t> count_of(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size())
    return Error(Errc::invalid_argument, "expected a number");
  return number;
}

Result<Ratio> ratio_of(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos)
    return Error(Errc::invalid_argument, "expected a fraction such as 9/10");
  const std::uint64_t part = TRY(count_of(text.substr(0, slash)));
  const std::uint64_t whole = TRY(count_of(text.substr(slash + 1)));
  constexpr std::uint64_t most = 1'000'000'000;
  if (whole == 0 || whole > most || part > whole)
    return Error(Errc::invalid_argument, "expected a fraction from 0 to 1");
  return Ratio{static_cast<std::uint32_t>(part), static_cast<std::uint32_t>(whole)};
}

// Parses a requirement such as "acknowledged=100", "read-share=9/10" or "every-partition-polled".
Result<> require(std::string_view text, checkers::Requirements& required) {
  const std::size_t equals = text.find('=');
  const std::string_view name = text.substr(0, equals);
  const std::string_view value =
      equals == std::string_view::npos ? std::string_view() : text.substr(equals + 1);

  if (name == "acknowledged") {
    required.min_acknowledged = TRY(count_of(value));
  } else if (name == "reads") {
    required.min_records_read = TRY(count_of(value));
  } else if (name == "faults") {
    required.min_faults_overlapping = TRY(count_of(value));
  } else if (name == "read-share") {
    required.min_read_share = TRY(ratio_of(value));
  } else if (name == "indefinite-share") {
    required.max_indefinite_share = TRY(ratio_of(value));
  } else if (text == "every-partition-polled") {
    required.every_partition_polled = true;
  } else if (text == "every-partition-read-to-end") {
    required.every_partition_read_to_end = true;
  } else {
    constexpr std::string_view known[] = {"acknowledged=N",
                                          "reads=N",
                                          "faults=N",
                                          "read-share=A/B",
                                          "indefinite-share=A/B",
                                          "every-partition-polled",
                                          "every-partition-read-to-end"};
    return Error(Errc::invalid_argument, fmt::format("there are {}", fmt::join(known, ", ")));
  }
  return {};
}

// Builds the part of the task that is the same for every file.
Result<FileTask> common_task(const CheckOptions& options) {
  FileTask task;
  if (!options.format.empty()) {
    task.format = formats::parse_format(options.format);
    std::vector<std::string_view> names;
    for (const formats::Format format : formats::all_formats()) names.push_back(to_string(format));
    if (!task.format)
      return Error(Errc::invalid_argument, fmt::format("--format {}: unknown{}", options.format,
                                                       did_you_mean(options.format, names)));
  }

  task.workload = TRY(chosen_workload(options));
  if (!options.consistency.empty()) {
    const auto level = transactions::parse_consistency_level(options.consistency);
    std::vector<std::string_view> names;
    for (const transactions::ConsistencyLevel each : transactions::all_consistency_levels())
      names.push_back(to_string(each));
    if (!level)
      return Error(Errc::invalid_argument,
                   fmt::format("--consistency {}: unknown{}", options.consistency,
                               did_you_mean(options.consistency, names)));
    task.level = *level;
  }

  for (const std::string& text : options.required) {
    const Result<> added = require(text, task.required);
    if (!added)
      return Error(Errc::invalid_argument,
                   fmt::format("--require {}: {}", text, added.error().detail));
  }

  for (const std::string& name : options.tolerated) {
    if (const std::string problem = checkers::misspelt(name); !problem.empty())
      return Error(Errc::invalid_argument, fmt::format("--tolerate {}: {}", name, problem));
  }
  task.tolerated = options.tolerated;

  task.initial = options.initial;
  task.allows_commands = options.allows_commands;
  for (const std::string& text : options.promised) {
    const Result<> added = add_promise(text, task.promises);
    if (!added)
      return Error(Errc::invalid_argument,
                   fmt::format("--guarantee {}: {}", text, added.error().detail));
  }

  task.timeout_ns = Duration(std::chrono::milliseconds(options.timeout_ms)).count();
  task.picture = !options.dot.empty();
  return task;
}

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
    std::ranges::sort(inside);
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

// Checks each file in a separate process, because a check may crash. Returns whether every job got
// a report.
bool check_all(std::vector<Job>& jobs, unsigned processes) {
  jobs.front().task.show_progress = jobs.size() == 1;
  std::size_t done = 0;
  std::size_t wrong = 0;
  Progress progress(jobs.size(), "histories");
  const auto settle = [&](std::uint64_t index, FileReport report) {
    Job& job = jobs[index];
    job.report = std::move(report);
    ++done;
    wrong += is_wrong(job) ? 1 : 0;
  };

  const auto work = [&](std::uint64_t index) { return to_message(check_file(jobs[index].task)); };
  const bool started = harness::run_in_workers(
      {0, jobs.size() - 1}, processes, work,
      {.on_result = [&](std::uint64_t index,
                        const std::string& response) { settle(index, file_report_from(response)); },
       .on_crash =
           [&](std::uint64_t index, const std::string& how) {
             FileReport report;
             report.outcome = Outcome::crashed;
             report.text = fmt::format("{}: its process was {}\n", jobs[index].task.name(), how);
             report.json = reports::json_text(nlohmann::ordered_json{
                 {"file", jobs[index].task.name()}, {"verdict", "crashed"}, {"reason", how}});
             settle(index, std::move(report));
           },
       .on_tick =
           [&] {
             if (jobs.size() > 1) progress.show(done, fmt::format(", {} not valid", wrong));
           }});
  return started && done == jobs.size();
}

// Bad input takes priority, because the user has to fix the input before any verdict is meaningful.
ExitCode exit_code_of(const std::vector<Job>& jobs) {
  const auto any = [&](Outcome outcome) {
    return std::ranges::any_of(
        jobs, [&](const Job& job) { return !job.expected && job.report.outcome == outcome; });
  };
  if (std::ranges::any_of(jobs,
                          [](const Job& job) { return job.report.outcome == Outcome::crashed; }))
    return ExitCode::internal;
  if (any(Outcome::bad_input)) return ExitCode::usage;
  if (any(Outcome::invalid)) return ExitCode::invalid;
  if (std::ranges::any_of(jobs, [](const Job& job) { return job.expected && is_wrong(job); }))
    return ExitCode::invalid;
  return any(Outcome::unknown) ? ExitCode::no_verdict : ExitCode::ok;
}

void print_json(const std::vector<Job>& jobs) {
  for (const Job& job : jobs) std::printf("%s\n", job.report.json.c_str());
}

// Prints the full report for a single file. For several files, prints one line per file, and the
// full report for the first few files with a wrong result.
void print_text(const std::vector<Job>& jobs) {
  constexpr std::size_t reports_shown = 5;
  std::size_t shown = 0;
  std::size_t as_expected = 0;
  for (const Job& job : jobs) {
    const std::string problem = job.expected ? mismatch(*job.expected, job.report) : std::string();
    as_expected += job.expected && problem.empty() ? 1 : 0;
    if (job.expected) {
      if (problem.empty()) continue;
      std::printf("%s: %s\n", job.task.name().c_str(), problem.c_str());
    }

    const bool whole = jobs.size() == 1 || (is_wrong(job) && shown++ < reports_shown);
    std::FILE* to =
        job.report.outcome == Outcome::bad_input || job.report.outcome == Outcome::crashed ? stderr
                                                                                           : stdout;
    if (whole) {
      std::fprintf(to, "%s\n", job.report.text.c_str());
    } else {
      std::printf("%s: %s\n", job.task.name().c_str(),
                  outcome_text(job.report.outcome, job.report.impact).c_str());
    }
  }
  if (jobs.size() == 1 && !jobs.front().expected) return;

  const auto count = [&](Outcome outcome) {
    return std::ranges::count_if(jobs,
                                 [&](const Job& job) { return job.report.outcome == outcome; });
  };
  std::printf("%zu histories: %td valid, %td invalid, %td unknown, %td bad input\n", jobs.size(),
              count(Outcome::valid), count(Outcome::invalid), count(Outcome::unknown),
              count(Outcome::bad_input));
  const auto expected =
      std::ranges::count_if(jobs, [](const Job& job) { return job.expected.has_value(); });
  if (expected > 0) std::printf("%zu of %td are as the manifest says\n", as_expected, expected);
}

void assign_memory(const CheckOptions& options, std::vector<Job>& jobs) {
  constexpr std::uint64_t usual_bytes = std::uint64_t{2} << 30;
  const std::uint64_t at_once = std::min<std::uint64_t>(options.jobs, jobs.size());
  const std::uint64_t bytes =
      options.memory_bytes > 0 ? options.memory_bytes : memory_within_cgroup(usual_bytes, at_once);
  for (Job& job : jobs) job.task.memory_bytes = bytes;
}

bool write_picture(const std::string& path, const std::vector<Job>& jobs) {
  const auto sampled =
      std::ranges::find_if(jobs, [](const Job& job) { return !job.report.dot.empty(); });
  if (sampled == jobs.end()) {
    std::fprintf(stderr, "%s: not written, there is no finding with a graph to draw\n",
                 path.c_str());
    return true;
  }

  std::FILE* file = std::fopen(path.c_str(), "w");
  if (file == nullptr) return false;
  const bool written = std::fputs(sampled->report.dot.c_str(), file) >= 0;
  return (std::fclose(file) == 0) && written;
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
    job.task.command = options.command;
    TRY(harness::check_output(job.task.out + "/report.html"));
    // The old page is removed, because an unreadable history gets no new page to replace it.
    harness::remove_output(job.task.out + "/report.html");
  }
  return {};
}

bool announce_reports(const std::string& folder, bool several) {
  const Result<> indexed = several ? harness::write_index(folder) : Result<>();
  const std::string page = folder + (several ? "/index.html" : "/report.html");
  std::error_code ignored;
  std::fflush(stdout);
  if (!indexed) std::fprintf(stderr, "%s\n", indexed.error().detail.c_str());
  if (indexed && std::filesystem::exists(page, ignored))
    std::fprintf(stderr, "report: %s\n", page.c_str());
  return static_cast<bool>(indexed);
}

std::vector<reports::TestCase> test_cases_of(const std::vector<Job>& jobs) {
  using Status = reports::TestCase::Status;
  std::vector<reports::TestCase> cases;
  for (const Job& job : jobs) {
    const FileReport& report = job.report;
    const std::string found =
        fmt::format("{}{}{}", outcome_text(report.outcome, report.impact),
                    report.failures.empty() ? "" : ": ", fmt::join(report.failures, ", "));
    const Status wrong =
        job.expected || report.outcome == Outcome::invalid ? Status::failure : Status::error;
    const Status right = report.impact.any() && !job.expected ? Status::affected : Status::passed;
    cases.push_back({job.task.name(), job.task.paths.front(), is_wrong(job) ? wrong : right,
                     report.failures.empty() ? found : report.failures.front(),
                     job.expected ? mismatch(*job.expected, report) : found, report.text});
  }
  return cases;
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

  if (!prepare_ci(options.ci)) return ExitCode::usage;
  if (const Result<> placed =
          options.out.empty() ? Result<>() : assign_report_folders(options, *jobs);
      !placed) {
    std::fprintf(stderr, "--out %s\n", placed.error().detail.c_str());
    return ExitCode::usage;
  }

  const auto began = std::chrono::steady_clock::now();
  assign_memory(options, *jobs);
  if (!check_all(*jobs, options.jobs)) {
    std::fprintf(stderr, "not all histories were checked: no worker process is available\n");
    return ExitCode::internal;
  }

  if (options.json) {
    print_json(*jobs);
  } else {
    print_text(*jobs);
  }

  if (!options.dot.empty() && !write_picture(options.dot, *jobs)) {
    std::fprintf(stderr, "%s: cannot be written\n", options.dot.c_str());
    return ExitCode::usage;
  }
  if (!options.out.empty() && !announce_reports(options.out, jobs->size() > 1))
    return ExitCode::usage;

  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
  return tell_ci(options.ci, "histories", test_cases_of(*jobs), took.count(), exit_code_of(*jobs));
}

}  // namespace faultline::cli
