// Formats the recommended settings of an assessment for the terminal and the page.
#pragma once

#include <string>
#include <vector>

#include "cli/assess/assessment.h"

namespace faultline::cli {

/// Returns the changes in properties-file syntax, with a comment line introducing each role.
/// Requires: there is a recommendation.
std::string recommended_properties(const Assessment& assessment);

/// Returns rows that say which bad cells the changes remove, which bad cells remain, and what the
/// changes cost. Requires: there is a recommendation.
std::vector<reports::Row> recommendation_rows(const Assessment& assessment);

/// Returns the recommended properties and the recommendation rows, under a heading.
std::string recommendation_text(const Assessment& assessment);

}  // namespace faultline::cli
