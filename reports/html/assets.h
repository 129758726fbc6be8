// The files in web/ and the charting library, which the build embeds in the program
// (cmake/Embed.cmake). So a page needs no network, and the program needs no asset folder.
#pragma once

#include <string_view>

namespace faultline::reports::assets {

extern const std::string_view report_html;
extern const std::string_view index_html;
extern const std::string_view assessment_html;
extern const std::string_view styles;
extern const std::string_view script;
extern const std::string_view dygraphs;
/// A description of the build, such as "faultline 0.1.0 (commit 30657af1c2, Clang 19.1.7)".
extern const std::string_view build;

}  // namespace faultline::reports::assets
