// Pure functions that explain a finding from a program's calls to databases and mock servers, and
// from the requests that it received.
#pragma once

#include <optional>
#include "harness/programs/application/explain/explanation.h"

namespace faultline::harness {

/// Describes how far a process got in writing one record to a server.
struct WriteAttempt {
  enum class End : std::uint8_t { not_begun, unfinished, failed, acknowledged };

  End end = End::not_begun;
  /// The last write, followed by its commit if there is one.
  std::vector<const ServerCall*> calls{};
  std::string missing_step{};  // For example "COMMIT".
};

/// Describes the program's last attempt to write `record` to a server. Returns nullopt if the
/// record does not come from a server or a command, or if the program never wrote to that server.
std::optional<WriteAttempt> last_attempt_at(const AppTrace& seen,
                                            const checkers::OutputRecord& record);

// These two functions return nullopt if the requests to the brokers explain what happened to the
// record.
std::optional<Explanation> explain_lost_request(const AppTrace& seen,
                                                const checkers::OutputRecord& record);
std::optional<Explanation> explain_repeated_call(const AppTrace& seen,
                                                 const checkers::OutputRecord& record);

/// Converts a call to an operation for the report. Its times are on the world's clock.
reports::Operation operation_of(const AppTrace& seen, const ServerCall& call);

}  // namespace faultline::harness
