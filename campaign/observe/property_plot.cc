#include "campaign/observe/property_plot.h"

#include <algorithm>
#include <map>
#include <string>

#include "trial/enum_names.h"

namespace faultline::campaign {

reports::Plot property_plot(const trial::Property& property, std::span<const trial::MeasureSample> samples, Time zero) {
  constexpr std::int64_t steps = 300;
  const trial::Bounds bounds(property);
  const bool of_time = trial::measures_time(property.measure);
  const std::string measure(trial::name_of(property.measure));
  reports::Plot plot{"Property: " + (property.name.empty() ? measure : property.name), of_time ? "ms" : "records", {measure}};
  if (property.at_most) plot.series.emplace_back("at most");
  if (property.at_least) plot.series.emplace_back("at least");

  Duration width = 1ms;
  for (const trial::MeasureSample& sample : samples) width = std::max(width, (sample.until - zero) / steps);
  std::map<std::int64_t, std::int64_t> worst;
  for (const trial::MeasureSample& sample : samples) {
    if (sample.value == trial::MeasureSample::endless) continue;
    std::int64_t& value = worst.try_emplace((sample.until - zero) / width, sample.value).first->second;
    if (bounds.excess(sample.value) > bounds.excess(value)) value = sample.value;
  }
  for (const auto& [step, value] : worst) {
    plot.rows.push_back({Time(width * step)});
    const auto add = [&](std::int64_t one) { plot.rows.back().values.push_back(static_cast<double>(one) / (of_time ? 1e6 : 1)); };
    add(value);
    if (property.at_most) add(bounds.most);
    if (property.at_least) add(bounds.least);
  }
  return plot;
}

}  // namespace faultline::campaign
