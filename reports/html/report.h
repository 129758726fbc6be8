// Generates report.html and index.html. Each is a single file that needs no network. All text and
// one picture are plain HTML, because mail previews run no scripts. The script (web/) adds the
// diagram, the logs and the plots. See docs/guides/testing/reports.md.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "base/result.h"
#include "reports/html/diagram.h"
#include "reports/html/overview.h"
#include "reports/html/summary.h"

namespace faultline::reports {

/// A report is smaller than this, so that it can be mailed.
inline constexpr std::size_t report_bytes_limit = 5'000'000;

/// `history_json` is the history that a report of `check` embeds for its replay, if any.
std::string render_report(const Summary& summary, const Diagram& diagram,
                          std::string_view history_json = {});

/// Returns whether `text` is HTML rather than a scenario.
bool is_html(std::string_view text);
/// These functions extract what render_report() has embedded. Errors: malformed.
Result<Summary> summary_in(std::string_view page);
Result<std::string> picture_in(std::string_view page);
Result<std::string_view> diagram_json_in(std::string_view page);
Result<std::string_view> history_json_in(std::string_view page);

/// Returns the page with another command to replay it. Errors: malformed.
Result<std::string> with_command(std::string page, const std::string& command);
/// Returns the page with a notice above its headline, which says that a later run has superseded
/// it.
std::string marked_as_old(std::string page);
bool is_marked_as_old(std::string_view page);

/// Returns the CSS class of the verdict.
std::string_view tone_of(const Summary& summary);

struct IndexEntry {
  std::string folder;  // The folder of report.html, relative to the index.
  Summary summary;
  bool is_old = false;  // See marked_as_old().
};

/// Returns a folder's index page, which summarizes its campaigns or its hunt and lists its reports.
std::string index_html(std::string_view title, std::span<const IndexEntry> entries,
                       std::span<const Overview> overviews);

}  // namespace faultline::reports
