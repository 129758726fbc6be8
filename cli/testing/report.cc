// Every format is generated from the HTML report. If the report already exists, its run is not
// repeated, so the output reflects the build that produced the report.
#include "cli/testing/report.h"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <utility>

#include "cli/common/conclude.h"
#include "cli/testing/scenario_input.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/report/index.h"
#include "harness/report/replay.h"
#include "reports/conclusion.h"
#include "reports/html/ci.h"
#include "reports/html/exports.h"

namespace faultline::cli {
namespace {

std::string report_format(const ReportOptions& options, const char* otherwise) {
  if (!options.format.empty()) return options.format;
  const std::map<std::string, std::string> formats{
      {".html", "html"}, {".json", "json"}, {".xml", "junit"}, {".svg", "svg"},
      {".txt", "text"},  {".dot", "dot"},   {".gv", "dot"}};
  const auto known = formats.find(std::filesystem::path(options.out).extension().string());
  return known == formats.end() ? otherwise : known->second;
}

bool overrides_run(const FailureArgument& argument) {
  return argument.seed || !argument.settings.empty() || !argument.bugs.empty();
}

/// Returns the existing report if the argument does not change its run. Otherwise runs the
/// scenario to generate a report.
Result<std::string> html_of(const FailureArgument& argument, reports::Conclusion& conclusion) {
  InputFile input = TRY(read_input(argument.program, failure_file(argument.path)));
  if (reports::is_html(input.text) && !overrides_run(argument)) return std::move(input.text);

  const harness::Failure failure = TRY(load_failure(argument));
  std::string folder = (std::filesystem::temp_directory_path() / "faultline-XXXXXX").string();
  if (::mkdtemp(folder.data()) == nullptr)
    return Error(Errc::io_error, folder + ": cannot be made");
  const Result<harness::Failure> written =
      harness::investigate(failure, {.out = folder, .must_fail = false});
  if (!written && written.error() == Errc::io_error)
    conclusion.record_output("report.html", written.error());
  Result<std::string> page =
      written ? harness::read_stored_file(folder + "/report.html") : written.error();
  std::filesystem::remove_all(folder);
  return page;
}

std::string for_ci(const std::string& format, const std::vector<reports::TestCase>& cases) {
  return format == "junit" ? reports::junit_xml("faultline", cases)
                           : reports::github_annotations("faultline", cases);
}

Result<std::string> single_report(const ReportOptions& options, reports::Conclusion& conclusion) {
  const std::string format = report_format(options, "text");
  std::string page = TRY(html_of(options.failure, conclusion));
  const Result<reports::Summary> summary = reports::summary_in(page);
  if (!summary) return Error(Errc::malformed, options.failure.path + ": " + summary.error().detail);
  if (format == "html") {
    if (options.out.empty() || harness::is_stream(options.out)) return page;
    const std::string name = std::filesystem::path(options.out).filename().string();
    return reports::with_command(std::move(page),
                                 harness::command_for_page_at(summary->command, name));
  }
  if (format == "svg") return reports::picture_in(page);
  if (format == "dot") return reports::dot_of_report(page);
  if (format == "perfetto") return reports::trace_of_report(page);
  if (format == "text") return summary_text(*summary);
  if (format == "json") return summary_json(*summary);
  return for_ci(format, {test_case_of(*summary)});
}

Result<std::string> index_report(const ReportOptions& options, reports::Conclusion& conclusion) {
  const std::filesystem::path folder = options.failure.path;
  const std::string format = report_format(options, "html");
  if (format == "svg" || format == "dot" || format == "perfetto" || overrides_run(options.failure))
    return Error(
        Errc::invalid_argument,
        folder.string() +
            " has no report.html: svg, dot, perfetto, --seed, --set and --bug need one failure");

  if (format == "html") {
    if (!options.out.empty())
      return Error(Errc::invalid_argument, "--out: an index is always written beside its reports");
    TRY(harness::prepare_folder(folder, {"index.html"}));
    conclusion.record_output("index.html", harness::write_index(folder));
    return (folder / "index.html").string() + "\n";
  }

  const std::vector<reports::IndexEntry> entries = TRY(harness::reports_below(folder));
  std::string lines;
  std::vector<std::string> objects;
  std::vector<reports::TestCase> cases;
  for (const auto& [path, summary, is_old] : entries) {
    const char* const age = is_old ? " (old)" : "";
    lines += fmt::format("{}{}\n  {}: {}\n", (folder / path / "report.html").string(), age,
                         verdict_text(summary.verdict, summary.impact), summary.headline);
    objects.push_back(summary_json(summary));
    cases.push_back(test_case_of(summary));
    cases.back().name = path + age;
  }

  if (entries.empty())
    cases.push_back({.name = "reports",
                     .status = reports::TestCase::Status::skipped,
                     .message = "there are no reports"});
  if (format == "text") return entries.empty() ? std::string("no reports\n") : lines;
  return format == "json" ? fmt::format("[{}]\n", fmt::join(objects, ",")) : for_ci(format, cases);
}

// Records in `conclusion` each file on the way that cannot be written. Any other error is a mistake
// in the command or in a file.
Result<std::string> report_text(const ReportOptions& options, reports::Conclusion& conclusion) {
  if (!options.out.empty() && !harness::is_stream(options.out)) {
    const std::filesystem::path out = options.out;
    TRY(harness::prepare_folder(out.has_parent_path() ? out.parent_path() : ".",
                                {out.filename().string()}));
  }
  const std::string& path = options.failure.path;
  const bool many =
      std::filesystem::is_directory(path) && !std::filesystem::exists(failure_file(path));
  std::string text =
      TRY(many ? index_report(options, conclusion) : single_report(options, conclusion));
  // Replace control characters, because a malicious report could use them to hide part of a command
  // in the terminal.
  std::ranges::replace_if(
      text, [](unsigned char letter) { return letter < ' ' && letter != '\n' && letter != '\t'; },
      ' ');
  return text;
}

}  // namespace

ExitCode report(const ReportOptions& options) {
  prepare_conclusion({});
  reports::Conclusion conclusion(1, "reports");
  const Result<std::string> text = report_text(options, conclusion);
  if (!text && conclusion.outcome() != reports::Outcome::error) {
    fmt::print(stderr, "{}\n", text.error().detail);
    return ExitCode::usage;
  }

  // An empty text is a result too, because a valid report has no annotation.
  if (text) conclusion.add(reports::Part::done(options.failure.path, 1));
  if (text && !options.out.empty())
    conclusion.record_output("--out", harness::save_named_output(options.out, *text));
  return conclude(std::move(conclusion), {}, "report", 0,
                  [&](const reports::Conclusion& concluded) {
                    if (concluded.outcome() != reports::Outcome::passed)
                      return fmt::print(stderr, "{}\n", concluded.reason());
                    if (options.out.empty()) fmt::print("{}", *text);
                  });
}

}  // namespace faultline::cli
