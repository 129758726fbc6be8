#include "harness/scenario/property.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <string>
#include <utility>

#include "checkers/log/bounds.h"
#include "harness/scenario/text_values.h"
#include "harness/system.h"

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

}  // namespace

static void read_value(const Source& source, CommandWords& command) {
  if (source.node.kind == Node::Kind::text) {
    if (source.node.text.find_first_not_of(" \t\n") != std::string::npos)
      command.words = {"sh", "-c", source.node.text};
  } else {
    read_value(source, command.words);
  }
  if (source.problems.was_read(source.path) && command.words.empty())
    source.complain("expected a program to run");
}

static Node node_of(const CommandWords& command) { return node_of(command.words); }

void describe(Fields& fields, Property& property) {
  fields.add("name", property.name);
  fields.add("measure", property.measure);
  fields.add("at_most", property.at_most);
  fields.add("at_least", property.at_least);
  fields.add("share", property.share);
  fields.add("topics", property.topics);
  fields.add("from", property.from);
  fields.add("until", property.until);
  fields.add("command", property.command);
  fields.add("directory", property.directory);
  fields.add("timeout", property.timeout, at_least_one);
}

checkers::MeasureBound measure_bound_of(const Property& property, Duration duration) {
  std::string label = (property.name.empty() ? "" : "'" + property.name + "': ") +
                      std::string(name_of(property.measure));
  if (!property.topics.empty()) label += fmt::format(" of {}", fmt::join(property.topics, ", "));
  return {
      .label = label,
      .measure = property.measure,
      .most =
          bound_of(property.measure, property.at_most).value_or(checkers::MeasureSample::endless),
      .least = bound_of(property.measure, property.at_least).value_or(0),
      .share = property.share,
      .from = Time(property.from),
      .until = Time(std::min(property.until.value_or(duration), duration)),
      .workload_end = Time(duration)};
}

void check_properties(const Scenario& scenario, Problems& problems) {
  for (std::size_t i = 0; i < scenario.properties.size(); ++i) {
    const Property& property = scenario.properties[i];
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
    if (!scenario.system->catalog().has_measures) {
      complain(".measure", "only brokers have measures; use 'command', which gets the history");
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

}  // namespace faultline::harness
