// The two ways in which the harness reads an application's output. It follows a stream, such as a
// topic, and it repeats a query, such as a SELECT.
#pragma once

#include <functional>
#include <vector>

#include "app/trace/trace.h"
#include "runtime/env.h"

namespace faultline::harness {

class OutputStream {
 public:
  /// With the receipt, another application can have the record as its input.
  using OnRecord = std::function<void(WrittenRecord record, Receipt receipt)>;

  virtual ~OutputStream() = default;

  /// Passes on each record until the fiber is cancelled. While `looks_for_end` returns true, it
  /// also keeps read_until() up to date.
  virtual void follow(Env& env, const OnRecord& on_record,
                      const std::function<bool()>& looks_for_end) = 0;
  /// Returns a time before which the program has begun no write that is still unread or undecided.
  virtual Time read_until() = 0;
};

class OutputQuery {
 public:
  virtual ~OutputQuery() = default;

  /// Returns the whole output as it is now. Suspends. Errors: invalid_argument, with the message of
  /// the server or the command; those of Machine::exec().
  virtual Result<std::vector<WrittenRecord>> read(Env& env) = 0;
};

}  // namespace faultline::harness
