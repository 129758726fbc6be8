// A conformance script is a text that lists requests and their expected responses. A client runs
// one test of a script at a time, while faults are injected. This file is independent of any
// protocol. docs/internals/formats/script.md describes the notation.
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

/// A built-in script. Its name is the file name without the extension.
struct File {
  std::string_view name;
  std::string_view text;
};

struct Step {
  std::string location;  // "topics:12"
  std::string verb;      // The name of a request, or an instruction to the system's client.
  Value request;
  Value pattern;  // Includes the field `errors`, which is [] unless the step names errors.
  bool is_awaited = false;  // If true, the request is repeated until the response matches.
};

/// The steps of one test, in order.
class Test {
 public:
  /// Picks a random test from the files listed in `named`. Requires: there is such a test.
  static Test sample(std::span<const File> files, std::span<const std::string> named,
                     RandomStream& random);

  /// Returns the tests of the files listed in `named`, in order.
  static std::vector<Test> all(std::span<const File> files, std::span<const std::string> named);

  /// Returns: nothing after the last step. Errors: malformed, with the position in the script.
  Result<std::optional<Step>> next();
  /// Returns whether `response` is what `step` expects. The pattern's captures become variables.
  bool accepts(const Step& step, const Value& response) {
    return matches(step.pattern, response, variables);
  }
  /// Returns the finding for a response that was not accepted.
  checkers::Finding refusal(const Step& step, std::string_view client,
                            std::string_view response) const;

  std::string_view file() const { return file_; }

  std::string name;
  Variables variables;

 private:
  struct Line {
    int number = 0;
    /// Includes the indented lines that follow. A line that is indented by one space is joined
    /// without that space.
    std::string text;
  };

  static Test of(const File& file, std::size_t wanted);
  static std::vector<Line> lines_of(std::string_view text);
  Result<std::string> expand(std::string_view text) const;
  Result<std::optional<Step>> read(const Line& line);

  std::string_view file_;
  /// The lines before the file's first test, followed by this test's own lines.
  std::vector<Line> lines_;
  std::size_t next_line_ = 0;
};

/// Validates a scenario's list of script names. Returns the problem, or an empty string if there is
/// none.
std::string problem_with(std::span<const File> files, std::span<const std::string> named);

}  // namespace faultline::harness::script
