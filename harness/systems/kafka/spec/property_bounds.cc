#include "harness/systems/kafka/spec/property_bounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "harness/scenario/text_values.h"

namespace faultline::harness {
namespace {

// Returns nothing if the bound is unset or is not a valid value for the measure.
std::optional<std::int64_t> bound_of(Measure measure, const std::optional<ConfigText>& bound) {
  if (!bound) return std::nullopt;
  const std::string& text = bound->text;
  std::int64_t value = -1;
  if (measures_time(measure)) {
    value = parse_duration(text).value_or(Duration(-1)).count();
  } else if (std::from_chars(text.data(), text.data() + text.size(), value).ptr !=
             text.data() + text.size()) {
    return std::nullopt;
  }
  return value < 0 ? std::nullopt : std::optional(value);
}

std::string sample_text(Measure measure, std::int64_t value) {
  if (value == MeasureSample::endless) return "a send that failed";
  if (!measures_time(measure))
    return fmt::format("{} records{}", value, measure == Measure::throughput ? " in a second" : "");
  const Duration time(value);
  return format_duration(time < 10ms ? std::chrono::ceil<std::chrono::microseconds>(time)
                                     : std::chrono::ceil<std::chrono::milliseconds>(time));
}

}  // namespace

bool measures_time(Measure measure) {
  return measure == Measure::produce_latency || measure == Measure::end_to_end_latency ||
         measure == Measure::time_without_leader;
}

Bounds::Bounds(const Property& property)
    : most(bound_of(property.measure, property.at_most).value_or(MeasureSample::endless)),
      least(bound_of(property.measure, property.at_least).value_or(0)) {}

std::int64_t Bounds::excess(std::int64_t value) const {
  return least == 0 ? value - most : std::max(value - most, least - value);
}

void check_properties(const Scenario& scenario, Problems& problems) {
  for (std::size_t i = 0; i < spec_of(scenario).properties.size(); ++i) {
    const Property& property = spec_of(scenario).properties[i];
    const auto complain = [&](std::string_view key, std::string message) {
      problems.add(fmt::format("property[{}]{}", i, key), std::move(message));
    };

    const Property of_command{.name = property.name,
                              .at_most = {},
                              .at_least = {},
                              .topics = {},
                              .until = {},
                              .command = property.command,
                              .directory = property.directory,
                              .timeout = property.timeout};
    if (property.measure == Measure::none) {
      if (property.command.words.empty()) {
        complain("", "expected 'measure' with a bound, or 'command'");
      } else if (property != of_command) {
        complain(
            "",
            "a command gets the whole history: only 'name', 'directory' and 'timeout' go with it");
      }
      continue;
    }
    if (!property.command.words.empty() || !property.directory.empty() ||
        property.timeout != Property().timeout)
      complain(
          "",
          "'measure' does not go with 'command', 'directory' or 'timeout': write two properties");

    const std::optional<std::int64_t> most = bound_of(property.measure, property.at_most);
    const std::optional<std::int64_t> least = bound_of(property.measure, property.at_least);
    const char* expected = measures_time(property.measure) ? "expected a duration such as \"250ms\""
                                                           : "expected a number of records";
    if (property.at_most && !most) complain(".at_most", expected);
    if (property.at_least && !least) complain(".at_least", expected);
    if (!property.at_most && (!property.at_least || least == 0))
      complain("", "the property has no bound: expected 'at_most', or 'at_least' above 0");
    if (most && least && *least > *most) complain(".at_least", "the value is above 'at_most'");
    if (property.share.numerator == 0) complain(".share", "a share of 0 checks nothing");

    const Duration span =
        std::min(property.until.value_or(scenario.duration), scenario.duration) - property.from;
    if (span <= Duration{}) {
      complain(".from", "no time is left to measure in");
    } else if (property.measure == Measure::throughput && span < 1s) {
      complain("", "throughput is measured over whole seconds, and there is none");
    }
  }
}

std::optional<checkers::Finding> check_samples(const Property& property,
                                               const std::vector<MeasureSample>& samples) {
  std::string name = (property.name.empty() ? "" : "'" + property.name + "': ") +
                     std::string(name_of(property.measure));
  if (!property.topics.empty()) name += fmt::format(" of {}", fmt::join(property.topics, ", "));
  if (samples.empty()) {
    return checkers::Finding{.anomaly = std::string(checkers::anomaly::vacuous),
                             .sentence = name + " had nothing to measure"};
  }

  const Bounds bounds(property);
  const auto excess = [&](const MeasureSample& sample) { return bounds.excess(sample.value); };
  const auto beyond = static_cast<std::size_t>(
      std::ranges::count_if(samples, [&](const auto& sample) { return excess(sample) > 0; }));
  // The property holds if at least `share` of the samples are within the bounds.
  if ((samples.size() - beyond) * property.share.denominator >=
      samples.size() * property.share.numerator)
    return std::nullopt;

  const MeasureSample& worst = *std::ranges::max_element(samples, {}, excess);
  const std::string bound = worst.value > bounds.most ? "above " + property.at_most->text
                                                      : "below " + property.at_least->text;
  return checkers::Finding{
      .anomaly = std::string(checkers::anomaly::property_broken),
      .subject = worst.partition,
      .sentence = checkers::say("{} was {} in {} of {} samples, and the worst was {}", name, bound,
                                beyond, samples.size(), sample_text(property.measure, worst.value)),
      .seen = checkers::Sighting{worst.from, worst.until},
      .variant = name + " " + bound};
}

}  // namespace faultline::harness
