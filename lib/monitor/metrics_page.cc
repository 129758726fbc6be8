#include "monitor/metrics_page.h"

#include <array>
#include <charconv>

#include "base/names/printable.h"

namespace faultline::monitor {

Labels Labels::with(std::string_view name, std::string_view value) const {
  Labels more = *this;
  std::string& text = more.text_;
  text.append(text.empty() ? "" : ",").append(name).append("=\"");
  text.append(quotable(value)).append("\"");
  return more;
}

Metric::Metric(std::string_view name, std::string_view type, std::string_view help) : name_(name) {
  rest_.append("# HELP ").append(name).append(" ").append(help).append("\n");
  rest_.append("# TYPE ").append(name).append(" ").append(type).append("\n");
}

void Metric::add(double value, const Labels& labels) {
  constexpr int significant_digits = 9;
  std::array<char, 32> digits{};
  const auto written = std::to_chars(digits.begin(), digits.end(), value,
                                     std::chars_format::general, significant_digits);
  add_line(std::string_view(digits.begin(), written.ptr), labels);
}

void Metric::add_line(std::string_view value, const Labels& labels) {
  constexpr std::size_t piece_bytes = 32 << 10;
  if (rest_.size() >= piece_bytes) {
    pieces_.push_back(Slice::copy_of(rest_));
    rest_.clear();
  }
  rest_ += name_;
  if (!labels.text().empty()) rest_.append("{").append(labels.text()).append("}");
  rest_.append(" ").append(value).append("\n");
}

std::vector<Slice> MetricsPage::finish() const {
  std::vector<Slice> pieces;
  for (const Metric& metric : metrics_) {
    pieces.insert(pieces.end(), metric.pieces_.begin(), metric.pieces_.end());
    pieces.push_back(Slice::copy_of(metric.rest_));
  }
  return pieces;
}

}  // namespace faultline::monitor
