#include "harness/report/index.h"

#include <algorithm>
#include <filesystem>

#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"

namespace faultline::harness {
namespace {

constexpr std::string_view overview_suffix = ".overview.json";

// Returns the overviews saved in `folder`, with failures first. An unreadable file counts as a
// failure, like a damaged report.
std::vector<reports::Overview> overviews_in(const std::string& folder) {
  std::vector<reports::Overview> overviews;
  std::error_code failure;  // This error is ignored here, because reports_below() returns it.
  for (std::filesystem::directory_iterator at(folder, failure), end; !failure && at != end;
       at.increment(failure)) {
    const std::string name = at->path().filename().string();
    if (!name.ends_with(overview_suffix)) continue;
    const Result<std::string> text = load_text(at->path());
    Result<reports::Overview> read = text ? reports::read_overview(*text) : text.error();
    if (!read)
      read = reports::Overview{
          .name = name, .verdict = "damaged", .headline = read.error().detail, .failed = true};
    overviews.push_back(std::move(*read));
  }
  std::ranges::sort(overviews, {},
                    [](const reports::Overview& one) { return std::pair(!one.failed, one.name); });
  return overviews;
}

}  // namespace

Result<std::vector<reports::IndexEntry>> reports_below(const std::string& folder) {
  std::vector<reports::IndexEntry> entries;
  std::error_code failure;
  for (std::filesystem::recursive_directory_iterator at(folder, failure), end;
       !failure && at != end; at.increment(failure)) {
    const std::filesystem::path& path = at->path();
    if (path.filename() != "report.html") continue;
    const std::string page = TRY(load_text(path));
    Result<reports::Summary> summary = reports::summary_in(page);
    if (!summary)
      summary = reports::Summary{
          .verdict = "damaged", .anomaly = "damaged-report", .headline = summary.error().detail};
    entries.push_back(
        {path.parent_path().lexically_relative(folder).string(), std::move(*summary)});
  }
  if (failure) return Error(Errc::io_error, folder + ": " + failure.message());
  std::ranges::sort(entries, {}, &reports::IndexEntry::folder);
  return entries;
}

Result<> write_index(const std::string& folder) {
  const std::vector<reports::IndexEntry> entries = TRY(reports_below(folder));
  return save_output(folder + "/index.html",
                     reports::index_html(folder, entries, overviews_in(folder)));
}

Result<> save_overview(const std::string& folder, const reports::Overview& overview) {
  std::string name = overview.name;
  std::ranges::replace(name, '/', '-');
  return save_output(folder + "/" + name + std::string(overview_suffix),
                     reports::overview_json(overview));
}

}  // namespace faultline::harness
