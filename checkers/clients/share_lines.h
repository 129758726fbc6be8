// The lines of a history file that belong to share groups (docs/reference/history-format.md).
#pragma once

#include <vector>

#include "checkers/clients/history_json.h"
#include "checkers/clients/run_history.h"
#include "checkers/formats/read/event_reader.h"

namespace faultline::checkers {

/// Maps what the header says about the groups, which is all but their events.
void list_fields(const JsonFields& json, ShareHistory& history);

/// The lines keep their meaning if they are sorted by time with a stable sort.
std::vector<EventLine> share_lines(const ShareHistory& history, HistoryJson& json);

/// Adds a line to `history`, which has the groups of the header.
/// Errors: malformed, with the position.
Result<> add_share_line(const formats::Event& event, const formats::EventReader& reader,
                        HistoryJson& json, ShareHistory& history);

}  // namespace faultline::checkers
