// The index of a folder of artifacts, such as a hunt leaves. It is made from the pages alone, so folders can be merged by
// copying.
#pragma once

#include <string>
#include <vector>

#include "base/result.h"
#include "reports/page/page.h"

namespace faultline::harness {

/// Every report.html below `folder`, in the order of their paths. A page that cannot be read has the verdict "damaged".
/// Errors: io_error.
Result<std::vector<reports::IndexEntry>> reports_below(const std::string& folder);

/// Writes index.html into `folder`. `facts`: about the search; they are kept in index.txt for later calls without any.
/// Errors: as reports_below().
Result<> write_index(const std::string& folder, const reports::Facts& facts = {});

}  // namespace faultline::harness
