// Terminal: a program's stdout or stderr. It is a pseudo-terminal, because runtimes buffer their
// output to a pipe, and a kill would lose the buffered lines.
#pragma once

#include <sys/types.h>

#include <string>
#include <string_view>

#include "sim/process/descriptor.h"
#include "sim/process/machine.h"

namespace faultline::sim::process {

struct Terminal {
  /// Errors: unsupported.
  static Result<Terminal> open();

  Descriptor master;
  Descriptor slave;
  dev_t device = 0;  // The slave's device number.
};

/// Splits one output stream into lines, and removes escape sequences and carriage returns.
class LineBuffer {
 public:
  LineBuffer(Output output, const OnLine& on_line) : output_(output), on_line_(on_line) {}

  void add(std::string_view bytes);
  /// Delivers the last line if it lacks a final newline.
  void finish();
  bool has_partial_line() const { return !line_.empty() || in_escape_; }

 private:
  void end_line();

  const Output output_;
  const OnLine& on_line_;
  std::string line_;
  bool in_escape_ = false;
};

}  // namespace faultline::sim::process
