// The smallest change of settings that mends a bad cell, and what that change costs. Both are found by running again.
//
// The candidates are the settings that Kafka's documentation recommends against each kind of harm. The search tries them alone,
// then in pairs, and so on. A combination has to mend the cell's worst run first. Then it is proved on all seeds of the table and
// on as many new ones: in none of these runs may the cell be bad, or another count of records that was zero before.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/systems/kafka/assess/table.h"

namespace faultline::harness::assess {

struct Change {
  Key key;
  std::string value;
  std::string_view needs{};  // what the user has to do besides changing the setting

  bool operator==(const Change&) const = default;
};

/// "acks=all (producer)".
std::string to_string(const Change& change);

Setup with_changes(Setup setup, std::span<const Change> changes);

/// Returns: the changes; none if no combination of the candidates mends the cell. Errors: as Runs::measure().
Result<std::vector<Change>> find_remedy(Runs& runs, const Setup& setup, const FaultRow& row, Column column,
                                        const Standard& standard);

/// What becomes worse under `changes`, in all rows of the table: longer outages, new harm, a slower send.
/// Returns: a phrase for each; the greatest come first. Errors: as Runs::measure().
Result<std::vector<std::string>> costs_of(Runs& runs, const Setup& setup, std::span<const FaultRow> table,
                                          std::span<const Change> changes);

}  // namespace faultline::harness::assess
