// One finding, as a sentence for people and as JSON for programs. docs/reference/json.md
// describes the JSON.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "checkers/history.h"
#include "checkers/verdict.h"

namespace faultline::reports {

/// Returns a text such as "at 34.050000 s, orders-0 on broker-0: the log start went from 7 to 3".
///
/// `history` is the checked history, which provides the names of clients and servers, or nullptr if
/// there is none.
std::string finding_text(const checkers::Finding& finding, const checkers::LogHistory* history);

/// Returns the fields of a finding and of the violated rule.
nlohmann::ordered_json finding_json(const checkers::Finding& finding,
                                    const checkers::LogHistory* history);

/// Returns the offset of the record that the finding concerns, or checkers::no_offset.
std::int64_t record_of(const checkers::Finding& finding, const checkers::LogHistory& history);

}  // namespace faultline::reports
