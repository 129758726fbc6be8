// MetricsPage: the response to a scrape, in the text format of Prometheus, version 0.0.4.
//
// The format requires all samples of a metric to be adjacent, but a server produces them partition
// by partition. So each metric collects its own lines, and the page joins them at the end. The text
// is kept in pieces, so that no step copies a large page.
#pragma once

#include <concepts>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/slice.h"

namespace faultline::monitor {

/// The labels of a sample, written once for all metrics that share them.
class Labels {
 public:
  /// Returns these labels with one more label added. `value` may contain any bytes. A byte that is
  /// not valid UTF-8 becomes the four characters \xNN, because Prometheus would otherwise refuse
  /// the whole page.
  Labels with(std::string_view name, std::string_view value) const;
  Labels with(std::string_view name, std::int64_t value) const {
    return with(name, std::to_string(value));
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;  // a="1",b="2"
};

/// One metric of a page.
class Metric {
 public:
  Metric(std::string_view name, std::string_view type, std::string_view help);

  /// Requires: no earlier sample of this metric has the same labels.
  void add(std::integral auto value, const Labels& labels = {}) {
    add_line(std::to_string(+value), labels);
  }
  /// Like add() above. Requires: `value` is finite.
  void add(double value, const Labels& labels = {});

 private:
  friend class MetricsPage;
  void add_line(std::string_view value, const Labels& labels);

  const std::string name_;
  std::vector<Slice> pieces_;
  std::string rest_;  // The lines that are not in `pieces_` yet.
};

class MetricsPage {
 public:
  /// Each of these functions adds a metric without samples. The returned reference stays valid.
  /// Requires: the name is new, and `help` is one plain line.
  Metric& gauge(std::string_view name, std::string_view help) {
    return metrics_.emplace_back(name, "gauge", help);
  }
  Metric& counter(std::string_view name, std::string_view help) {
    return metrics_.emplace_back(name, "counter", help);
  }

  /// Returns the text of the page in pieces.
  std::vector<Slice> finish() const;

 private:
  std::deque<Metric> metrics_;
};

}  // namespace faultline::monitor
