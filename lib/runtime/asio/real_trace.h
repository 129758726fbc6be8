// RealTrace writes the events above a given level as lines (trace_line.h), with one write call per
// line.
//
// The reactor's thread writes each line immediately, so that the last events before a crash are not
// lost. Peers can cause events, so lines are dropped when there are too many of one kind in a
// second, or when a pipe is full. The next written line of that kind says how many were dropped. A
// trace that starts at level debug drops nothing.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.h"
#include "base/time.h"
#include "runtime/asio/trace_line.h"
#include "runtime/trace.h"

namespace faultline {

class RealTrace final : public Trace {
 public:
  /// An empty `path` means stderr. Fails if the file cannot be opened.
  static Result<std::unique_ptr<RealTrace>> open(const std::string& path, TraceLevel level,
                                                 TraceFormat format, std::int64_t lines_per_second);
  ~RealTrace() override;

 private:
  struct Kind {
    Time second_began;
    std::int64_t written = 0;  // The number of lines written since `second_began`.
    std::int64_t left_out = 0;
  };

  RealTrace(int descriptor, bool owned, TraceLevel level, TraceFormat format,
            std::int64_t lines_per_second)
      : descriptor_(descriptor),
        owned_(owned),
        format_(format),
        lines_per_second_(lines_per_second),
        complete_(level == TraceLevel::debug) {
    set_threshold(level);
  }
  void record(const TracePoint& point, std::initializer_list<TraceField> fields) override;
  bool may_write(Kind& kind) const;

  const int descriptor_;
  const bool owned_;
  const TraceFormat format_;
  const std::int64_t lines_per_second_;
  /// Whether lines are never dropped. Only the initial level decides this, because clients can
  /// change the level later.
  const bool complete_;
  std::map<std::string_view, Kind> kinds_;
};

}  // namespace faultline
