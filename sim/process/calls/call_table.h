// The table of system calls. The seccomp filter, the dispatch to handlers and the page
// docs/reference/generated/system-calls.md are all derived from this table.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/process/thread.h"

namespace faultline::sim::process {

struct Handlers;

/// The test holds if the argument at `index`, masked with `mask`, equals `value`.
struct ArgumentTest {
  unsigned index;
  std::uint64_t mask;
  std::uint64_t value;
};

struct CallRow {
  enum class Treatment : std::uint8_t {
    native,   // The filter passes the call to the kernel.
    handled,  // The call stops the thread, and `handler` serves it.
    /// The call is handled on a machine with a data directory, and native otherwise.
    handled_with_disk,
    refused,  // The call fails with `error`, and the result of the run names the call.
    /// The call fails with `error`. C libraries try it in every process, and then fall back to an
    /// older call.
    refused_quietly,
  };
  using Handler = Outcome (*)(Handlers& handlers, Thread& thread);

  Treatment treatment;
  std::string_view reason;
  int error = 0;
  Handler handler = nullptr;
  /// If this list is not empty, the call is native unless one of the tests holds.
  std::vector<ArgumentTest> only_if{};
};

/// Returns the rows, keyed by system call number.
const std::map<long, CallRow>& call_table();
/// A call without a row is newer than the table, and is refused.
const CallRow& row_of_call(long number);
/// Returns the call's name, such as "mount", or its number if the name is unknown.
std::string name_of_call(long number);

}  // namespace faultline::sim::process
