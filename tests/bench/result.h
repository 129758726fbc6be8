// Holds a benchmark's measurements together with their bounds and the machine's own limits, and
// prints them as text or JSON.
#pragma once

#include <string>
#include <vector>

namespace faultline::bench {

struct Metric {
  std::string name;
  double value = 0;
  std::string unit;
  double at_least = 0;  // The lower bound, or zero for none.
  double at_most = 0;
  double raw = 0;           // The machine's own result for the same work, or zero if not measured.
  double at_most_raws = 0;  // The upper bound as a multiple of `raw`, or zero for none.

  bool holds() const {
    return (at_least == 0 || value >= at_least) && (at_most == 0 || value <= at_most) &&
           (at_most_raws == 0 || value <= at_most_raws * raw);
  }
};

struct BenchResult {
  std::string name;
  std::vector<Metric> metrics;
  std::vector<std::string> notes{};  // Notes on how the metrics were measured.

  bool holds() const;
  /// Returns a table with one line per measurement, followed by the notes.
  std::string to_text() const;
  std::string to_json() const;
};

}  // namespace faultline::bench
