#include "harness/systems/broker/explain/property_plot.h"

#include <algorithm>
#include <map>
#include <string>

namespace faultline::harness {

reports::Plot property_plot(const harness::Property& property,
                            std::span<const checkers::MeasureSample> samples) {
  constexpr std::int64_t steps = 300;
  const checkers::MeasureBound bounds = measure_bound_of(property, {});
  const bool of_time = measures_time(property.measure);
  const std::string measure(harness::name_of(property.measure));
  reports::Plot plot{"Property: " + (property.name.empty() ? measure : property.name),
                     of_time ? "ms" : "records",
                     {measure}};
  if (property.at_most) plot.series.emplace_back("at most");
  if (property.at_least) plot.series.emplace_back("at least");

  Duration width = 1ms;
  for (const checkers::MeasureSample& sample : samples)
    width = std::max(width, (sample.until - Time{}) / steps);

  std::map<std::int64_t, std::int64_t> worst;
  for (const checkers::MeasureSample& sample : samples) {
    if (sample.value == checkers::MeasureSample::endless) continue;
    std::int64_t& value =
        worst.try_emplace((sample.until - Time{}) / width, sample.value).first->second;
    if (bounds.excess(sample.value) > bounds.excess(value)) value = sample.value;
  }

  for (const auto& [step, value] : worst) {
    plot.rows.push_back({Time(width * step)});
    const auto add = [&](std::int64_t one) {
      plot.rows.back().values.push_back(static_cast<double>(one) / (of_time ? 1e6 : 1));
    };
    add(value);
    if (property.at_most) add(bounds.most);
    if (property.at_least) add(bounds.least);
  }
  return plot;
}

}  // namespace faultline::harness
