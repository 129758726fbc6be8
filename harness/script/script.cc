#include "harness/script/script.h"

#include <algorithm>

#include "base/text.h"
#include "checkers/rules.h"

namespace faultline::harness::script {
namespace {

constexpr std::string_view test_heading = "test ";

std::size_t count_tests(std::string_view text) {
  std::size_t count = 0;
  for (std::size_t at = text.find("\ntest ", 1); at != std::string_view::npos;
       at = text.find("\ntest ", at + 1))
    ++count;
  return count;
}

// Moves the unnamed values of a pattern into its `errors` field. The response must have exactly
// these errors.
Value with_errors(Value pattern) {
  Value errors{Value::Kind::list};
  for (const Value& field : pattern.items) {
    if (field.name.empty()) errors.items.push_back(field);
  }
  std::erase_if(pattern.items, [](const Value& field) { return field.name.empty(); });
  if (pattern.find("errors") == nullptr) pattern.add("errors", std::move(errors));
  return pattern;
}

std::string shortened(std::string text) {
  constexpr std::size_t shown_bytes = 600;
  return text.size() > shown_bytes ? text.substr(0, shown_bytes) + "..." : text;
}

}  // namespace

std::vector<Test::Line> Test::lines_of(std::string_view text) {
  std::vector<Line> lines;
  for (int number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    if (line.empty() || line.starts_with('#')) continue;
    if (!line.starts_with(' ')) lines.push_back({number, ""});
    lines.back().text += line.starts_with("  ") ? line.substr(1) : without_blanks(line);
  }
  return lines;
}

Test Test::sample(std::span<const File> files, std::span<const std::string> named,
                  RandomStream& random) {
  std::vector<std::pair<const File*, std::size_t>> all;
  for (const File& file : files) {
    const std::size_t count = std::ranges::count(named, file.name) > 0 ? count_tests(file.text) : 0;
    for (std::size_t number = 1; number <= count; ++number) all.emplace_back(&file, number);
  }
  const auto [file, wanted] = all.at(random.below(all.size()));
  return of(*file, wanted);
}

std::vector<Test> Test::all(std::span<const File> files, std::span<const std::string> named) {
  std::vector<Test> tests;
  for (const File& file : files) {
    const std::size_t count = std::ranges::count(named, file.name) > 0 ? count_tests(file.text) : 0;
    for (std::size_t number = 1; number <= count; ++number) tests.push_back(of(file, number));
  }
  return tests;
}

Test Test::of(const File& file, std::size_t wanted) {
  Test test;
  test.file_ = file.name;
  std::size_t number = 0;
  for (Line& line : lines_of(file.text)) {
    const bool is_heading = line.text.starts_with(test_heading);
    number += is_heading ? 1 : 0;
    if (is_heading && number == wanted) test.name = line.text.substr(test_heading.size());
    if (!is_heading && (number == 0 || number == wanted)) test.lines_.push_back(std::move(line));
  }
  return test;
}

// Expands variables such as $epoch, ${epoch} and ${epoch+1}. The value of a variable may name other
// variables.
Result<std::string> Test::expand(std::string_view text) const {
  const std::size_t dollar = text.find('$');
  if (dollar == std::string_view::npos) return std::string(text);

  std::string_view rest = text.substr(dollar + 1);
  const bool has_braces = rest.starts_with('{');
  const std::string_view inside = has_braces ? rest.substr(1, rest.find('}') - 1) : rest;
  const std::string_view variable =
      inside.substr(0, inside.find_first_not_of("abcdefghijklmnopqrstuvwxyz_"));
  const auto found = variables.find(variable);
  if (found == variables.end())
    return Error(Errc::malformed, "there is no variable '" + std::string(variable) + "'");

  std::string value = TRY(expand(found->second));
  if (has_braces && inside != variable) {
    const std::string_view term = inside.substr(variable.size());
    const auto base = integer_value<std::int64_t>(value);
    const auto added = integer_value<std::int64_t>(term.starts_with('+') ? term.substr(1) : term);
    if (!base || !added)
      return Error(Errc::malformed, "'" + std::string(inside) + "' is not a sum of numbers");
    value = std::to_string(*base + *added);
  }

  rest.remove_prefix(std::min(rest.size(), has_braces ? inside.size() + 2 : variable.size()));
  return std::string(text.substr(0, dollar)) + value + TRY(expand(rest));
}

Result<std::optional<Step>> Test::read(const Line& line) {
  if (const std::string_view let = "let "; line.text.starts_with(let)) {
    const std::size_t equals = line.text.find(" = ");
    if (equals == std::string::npos) return Error(Errc::malformed, "expected 'let NAME = TEXT'");
    variables[line.text.substr(let.size(), equals - let.size())] = line.text.substr(equals + 3);
    return std::optional<Step>();
  }

  const std::string text = TRY(expand(line.text)) + " ";
  const std::size_t verb_end = text.find(' ');
  const std::size_t arrow = std::min({text.find(" => "), text.find(" ~> "), text.size() - 1});
  return std::optional(
      Step{.location = std::string(file_) + ":" + std::to_string(line.number),
           .verb = text.substr(0, verb_end),
           .request = TRY(parse_fields(text.substr(verb_end, arrow - verb_end))),
           .pattern = with_errors(TRY(parse_fields(text.substr(std::min(arrow + 3, text.size()))))),
           .is_awaited = text.substr(arrow).starts_with(" ~> ")});
}

Result<std::optional<Step>> Test::next() {
  while (next_line_ < lines_.size()) {
    const Line& line = lines_[next_line_++];
    Result<std::optional<Step>> step = read(line);
    if (!step)
      return Error(Errc::malformed, std::string(file_) + ":" + std::to_string(line.number) + ": " +
                                        step.error().detail);
    if (*step) return step;
  }
  return std::optional<Step>();
}

checkers::Finding Test::refusal(const Step& step, std::string_view client,
                                std::string_view response) const {
  return {.anomaly = std::string(step.is_awaited ? checkers::anomaly::never_happened
                                                 : checkers::anomaly::wrong_response),
          .sentence = "in the test '" + name + "' (" + step.location + "), " + std::string(client) +
                      " sent " + step.verb + " " + shortened(to_string(step.request)) +
                      ", expected " + shortened(to_string(step.pattern)) + ", and got " +
                      shortened(std::string(response)),
          .variant = step.location};
}

std::string problem_with(std::span<const File> files, std::span<const std::string> named) {
  std::string known;
  for (const File& file : files) known.append(known.empty() ? "" : ", ").append(file.name);
  if (named.empty()) return "expected some of the scripts " + known;
  for (const std::string& name : named) {
    if (std::ranges::count(files, name, &File::name) == 0)
      return "there is no script '" + name + "'; there are " + known;
  }
  return {};
}

}  // namespace faultline::harness::script
