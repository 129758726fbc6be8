// ENSURE asserts a condition on our own state, in every build. (The name CHECK is taken by Catch2.)
//
// Bytes from a peer or a disk are data, and an error in them is a Result (base/result.h). An ENSURE
// that fails means that this program is wrong, and the only safe thing left is to stop. Write one
// condition per ENSURE, so that the message names the one that broke. Code that knows more than the
// line number installs a context printer: the simulator prints node, virtual time and seed.
#pragma once

namespace faultline {

/// Prints what the process knows about the moment of failure, on stderr. Must not allocate much and
/// must not throw.
using CheckContextPrinter = void (*)(void* state);

/// Installs `printer` for the calling thread and returns nothing; pass nullptr to remove it.
void set_check_context(CheckContextPrinter printer, void* state) noexcept;

[[noreturn, gnu::cold]] void check_failed(const char* expression, const char* file,
                                          int line) noexcept;

}  // namespace faultline

#define ENSURE(condition)                                        \
  do {                                                           \
    if (!(condition)) [[unlikely]]                               \
      ::faultline::check_failed(#condition, __FILE__, __LINE__); \
  } while (false)
