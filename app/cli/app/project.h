// Runs the tests of faultline.toml that the command line selects, or the one test that the command
// line describes by itself.
#pragma once

#include <functional>

#include "app/cli/app/app.h"
#include "app/project/project_file.h"

namespace faultline::cli {

struct ProjectChoice {
  std::string file;
  std::vector<std::string> tests;  // An empty list selects all.
  bool trusts_checkout = false;    // See check_owner().
  bool executes = false;           // The command runs by itself, with the test's variables.

  // options.cc supplies these members, because only it has the parser.
  std::vector<harness::ProjectOption> options;
  std::function<bool(const std::string& option)> is_given;
  std::function<Result<>(const harness::ProjectTest& test)> apply;
};

/// `choice.apply` changes `options`.
ExitCode test_project(const ProjectChoice& choice, AppOptions& options);

/// Returns the variables that this process has started with.
const harness::Variables& shell_variables();

// These two are in options.cc too.
/// Returns the options of the first test in the text of a project file in the working directory.
Result<AppOptions> options_in_draft(const std::string& text);
std::string project_file_schema();

}  // namespace faultline::cli
