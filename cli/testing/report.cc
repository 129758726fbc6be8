// Every format is generated from the HTML report. If the report already exists, its run is not
// repeated, so the output reflects the build that produced the report.
#include "cli/testing/report.h"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>

#include "cli/testing/scenario_input.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/report/index.h"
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
Result<std::string> html_of(const FailureArgument& argument) {
  InputFile input = TRY(read_input(argument.program, failure_file(argument.path)));
  if (reports::is_html(input.text) && !overrides_run(argument)) return std::move(input.text);

  const harness::Failure failure = TRY(load_failure(argument));
  std::string folder = (std::filesystem::temp_directory_path() / "faultline-XXXXXX").string();
  if (::mkdtemp(folder.data()) == nullptr)
    return Error(Errc::io_error, folder + ": cannot be made");
  const Result<harness::Failure> written =
      harness::investigate(failure, {.out = folder, .must_fail = false});
  Result<std::string> page =
      written ? harness::load_text(folder + "/report.html") : written.error();
  std::filesystem::remove_all(folder);
  return page;
}

std::string for_ci(const std::string& format, const std::vector<reports::TestCase>& cases) {
  return format == "junit" ? reports::junit_xml("faultline", cases)
                           : reports::github_annotations("faultline", cases);
}

Result<std::string> single_report(const ReportOptions& options) {
  const std::string format = report_format(options, "text");
  std::string page = TRY(html_of(options.failure));
  const Result<reports::Summary> summary = reports::summary_in(page);
  if (!summary) return Error(Errc::malformed, options.failure.path + ": " + summary.error().detail);
  if (format == "html") return page;
  if (format == "svg") return reports::picture_in(page);
  if (format == "dot") return reports::dot_of_report(page);
  if (format == "perfetto") return reports::trace_of_report(page);
  if (format == "text") return summary_text(*summary);
  if (format == "json") return summary_json(*summary);
  return for_ci(format, {test_case_of(*summary)});
}

Result<std::string> index_report(const ReportOptions& options) {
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
    TRY(harness::write_index(folder));
    return (folder / "index.html").string() + "\n";
  }

  const std::vector<reports::IndexEntry> entries = TRY(harness::reports_below(folder));
  std::string lines;
  std::vector<std::string> objects;
  std::vector<reports::TestCase> cases;
  for (const auto& [path, summary] : entries) {
    lines += fmt::format("{}\n  {}: {}\n", (folder / path / "report.html").string(),
                         verdict_text(summary.verdict, summary.impact), summary.headline);
    objects.push_back(summary_json(summary));
    cases.push_back(test_case_of(summary));
    cases.back().name = path;
  }

  if (format == "text") return entries.empty() ? std::string("no reports\n") : lines;
  return format == "json" ? fmt::format("[{}]\n", fmt::join(objects, ",")) : for_ci(format, cases);
}

Result<> write_report(const ReportOptions& options) {
  const std::string& path = options.failure.path;
  const bool many =
      std::filesystem::is_directory(path) && !std::filesystem::exists(failure_file(path));
  std::string text = TRY(many ? index_report(options) : single_report(options));
  // Replace control characters, because a malicious report could use them to hide part of a command
  // in the terminal.
  std::ranges::replace_if(
      text, [](unsigned char letter) { return letter < ' ' && letter != '\n' && letter != '\t'; },
      ' ');

  if (!options.out.empty()) return harness::save_named_output(options.out, text);
  fmt::print("{}", text);
  return {};
}

}  // namespace

ExitCode report(const ReportOptions& options) {
  const Result<> written = write_report(options);
  if (!written) std::fprintf(stderr, "%s\n", written.error().detail.c_str());
  return written ? ExitCode::ok : ExitCode::usage;
}

}  // namespace faultline::cli
