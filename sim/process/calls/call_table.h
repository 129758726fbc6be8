// The table of system calls. The filter, the dispatch and the page docs/internals/system-calls.md are made from it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/process/thread.h"

namespace faultline::sim::process {

struct Handlers;

/// It holds if the argument with this index, masked, has the value.
struct ArgumentTest {
  unsigned index;
  std::uint64_t mask;
  std::uint64_t value;
};

struct CallRow {
  enum class Treatment : std::uint8_t {
    native,             // The filter passes it to the kernel.
    handled,            // It stops the thread for `handler`.
    handled_with_disk,  // The same on a machine with a data directory, and otherwise it is native.
    refused,            // It fails with `error`, and the result of the run names it.
    refused_quietly,    // It fails with `error`. C libraries try it in every process, and then take an older way.
  };
  using Handler = Outcome (*)(Handlers& handlers, Thread& thread);

  Treatment treatment;
  std::string_view reason;
  int error = 0;
  Handler handler = nullptr;
  std::vector<ArgumentTest> only_if{};  // If there are any, the call is native unless one of them holds.
};

/// By the number of the call.
const std::map<long, CallRow>& call_table();
/// A call without a row is newer than the table, and is refused.
const CallRow& row_of_call(long number);
/// "mount", or the number if it has no known name.
std::string name_of_call(long number);

}  // namespace faultline::sim::process
