// The index of a folder of artifacts from, for example, a campaign or a hunt. The index is built
// only from the files in the folder, so folders can be merged by copying.
#pragma once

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

/// Saves `overview` in `folder`, replacing any earlier overview with the same name. Errors:
/// io_error.
Result<> save_overview(const std::string& folder, const reports::Overview& overview);

}  // namespace faultline::harness
