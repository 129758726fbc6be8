// ENSURE asserts a condition on our own state, in every build. (The name CHECK is taken by Catch2.)
//
// A failed ENSURE means that this program has a bug, so the process stops. Invalid data from a peer
// or a disk is not a bug, and is reported as a `Result` (base/result.h). Write one condition per
// ENSURE, so that the message identifies which condition failed. A context printer can add to the
// message: the simulator prints the node, the virtual time and the seed.
#pragma once

namespace faultline {

/// Prints the context of a failed ENSURE to stderr. Must not allocate much and must not throw.
using CheckContextPrinter = void (*)(void* state);

/// Installs `printer` for the calling thread. Pass nullptr to remove it.
void set_check_context(CheckContextPrinter printer, void* state) noexcept;

[[noreturn, gnu::cold]] void check_failed(const char* expression, const char* file,
                                          int line) noexcept;

}  // namespace faultline

#define ENSURE(condition)                                        \
  do {                                                           \
    if (!(condition)) [[unlikely]]                               \
      ::faultline::check_failed(#condition, __FILE__, __LINE__); \
  } while (false)
