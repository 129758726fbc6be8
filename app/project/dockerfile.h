// Drafts from its Dockerfile how a built service starts outside of its container. Nothing is built
// or run. The COPY instructions say which file of the project a path of the image is.
//
// Source: the Dockerfile reference, "Understand how CMD and ENTRYPOINT interact".
#pragma once

#include "app/project/compose.h"

namespace faultline::harness {

struct BuiltCommand {
  std::vector<std::string> words{};  // Empty if only the base image has a command.
  std::filesystem::path directory{};
  Variables environment{};
  std::vector<std::string> build_steps{};  // Its RUN instructions.
  /// Compose would put these into the command. They may be secrets, so a shell does that instead.
  std::set<std::string> variables{};
};

/// `dockerfile` is the text of the service's Dockerfile.
BuiltCommand built_command(const ComposeService& service, const std::string& dockerfile);

/// Splits a line at its blanks, as a shell does, but expands nothing.
std::vector<std::string> shell_words(std::string_view line);

}  // namespace faultline::harness
