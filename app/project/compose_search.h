// Finds the Compose files of the project in the working directory.
#pragma once

#include "app/project/compose.h"

namespace faultline::harness {

struct FoundComposeFiles {
  std::vector<std::string> files{};
  std::string note{};  // Says why there are none, or which others there are.
};

FoundComposeFiles find_compose_files(const Variables& shell);

}  // namespace faultline::harness
