// Explanation holds the cause of a finding. The pure functions here explain a stall, and put
// requests into words. cause.h explains wrong records.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/app/kafka/wire_log.h"

namespace faultline::harness {

/// The harness examines at most this many records, because each search for a record's input scans
/// the whole input.
inline constexpr std::size_t records_examined_max = 1000;

struct Explanation {
  /// An optional text such as "it committed offset 20 of in-0, and was killed before ...".
  std::string text{};
  std::string_view mistake{};  // An id from mistakes.h, or an empty string if no mistake fits.
  std::vector<const Exchange*> witness{};  // The exchanges that support the explanation.
  std::vector<const ServerCall*> calls{};  // The server calls that support the explanation.
  std::optional<reports::RecordHistory> history{};
  /// The request at which a stack trace shows the mistake. At most one member is set.
  struct {
    const Exchange* exchange = nullptr;
    const ServerCall* call = nullptr;
  } decisive{};
};

/// Explains why a program made no progress from `since` to the end of the run.
Explanation explain_stall(const AppTrace& seen, Time since);
/// Explains a standstill after which the program has made progress again.
Explanation explain_standstill(const AppTrace& seen, const Standstill& standstill);

/// Returns the last error response up to `time`, or nullptr if there is none.
const Exchange* last_error_before(const AppTrace& seen, Time time);
/// Returns "; its last line is '...'", or an empty string if the process printed nothing.
std::string last_line_of(const ProgramStart& start);

/// These report only what was sent and how the brokers responded. They are used when the program is
/// not the suspect.
Explanation responses_to(const AppTrace& seen, const checkers::OutputRecord& record);
Explanation last_responses(const AppTrace& seen);

/// Describes what the program did in an exchange, for example "committed offset 20 of in-0".
std::string action_in(const Exchange& exchange);
/// These name a request without its outcome, for example "its commit of offset 20 of in-0".
std::string request_text(const Exchange& exchange);
std::string request_text(const ServerCall& call);
/// These convert a request to an operation for a report. Its times use the world's clock.
reports::Operation operation_of(const AppTrace& seen, const Exchange& exchange);
reports::Operation operation_of(const AppTrace& seen, const ServerCall& call);

}  // namespace faultline::harness
