#include "harness/report/index.h"

#include <algorithm>
#include <filesystem>

#include "harness/campaign/files.h"

namespace faultline::harness {

Result<std::vector<reports::IndexEntry>> reports_below(const std::string& folder) {
  std::vector<reports::IndexEntry> entries;
  std::error_code failure;
  for (std::filesystem::recursive_directory_iterator at(folder, failure), end; !failure && at != end; at.increment(failure)) {
    const std::filesystem::path& path = at->path();
    if (path.filename() != "report.html") continue;
    const std::string page = TRY(load_text(path));
    Result<reports::Summary> summary = reports::summary_in(page);
    if (!summary)
      summary = reports::Summary{.verdict = "damaged", .anomaly = "damaged-report", .headline = summary.error().detail};
    entries.push_back({path.parent_path().lexically_relative(folder).string(), std::move(*summary)});
  }
  if (failure) return Error(Errc::io_error, folder + ": " + failure.message());
  std::ranges::sort(entries, {}, &reports::IndexEntry::folder);
  return entries;
}

Result<> write_index(const std::string& folder, const reports::Facts& facts) {
  std::string rows;
  for (const auto& [name, value] : facts) rows += name + "  " + value + "\n";
  if (!rows.empty()) TRY(save_text(folder + "/index.txt", rows));
  const Result<std::string> kept = load_text(folder + "/index.txt");
  const std::vector<reports::IndexEntry> entries = TRY(reports_below(folder));
  return save_text(folder + "/index.html", reports::index_html(folder, entries, kept ? reports::facts_in(*kept) : facts));
}

}  // namespace faultline::harness
