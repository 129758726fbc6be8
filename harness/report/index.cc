#include "harness/report/index.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>

#include "base/sort.h"
#include "harness/campaign/files.h"
#include "harness/campaign/output_files.h"
#include "harness/report/replay.h"

namespace faultline::harness {
namespace {

constexpr std::string_view overview_suffix = ".overview.json";

Result<> save_index(const std::string& folder, const std::vector<reports::Overview>& overviews) {
  std::vector<reports::IndexEntry> entries = TRY(reports_below(folder));
  for (reports::IndexEntry& entry : entries)
    entry.summary.command =
        command_for_page_at(entry.summary.command, entry.folder + "/report.html");
  return save_output(folder + "/index.html", reports::index_html(folder, entries, overviews));
}

// Returns the overviews saved in `folder`, with failures first. An unreadable file counts as a
// failure, like a damaged report.
std::vector<reports::Overview> overviews_in(const std::string& folder) {
  std::vector<reports::Overview> overviews;
  std::error_code failure;  // This error is ignored here, because reports_below() returns it.
  for (std::filesystem::directory_iterator at(folder, failure), end; !failure && at != end;
       at.increment(failure)) {
    const std::string name = at->path().filename().string();
    if (!name.ends_with(overview_suffix)) continue;
    const Result<std::string> text = load_text(at->path(), SIZE_MAX);
    Result<reports::Overview> read = text ? reports::read_overview(*text) : text.error();
    if (!read)
      read = reports::Overview{
          .name = name, .verdict = "damaged", .headline = read.error().detail, .failed = true};
    overviews.push_back(std::move(*read));
  }
  sort_range(overviews, {},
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
    const std::string page = TRY(load_text(path, SIZE_MAX));
    Result<reports::Summary> summary = reports::summary_in(page);
    if (!summary)
      summary = reports::Summary{
          .verdict = "damaged", .anomaly = "damaged-report", .headline = summary.error().detail};
    entries.push_back({path.parent_path().lexically_relative(folder).string(), std::move(*summary),
                       reports::is_marked_as_old(page)});
  }
  if (failure) return Error(Errc::io_error, folder + ": " + failure.message());
  sort_range(entries, {}, &reports::IndexEntry::folder);
  return entries;
}

Result<> write_index(const std::string& folder) { return save_index(folder, overviews_in(folder)); }

Result<> refresh_index(const std::string& folder) {
  if (!is_own_output(folder + "/index.html")) return {};
  const std::vector<reports::Overview> overviews = overviews_in(folder);
  return overviews.empty() ? Result<>() : save_index(folder, overviews);
}

Result<> save_overview(const std::string& folder, const std::string& name,
                       const reports::Overview& overview) {
  return save_output(folder + "/" + name + std::string(overview_suffix),
                     reports::overview_json(overview));
}

Result<bool> mark_report_as_old(const std::filesystem::path& folder) {
  const std::filesystem::path file = folder / report_file_name;
  if (!is_own_output(file)) return false;
  const std::string page = TRY(load_text(file, SIZE_MAX));
  if (!reports::is_marked_as_old(page)) TRY(save_output(file, reports::marked_as_old(page)));
  return true;
}

}  // namespace faultline::harness
