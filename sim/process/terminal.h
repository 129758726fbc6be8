// Terminal: one of the two outputs of a program. It is a pseudo-terminal, because runtimes buffer
// what they write to a pipe, and a kill would lose those lines.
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

/// Cuts the bytes of one output into lines.
class LineBuffer {
 public:
  LineBuffer(Output output, const OnLine& on_line) : output_(output), on_line_(on_line) {}

  void add(std::string_view bytes);
  /// Delivers the last line if it lacks a final newline.
  void finish();

 private:
  void end_line();

  const Output output_;
  const OnLine& on_line_;
  std::string line_;
  bool in_escape_ = false;
};

}  // namespace faultline::sim::process
