// Conformance scripts: requests and the responses that they must get, as text. A client plays one test of a script at a time,
// while faults strike. This file knows no protocol; docs/internals/formats/script.md has the notation.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/random.h"
#include "checkers/verdict.h"
#include "harness/script/value.h"

namespace faultline::harness::script {

/// A built-in script. Its name is that of its file, without the ending.
struct File {
  std::string_view name;
  std::string_view text;
};

struct Step {
  std::string place;  // "topics:12"
  std::string verb;   // the name of a request, or an instruction to the system's client
  Value request;
  Value pattern;            // with the field `errors`, which is [] unless the step names some
  bool is_awaited = false;  // the request is repeated until the response fits
};

/// The steps of one test, in order.
class Test {
 public:
  /// One of the tests of those files that are `named`. Requires: there is one.
  static Test draw(std::span<const File> files, std::span<const std::string> named, RandomStream& random);

  /// Returns: nothing after the last step. Errors: malformed, with the place.
  Result<std::optional<Step>> next();
  /// Whether `response` is what `step` expects. Its captures become variables.
  bool accepts(const Step& step, const Value& response) { return matches(step.pattern, response, variables); }
  /// The finding about a response that was not accepted.
  checkers::Finding refusal(const Step& step, std::string_view client, std::string_view response) const;

  std::string name;
  Variables variables;

 private:
  struct Line {
    int number = 0;
    std::string text;  // with the indented lines that follow it; a line that is indented by one blank is joined without it
  };

  static std::vector<Line> lines_of(std::string_view text);
  Result<std::string> expand(std::string_view text) const;
  Result<std::optional<Step>> read(const Line& line);

  std::string_view file_;
  std::vector<Line> lines_;  // those before the file's first test, then its own
  std::size_t next_line_ = 0;
};

/// The problem with a list of scripts' names, for the check of a scenario; empty if there is none.
std::string problem_with(std::span<const File> files, std::span<const std::string> named);

}  // namespace faultline::harness::script
