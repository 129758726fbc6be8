// The page of `faultline check --out`. It is the same page as for a simulated run, limited to what
// a history contains: clients, operations and faults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/formats/convert/fault_collector.h"
#include "checkers/formats/convert/initial_values.h"
#include "checkers/formats/convert/pairing.h"
#include "cli/histories/check_report.h"
#include "reports/html/diagram.h"

namespace faultline::cli {

/// Records the text and times of a file's operations, for checkers that discard them. Operations
/// are numbered as in witnesses.
class Transcript {
 public:
  /// Returns the same errors as formats::Pairing.
  Result<> add(const formats::Event& event, const formats::EventReader& reader);
  /// Use this function instead for the history of a run, which has a number for each operation.
  /// Requires: HistoryFileReader has accepted the event.
  void add_saved(const formats::Event& event, const formats::EventReader& reader);
  /// Requires: the events were added with add_saved().
  void count_faults(checkers::Vacuity& vacuity) const;
  reports::Diagram diagram(const checkers::Finding& finding) &&;

 private:
  void advance(const formats::Event& event);

  formats::Pairing pairing_;
  formats::InitialValues initial_;
  formats::FaultCollector faults_;
  std::map<std::int64_t, std::uint32_t> saved_numbers_;  // The index of each "op" in `operations_`.
  std::vector<reports::Operation> operations_;
  std::uint32_t events_ = 0;
  /// The first timestamp in the file, if the file has times.
  std::optional<std::int64_t> zero_;
  Time now_{};
};

/// Builds a diagram of the operations and faults of a log, and marks the witness of `finding`.
reports::Diagram diagram_of_log(const checkers::LogHistory& history,
                                const checkers::Finding& finding);

/// Writes report.html into task.out. `transcript` is used if the history is not a log. The page
/// embeds `packed_history`, which is empty if the history is too large. Errors: io_error.
Result<> write_check_html(const FileTask& task, const CheckOutcome& check_outcome,
                          Transcript transcript, std::string_view packed_history);

}  // namespace faultline::cli
