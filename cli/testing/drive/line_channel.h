// Lines of text over file descriptors: between `faultline drive` and its caller, and between it
// and its worker.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/result.h"

namespace faultline::cli {

class LineChannel {
 public:
  /// The descriptors stay the caller's. A wait ends as soon as `alarm` is readable, unless it is
  /// -1.
  LineChannel(int input, int output, int alarm, std::size_t line_bytes_max = SIZE_MAX)
      : input_(input), output_(output), alarm_(alarm), line_bytes_max_(line_bytes_max) {}

  /// Blocks until the next line has come. Errors: not_found at the end of the input; cancelled by
  /// the alarm; too_large, after which the next line can be read.
  Result<std::string> read();
  /// Adds the line feed. Errors: io_error, if nobody reads any more.
  Result<> write(std::string line) const;

 private:
  Result<> receive();

  const int input_;
  const int output_;
  const int alarm_;
  const std::size_t line_bytes_max_;
  std::string unread_;
};

}  // namespace faultline::cli
