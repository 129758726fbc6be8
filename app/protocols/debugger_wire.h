// DebuggerWire follows the messages between a debugger and a program. The simulation needs two
// facts from them: whether a person looks at a suspended program, and whether a response
// is expected. Pure.
//
// Sources: the Debug Adapter Protocol, version 1.64, and the Java Debug Wire Protocol of Java 17.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/result.h"

namespace faultline::harness {

enum class Debugger : std::uint8_t {
  debugpy,  // Python's debugger, which speaks the Debug Adapter Protocol.
  jdwp,
};

class DebuggerWire {
 public:
  static std::unique_ptr<DebuggerWire> of(Debugger debugger);
  virtual ~DebuggerWire() = default;

  /// Both take any part of a stream. Errors: malformed, if it is of another protocol, or has a
  /// message of more than 64 MiB.
  virtual Result<> read_from_debugger(std::string_view bytes) = 0;
  virtual Result<> read_from_program(std::string_view bytes) = 0;

  /// Returns whether the debugger has suspended the program, or one of its threads.
  virtual bool is_suspended() const = 0;
  virtual bool awaits_response() const = 0;
};

}  // namespace faultline::harness
