#include "cli/histories/check_task.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>
#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/suggest.h"

namespace faultline::cli {
namespace {

std::string did_you_mean(std::string_view word, std::span<const std::string_view> known) {
  const std::string_view near = closest_word(word, known);
  return near.empty() ? fmt::format("; there are {}", fmt::join(known, ", "))
                      : fmt::format("; did you mean {}?", near);
}

Result<std::optional<formats::Workload>> chosen_workload(const CheckOptions& options) {
  const int choices = (options.model.empty() ? 0 : 1) + (options.log ? 1 : 0) +
                      (options.list_append ? 1 : 0) + (options.rw_register ? 1 : 0);
  if (choices > 1)
    return Error(Errc::invalid_argument,
                 "--model, --log, --elle-list-append and --elle-register exclude each other");

  using formats::Workload;
  using formats::WorkloadKind;
  if (options.log) return std::optional(Workload{WorkloadKind::log});
  if (options.list_append) return std::optional(Workload{WorkloadKind::list_append});
  if (options.rw_register) return std::optional(Workload{WorkloadKind::rw_register});
  if (options.model.empty()) return std::optional<Workload>();
  const Result<Workload> named = formats::workload_of_model(options.model);
  if (!named) return Error(Errc::invalid_argument, "--model " + named.error().detail);
  return std::optional(*named);
}

Result<std::uint64_t> count_of(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || error != std::errc{} || end != text.data() + text.size())
    return Error(Errc::invalid_argument, "expected a number");
  return number;
}

Result<Ratio> ratio_of(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos)
    return Error(Errc::invalid_argument, "expected a fraction such as 9/10");
  const std::uint64_t part = TRY(count_of(text.substr(0, slash)));
  const std::uint64_t whole = TRY(count_of(text.substr(slash + 1)));
  constexpr std::uint64_t most = 1'000'000'000;
  if (whole == 0 || whole > most || part > whole)
    return Error(Errc::invalid_argument, "expected a fraction from 0 to 1");
  return Ratio{static_cast<std::uint32_t>(part), static_cast<std::uint32_t>(whole)};
}

// Parses a requirement such as "acknowledged=100", "read-share=9/10" or "every-partition-polled".
Result<> require(std::string_view text, checkers::Requirements& required) {
  const std::size_t equals = text.find('=');
  const std::string_view name = text.substr(0, equals);
  const std::string_view value =
      equals == std::string_view::npos ? std::string_view() : text.substr(equals + 1);

  if (name == "acknowledged") {
    required.min_acknowledged = TRY(count_of(value));
  } else if (name == "reads") {
    required.min_records_read = TRY(count_of(value));
  } else if (name == "faults") {
    required.min_faults_overlapping = TRY(count_of(value));
  } else if (name == "read-share") {
    required.min_read_share = TRY(ratio_of(value));
  } else if (name == "indefinite-share") {
    required.max_indefinite_share = TRY(ratio_of(value));
  } else if (text == "every-partition-polled") {
    required.every_partition_polled = true;
  } else if (text == "every-partition-read-to-end") {
    required.every_partition_read_to_end = true;
  } else {
    constexpr std::string_view known[] = {"acknowledged=N",
                                          "reads=N",
                                          "faults=N",
                                          "read-share=A/B",
                                          "indefinite-share=A/B",
                                          "every-partition-polled",
                                          "every-partition-read-to-end"};
    return Error(Errc::invalid_argument, fmt::format("there are {}", fmt::join(known, ", ")));
  }
  return {};
}

}  // namespace

Result<FileTask> common_task(const CheckOptions& options) {
  FileTask task;
  if (!options.format.empty()) {
    task.format = formats::parse_format(options.format);
    std::vector<std::string_view> names;
    for (const formats::Format format : formats::all_formats()) names.push_back(to_string(format));
    if (!task.format)
      return Error(Errc::invalid_argument, fmt::format("--format {}: unknown{}", options.format,
                                                       did_you_mean(options.format, names)));
  }

  task.workload = TRY(chosen_workload(options));
  if (!options.consistency.empty()) {
    const auto level = transactions::parse_consistency_level(options.consistency);
    std::vector<std::string_view> names;
    for (const transactions::ConsistencyLevel each : transactions::all_consistency_levels())
      names.push_back(to_string(each));
    if (!level)
      return Error(Errc::invalid_argument,
                   fmt::format("--consistency {}: unknown{}", options.consistency,
                               did_you_mean(options.consistency, names)));
    task.level = *level;
    task.is_level_given = true;
  }

  for (const std::string& text : options.required) {
    const Result<> added = require(text, task.required);
    if (!added)
      return Error(Errc::invalid_argument,
                   fmt::format("--require {}: {}", text, added.error().detail));
  }

  for (const std::string& name : options.tolerated) {
    if (const std::string problem = checkers::misspelt(name); !problem.empty())
      return Error(Errc::invalid_argument, fmt::format("--tolerate {}: {}", name, problem));
  }
  task.tolerated = options.tolerated;

  task.initial = options.initial;
  task.allows_commands = options.allows_commands;
  for (const std::string& text : options.promised) {
    const Result<> added = add_promise(text, task.promises);
    if (!added)
      return Error(Errc::invalid_argument,
                   fmt::format("--guarantee {}: {}", text, added.error().detail));
  }

  task.timeout_ns = Duration(std::chrono::milliseconds(options.timeout_ms)).count();
  task.picture = !options.dot.empty();
  return task;
}

}  // namespace faultline::cli
