#include "harness/run/property_commands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>

#include "base/text.h"
#include "checkers/clients/history_file.h"
#include "sim/process/filter_command.h"

namespace faultline::harness {
namespace {

constexpr std::size_t violation_bytes_max = 500;
constexpr std::size_t named_operations_max = 16;

// The line is shown on terminals, where a control character could hide other text.
std::string printable_line(std::string_view line) {
  std::string text(line.substr(0, violation_bytes_max));
  std::ranges::replace_if(text, [](unsigned char byte) { return byte < ' ' || byte == 0x7f; }, ' ');
  return line.size() > violation_bytes_max ? text + " ..." : text;
}

std::vector<std::string_view> lines_with_text(std::string_view output) {
  std::vector<std::string_view> lines = list_items(output, "\n");
  std::erase_if(lines, [](std::string_view line) { return without_blanks(line).empty(); });
  return lines;
}

checkers::Finding violation_in(const std::string& line, const checkers::PropertyCommand& property,
                               const checkers::LogHistory& history, std::size_t operation_count) {
  const std::string headline = property_label(property) +
                               (property.name.empty() ? " printed the violation" : " is violated");
  checkers::Finding finding{.anomaly = std::string(checkers::anomaly::property_violated),
                            .sentence = headline + ": " + line,
                            .headline = headline};

  static const RE2 mention(R"(\bop (\d+))");
  re2::StringPiece rest(line);
  for (std::string digits; finding.witness.size() < named_operations_max &&
                           RE2::FindAndConsume(&rest, mention, &digits);) {
    const std::optional<std::uint32_t> index = integer_value<std::uint32_t>(digits);
    if (index && *index < operation_count && std::ranges::count(finding.witness, *index) == 0)
      finding.witness.push_back(*index);
  }

  if (!finding.witness.empty() && !history.operations.empty()) {
    const auto records = history.records_of(history.operations[finding.witness.front()]);
    if (!records.empty()) finding.subject = history.subject(records.front().partition);
  }

  // Shrinking must keep the kind of violation, while its numbers change.
  static const RE2 number(R"(\d+)");
  std::string kind = line;
  RE2::GlobalReplace(&kind, number, "N");
  finding.variant = property_label(property) + ": " + kind;
  return finding;
}

// Returns why the command has not checked the history, or an empty string if it has. A checker may
// exit with 1 after its violations. An interpreter does so too, but then explains it on stderr.
std::string failure_of(const Result<sim::process::Filtered>& ran) {
  if (!ran) return ran.error().detail;
  const std::vector<std::string_view> errors = lines_with_text(ran->errors);
  const bool reports_violations =
      ran->exit.status == 1 && errors.empty() && !lines_with_text(ran->output).empty();
  if (ran->exit.signal == 0 && (ran->exit.status == 0 || reports_violations)) return {};

  const std::string end = ran->exit.signal != 0
                              ? fmt::format("it was killed by signal {}", ran->exit.signal)
                              : fmt::format("it exited with status {}", ran->exit.status);
  return errors.empty() ? end : end + ": " + printable_line(errors.back());
}

}  // namespace

std::string property_label(const checkers::PropertyCommand& property) {
  if (!property.name.empty()) return "'" + printable_line(property.name) + "'";
  const std::vector<std::string>& words = property.words;
  const bool is_of_shell = words.size() == 3 && words[0] == "sh" && words[1] == "-c";
  return printable_line(is_of_shell ? "`" + words[2] + "`"
                                    : fmt::format("`{}`", fmt::join(words, " ")));
}

PropertyResults run_property_commands(const checkers::RunHistory& history,
                                      std::size_t operation_count) {
  PropertyResults results;
  if (history.guarantees.commands.empty()) return results;
  const std::string text = checkers::history_file_text(history);

  for (const checkers::PropertyCommand& property : history.guarantees.commands) {
    const Result<sim::process::Filtered> ran = sim::process::run_filter(
        {.arguments = property.words, .directory = property.directory}, text, property.timeout);
    if (const std::string failure = failure_of(ran); !failure.empty()) {
      results.findings.push_back(
          {.anomaly = std::string(checkers::anomaly::property_not_checked),
           .sentence = property_label(property) + " has no verdict: " + failure});
      continue;
    }

    ++results.checks;
    // A pipeline of the shell has the status of its last command, and so may hide a crash.
    if (!lines_with_text(ran->errors).empty()) ++results.with_errors;
    for (const std::string_view line : lines_with_text(ran->output))
      results.findings.push_back(
          violation_in(printable_line(line), property, history.log, operation_count));
  }
  return results;
}

}  // namespace faultline::harness
