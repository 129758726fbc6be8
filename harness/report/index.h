// The index of a folder of artifacts from, for example, a campaign or a hunt. The index is built
// only from the files in the folder, so folders can be merged by copying.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "base/result.h"
#include "reports/html/report.h"

namespace faultline::harness {

/// Returns every report.html below `folder`, sorted by path. A page that cannot be read has the
/// verdict "damaged".
/// Errors: io_error.
Result<std::vector<reports::IndexEntry>> reports_below(const std::string& folder);

/// Writes index.html into `folder`: its reports, and the overviews that were saved there. Errors:
/// as reports_below().
Result<> write_index(const std::string& folder);

/// Like write_index(), but only if a campaign or a hunt has written the folder's index.
Result<> refresh_index(const std::string& folder);

/// Saves `overview` in `folder`, replacing any earlier one that was saved as `name`, which is a
/// part of a file name. Errors: io_error.
Result<> save_overview(const std::string& folder, const std::string& name,
                       const reports::Overview& overview);

/// Makes the report in `folder` say that it is old, until it is written anew. It still replays.
/// Returns: false if there is no report, or if the user has changed it. Errors: io_error.
Result<bool> mark_report_as_old(const std::filesystem::path& folder);

}  // namespace faultline::harness
