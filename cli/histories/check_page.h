// The page of `faultline check --out`: the same as that of a simulated run, with what a history tells: clients, operations and
// faults.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/formats/fault_collector.h"
#include "checkers/formats/initial_values.h"
#include "checkers/formats/pairing.h"
#include "cli/histories/check_report.h"
#include "reports/page/diagram.h"

namespace faultline::cli {

/// Keeps operations in the words of their file, for checkers that keep neither words nor times. It numbers them as witnesses do.
class Transcript {
 public:
  /// Errors: as formats::Pairing.
  Result<> add(const formats::Event& event, const formats::EventReader& reader);
  reports::Diagram diagram(std::span<const std::uint32_t> witness) &&;

 private:
  void advance(const formats::Event& event);

  formats::Pairing pairing_;
  formats::InitialValues initial_;
  formats::FaultCollector faults_;
  std::vector<reports::Operation> operations_;
  std::uint32_t events_ = 0;
  std::optional<std::int64_t> zero_;  // the first time of the file; none: it has no times
  Time now_{};
};

/// The operations and faults of a log, with the witness of `finding` marked.
reports::Diagram diagram_of_log(const checkers::LogHistory& history, const checkers::Finding& finding);

/// Writes report.html into task.out. `transcript`: of a history that is no log. Errors: io_error.
Result<> write_check_page(const FileTask& task, const Judgement& judgement, const FileReport& report, Transcript transcript);

}  // namespace faultline::cli
