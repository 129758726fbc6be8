// Turns the services of a Compose file into the servers, the set-up and the variables of a test.
// Each service ends up in the draft or in one of its notes. No image is pulled or run.
#pragma once

#include "app/project/compose.h"
#include "app/project/draft.h"
#include "harness/programs/program.h"

namespace faultline::harness {

struct ComposeChoices {
  std::string service;  // The application's. If empty, it is taken from the file and the command.
  std::set<std::string> profiles;
  /// Returns the major version of the server on this machine, if it tells it.
  std::function<std::optional<int>(const Program& server)> installed_major;
};

/// Errors: invalid_argument for an unknown service.
Result<> add_compose_project(const ComposeProject& project, const ComposeChoices& choices,
                             Draft& draft);

}  // namespace faultline::harness
